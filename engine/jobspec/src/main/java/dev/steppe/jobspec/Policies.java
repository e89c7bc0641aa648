package dev.steppe.jobspec;

import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.job.policy.Update;
import org.jspecify.annotations.Nullable;

/**
 * The update, reschedule, restart and migrate policies of a group: its own, else the job's, else the defaults of the
 * job's type.
 *
 * @param update the job's update block; null if absent
 */
record Policies(JobType type, @Nullable Update update, Reschedule reschedule, Migrate migrate) {
    /** The policies that the job sets for all its groups. */
    static Policies ofJob(ObjectReader job, JobType type) {
        Update update = null;
        ObjectReader block = job.object("Update");
        if (block != null) {
            update = update(block, Update.DEFAULT);
            onlyFor(job, "Update", type == JobType.SERVICE || type == JobType.SYSTEM, "service and system");
            if (isPlaceholder(update) && block.object().isEmpty()) {
                update = null; // A group that is added to a job from the API gets the defaults.
            }
        }
        Reschedule always = switch (type) {
            case SERVICE -> Reschedule.OF_SERVICE;
            case BATCH -> Reschedule.OF_BATCH;
            case SYSTEM, SYSBATCH -> Reschedule.NEVER;
        };
        Policies ofType = new Policies(type, update, always, Migrate.DEFAULT);
        return new Policies(type, update, ofType.reschedule(job, "Reschedule"), ofType.migrate(job));
    }

    /** The update policy of a group: its own fields override the job's, which override the defaults of the type. */
    Update updateOf(ObjectReader group) {
        ObjectReader block = group.object("Update");
        boolean hasDeployments = type == JobType.SERVICE || type == JobType.SYSTEM;
        onlyFor(group, "Update", hasDeployments, "service and system");
        Update own = null;
        if (block != null) {
            own = update(block, update == null || isPlaceholder(update) ? Update.DEFAULT : update);
        }
        if (!hasDeployments) {
            return Update.NONE;
        }
        return own != null ? own : update != null ? update : Update.DEFAULT;
    }

    /** Servers return a job with an update block of zeros, beside the complete ones of its groups. */
    private static boolean isPlaceholder(Update ofJob) {
        return ofJob.healthyDeadlineMs() == 0;
    }

    /** All other policies of a group. */
    GroupPolicies of(ObjectReader group, @Nullable Scaling scaling) {
        return new GroupPolicies(
                reschedule(group, "ReschedulePolicy"),
                migrate(group),
                disconnect(group),
                group.timeMs("MaxRunDuration", 0),
                scaling);
    }

    /** The bounds of a group's count; null if absent. */
    static @Nullable Scaling scaling(@Nullable ObjectReader scaling, int count) {
        return scaling == null
                ? null
                : new Scaling(
                        scaling.count("Min", count),
                        scaling.count("Max", JobRules.COUNT_MAX),
                        scaling.flag("Enabled", true));
    }

    private static Update update(ObjectReader update, Update whenAbsent) {
        return new Update(
                update.count("MaxParallel", whenAbsent.maxParallel()),
                update.timeMs("MinHealthyTime", whenAbsent.minHealthyTimeMs()),
                update.timeMs("HealthyDeadline", whenAbsent.healthyDeadlineMs()),
                update.timeMs("ProgressDeadline", whenAbsent.progressDeadlineMs()),
                update.flag("AutoRevert", whenAbsent.autoRevert()),
                update.count("Canary", whenAbsent.canary()),
                update.flag("AutoPromote", whenAbsent.autoPromote()),
                update.word("HealthCheck", HealthSource.class, whenAbsent.health()),
                update.timeMs("Stagger", whenAbsent.staggerMs()));
    }

    private Reschedule reschedule(ObjectReader owner, String name) {
        ObjectReader policy = owner.object(name);
        if (policy == null) {
            return reschedule;
        }
        // A policy with a number of attempts is limited, and an unlimited policy has no attempts.
        boolean isLimited = policy.says("Attempts");
        boolean isUnlimited = policy.flag("Unlimited", reschedule.unlimited() && !isLimited);
        Reschedule.Growth growth = policy.word("DelayFunction", Reschedule.Growth.class, reschedule.growth());
        Reschedule own = new Reschedule(
                policy.count("Attempts", isUnlimited ? 0 : reschedule.attempts()),
                policy.timeMs("Interval", reschedule.intervalMs()),
                policy.timeMs("Delay", reschedule.delayMs()),
                growth,
                policy.timeMs("MaxDelay", growth == Reschedule.Growth.CONSTANT ? 0 : reschedule.maxDelayMs()),
                isUnlimited);
        if (type.isOnEveryNode()) {
            onlyFor(owner, name, !own.isEnabled(), "service and batch");
            return Reschedule.NEVER;
        }
        return own;
    }

    private Migrate migrate(ObjectReader owner) {
        ObjectReader block = owner.object("Migrate");
        if (block == null) {
            return migrate;
        }
        onlyFor(owner, "Migrate", type == JobType.SERVICE, "service");
        return new Migrate(
                block.count("MaxParallel", migrate.maxParallel()),
                block.word("HealthCheck", HealthSource.class, migrate.health()),
                block.timeMs("MinHealthyTime", migrate.minHealthyTimeMs()),
                block.timeMs("HealthyDeadline", migrate.healthyDeadlineMs()));
    }

    /** The disconnect block, or the three older fields that it replaced. */
    private static Disconnect disconnect(ObjectReader group) {
        ObjectReader block = group.object("Disconnect");
        long lostAfterMs = group.timeMs("MaxClientDisconnect", 0);
        long stopAfterMs = group.timeMs("StopAfterClientDisconnect", 0);
        boolean replace = !group.flag("PreventRescheduleOnLost", false);
        if (block == null) {
            return new Disconnect(lostAfterMs, stopAfterMs, replace, Disconnect.Keep.BEST_SCORE);
        }
        if (lostAfterMs != 0 || stopAfterMs != 0 || !replace) {
            group.problem(
                    "Disconnect",
                    "stands beside MaxClientDisconnect, StopAfterClientDisconnect or PreventRescheduleOnLost, which"
                            + " say the same; remove those");
        }
        return new Disconnect(
                block.timeMs("LostAfter", 0),
                block.timeMs("StopOnClientAfter", 0),
                block.flag("Replace", true),
                block.word("Reconcile", Disconnect.Keep.class, Disconnect.Keep.BEST_SCORE));
    }

    private static void onlyFor(ObjectReader owner, String name, boolean isSo, String types) {
        if (!isSo && owner.says(name) && !owner.problems().isForgiving()) {
            owner.problem(name, "is for jobs of type " + types + " only; remove it");
        }
    }
}
