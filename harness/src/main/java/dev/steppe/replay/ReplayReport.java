package dev.steppe.replay;

import java.util.List;

/**
 * The result of a replay.
 *
 * @param pods number of submitted pods
 * @param placed number of placed pods
 * @param allocatedPct percent of all GPUs allocated, by requested percent from 0
 * @param planConflicts plans that were rejected wholly or in part, and planned again
 * @param violations resources allocated twice or beyond capacity, one message each
 * @param stateHash of the region at the end
 */
public record ReplayReport(
        int pods,
        int placed,
        long gpuTotalMilli,
        List<Double> allocatedPct,
        long planConflicts,
        List<String> violations,
        String durability,
        long stateHash,
        Speed speed) {
    /** Takes ordered copies. */
    public ReplayReport {
        allocatedPct = List.copyOf(allocatedPct);
        violations = List.copyOf(violations);
    }

    /**
     * The speed in CPU time.
     *
     * @param decisions responses of the planner; more than pods if plans had to be repeated
     * @param cpuNs for planning, verifying, applying and logging, without registering jobs
     * @param plannerCpuNs the planner's part of {@code cpuNs}
     * @param p50Ns median planning time of a decision
     */
    public record Speed(long decisions, long cpuNs, long plannerCpuNs, long p50Ns, long p99Ns) {
        /**
         * The speed of {@code loop}, whose thread took {@code tookNs} of wall-clock time and was on the CPU for
         * {@code cpuShare} of it. Reading the thread's CPU clock is too slow for each decision, so wall-clock time is
         * scaled instead.
         */
        static Speed of(SchedulingLoop loop, double cpuShare, long tookNs) {
            boolean isInOneThread = loop.plannerCpuNs() == 0;
            return new Speed(
                    loop.clock().decisionCount(),
                    (long) (cpuShare * tookNs) + loop.plannerCpuNs() + loop.writerCpuNs(),
                    isInOneThread ? (long) (cpuShare * loop.clock().totalNs()) : loop.plannerCpuNs(),
                    loop.clock().percentileNs(50),
                    loop.clock().percentileNs(99));
        }

        /** Decisions per second of CPU time. */
        public long perCpuSecond() {
            return decisions * 1_000_000_000 / Math.max(1, cpuNs);
        }

        /** Decisions per second of the planner's CPU time. */
        public long plannerPerCpuSecond() {
            return decisions * 1_000_000_000 / Math.max(1, plannerCpuNs);
        }
    }
}
