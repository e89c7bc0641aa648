package dev.steppe.ip;

import java.util.List;
import java.util.Objects;

/** The addresses of a machine with a public interface, a private one, and the bridge of a container engine. */
public final class TestMachine {
    public static final List<InterfaceAddress> ADDRESSES = List.of(
            address("lo", "127.0.0.1", 8),
            address("lo", "::1", 128),
            address("eth0", "fe80::1", 64),
            address("eth0", "2001:db8::7", 64),
            address("eth0", "203.0.113.7", 24),
            address("docker0", "172.17.0.1", 16),
            address("eth1", "10.0.1.5", 24),
            address("eth1", "fd00::5", 64));

    private TestMachine() {}

    private static InterfaceAddress address(String device, String text, int prefixLength) {
        IpNetwork host = Objects.requireNonNull(IpNetwork.of(text + (text.contains(":") ? "/128" : "/32")));
        return new InterfaceAddress(device, host, prefixLength, true, device.equals("eth0"));
    }
}
