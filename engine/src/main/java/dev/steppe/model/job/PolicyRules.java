package dev.steppe.model.job;

import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.job.policy.Update;

/**
 * Rules for the policies of a group ({@code engine/docs/jobs/jobs.md#job-types}). Policies that do not apply to the
 * job's type are ignored, here and by planners.
 */
final class PolicyRules {
    private static final int PERCENT_MAX = 100;
    private static final long RESCHEDULE_DELAY_MIN_MS = 5_000;
    private static final long RESCHEDULE_INTERVAL_MIN_MS = 15_000;

    private final Job job;
    private final JobProblems problems;

    PolicyRules(Job job, JobProblems findings) {
        this.job = job;
        this.problems = findings;
    }

    void check(FieldPath at, TaskGroup group) {
        if (!job.type().runsToCompletion()) {
            update(at.field("Update"), group.update());
        }
        if (!job.type().isOnEveryNode()) {
            reschedule(at.field("ReschedulePolicy"), group.policies().reschedule());
        }
        if (job.type() == JobType.SERVICE) {
            Migrate migrate = group.policies().migrate();
            problems.range(at.field("Migrate.MaxParallel"), migrate.maxParallel(), 0, Long.MAX_VALUE);
            health(at.field("Migrate"), migrate.minHealthyTimeMs(), migrate.healthyDeadlineMs(), problems.isWide());
        }
        disconnect(at.field("Disconnect"), group.policies().disconnect());
        long maxRunMs = group.policies().maxRunDurationMs();
        problems.range(at.field("MaxRunDuration"), maxRunMs, 0, JobRules.TIME_MAX_MS);
        if (maxRunMs != 0 && !job.type().runsToCompletion()) {
            problems.add(at.field("MaxRunDuration"), "is for jobs of type batch and sysbatch only; remove it");
        }
        Scaling scaling = group.policies().scaling();
        if (scaling != null) {
            scaling(at, scaling, group.count());
        }
    }

    private void update(FieldPath at, Update update) {
        problems.range(at.field("MaxParallel"), update.maxParallel(), 0, Long.MAX_VALUE);
        if (update.maxParallel() == 0 && job.multiregion() != null) {
            // Without deployments a region would never report that it is complete.
            problems.add(at.field("MaxParallel"), "is 0; in a job of several regions it must be 1 or more");
        }
        health(at, update.minHealthyTimeMs(), update.healthyDeadlineMs(), false);
        problems.range(at.field("ProgressDeadline"), update.progressDeadlineMs(), 0, JobRules.TIME_MAX_MS);
        problems.range(at.field("Stagger"), update.staggerMs(), 0, JobRules.TIME_MAX_MS);
        if (update.progressDeadlineMs() != 0 && update.healthyDeadlineMs() >= update.progressDeadlineMs()) {
            problems.add(
                    at.field("HealthyDeadline"),
                    "is " + update.healthyDeadlineMs() + " ms; it must be below ProgressDeadline, which is "
                            + update.progressDeadlineMs() + " ms");
        }
        if (job.type() == JobType.SYSTEM && update.canary() > PERCENT_MAX) {
            problems.add(at.field("Canary"), "is " + update.canary() + " per cent of the nodes; it may be at most 100");
        }
        problems.range(at.field("Canary"), update.canary(), 0, JobRules.COUNT_MAX);
        if (update.autoPromote() && update.canary() == 0) {
            problems.add(at.field("AutoPromote"), "is true, but there are no canaries; set Canary, or remove it");
        }
    }

    private void health(FieldPath at, long minHealthyTimeMs, long healthyDeadlineMs, boolean mayBeEqual) {
        problems.range(at.field("MinHealthyTime"), minHealthyTimeMs, 0, JobRules.TIME_MAX_MS);
        problems.range(at.field("HealthyDeadline"), healthyDeadlineMs, 0, JobRules.TIME_MAX_MS);
        if (mayBeEqual ? minHealthyTimeMs > healthyDeadlineMs : minHealthyTimeMs >= healthyDeadlineMs) {
            problems.add(
                    at.field("MinHealthyTime"),
                    "is " + minHealthyTimeMs + " ms; it must be " + (mayBeEqual ? "at most" : "below")
                            + " HealthyDeadline, which is " + healthyDeadlineMs + " ms");
        }
    }

    private void reschedule(FieldPath at, Reschedule reschedule) {
        if (!reschedule.isEnabled()) {
            return;
        }
        if (reschedule.unlimited() && reschedule.attempts() != 0) {
            problems.add(
                    at.field("Attempts"),
                    "is " + reschedule.attempts() + ", and Unlimited is true; remove one of them");
        }
        problems.range(at.field("Attempts"), reschedule.attempts(), 0, JobRules.COUNT_MAX);
        long delayMinMs = job.hasHandler() ? 0 : RESCHEDULE_DELAY_MIN_MS;
        problems.range(at.field("Delay"), reschedule.delayMs(), delayMinMs, JobRules.TIME_MAX_MS);
        problems.range(at.field("MaxDelay"), reschedule.maxDelayMs(), 0, JobRules.TIME_MAX_MS);
        boolean grows = reschedule.growth() != Reschedule.Growth.CONSTANT;
        if (grows && reschedule.maxDelayMs() != 0 && reschedule.maxDelayMs() < reschedule.delayMs()) {
            problems.add(
                    at.field("MaxDelay"),
                    "is " + reschedule.maxDelayMs() + " ms; it must be at least Delay, which is " + reschedule.delayMs()
                            + " ms");
        }
        if (!reschedule.unlimited()) {
            problems.range(
                    at.field("Interval"), reschedule.intervalMs(), RESCHEDULE_INTERVAL_MIN_MS, JobRules.TIME_MAX_MS);
        }
    }

    private void disconnect(FieldPath at, Disconnect disconnect) {
        problems.range(at.field("LostAfter"), disconnect.lostAfterMs(), 0, JobRules.TIME_MAX_MS);
        problems.range(at.field("StopOnClientAfter"), disconnect.stopOnClientAfterMs(), 0, JobRules.TIME_MAX_MS);
        if (disconnect.stopOnClientAfterMs() == 0) {
            return;
        }
        if (disconnect.lostAfterMs() != 0) {
            problems.add(at.field("StopOnClientAfter"), "cannot be combined with LostAfter; remove one of them");
        }
        if (job.type().isOnEveryNode()) {
            problems.add(at.field("StopOnClientAfter"), "is for jobs of type service and batch only; remove it");
        }
    }

    private void scaling(FieldPath at, Scaling scaling, int count) {
        problems.range(at.field("Scaling.Min"), scaling.min(), 0, JobRules.COUNT_MAX);
        problems.range(
                at.field("Scaling.Max"), scaling.max(), 0, problems.isWide() ? Integer.MAX_VALUE : JobRules.COUNT_MAX);
        if (scaling.min() > scaling.max()) {
            problems.add(
                    at.field("Scaling.Min"),
                    "is " + scaling.min() + "; it may be at most Max, which is " + scaling.max());
        } else if ((count < scaling.min() || count > scaling.max()) && !(count == 0 && job.multiregion() != null)) {
            // A count of 0 means the region's count, which is not known here.
            problems.add(
                    at.field("Count"),
                    "is " + count + "; its Scaling block allows " + scaling.min() + " to " + scaling.max());
        }
    }
}
