package dev.steppe.model.node;

import dev.steppe.base.Required;
import dev.steppe.model.node.Equipment.PortRange;
import java.util.List;

/**
 * A network of a node ({@code engine/docs/reference/feasibility.md#networks}).
 *
 * @param mode {@code host}, {@code bridge} or {@code cni/…}
 * @param device network interface; may be empty
 */
public record NodeNetwork(String mode, String device, List<Address> addresses) {
    /** Alias of the address that is used if a port names none. */
    public static final String DEFAULT_ALIAS = "default";

    /** The host network with one address called {@code default}. */
    public static final NodeNetwork HOST =
            new NodeNetwork("host", "", List.of(new Address(DEFAULT_ALIAS, "", List.of())));

    /** Takes an ordered copy. */
    public NodeNetwork {
        Required.value("NodeNetwork.mode", mode);
        Required.value("NodeNetwork.device", device);
        addresses = Required.list("NodeNetwork.addresses", addresses);
    }

    /** The attribute of a node that tells what keeps it from having a network of {@code mode}. */
    public static String obstacleAttribute(String mode) {
        return "network." + mode + ".obstacle";
    }

    /** The attribute of a node whose {@code driver} connects a single task to a bridge of its own. */
    public static String bridgeAttribute(String driver) {
        return "driver." + driver + ".bridge";
    }

    /**
     * One address.
     *
     * @param alias name by which ports select it
     * @param address IP address as text; ports are allocated per address; may be empty if it is the only one
     * @param reserved ports never allocated on it, in addition to the node's
     */
    public record Address(String alias, String address, List<PortRange> reserved) {
        /** Takes an ordered copy. */
        public Address {
            Required.value("Address.alias", alias);
            Required.value("Address.address", address);
            reserved = Required.list("Address.reserved", reserved);
        }
    }
}
