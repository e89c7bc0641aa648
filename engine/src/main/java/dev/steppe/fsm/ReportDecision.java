package dev.steppe.fsm;

import dev.steppe.command.DecisionFields;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows the leader's decision on the reports of one entry, from level 5 on.
 *
 * <p>The decision on an allocation is void if the allocation, its job or its node has changed since the leader's view.
 * The report then evaluates the job, since a needless evaluation only costs time. The one exception is batch work of
 * the current version that starts or succeeds, which is too frequent for that.
 */
final class ReportDecision implements ReportTriggers {
    private final StateReads state;
    private final long viewIndex;
    private final Map<AllocationId, Trigger> decided = new HashMap<>(); // look-up only, never iterated
    private @Nullable JobKey lastUnchanged;

    ReportDecision(StateReads state, Fields fields) {
        this.state = state;
        viewIndex = fields.get(DecisionFields.REPORT_VIEW_INDEX);
        for (DecisionFields.Evaluated evaluated : fields.get(DecisionFields.EVALUATED)) {
            decided.putIfAbsent(evaluated.id(), evaluated.trigger());
        }
    }

    @Override
    public @Nullable Trigger triggerOf(AllocationCursor row, Allocation.Status before, long beforeIndex, NodeRow node) {
        boolean hasRaced = beforeIndex > viewIndex
                || node.modifyIndex() > viewIndex
                || hasChanged(row.job())
                || endsInNewDeployment(row);
        if (hasRaced) {
            JobVersion job = state.job(row.job());
            return job == null ? null : afterRace(row, before, job, node);
        }
        return decided.isEmpty() ? null : decided.get(row.id());
    }

    /**
     * Whether the job has changed since the leader's view. The last unchanged job is cached: reports change no job, and
     * neighbouring reports are mostly for the same job.
     */
    private boolean hasChanged(JobKey job) {
        if (job.equals(lastUnchanged)) {
            return false;
        } else if (state.jobModifyIndexOf(job) > viewIndex) {
            return true;
        }
        lastUnchanged = job;
        return false;
    }

    private boolean endsInNewDeployment(AllocationCursor row) {
        Allocation.Status status = row.status();
        boolean hasEnded = status.client().isTerminal() && status.desired() == DesiredStatus.RUN;
        JobVersion job = hasEnded && row.origin().deploymentId() != 0 ? state.job(row.job()) : null;
        Deployment active = job == null ? null : state.activeDeployment(job);
        return active != null && active.createIndex() > viewIndex;
    }

    private static @Nullable Trigger afterRace(
            AllocationCursor row, Allocation.Status before, JobVersion job, NodeRow node) {
        if (before.client() == ClientStatus.UNKNOWN) {
            return Trigger.RECONNECT;
        }
        boolean goesWell = row.hasSucceeded() || !row.isTerminal();
        boolean startsUnseen = before.client() == ClientStatus.PENDING && node.status() == NodeStatus.DISCONNECTED;
        if (goesWell
                && !startsUnseen
                && job.spec().type().runsToCompletion()
                && row.origin().isOf(job)) {
            return null;
        }
        boolean hasEnded = row.isTerminal() && !row.isServerTerminal();
        return hasEnded && !job.spec().type().isOnEveryNode() ? Trigger.ALLOC_FAILURE : Trigger.NODE_UPDATE;
    }
}
