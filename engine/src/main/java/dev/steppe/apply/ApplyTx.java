package dev.steppe.apply;

import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateTx;
import java.util.List;

/** One entry of the log while it is applied. Owned by the apply agent, and valid for one command. */
public interface ApplyTx {
    /** Most evaluations, and most deployments, of one entry: the low 16 bits of their ids. */
    int IDS_MAX = 1 << 16;

    /**
     * Most steps along dependencies that one entry begins ({@code engine/docs/internals/bounds.md}). A step writes
     * about five rows, so they take roughly a tenth of a second.
     */
    int STEPS_MAX = 4_096;

    /** The steps for changing one job, beside those for its dependencies. */
    int JOB_STEPS = 3;

    /** Reading so many allocations costs about as much as a step. */
    int READS_PER_STEP = 32;

    /** The transaction that the entry writes. */
    StateTx state();

    /** Index of the entry in the log. */
    long index();

    /** Log time of the entry, milliseconds. */
    long nowMs();

    /** How many more evaluations the entry may create. */
    int evaluationsLeft();

    /** How many more steps the entry may take; 0 or less once they are spent. Unlimited below level 5. */
    int stepsLeft();

    /** Counts steps that the entry has taken. */
    void spend(int stepCount);

    /**
     * Creates a pending evaluation of {@code job} and returns its id; 0 for a periodic or parameterized parent, which
     * is never evaluated.
     */
    long createEvaluation(JobVersion job, Evaluation.Trigger trigger, long waitUntilMs, long deploymentId);

    /** Stores the job as stopped, without an evaluation, and returns the stored version. */
    JobVersion putStopped(JobVersion job);

    /** Adds {@code transition} to what is requested for the allocation, which must exist. */
    void request(AllocationId id, History.Transition transition);

    /** Writes another history of the allocation, which must exist. */
    void putHistory(AllocationId id, History history);

    /**
     * Stops one allocation of a move, and takes it out of the counts of its deployment.
     *
     * @param isGivenUp whether it is the successor, whose predecessor goes on
     * @param isLost whether its node cannot report its end
     */
    void stopMoved(AllocationId id, boolean isGivenUp, boolean isLost);

    /** Notes that the entry has withdrawn a staged run of the job. */
    void noteWithdrawal(JobKey job);

    /** The jobs of {@link #noteWithdrawal}. */
    List<JobKey> withdrawn();

    /** The jobs whose moves the entry may have concerned since the last call. */
    List<JobKey> takeNotedMoves();

    /** A refusal, which changes nothing; see {@link Refusal#of}. */
    CommandOutcome refused(RefusalCode code, Object... arguments);

    /** A refusal, which changes nothing. */
    CommandOutcome refused(Refusal refusal);

    /** A successful outcome that names the evaluations of the entry. */
    CommandOutcome done();

    /** Like {@link #done}, with the indexes of a job whose specification the entry has not changed. */
    CommandOutcome doneForJob(JobKey job);

    /** The hash of a specification, by which equal ones are recognized. */
    long specHash(Job spec);
}
