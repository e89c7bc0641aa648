package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.network.NetworkConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NetworkSettingsTest {
    @TempDir
    private Path directory;

    private NetworkConfig read(String settings) throws OperatingFault, IOException {
        Files.writeString(
                directory.resolve("a.hcl"),
                "data_dir = \"/data\"\nclient {\nenabled = true\nservers = [\"127.0.0.1\"]\n" + settings + "\n}\n");
        AgentConfig config =
                AgentConfigReader.read(List.of(directory), Map.of(), Map.of()).config();
        return Objects.requireNonNull(config.client()).settings().network();
    }

    @Test
    void readsEachSetting() throws Exception {
        assertEquals(NetworkConfig.DEFAULT, read(""));
        assertEquals(
                new NetworkConfig(List.of(Path.of("/a"), Path.of("/b")), Path.of("/c"), "br-1", "10.9.0.0/16", true),
                read("""
                        cni_path                    = "/a:/b"
                        cni_config_dir              = "/c"
                        bridge_network_name         = "br-1"
                        bridge_network_subnet       = "10.9.0.1/16"
                        bridge_network_hairpin_mode = true
                        """));
    }

    @ParameterizedTest
    @CsvSource({
        "bridge_network_name, a-name-of-16-chr",
        "bridge_network_name, a b",
        "bridge_network_subnet, 10.0.0.0",
        "bridge_network_subnet, 10.0.0.0/31",
        "bridge_network_subnet, fd00::/64"
    })
    void refusesWhatNoBridgeCanHave(String name, String value) {
        OperatingFault fault = assertThrows(OperatingFault.class, () -> read(name + " = \"" + value + "\""));
        assertTrue(String.valueOf(fault.getMessage()).contains("client." + name), fault::toString);
    }
}
