package dev.steppe.state;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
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

    /** The ordinal of the evaluation that {@link #awaiting} found last. */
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

    /** Stores version 0 of an {@linkplain #isUnknown unknown} job and its evaluation, in the entry of that id. */
    public void create(Job spec, long specHash, long submitTimeMs, long evalId, Evaluation.Trigger trigger) {
        int ordinal = tx.evaluations.appendPending(evalId, spec, trigger);
        tx.jobs.createFirst(spec, specHash, submitTimeMs, Evaluation.indexOf(evalId), ordinal);
        tx.changedJobs.add(spec.key());
    }

    /**
     * The job that awaits {@code plan} as its first: it is not stopped, has neither allocations nor deployments, and is
     * as the basis of the plan describes it; and the plan concludes its latest evaluation, which is open, on a view
     * that had both. Null if any of this does not hold, or the job is not plain.
     */
    public @Nullable Job awaiting(Plan plan) {
        JobRow job = tx.jobs.find(plan.job());
        evaluation = job != null && job.isUnplacedAt(plan.basis()) ? job.latestEvaluation() : Rows.ABSENT;
        if (job == null || evaluation == Rows.ABSENT) {
            return null;
        }
        EvaluationRow row = tx.evaluations.at(evaluation);
        boolean isConcluded = row.id() == plan.evalId()
                && !row.status().isTerminal()
                && plan.concludesAt() != 0
                && plan.concludesAt()
                        >= Math.max(row.createIndex(), plan.basis().placementIndex());
        return isConcluded ? job.spec() : null;
    }

    /** {@link StateTx#completeEvaluation} for the plan whose job {@link #awaiting} has just returned. */
    public void completeEvaluation(long snapshotIndex, long index) {
        tx.evaluations.complete(evaluation, snapshotIndex, index);
    }
}
