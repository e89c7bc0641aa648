package dev.steppe.ip;

import dev.steppe.base.Api;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An address of a network interface.
 *
 * @param device the name of the interface
 * @param host the address, as a network that contains nothing else
 * @param prefixLength of the network that the address is in
 * @param hasDefaultRoute whether the default route leaves by the interface
 */
@Api
public record InterfaceAddress(String device, IpNetwork host, int prefixLength, boolean isUp, boolean hasDefaultRoute) {
    static final List<IpNetwork> RFC_1918 = networks("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16");
    static final List<IpNetwork> RFC_6598 = networks("100.64.0.0/10");
    static final List<IpNetwork> RFC_4193 = networks("fc00::/7");

    private static final List<IpNetwork> OTHER_PRIVATE = networks("192.0.0.0/29", "198.18.0.0/15");
    private static final List<IpNetwork> LOOPBACK = networks("127.0.0.0/8", "::1/128");
    private static final List<IpNetwork> LINK_LOCAL = networks("169.254.0.0/16", "fe80::/10");

    private static List<IpNetwork> networks(String... texts) {
        return Stream.of(texts)
                .map(text -> Objects.requireNonNull(IpNetwork.of(text)))
                .toList();
    }

    /** The addresses of this machine, in the order of the interfaces and then of their assignment. */
    public static List<InterfaceAddress> ofThisMachine() throws IOException {
        String defaultDevice = defaultDevice();
        List<NetworkInterface> devices = Collections.list(NetworkInterface.getNetworkInterfaces());
        devices.sort(Comparator.comparingInt(NetworkInterface::getIndex));
        List<InterfaceAddress> addresses = new ArrayList<>();
        for (NetworkInterface device : devices) {
            addresses.addAll(of(device, device.getName().equals(defaultDevice)));
        }
        return addresses;
    }

    /** None if the interface was removed since it was listed, as that of a container is whenever one ends. */
    static List<InterfaceAddress> of(NetworkInterface device, boolean hasDefaultRoute) throws SocketException {
        boolean isUp;
        try {
            isUp = device.isUp();
        } catch (SocketException e) {
            if (NetworkInterface.getByName(device.getName()) == null) {
                return List.of();
            }
            throw e;
        }
        List<InterfaceAddress> addresses = new ArrayList<>();
        for (java.net.InterfaceAddress address : device.getInterfaceAddresses()) {
            IpNetwork host = IpNetwork.of(address.getAddress());
            addresses.add(new InterfaceAddress(
                    device.getName(), host, address.getNetworkPrefixLength(), isUp, hasDefaultRoute));
        }
        Collections.reverse(addresses); // The JDK lists the primary address last.
        return Collections.unmodifiableList(addresses);
    }

    /** The interface of the first default route, of IPv4 or else of IPv6; empty if there is none. */
    private static String defaultDevice() throws IOException {
        for (List<String> route : routes("/proc/net/route")) {
            if (route.size() > 7
                    && route.get(1).equals("00000000")
                    && route.get(7).equals("00000000")) {
                return route.get(0);
            }
        }
        for (List<String> route : routes("/proc/net/ipv6_route")) {
            // The kernel lists its route for unreachable destinations as a default route of the loopback.
            if (route.size() > 9 && route.get(1).equals("00") && !route.get(9).equals("lo")) {
                return route.get(9);
            }
        }
        return "";
    }

    private static List<List<String>> routes(String file) throws IOException {
        Path table = Path.of(file);
        return Files.isReadable(table)
                ? Files.readAllLines(table).stream()
                        .map(line -> List.of(line.strip().split("\\s+", -1)))
                        .toList()
                : List.of();
    }

    /** The address as text, without brackets. */
    public String address() {
        return host.address();
    }

    /** Whether only this machine is reached at the address. */
    public boolean isLoopback() {
        return isIn(LOOPBACK);
    }

    /** Whether the address is valid only together with its interface. */
    public boolean isLinkLocal() {
        return isIn(LINK_LOCAL);
    }

    /** Whether routers pass on packets from the address. */
    public boolean isForwardable() {
        return !isLoopback() && !isLinkLocal();
    }

    /** Whether the address is routed within a site, but not in the internet. */
    public boolean isPrivate() {
        return isIn(RFC_1918) || isIn(RFC_6598) || isIn(RFC_4193) || isIn(OTHER_PRIVATE);
    }

    boolean isIn(List<IpNetwork> networks) {
        return networks.stream().anyMatch(network -> network.contains(host));
    }
}
