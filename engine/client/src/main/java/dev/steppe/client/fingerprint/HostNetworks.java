package dev.steppe.client.fingerprint;

import dev.steppe.client.fingerprint.MachineConfig.HostNetwork;
import dev.steppe.ip.InterfaceAddress;
import dev.steppe.model.node.NodeNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses the addresses on which a node offers ports: one for {@code default}, and one for each host network. */
final class HostNetworks {
    private final MachineConfig.Networks config;
    private final List<InterfaceAddress> machine;
    private final Map<String, List<NodeNetwork.Address>> byDevice = new LinkedHashMap<>();

    private HostNetworks(MachineConfig.Networks config, List<InterfaceAddress> machine) {
        this.config = config;
        this.machine = machine;
    }

    /**
     * The networks of the node; the first address is that of {@code default}. A host network that selects no address is
     * left out.
     *
     * @throws MissingAddressException if the configured interface has no address
     */
    static List<NodeNetwork> of(MachineConfig.Networks config, List<InterfaceAddress> machine)
            throws MissingAddressException {
        HostNetworks chosen = new HostNetworks(config, machine);
        chosen.addDefault();
        config.hostNetworks().forEach((alias, network) -> {
            if (!alias.equals(NodeNetwork.DEFAULT_ALIAS)) {
                chosen.add(alias, network);
            }
        });
        List<NodeNetwork> networks = new ArrayList<>();
        chosen.byDevice.forEach((device, addresses) -> networks.add(new NodeNetwork("host", device, addresses)));
        return networks;
    }

    /** Tasks must never get another address than the one that the operator chose: it may be a public one. */
    private void addDefault() throws MissingAddressException {
        HostNetwork configured = config.hostNetworks().get(NodeNetwork.DEFAULT_ALIAS);
        if (configured != null) {
            if (!add(NodeNetwork.DEFAULT_ALIAS, configured)) {
                throw missing("client.host_network \"default\" selects no address");
            }
        } else if (!config.device().isEmpty()) {
            if (!addDefault(config.device())) {
                throw missing("client.network_interface is " + config.device() + ", which has no address");
            }
        } else {
            Optional<InterfaceAddress> routed =
                    machine.stream().filter(InterfaceAddress::hasDefaultRoute).findFirst();
            if (routed.isEmpty() || !addDefault(routed.get().device())) {
                String loopback = config.prefersIpv6() ? "::1" : "127.0.0.1";
                addresses("lo").add(new NodeNetwork.Address(NodeNetwork.DEFAULT_ALIAS, loopback, List.of()));
            }
        }
    }

    private boolean addDefault(String device) {
        return add(NodeNetwork.DEFAULT_ALIAS, new HostNetwork(null, device, List.of()));
    }

    private boolean add(String alias, HostNetwork network) {
        Optional<InterfaceAddress> found = machine.stream()
                .filter(network::selects)
                .min(Comparator.comparing(address -> address.host().isIpv4() == config.prefersIpv6()));
        found.ifPresent(address -> addresses(address.device())
                .add(new NodeNetwork.Address(alias, address.address(), network.reservedPorts())));
        return found.isPresent();
    }

    private List<NodeNetwork.Address> addresses(String device) {
        return byDevice.computeIfAbsent(device, name -> new ArrayList<>());
    }

    private MissingAddressException missing(String problem) {
        List<String> present = machine.stream()
                .filter(address -> !address.isLinkLocal())
                .map(address -> address.device() + " " + address.address())
                .toList();
        return new MissingAddressException(problem + "; this machine has " + String.join(", ", present));
    }
}
