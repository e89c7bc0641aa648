package dev.steppe.verify;

import dev.steppe.feasible.Domains;
import dev.steppe.feasible.MemberValues;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.PlaceColumns;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a plan places a gang that requires a topology on nodes with one value of the topology's attribute. If
 * any members stay, it must be their value. Their nodes may have changed since the planner read them.
 */
final class TopologyCheck {
    private TopologyCheck() {}

    /** Why the whole plan is refused, or null. The stops must have been noted. */
    static @Nullable String refusal(PlanContext context) {
        PlaceColumns places = context.places();
        if (!context.plan().allAtOnce() || places.isEmpty()) {
            return null;
        }
        Topology topology = Domains.topologyOf(context.job().spec(), context.view());
        if (!topology.isRequired()) {
            return null;
        }
        MemberValues members = new MemberValues(context.job(), context.view(), context::isStopped);
        String wanted = members.main();
        for (int row = 0; row < places.size(); row++) {
            NodeRow node = context.view().node(places.nodeId(row));
            if (node == null) {
                return null; // The check of the row refuses the plan.
            }
            String value = members.valueOn(node.node());
            wanted = wanted == null ? value : wanted;
            if (value == null || !value.equals(wanted)) {
                return places.nodeId(row) + " refused: its " + topology.attribute()
                        + (value == null ? " is missing" : " is " + value + ", and that of the gang is " + wanted);
            }
        }
        return null;
    }
}
