package dev.steppe.client.fingerprint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.fingerprint.MachineConfig.HostNetwork;
import dev.steppe.ip.IpNetwork;
import dev.steppe.ip.TestMachine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class HostNetworksTest {
    private static List<String> offered(String device, boolean prefersIpv6, Map<String, HostNetwork> hostNetworks)
            throws MissingAddressException {
        MachineConfig.Networks config = new MachineConfig.Networks(device, prefersIpv6, new TreeMap<>(hostNetworks));
        return HostNetworks.of(config, TestMachine.ADDRESSES).stream()
                .flatMap(network -> network.addresses().stream()
                        .map(address -> address.alias() + " " + network.device() + " " + address.address()))
                .toList();
    }

    private static HostNetwork network(String cidr, String device) {
        return new HostNetwork(IpNetwork.of(cidr), device, List.of());
    }

    @Test
    void defaultIsTheConfiguredInterfaceOrElseThatOfTheDefaultRoute() throws Exception {
        assertEquals(List.of("default eth0 203.0.113.7"), offered("", false, Map.of()));
        assertEquals(List.of("default eth0 2001:db8::7"), offered("", true, Map.of()));
        assertEquals(List.of("default eth1 10.0.1.5"), offered("eth1", false, Map.of()));
        assertEquals(List.of("default docker0 172.17.0.1"), offered("docker0", true, Map.of()));
        assertEquals(List.of("default eth1 fd00::5"), offered("", false, Map.of("default", network("fc00::/7", ""))));
    }

    @Test
    void hostNetworkNeedsBothItsCidrAndItsInterface() throws Exception {
        Map<String, HostNetwork> networks = Map.of(
                "a", network("10.0.0.0/8", ""),
                "b", network("", "docker0"),
                "c", network("10.0.0.0/8", "eth0"));
        assertEquals(
                List.of("default eth0 203.0.113.7", "a eth1 10.0.1.5", "b docker0 172.17.0.1"),
                offered("", false, networks));
    }

    @Test
    void neverFallsBackFromAMissingInterface() {
        String message =
                String.valueOf(assertThrows(MissingAddressException.class, () -> offered("wg0", false, Map.of()))
                        .getMessage());
        assertTrue(message.startsWith("client.network_interface is wg0, which has no address"), message);
    }
}
