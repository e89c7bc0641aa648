package dev.steppe.fsm;

import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * Decides in apply which reports evaluate their job, at levels 0 to 4. Logs of these levels are replayed, so these
 * answers never change. The policy of later levels is {@code leader.ReportPolicy}.
 */
final class OldReportPolicy implements ReportTriggers {
    private final StateReads state;

    OldReportPolicy(StateReads state) {
        this.state = state;
    }

    @Override
    public @Nullable Trigger triggerOf(AllocationCursor row, Allocation.Status before, long beforeIndex, NodeRow node) {
        boolean wasLive =
                before.desired() == DesiredStatus.RUN && !before.client().isTerminal();
        ClientStatus client = row.status().client();
        if (wasLive && row.isServerTerminal()) { // Its worker has reported it as lost.
            return Trigger.NODE_UPDATE;
        } else if (before.client() == ClientStatus.UNKNOWN) {
            return Trigger.RECONNECT;
        } else if (wasLive && client.isTerminal() && !isLeftToFollowUp(row) && !isDone(row)) {
            JobVersion job = state.job(row.job());
            return job != null && job.spec().type().isOnEveryNode() ? Trigger.NODE_UPDATE : Trigger.ALLOC_FAILURE;
        }
        boolean hasStarted = before.client() == ClientStatus.PENDING && client != ClientStatus.PENDING;
        return (hasStarted && isStartAwaited(row, node.status())) || isDecisive(row, before)
                ? Trigger.NODE_UPDATE
                : null;
    }

    /** Whether the report changes what a planner would choose, although nothing has to be replaced. */
    private boolean isDecisive(AllocationCursor row, Allocation.Status before) {
        return state.follows(ApplyRule.DECISIVE_REPORTS_ARE_EVALUATED)
                && (before.desired() == DesiredStatus.RUN
                        ? settlesOldSuccessor(row, before) || lowersSystemGoal(row, before)
                        : followsSystemStop(row));
    }

    /**
     * Whether a successor of an older version has just become healthy. An update replaces a successor first only while
     * the successor is not healthy.
     */
    private boolean settlesOldSuccessor(AllocationCursor row, Allocation.Status before) {
        boolean hasSettled = before.health() != Health.HEALTHY
                && row.status().health() == Health.HEALTHY
                && !row.isTerminal()
                && row.previous() != null;
        JobVersion job = hasSettled ? state.job(row.job()) : null;
        return job != null && !row.origin().isOf(job);
    }

    /** Whether the report lowers the goal of a system job's deployment, which awaits no allocation on a closed node. */
    private boolean lowersSystemGoal(AllocationCursor row, Allocation.Status before) {
        boolean hasEndedOnClosedNode = !before.client().isTerminal()
                && row.isTerminal()
                && row.origin().deploymentId() != 0
                && !isOnOpenNode(row);
        JobVersion job = hasEndedOnClosedNode ? systemJobOf(row) : null;
        return job != null && state.activeDeployment(job) != null;
    }

    /**
     * Whether the report concerns a system job's allocation that an operator has stopped. The job replaces it only
     * after an event that is newer than the row.
     */
    private boolean followsSystemStop(AllocationCursor row) {
        return row.transition().migrate() && isOnOpenNode(row) && systemJobOf(row) != null;
    }

    private @Nullable JobVersion systemJobOf(AllocationCursor row) {
        JobVersion job = state.job(row.job());
        return job != null && job.spec().type() == JobType.SYSTEM ? job : null;
    }

    /**
     * Whether the allocation's node is ready for placements. This is false during a drain, which marks allocations as
     * an operator does.
     */
    private boolean isOnOpenNode(AllocationCursor row) {
        NodeRow node = state.node(row.nodeId());
        return node != null && node.isReady();
    }

    private boolean isLeftToFollowUp(AllocationCursor row) {
        return !row.hasPlainHistory()
                && row.history().followUpEvalId() != 0
                && !state.follows(ApplyRule.RETURNED_ENDS_ARE_EVALUATED);
    }

    /**
     * Whether a planner has to learn of the allocation's first report. It must for a stopped allocation on a node that
     * is down, for a live allocation on a disconnected node, and for an allocation whose start ends its turn in a
     * system job's update without a deployment.
     */
    private boolean isStartAwaited(AllocationCursor row, NodeStatus nodeStatus) {
        if (!state.follows(ApplyRule.LEADERS_SWEEP_JOBS)) {
            return false;
        }
        if (row.isServerTerminal()) {
            return row.isShuttingDown() && nodeStatus == NodeStatus.DOWN;
        } else if (nodeStatus == NodeStatus.DISCONNECTED) {
            return true;
        }
        JobVersion job = row.previous() == null || row.origin().deploymentId() != 0 ? null : state.job(row.job());
        return job != null
                && job.spec().type() == JobType.SYSTEM
                && job.spec()
                        .group(row.group())
                        .filter(group -> !group.update().isNone())
                        .isPresent();
    }

    /**
     * Whether no evaluation is needed: the allocation completed as intended, or its job runs on every node and does not
     * reschedule.
     */
    private boolean isDone(AllocationCursor row) {
        JobVersion job = state.job(row.job());
        return job != null
                && (!affectsOthers(row, job) || !state.follows(ApplyRule.LEADERS_SWEEP_JOBS))
                && (job.spec().type().isOnEveryNode()
                        || (row.hasSucceeded() && job.spec().type().runsToCompletion()));
    }

    /** Whether the allocation's end changes an update that is held up, or lets a system job run where it could not. */
    private static boolean affectsOthers(AllocationCursor row, JobVersion job) {
        return !row.origin().isOf(job)
                || (job.spec().type() == JobType.SYSTEM && PlacementConstraints.linksNodes(job.spec()));
    }
}
