package dev.steppe.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Interfaces come and go while a machine's addresses are read. */
@Tag("system")
final class InterfaceAddressTest {
    private final String name = "steppe" + ProcessHandle.current().pid();

    @Test
    void anInterfaceThatWasRemovedSinceItWasListedHasNoAddresses() throws Exception {
        assumeTrue(succeeds("ip link add " + name + " type veth"), "needs root and iproute2");
        NetworkInterface device;
        try {
            succeeds("ip address add 192.0.2.77/32 dev " + name);
            device = NetworkInterface.getByName(name);
            assertEquals("192.0.2.77", InterfaceAddress.of(device, false).get(0).address());
        } finally {
            succeeds("ip link delete " + name);
        }

        assertEquals(List.of(), InterfaceAddress.of(device, false));
    }

    private static boolean succeeds(String command) throws Exception {
        return new ProcessBuilder("sh", "-c", command).start().waitFor() == 0;
    }
}
