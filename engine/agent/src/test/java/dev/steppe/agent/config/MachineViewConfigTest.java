package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.driver.MachineView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an agent's configuration lets isolated tasks see. */
final class MachineViewConfigTest {
    @TempDir
    private Path directory;

    private MachineView view(String chrootEnv) throws OperatingFault, IOException {
        Files.writeString(directory.resolve("a.hcl"), """
                data_dir = "/data"
                tls {
                  ca_file   = "/keys/ca.pem"
                  cert_file = "/keys/client.pem"
                  key_file  = "/keys/client-key.pem"
                }
                client {
                  enabled = true
                  servers = ["127.0.0.1"]
                  CHROOT_ENV
                }
                """.replace("CHROOT_ENV", chrootEnv));
        AgentConfig config =
                AgentConfigReader.read(List.of(directory), Map.of(), Map.of()).config();
        return Objects.requireNonNull(config.client()).settings().view();
    }

    @Test
    void hidesTheAgentsConfigurationDataAndKey() throws Exception {
        assertEquals(
                List.of(directory.resolve("a.hcl"), Path.of("/data"), Path.of("/keys/client-key.pem")),
                view("").hidden());
    }

    @Test
    void readsChrootEnvAsABlockOrAMap() throws Exception {
        Map<Path, Path> expected = Map.of(Path.of("/srv/etc.d"), Path.of("/etc"));
        assertEquals(
                expected, view("chroot_env {\n\"/srv/etc.d\" = \"/etc\"\n}").chrootEnv());
        assertEquals(
                expected, view("chroot_env = { \"/srv/etc.d/\" = \"etc\" }").chrootEnv());
    }

    @Test
    void refusesARelativeSourceAndTheRootAsTarget() {
        for (String entry : List.of("\"bin\" = \"/bin\"", "\"/srv\" = \"/\"")) {
            OperatingFault fault = assertThrows(OperatingFault.class, () -> view("chroot_env = { " + entry + " }"));
            assertTrue(String.valueOf(fault.getMessage()).contains("client.chroot_env"), fault::toString);
        }
    }
}
