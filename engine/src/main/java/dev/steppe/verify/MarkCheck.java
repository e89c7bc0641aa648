package dev.steppe.verify;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.MarkKind;
import dev.steppe.state.AllocationCursor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies the marks of a plan, which are notes on allocations that stay, and the references to its follow-ups. */
final class MarkCheck {
    private MarkCheck() {}

    /** The key of a mark; each may occur once in a plan. */
    private record MarkKey(AllocationId id, MarkKind kind) {}

    /** Why the whole plan is refused because of its marks and follow-ups, or null. */
    static @Nullable String refusal(PlanContext context) {
        Plan plan = context.plan();
        for (int i = 0; i < plan.stops().size(); i++) {
            Plan.Stop stop = plan.stops().get(i);
            if (!isValid(plan, stop.followUp())) {
                return unknown("allocation " + stop.id(), plan, stop.followUp());
            }
        }
        if (plan.marks().isEmpty()) {
            return null;
        }

        Set<MarkKey> seen = new HashSet<>(); // never iterated
        for (Plan.Mark mark : plan.marks()) {
            if (context.allocations().find(mark.id()) == null) {
                return "allocation " + mark.id() + " has a mark, but does not belong to job " + plan.job();
            }
            if (!isValid(plan, mark.followUp())) {
                return unknown("allocation " + mark.id(), plan, mark.followUp());
            }
            // System jobs do not replace an allocation elsewhere, so it needs no follow-up while its node is
            // disconnected.
            boolean needsLook = mark.kind() == MarkKind.FOLLOW_UP
                    || (mark.kind() == MarkKind.DISCONNECTED && !context.isOnEveryNode());
            if (needsLook != (mark.followUp() != 0)) {
                return "allocation " + mark.id() + " has mark " + mark.kind() + " with follow-up " + mark.followUp();
            }
            if (!seen.add(new MarkKey(mark.id(), mark.kind()))) {
                return "allocation " + mark.id() + " has mark " + mark.kind() + " twice";
            }
        }
        return null;
    }

    /** Why this mark is refused, or null. */
    static @Nullable String ofMark(PlanContext context, Plan.Mark mark) {
        JobAllocations allocations = context.allocations();
        AllocationCursor row = allocations.known(mark.id());
        NodeRow node = context.view().node(row.nodeId());
        boolean stays = allocations.stopReason() == null && !row.isServerTerminal();
        if (mark.kind() == MarkKind.FOLLOW_UP
                && row.isShuttingDown()
                && node != null
                && node.status() == NodeStatus.DOWN
                && context.view().follows(ApplyRule.SILENT_SHUTDOWNS_ARE_AWAITED)) {
            return null;
        }
        return switch (mark.kind()) {
            case FOLLOW_UP, FOUND_NO_NODE ->
                allocations.mayBeRescheduled()
                        ? null
                        : "allocation " + mark.id() + " cannot be rescheduled: it is "
                                + row.status().client();
            case DISCONNECTED ->
                stays && !row.isTerminal() && node != null && isDisconnected(node.status())
                        ? null
                        : "allocation " + mark.id()
                                + " cannot be marked as disconnected: it has ended, or its node is connected";
            case RECONNECTED ->
                stays && wasDisconnected(row) && (node == null || !isDisconnected(node.status()))
                        ? null
                        : "allocation " + mark.id()
                                + " cannot be marked as reconnected: it has ended, or was not disconnected";
        };
    }

    private static boolean isDisconnected(NodeStatus status) {
        return status == NodeStatus.DISCONNECTED || status == NodeStatus.DOWN;
    }

    private static boolean wasDisconnected(AllocationCursor row) {
        List<History.ServerState> states = row.history().states();
        return row.status().client() == ClientStatus.UNKNOWN
                || (!states.isEmpty() && states.get(states.size() - 1).client() == ClientStatus.UNKNOWN);
    }

    private static boolean isValid(Plan plan, int followUp) {
        return followUp >= 0 && followUp <= plan.followUps().size();
    }

    private static String unknown(String who, Plan plan, int followUp) {
        return who + " refers to follow-up " + followUp + ", the plan has "
                + plan.followUps().size();
    }
}
