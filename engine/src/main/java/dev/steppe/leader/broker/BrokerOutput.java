package dev.steppe.leader.broker;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;

/** What the broker requests. Called on the broker's own thread, in a defined order; must not call back. */
public interface BrokerOutput {
    /**
     * Propose this conclusion; requested again after a lease's time unless the evaluation's row has changed by then.
     * CANCELED: another evaluation of the job covers this one. FAILED: too many deliveries without a response.
     */
    void conclude(Evaluation evaluation, Evaluation.Status status);

    /** Propose a new evaluation of the job, not to be leased before log time {@code waitUntilMs}. */
    void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs);
}
