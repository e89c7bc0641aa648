package dev.steppe.state;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.EvaluationRow;
import dev.steppe.state.table.JobRow;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a job from its first submission to its first plan in columns, without records: most batch jobs have
 * no other history. The rows equal those that {@link StateTx} writes for the records. Owned by the transaction.
 */
public final class NewJobs {
    private final StateTx tx;

    /** The ordinal of the evaluation that {@link #unplaced} selected last. */
    private int evaluation = Rows.ABSENT;

    NewJobs(StateTx tx) {
        this.tx = tx;
    }

    /** Speeds up a look-up of the job that follows soon. Call it for all jobs of an entry in a row. */
    public void prefetch(JobKey key) {
        tx.jobs.prefetch(key);
    }

    /** Whether the state has no row of any kind for the job. */
    public boolean isUnknown(JobKey key) {
        return tx.jobs.find(key) == null;
    }

    /**
     * Stores version 0 of an {@linkplain #isUnknown unknown} job and its evaluation, in the entry that {@code evalId}
     * belongs to.
     */
    public void create(Job spec, long specHash, long submitTimeMs, long evalId, Evaluation.Trigger trigger) {
        int ordinal = tx.evaluations.appendPending(evalId, spec, trigger);
        tx.jobs.createFirst(spec, specHash, submitTimeMs, Evaluation.indexOf(evalId), ordinal);
        tx.onJobChange(spec.key());
        if (spec.groups().get(0).count() == 0) {
            tx.noteRun(spec.key()); // Only a job without work ends at its submission.
        }
    }

    /**
     * The job if it is plain and not stopped, has neither allocations nor deployments, and has these numbers; otherwise
     * null. Selects its latest evaluation.
     */
    public @Nullable Job unplaced(JobKey key, long createIndex, long version, long placementIndex) {
        JobRow job = tx.jobs.find(key);
        if (job == null || !job.isUnplacedAt(createIndex, version, placementIndex)) {
            return null;
        }
        evaluation = job.latestEvaluation();
        return job.spec();
    }

    /**
     * Whether the selected evaluation has this id and is open, and the view at {@code concludesAt} had both it and the
     * job's placement index.
     */
    public boolean mayConclude(long evalId, long concludesAt, long placementIndex) {
        if (evaluation == Rows.ABSENT || concludesAt == 0) {
            return false;
        }
        EvaluationRow row = tx.evaluations.at(evaluation);
        return row.id() == evalId
                && !row.status().isTerminal()
                && concludesAt >= Math.max(row.createIndex(), placementIndex);
    }

    /** {@link StateTx#completeEvaluation} for the selected evaluation, directly after {@link #mayConclude}. */
    public void completeEvaluation(long snapshotIndex, long index) {
        tx.evaluations.completeCurrent(evaluation, snapshotIndex, index);
    }
}
