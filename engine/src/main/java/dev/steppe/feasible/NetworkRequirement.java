package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import org.jspecify.annotations.Nullable;

/**
 * Requires networks with the group's mode and with the aliases that its ports name
 * ({@code engine/docs/reference/feasibility.md#networks}).
 */
record NetworkRequirement(NetworkAsk request) implements NodeRequirement {
    private static final String HOST = "host";
    private static final String BRIDGE = "bridge";

    /** Matches old clients, which do not report bridges. */
    private static final NodeCondition REPORTS_NO_BRIDGES = NodeCondition.of(
            new Constraint("${attr.nomad.version}", Constraint.Operator.VERSION, "< 0.12"), ConditionParser.FIRST);

    @Override
    public boolean isMetBy(Node node) {
        return request.mode().equals("none") || (hasMode(node) && unavailablePort(node) == null);
    }

    @Override
    public String reason(Node node) {
        NetworkAsk.Port port = unavailablePort(node);
        return port == null || !hasMode(node)
                ? "missing network"
                : "missing host network " + port.hostNetwork() + " for port " + port.label();
    }

    @Override
    public boolean isUnique() {
        return request.ports().stream()
                .anyMatch(port -> NodeTarget.of(port.hostNetwork()).isUnique());
    }

    private boolean hasMode(Node node) {
        String mode = request.mode().isEmpty() ? HOST : request.mode();
        for (NodeNetwork network : node.equipment().networks()) {
            if (mode.equals(network.mode().isEmpty() ? HOST : network.mode())) {
                return true;
            }
        }
        return mode.equals(BRIDGE) && REPORTS_NO_BRIDGES.holdsOn(node);
    }

    /** The first port whose host network the node lacks, or null. */
    private NetworkAsk.@Nullable Port unavailablePort(Node node) {
        for (NetworkAsk.Port port : request.ports()) {
            if (!port.hostNetwork().isEmpty()
                    && !hasAlias(node, NodeTarget.of(port.hostNetwork()).valueOn(node))) {
                return port;
            }
        }
        return null;
    }

    private static boolean hasAlias(Node node, @Nullable String alias) {
        return node.equipment().networks().stream()
                .flatMap(network -> network.addresses().stream())
                .anyMatch(address -> address.alias().equals(alias));
    }
}
