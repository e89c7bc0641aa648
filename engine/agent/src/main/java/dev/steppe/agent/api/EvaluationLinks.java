package dev.steppe.agent.api;

import dev.steppe.fsm.PlacingEvaluations;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.EvaluationCursor;
import dev.steppe.state.EvaluationView;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which evaluation placed an allocation, and to which deployment an evaluation belongs. Rows do not contain either.
 * Since evaluations of the same job are planned one after the other, the order of log entries tells it.
 */
public final class EvaluationLinks {
    /** So many evaluations before a placement are searched for the one that it has concluded. */
    private static final int NEIGHBOURS_MAX = 16;

    private final StateView view;
    private final JobKey job;
    private final EvaluationCursor evaluations;
    /** Null until needed. */
    private @Nullable List<JobVersion> versions;
    /** Null until needed. */
    private @Nullable PlacingEvaluations placing;

    /** The last look-up of an allocation: neighbours are mostly of one plan. */
    private long lastPlacedIndex;

    private long lastEvalId;

    public EvaluationLinks(StateView view, JobKey job) {
        this.view = view;
        this.job = job;
        evaluations = view.evaluationCursorOf(job);
    }

    /** The evaluation that placed the allocation; 0 if it was collected. */
    public long of(Allocation allocation) {
        return placing(allocation.createIndex());
    }

    /** The same for the allocations that entry {@code placedIndex} has placed. */
    public long placing(long placedIndex) {
        if (placedIndex != lastPlacedIndex) {
            lastPlacedIndex = placedIndex;
            long concluded = concludedAt(lastPlacedIndex);
            lastEvalId = concluded == 0 ? firstToEndAfter(placedIndex) : concluded;
        }
        return lastEvalId;
    }

    /** Most plans conclude a recent evaluation, which spares a job with thousands the sorting; 0 if none is found. */
    private long concludedAt(long placedIndex) {
        int end = countBefore(placedIndex);
        for (int position = Math.max(0, end - NEIGHBOURS_MAX); position < end; position++) {
            EvaluationView other = evaluations.at(position);
            if (other.status() == Status.COMPLETE && other.modifyIndex() == placedIndex) {
                return other.id();
            }
        }
        return 0;
    }

    /** The number of evaluations that were created before entry {@code index}; their ids ascend with the log. */
    private int countBefore(long index) {
        int low = 0;
        for (int high = evaluations.count(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (evaluations.at(middle).createIndex() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long firstToEndAfter(long placedIndex) {
        if (evaluations.count() == 1) { // Most jobs; this needs no records.
            EvaluationView only = evaluations.at(0);
            boolean isOpen = only.status() == Status.PENDING || only.modifyIndex() >= placedIndex;
            return isOpen && only.status() != Status.CANCELED && only.createIndex() < placedIndex ? only.id() : 0;
        }
        if (placing == null) {
            placing = new PlacingEvaluations(view.evaluationsOnDemand(job));
        }
        return placing.at(placedIndex);
    }

    /** The deployment that the evaluation moves on; 0 if there is none, or the evaluation is not planned yet. */
    long deploymentOf(Evaluation evaluation) {
        if (evaluation.deploymentId() == 0 && evaluation.status() == Status.PENDING) {
            return 0;
        }
        JobVersion version = versionAt(evaluation.createIndex());
        Deployment named = evaluation.deploymentId() == 0 ? null : view.deployment(evaluation.deploymentId());
        boolean hasReverted = named != null
                && version != null
                && version.version() > named.version().jobVersion();
        if (!hasReverted && evaluation.deploymentId() != 0) {
            return evaluation.deploymentId();
        }
        long found = 0;
        for (Deployment other : view.deploymentsOfJob(job)) {
            boolean isStopped =
                    other.status() == DeploymentStatus.CANCELLED && other.modifyIndex() == evaluation.createIndex();
            boolean isOfVersion = version != null
                    && other.version().jobVersion() == version.version()
                    && other.createIndex() <= evaluation.modifyIndex();
            if (evaluation.trigger() == Trigger.JOB_DEREGISTER ? isStopped : isOfVersion) {
                found = other.id();
            }
        }
        return found;
    }

    /** The version that was current after entry {@code index}; null if it is not kept. */
    @Nullable
    JobVersion versionAt(long index) {
        if (versions == null) {
            versions = view.jobVersions(job);
        }
        for (JobVersion other : versions) {
            if (other.indexes().jobModifyIndex() <= index) {
                return other;
            }
        }
        return null;
    }

    /** The evaluation that waits for what this one could not place; 0 if there is none. */
    long blockedBy(Evaluation evaluation) {
        for (int position = countBefore(evaluation.modifyIndex()); position < evaluations.count(); position++) {
            EvaluationView other = evaluations.at(position);
            if (other.createIndex() != evaluation.modifyIndex()) {
                break;
            } else if (other.id() != evaluation.id() && other.record().trigger() == Trigger.QUEUED_ALLOCS) {
                return other.id();
            }
        }
        return 0;
    }

    /** The evaluation for whose remainder this one waits; 0 if there is none, or it was collected. */
    long predecessorOf(Evaluation evaluation) {
        if (evaluation.trigger() != Trigger.QUEUED_ALLOCS) {
            return 0;
        }
        for (int position = 0; position < evaluations.count(); position++) {
            EvaluationView other = evaluations.at(position);
            if (other.id() != evaluation.id() && other.modifyIndex() == evaluation.createIndex()) {
                return other.id();
            }
        }
        return 0;
    }

    /** The evaluations that wait for what this one could not place, or for whose remainder this one waits. */
    public List<Evaluation> relatedTo(Evaluation evaluation) {
        long blocked = blockedBy(evaluation);
        return view.evaluationsOnDemand(job).stream()
                .filter(other -> other.id() == blocked || blockedBy(other) == evaluation.id())
                .toList();
    }
}
