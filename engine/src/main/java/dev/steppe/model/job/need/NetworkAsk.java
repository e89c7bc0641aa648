package dev.steppe.model.job.need;

import dev.steppe.base.Required;
import java.util.List;

/**
 * Network requirements of a group ({@code engine/docs/reference/feasibility.md#networks}).
 *
 * @param mode {@code host}, {@code bridge}, {@code none}, {@code cni/…}; empty = host
 * @param ports static ports in the order of the job file, then dynamic ones
 */
public record NetworkAsk(String mode, List<Port> ports) {
    /** No requirements. */
    public static final NetworkAsk NONE = new NetworkAsk("", List.of());

    /** Takes an ordered copy. */
    public NetworkAsk {
        Required.value("NetworkAsk.mode", mode);
        ports = Required.list("NetworkAsk.ports", ports);
    }

    /** Whether it requires nothing of a node's networks. */
    public boolean isNone() {
        return mode.isEmpty() && ports.isEmpty();
    }

    /**
     * One port.
     *
     * @param label unique in the group
     * @param staticPort 1..65,535; 0 = a free port of the node's dynamic range
     * @param to port inside the allocation's network; 0 = not mapped, -1 = the same as on the host
     * @param hostNetwork alias of the node address that it is allocated on; empty = {@code default}; may be a target
     * @param ignoreCollision whether other allocations may use the same port
     */
    public record Port(String label, int staticPort, int to, String hostNetwork, boolean ignoreCollision) {
        /** Refuses null. */
        public Port {
            Required.value("Port.label", label);
            Required.value("Port.hostNetwork", hostNetwork);
        }

        /** Whether the job specifies the port number. */
        public boolean isStatic() {
            return staticPort != 0;
        }
    }
}
