package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader.Reading;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.ClientSettings;
import dev.steppe.client.vault.VaultConfig;
import dev.steppe.ip.TestMachine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VaultSectionTest {
    @TempDir
    private Path directory;

    /** Semicolons stand for line breaks. */
    private Reading read(String block) throws OperatingFault, IOException {
        String content = "data_dir = \"d\";server { enabled = true };client { enabled = true };vault {;" + block + ";}";
        Files.writeString(directory.resolve("a.hcl"), content.replace(';', '\n'));
        return AgentConfigReader.read(List.of(directory), Map.of(), Map.of(), TestMachine.ADDRESSES);
    }

    private static ClientSettings settings(Reading reading) {
        return Objects.requireNonNull(reading.config().client()).settings();
    }

    @Test
    void readsTheBlockAndHidesTheKeyFromTasks() throws Exception {
        Reading reading = read("""
                enabled = true; address = "https://127.0.0.1:8200"; jwt_auth_backend_path = "jwt"; namespace = "team"
                ca_path = "/ca"; cert_file = "/c"; key_file = "/k"; tls_server_name = "vault"; poll_interval = "5s"
                """);
        VaultConfig.Tls tls = new VaultConfig.Tls(null, Path.of("/ca"), Path.of("/c"), Path.of("/k"), "vault", false);
        assertEquals(
                List.of(new VaultConfig(URI.create("https://127.0.0.1:8200"), "jwt", "team", 5_000, tls)),
                settings(reading).providers());
        assertTrue(settings(reading).view().hidden().contains(Path.of("/k")));
        assertEquals(List.of(), reading.warnings());
    }

    @Test
    void usesNoVaultUnlessItIsEnabledAndWarnsOfTheLoginByToken() throws Exception {
        Reading reading = read("address = \"none\"; token = \"hvs.secret\"; create_from_role = \"cluster\"");
        assertEquals(List.of(), settings(reading).providers());
        assertEquals(2, reading.warnings().size(), reading.warnings().toString());
        assertFalse(reading.toString().contains("hvs.secret"));
    }

    @Test
    void ignoresTheBlockOfAnotherCluster() throws Exception {
        Reading reading = read("""
                enabled = true; address = "http://127.0.0.1:1"; default_identity { aud = ["first"] }
                }; vault {
                name = "second"; enabled = true; address = "http://127.0.0.1:2"; default_identity { aud = ["second"] }
                """);
        VaultConfig config = (VaultConfig) settings(reading).providers().get(0);
        assertEquals(1, config.address().getPort());
        assertEquals(
                List.of("first"),
                Objects.requireNonNull(reading.config().server())
                        .identities()
                        .vault()
                        .audience());
        assertEquals(1, reading.warnings().size(), reading.warnings().toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            address = "vault:8200"  | vault.address must be a URL
            poll_interval = "10ms"  | vault.poll_interval must be at least 1s
            cert_file = "c"         | vault.key_file is missing
            namespace = "a b"       | vault.namespace must consist of ASCII
            adress = "a"            | address
            """)
    void refuses(String setting, String message) {
        String text = String.valueOf(assertThrows(OperatingFault.class, () -> read("enabled = true;" + setting))
                .getMessage());
        assertTrue(text.contains(message), text);
    }
}
