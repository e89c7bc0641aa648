package dev.steppe.model.config;

import dev.steppe.base.Required;
import dev.steppe.model.job.JobType;

/**
 * How a region schedules ({@code engine/docs/reference/scheduler-configuration.md}).
 *
 * @param algorithm how nodes with enough free capacity are ranked
 * @param preemption job types that may preempt allocations of lower priority
 * @param memoryOversubscription whether tasks may use more memory than they request
 * @param rejectsJobs whether job registrations are rejected
 * @param pausesPlanning whether planners are given no evaluations
 */
public record SchedulerConfig(
        Algorithm algorithm,
        Preemption preemption,
        boolean memoryOversubscription,
        boolean rejectsJobs,
        boolean pausesPlanning) {
    /** Refuses null. */
    public SchedulerConfig {
        Required.value("SchedulerConfig.algorithm", algorithm);
        Required.value("SchedulerConfig.preemption", preemption);
    }

    /** Bin-packing; only system jobs preempt. */
    public static final SchedulerConfig DEFAULT =
            new SchedulerConfig(Algorithm.BINPACK, new Preemption(true, false, false, false), false, false, false);

    /** How nodes with enough free capacity are ranked. */
    public enum Algorithm {
        /** Prefers the fuller node. */
        BINPACK,
        /** Prefers the emptier node. */
        SPREAD,
        /**
         * Fragmentation gradient descent for devices with a share of bin-packing: prefers the node whose free devices
         * remain most useful, taking scarce models into account. Without devices, prefers the fuller node.
         */
        FGD
    }

    /** Job types that may preempt allocations of lower priority. */
    public record Preemption(boolean system, boolean sysbatch, boolean batch, boolean service) {
        /** Whether jobs of {@code type} may preempt. */
        public boolean isAllowedFor(JobType type) {
            return switch (type) {
                case SYSTEM -> system;
                case SYSBATCH -> sysbatch;
                case BATCH -> batch;
                case SERVICE -> service;
            };
        }
    }

    /** This configuration with the overrides of {@code pool}. */
    public SchedulerConfig in(NodePool pool) {
        return new SchedulerConfig(
                pool.algorithm() == null ? algorithm : pool.algorithm(),
                preemption,
                pool.memoryOversubscription() == null ? memoryOversubscription : pool.memoryOversubscription(),
                rejectsJobs,
                pausesPlanning);
    }
}
