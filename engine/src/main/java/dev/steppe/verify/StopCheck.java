package dev.steppe.verify;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.reconcile.RunLimit;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies the rows about existing allocations: stops and in-place updates. */
final class StopCheck {
    private StopCheck() {}

    /** Why the whole plan is refused because of the allocations that it names, or null. */
    static @Nullable String refusal(PlanContext context) {
        Set<AllocationId> named = new HashSet<>(); // never iterated
        for (Plan.Stop stop : context.plan().stops()) {
            String reason = ofId(context, stop.id(), named);
            if (reason == null) {
                reason = ofLoss(context, stop);
            }
            if (reason == null) {
                reason = ofReason(context, stop);
            }
            if (reason != null) {
                return reason;
            }
        }
        for (Plan.InPlace update : context.plan().updates()) {
            String reason = ofId(context, update.id(), named);
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    /** Why this row is refused, or null. An allocation that was already stopped may still be marked as lost. */
    static @Nullable String ofStop(Plan.Stop stop, Allocation row) {
        ClientStatus client = row.status().client();
        boolean isOver = client.isTerminal() || !(stop.lost() || client == ClientStatus.UNKNOWN);
        return row.isServerTerminal() && isOver
                ? "allocation " + row.id() + " is stopped already, since " + row.modifyIndex()
                : null;
    }

    /** Why this row is refused, or null. */
    static @Nullable String ofUpdate(
            PlanContext context, PlacementConstraintsCheck constraintsCheck, Plan.InPlace update, Allocation row) {
        String group = row.slot().group();
        if (row.isTerminal()) {
            return "allocation " + row.id() + " ended and cannot be updated in place";
        }
        TaskGroup wanted = context.job().spec().group(group).orElse(null);
        if (wanted == null) {
            return row.slot().name() + " is not wanted in version "
                    + context.job().version();
        }
        String reason = ofNode(context, constraintsCheck, row, wanted);
        if (reason != null) {
            return "allocation " + row.id() + " is on " + row.nodeId() + ": " + reason;
        }
        if (update.inDeployment() != context.isDeployed(group)) {
            return "allocation " + row.id() + " in deployment: " + update.inDeployment() + ", must be "
                    + context.isDeployed(group);
        }
        Allocation.Origin origin = row.origin();
        boolean isThere = origin.jobVersion() == context.job().version()
                && origin.jobCreateIndex() == context.job().indexes().createIndex()
                && origin.deploymentId() == context.deploymentIdFor(update.inDeployment());
        return isThere ? "allocation " + row.id() + " runs version " + origin.jobVersion() + " already" : null;
    }

    /** Why the node is no longer feasible, or null. */
    private static @Nullable String ofNode(
            PlanContext context, PlacementConstraintsCheck constraintsCheck, Allocation row, TaskGroup wanted) {
        NodeRow node = context.view().node(row.nodeId());
        if (node == null) {
            return "it does not exist";
        }
        Allocation.Origin origin = row.origin();
        JobVersion own = context.view().jobVersion(row.slot().job(), origin.jobCreateIndex(), origin.jobVersion());
        if (own != null
                && RunLimit.isOnlyRelevantChange(own.spec(), context.job().spec(), wanted.name())) {
            return null;
        }
        String reason = context.infeasibility(context.job().spec(), wanted, node);
        return reason == null ? constraintsCheck.ofUpdate(row, node, wanted) : reason;
    }

    private static @Nullable String ofId(PlanContext context, AllocationId id, Set<AllocationId> named) {
        Allocation row = context.allocation(id);
        if (row == null) {
            return "allocation " + id + " does not exist";
        }
        if (!row.slot().job().equals(context.plan().job())) {
            return "allocation " + id + " is one of job " + row.slot().job() + ", not of "
                    + context.plan().job();
        }
        return named.add(id) ? null : "allocation " + id + " is stopped or updated twice";
    }

    /** The reason of a stop must match the state of the allocation; "not needed" is always valid. */
    private static @Nullable String ofReason(PlanContext context, Plan.Stop stop) {
        Allocation row = context.allocation(stop.id());
        if (row == null) {
            return null;
        }
        boolean isTrue = switch (stop.reason()) {
            case NOT_NEEDED, LOST -> true;
            case PURGED -> context.isJobGone();
            case MIGRATING -> row.history().transition().migrate();
            case CANARY -> row.origin().canary();
            case UPDATED -> !context.isJobGone() && !context.isCurrent(row);
            case RESCHEDULED -> context.mayBeRescheduled(row);
            case RECONNECTED -> isSuccessor(context, row);
        };
        return isTrue
                ? null
                : "allocation " + stop.id() + " cannot be stopped because: "
                        + stop.reason().text();
    }

    /** Whether it replaced an allocation that is still live. */
    private static boolean isSuccessor(PlanContext context, Allocation row) {
        AllocationId id = row.previous();
        Allocation previous = id == null ? null : context.allocation(id);
        return previous != null && !previous.isServerTerminal();
    }

    private static @Nullable String ofLoss(PlanContext context, Plan.Stop stop) {
        if (stop.lost() != (stop.reason() == Plan.StopReason.LOST)) {
            return "allocation " + stop.id() + " lost: " + stop.lost() + ", because: " + stop.reason();
        }
        Allocation row = context.allocation(stop.id());
        if (!stop.lost() || row == null || row.status().client() == ClientStatus.UNKNOWN) {
            return null;
        }
        NodeRow node = context.view().node(row.nodeId());
        boolean isNodeGone =
                node == null || node.status() == NodeStatus.DOWN || node.status() == NodeStatus.DISCONNECTED;
        return isNodeGone ? null : "allocation " + stop.id() + " is marked as lost, but its node is not down";
    }
}
