package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.model.job.Resources;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What embedders may use and the agent does not. */
final class ClientConfigTest {
    @Test
    void reservesResourcesAndKeepsTheOtherSettings() {
        ClientConfig plain = ClientConfig.in(Path.of("data"));
        ClientConfig reserving = plain.withReserved(new Resources(1, 2, 3));
        assertEquals(new Resources(1, 2, 3), reserving.reserved());
        assertEquals(plain, reserving.withReserved(plain.reserved()));
    }

    @Test
    void countsTheResultOfACheckByDefault() {
        assertFalse(new CheckResult("web", "alive", true, "", 1).isIgnored());
    }
}
