package dev.steppe.verify;

import dev.steppe.feasible.GroupConditions;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.move.StoredMove;
import dev.steppe.reconcile.SpecDifference;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Verifies the rows about existing allocations: stops and in-place updates. */
final class StopCheck {
    private StopCheck() {}

    /** Why the whole plan is refused because of the allocations that it names, or null. Notes the stops. */
    static @Nullable String refusal(PlanContext context) {
        List<Plan.Stop> stops = context.plan().stops();
        String reason = null;
        for (int i = 0; i < stops.size() && reason == null; i++) {
            reason = ofNamedStop(context, stops.get(i));
        }
        List<Plan.InPlace> updates = context.plan().updates();
        for (int i = 0; i < updates.size() && reason == null; i++) {
            reason = ofId(context, updates.get(i).id());
        }
        return reason;
    }

    private static @Nullable String ofNamedStop(PlanContext context, Plan.Stop stop) {
        String reason = ofId(context, stop.id());
        if (reason != null) {
            return reason;
        }
        context.allocations().noteStop(stop.reason());
        AllocationCursor row = context.allocations().rows();
        reason = ofLoss(context, stop, row);
        return reason != null ? reason : ofReason(context, stop, row);
    }

    /** Why this row is refused, or null. An allocation that was already stopped may still be marked as lost. */
    static @Nullable String ofStop(Plan.Stop stop, AllocationCursor row) {
        ClientStatus client = row.status().client();
        boolean isOver = client.isTerminal() || !(stop.lost() || client == ClientStatus.UNKNOWN);
        return row.isServerTerminal() && isOver
                ? "allocation " + row.id() + " is stopped already, since " + row.modifyIndex()
                : null;
    }

    /** Why this row is refused, or null. */
    static @Nullable String ofUpdate(
            PlanContext context,
            PlacementConstraintsCheck constraintsCheck,
            Plan.InPlace update,
            AllocationCursor row) {
        String group = row.group();
        if (row.isTerminal()) {
            return "allocation " + row.id() + " ended and cannot be updated in place";
        }
        TaskGroup wanted = context.job().spec().group(group).orElse(null);
        if (wanted == null) {
            return row.record().slot().name() + " is not wanted in version "
                    + context.job().version();
        }
        String reason = ofNode(context, constraintsCheck, update, row, wanted);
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
            PlanContext context,
            PlacementConstraintsCheck constraintsCheck,
            Plan.InPlace update,
            AllocationCursor row,
            TaskGroup wanted) {
        NodeRow node = context.view().node(row.nodeId());
        if (node == null) {
            return "it does not exist";
        }
        if (update.nodeSpecIndex() != 0 && update.nodeSpecIndex() != node.specIndex()) {
            return "it was read at " + update.nodeSpecIndex() + " and changed at " + node.specIndex();
        }
        if (isOnlyRunLimitChanged(context, row, wanted)) {
            return null;
        }
        String reason = context.infeasibility(LegacyChecks.UPDATE, context.job().spec(), wanted, node);
        return reason == null || lacksOnlyWhatIsHeld(context, row, wanted, node.node())
                ? constraintsCheck.ofUpdate(row, node, wanted)
                : reason;
    }

    private static boolean lacksOnlyWhatIsHeld(PlanContext context, AllocationCursor row, TaskGroup wanted, Node node) {
        Allocation.Origin origin = row.origin();
        JobVersion own = context.view().jobVersion(row.job(), origin.jobCreateIndex(), origin.jobVersion());
        return context.view().follows(ApplyRule.UNCONFIRMED_LOSSES_EVICT_NOTHING)
                && MissingParts.isSizeDetected(node)
                && GroupConditions.of(context.job().spec(), wanted, context.conditionParser())
                        .letsStay(node, own, wanted.name());
    }

    private static boolean isOnlyRunLimitChanged(PlanContext context, AllocationCursor row, TaskGroup wanted) {
        Job spec = context.job().spec();
        Allocation.Origin origin = row.origin();
        JobVersion own = spec.type().runsToCompletion()
                ? context.view().jobVersion(row.job(), origin.jobCreateIndex(), origin.jobVersion())
                : null;
        return own != null && SpecDifference.changesOnlyTimeLimit(own.spec(), spec, wanted.name());
    }

    /** Why the plan may not name this allocation, or null. If null, the cursor is left at the allocation. */
    private static @Nullable String ofId(PlanContext context, AllocationId id) {
        if (context.allocations().find(id) == null) {
            Allocation other = context.view().allocation(id);
            return other == null
                    ? "allocation " + id + " does not exist"
                    : "allocation " + id + " is one of job " + other.slot().job() + ", not of "
                            + context.plan().job();
        }
        return context.allocations().note(JobAllocations.CHANGED)
                ? null
                : "allocation " + id + " is stopped or updated twice";
    }

    /** Whether a plan may stop allocations of the job with {@link Plan.StopReason#MEMBER_LOST}. */
    private static boolean mayStopForLostMember(PlanContext context) {
        Job job = context.job().spec();
        VerifyView view = context.view();
        if (MemberLoss.of(job) == MemberLoss.RESTART) {
            return view.follows(ApplyRule.GANGS_RESTART_WHOLE);
        }
        Evaluation waiting = view.evaluation(context.plan().evalId());
        return job.isGang()
                && view.follows(ApplyRule.GANGS_YIELD)
                && waiting != null
                && waiting.status() == Evaluation.Status.BLOCKED
                && waiting.blockage().since().logTimeMs() + PlanVerifier.GANG_YIELDS_AFTER_MS <= context.nowMs();
    }

    /** The reason of a stop must match the state of the allocation; "not needed" is always valid. */
    private static @Nullable String ofReason(PlanContext context, Plan.Stop stop, AllocationCursor row) {
        boolean isTrue = switch (stop.reason()) {
            case NOT_NEEDED, LOST -> true;
            case MEMBER_LOST -> !context.isJobGone() && mayStopForLostMember(context);
            case PURGED -> context.isJobGone();
            case MIGRATING ->
                (row.transition().migrate()
                                || MovesUnderWay.isIn(StoredMove.Phase.PLACING_INSTEAD, context.view(), stop.id()))
                        && !(hasFinishedItsWork(context, row)
                                && context.job().spec().type() == JobType.BATCH)
                        && !hasFailedByItself(context, row);
            case CANARY -> row.origin().canary();
            case UPDATED -> !context.isJobGone() && !context.isCurrent(row);
            case RESCHEDULED -> context.allocations().mayBeRescheduled();
            case RECONNECTED -> isSuccessor(context, row);
        };
        return isTrue
                ? null
                : "allocation " + stop.id() + " cannot be stopped because: "
                        + stop.reason().text();
    }

    /** Whether the allocation replaced an allocation that is still live. */
    private static boolean isSuccessor(PlanContext context, AllocationCursor row) {
        AllocationId id = row.previous();
        AllocationCursor previous = id == null ? null : context.allocations().find(id);
        return previous != null && !previous.isServerTerminal();
    }

    private static @Nullable String ofLoss(PlanContext context, Plan.Stop stop, AllocationCursor row) {
        if (stop.lost() != (stop.reason() == Plan.StopReason.LOST)) {
            return "allocation " + stop.id() + " lost: " + stop.lost() + ", because: " + stop.reason();
        }
        if (!stop.lost() || row.status().client() == ClientStatus.UNKNOWN) {
            return null;
        }
        if (hasFinishedItsWork(context, row)) {
            return "allocation " + stop.id() + " is marked as lost, but has succeeded";
        } else if (hasFailedByItself(context, row)) {
            return "allocation " + stop.id() + " is marked as lost, but has failed";
        }
        NodeRow node = context.view().node(row.nodeId());
        boolean isNodeGone =
                node == null || node.status() == NodeStatus.DOWN || node.status() == NodeStatus.DISCONNECTED;
        return isNodeGone ? null : "allocation " + stop.id() + " is marked as lost, but its node is not down";
    }

    private static boolean hasFinishedItsWork(PlanContext context, AllocationCursor row) {
        return row.hasSucceeded()
                && !row.isServerTerminal()
                && !context.isJobGone()
                && context.job().spec().type().runsToCompletion()
                && context.view().follows(ApplyRule.ENDS_ARE_NOT_LOST);
    }

    /**
     * Whether batch work has failed without being stopped. That failure may be its job's outcome. A move or a loss
     * would undo that, and cost no attempt.
     */
    private static boolean hasFailedByItself(PlanContext context, AllocationCursor row) {
        return row.status().client() == ClientStatus.FAILED
                && !row.isServerTerminal()
                && !context.isJobGone()
                && context.job().spec().type() == JobType.BATCH
                && context.view().follows(ApplyRule.ENDS_ARE_NOT_LOST);
    }
}
