package dev.steppe.model.job.policy;

import dev.steppe.base.Required;

/**
 * How a group is updated to a new version ({@code engine/docs/jobs/deployments.md}).
 *
 * @param maxParallel how many allocations may be updated at once; 0 = no deployment
 * @param minHealthyTimeMs how long an allocation must run before its client reports it healthy
 * @param healthyDeadlineMs the client reports an allocation unhealthy if it is not healthy after this long
 * @param progressDeadlineMs the deployment fails after this long without progress; 0 = at the first unhealthy
 *     allocation
 * @param autoRevert whether a failed deployment reverts the job to the newest stable version
 * @param canary how many allocations of a new version run beside the old ones until it is promoted; 0 = none. For a
 *     SYSTEM job a percentage of its nodes
 * @param autoPromote whether the deployment is promoted once all canaries are healthy
 * @param health what determines that an allocation is healthy
 * @param staggerMs stored and returned, without effect
 */
public record Update(
        int maxParallel,
        long minHealthyTimeMs,
        long healthyDeadlineMs,
        long progressDeadlineMs,
        boolean autoRevert,
        int canary,
        boolean autoPromote,
        HealthSource health,
        long staggerMs) {
    /** Refuses null. */
    public Update {
        Required.value("Update.health", health);
    }

    /** max_parallel 1, 10 s, 5 min, 10 min, no auto_revert, no canaries. */
    public static final Update DEFAULT = new Update(1, 10_000, 300_000, 600_000, false);

    /** No deployment: all allocations may be updated at once. */
    public static final Update NONE = new Update(0, 10_000, 300_000, 600_000, false);

    /** A policy without canaries. */
    public Update(
            int maxParallel,
            long minHealthyTimeMs,
            long healthyDeadlineMs,
            long progressDeadlineMs,
            boolean autoRevert) {
        this(
                maxParallel,
                minHealthyTimeMs,
                healthyDeadlineMs,
                progressDeadlineMs,
                autoRevert,
                0,
                false,
                HealthSource.CHECKS,
                30_000);
    }

    /** The same policy with other canaries. */
    public Update withCanary(int newCanary, boolean newAutoPromote) {
        return toBuilder().canary(newCanary).autoPromote(newAutoPromote).build();
    }

    /** Whether the group has no deployments, so that all allocations may be updated at once. */
    public boolean isNone() {
        return maxParallel == 0;
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a policy. Used by one thread. */
    public static final class Builder {
        private int maxParallel;
        private long minHealthyTimeMs;
        private long healthyDeadlineMs;
        private long progressDeadlineMs;
        private boolean autoRevert;
        private int canary;
        private boolean autoPromote;
        private HealthSource health;
        private long staggerMs;

        private Builder(Update start) {
            maxParallel = start.maxParallel;
            minHealthyTimeMs = start.minHealthyTimeMs;
            healthyDeadlineMs = start.healthyDeadlineMs;
            progressDeadlineMs = start.progressDeadlineMs;
            autoRevert = start.autoRevert;
            canary = start.canary;
            autoPromote = start.autoPromote;
            health = start.health;
            staggerMs = start.staggerMs;
        }

        public Builder maxParallel(int value) {
            maxParallel = value;
            return this;
        }

        public Builder minHealthyTimeMs(long value) {
            minHealthyTimeMs = value;
            return this;
        }

        public Builder healthyDeadlineMs(long value) {
            healthyDeadlineMs = value;
            return this;
        }

        public Builder progressDeadlineMs(long value) {
            progressDeadlineMs = value;
            return this;
        }

        public Builder autoRevert(boolean value) {
            autoRevert = value;
            return this;
        }

        public Builder canary(int value) {
            canary = value;
            return this;
        }

        public Builder autoPromote(boolean value) {
            autoPromote = value;
            return this;
        }

        public Builder health(HealthSource value) {
            health = value;
            return this;
        }

        public Builder staggerMs(long value) {
            staggerMs = value;
            return this;
        }

        public Update build() {
            return new Update(
                    maxParallel,
                    minHealthyTimeMs,
                    healthyDeadlineMs,
                    progressDeadlineMs,
                    autoRevert,
                    canary,
                    autoPromote,
                    health,
                    staggerMs);
        }
    }
}
