package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requires networks with the group's mode and with the aliases that its ports name
 * ({@code engine/docs/reference/feasibility.md#networks}).
 *
 * @param driverBridge the attribute by which the driver of the group's only task offers a bridge; null if none will do
 * @param quotesObstacle whether the reason includes the node's advice
 */
record NetworkRequirement(NetworkAsk request, @Nullable String driverBridge, boolean quotesObstacle)
        implements NodeRequirement {
    private static final String HOST = "host";
    private static final String BRIDGE = "bridge";

    /** Matches old clients, which do not report bridges. */
    private static final NodeCondition REPORTS_NO_BRIDGES = NodeCondition.of(
            new Constraint("${attr.nomad.version}", Constraint.Operator.VERSION, "< 0.12"), ConditionParser.FIRST);

    static NetworkRequirement of(TaskGroup group, ConditionParser conditionParser) {
        NetworkAsk request = group.needs().network();
        boolean isNewest = conditionParser == ConditionParser.NEWEST;
        boolean mayUseDriver =
                isNewest && request.mode().equals(BRIDGE) && group.tasks().size() == 1;
        return new NetworkRequirement(
                request,
                mayUseDriver ? NodeNetwork.bridgeAttribute(group.tasks().get(0).driver()) : null,
                isNewest);
    }

    @Override
    public boolean isMetBy(Node node) {
        return request.mode().equals("none") || (hasMode(node) && unavailablePort(node) == null);
    }

    @Override
    public CodedReason reason(Node node) {
        NetworkAsk.Port port = unavailablePort(node);
        return port == null || !hasMode(node)
                ? missingMode(node)
                : ReasonCode.MISSING_HOST_NETWORK.with(port.hostNetwork(), port.label());
    }

    /** Quotes the obstacle of the mode, else that of its kind, as {@code cni} is for {@code cni/NAME}. */
    private CodedReason missingMode(Node node) {
        String ofKind = node.attributes()
                .get(NodeNetwork.obstacleAttribute(request.mode().split("/", 2)[0]));
        String obstacle = node.attributes().getOrDefault(NodeNetwork.obstacleAttribute(request.mode()), ofKind);
        return obstacle == null || !quotesObstacle
                ? ReasonCode.MISSING_NETWORK.reason()
                : ReasonCode.NETWORK_UNUSABLE.with(request.mode(), obstacle);
    }

    @Override
    public boolean isUnique() {
        return request.ports().stream()
                .anyMatch(port -> NodeTarget.of(port.hostNetwork()).isUnique());
    }

    @Override
    public List<String> targets() {
        List<String> targets = new ArrayList<>();
        request.ports().forEach(port -> targets.add(port.hostNetwork()));
        if (request.mode().equals(BRIDGE)) {
            targets.add(REPORTS_NO_BRIDGES.written().left());
        }
        if (driverBridge != null) {
            targets.add("${attr." + driverBridge + "}");
        }
        return targets;
    }

    private boolean hasMode(Node node) {
        String mode = request.mode().isEmpty() ? HOST : request.mode();
        for (NodeNetwork network : node.equipment().networks()) {
            if (mode.equals(network.mode().isEmpty() ? HOST : network.mode())) {
                return true;
            }
        }
        if (driverBridge != null && node.attributes().containsKey(driverBridge)) {
            return true;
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
