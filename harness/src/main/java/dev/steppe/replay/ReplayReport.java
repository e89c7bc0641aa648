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
     * @param cpuNs of the whole replay, from the first job on
     * @param plannerCpuNs the planner's part of {@code cpuNs}
     * @param p50Ns median planning time of a decision
     */
    public record Speed(long decisions, long cpuNs, long plannerCpuNs, long p50Ns, long p99Ns) {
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
