package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.fingerprint.MachineConfig;
import dev.steppe.client.network.NetworkConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WildcardPortsTest {
    @TempDir
    private Path directory;

    private boolean areOn(Boolean stated, Map<String, MachineConfig.HostNetwork> hostNetworks) throws Exception {
        ClientConfig config = ClientConfig.in(directory)
                .withSettings(ClientSettings.builder()
                        .network(new NetworkConfig(List.of(), directory, "a", "10.0.0.0/24", false, stated))
                        .machine(new MachineConfig(
                                new MachineConfig.Networks("", false, new TreeMap<>(hostNetworks)),
                                MachineConfig.Totals.DETECTED,
                                MachineConfig.Cores.ALL))
                        .build());
        LocalMachine.open(config, driver -> false).close();
        return WildcardPorts.areOn(config);
    }

    @Test
    void aNewClientOpensPortsOnAllAddressesUnlessItHasHostNetworks() throws Exception {
        assertTrue(areOn(null, Map.of()));
        assertTrue(areOn(null, Map.of()), "also after a restart");
        assertFalse(areOn(false, Map.of()));
        assertFalse(areOn(true, Map.of("inner", new MachineConfig.HostNetwork(null, "lo", List.of()))));
    }

    @Test
    void aClientOfAnEarlierReleaseNeedsTheSetting() throws Exception {
        Files.createDirectory(directory.resolve("allocations"));
        assertFalse(areOn(null, Map.of()));
        assertTrue(areOn(true, Map.of()));
        assertFalse(areOn(null, Map.of()));
    }
}
