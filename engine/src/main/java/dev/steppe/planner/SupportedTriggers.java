package dev.steppe.planner;

import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import java.util.EnumSet;
import java.util.Set;

/**
 * The evaluation triggers that each type of job supports; see {@code engine/docs/reference/evaluations.md}, Triggers.
 *
 * <p>An evaluation with another trigger fails without a plan. {@code rolling-update} and {@code scheduled} are read
 * from stored data, but never created.
 */
final class SupportedTriggers {
    private static final Set<Trigger> OF_SYSTEM = EnumSet.of(
            Trigger.JOB_REGISTER,
            Trigger.NODE_UPDATE,
            Trigger.FAILED_FOLLOW_UP,
            Trigger.JOB_DEREGISTER,
            Trigger.ROLLING_UPDATE,
            Trigger.PREEMPTION,
            Trigger.DEPLOYMENT_WATCHER,
            Trigger.NODE_DRAIN,
            Trigger.ALLOC_STOP,
            Trigger.QUEUED_ALLOCS,
            Trigger.MAX_PLAN_ATTEMPTS,
            Trigger.SWEEP,
            Trigger.JOB_SCALING,
            Trigger.RECONNECT);

    private SupportedTriggers() {}

    /** Whether the type of the evaluation's job supports its trigger. */
    static boolean isSupported(Evaluation evaluation) {
        Trigger trigger = evaluation.trigger();
        if (!evaluation.type().isOnEveryNode()) {
            return trigger != Trigger.SCHEDULED;
        }
        return OF_SYSTEM.contains(trigger)
                || (evaluation.type() == JobType.SYSBATCH && trigger == Trigger.PERIODIC_JOB);
    }
}
