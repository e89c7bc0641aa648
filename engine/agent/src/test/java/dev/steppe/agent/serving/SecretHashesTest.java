package dev.steppe.agent.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.acl.Secrets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SecretHashesTest {
    @Test
    void equalsTheStoredHashWhenSecretsShareSlotsOrDoNotFitTheBuffer() {
        SecretHashes hashes = new SecretHashes();
        for (int i = 0; i < 1_000; i++) {
            for (String secret : List.of("secret " + i, "secret 0", "x".repeat(i % 70), "\u0161" + i)) {
                assertEquals(Secrets.hash(secret), hashes.of(secret), secret);
            }
        }
    }
}
