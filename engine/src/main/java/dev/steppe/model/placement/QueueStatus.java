package dev.steppe.model.placement;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.Resources;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The jobs that wait for capacity, and what they need together
 * ({@code engine/docs/jobs/queue.md#looking-at-the-queue}).
 *
 * @param index last log entry of the view
 * @param jobs by node pool, and then in the order in which they are served
 * @param demand by node pool, and then the largest shape first
 */
public record QueueStatus(long index, List<WaitingJob> jobs, List<Demand> demand) {
    /** Takes ordered copies. */
    public QueueStatus {
        jobs = List.copyOf(jobs);
        demand = List.copyOf(demand);
    }

    /** The entry of one job; empty if it does not wait. Reads the list. */
    public Optional<WaitingJob> of(JobKey job) {
        return jobs.stream().filter(waiting -> waiting.job().equals(job)).findFirst();
    }

    /**
     * One waiting job.
     *
     * @param place among the jobs of its node pool, from 1. Jobs ahead of it that fit nowhere do not delay it
     * @param sinceMs Unix milliseconds at which it began to wait; 0 if the region keeps no times
     * @param allocationCount how many of its allocations found no node
     * @param waitsFor what nodes lack, such as {@code memory}, why none is feasible, or the limits and jobs that it
     *     awaits
     * @param expectedStart of its next allocation, or the reason why no time is known
     */
    public record WaitingJob(
            JobKey job,
            int priority,
            Place place,
            long sinceMs,
            int allocationCount,
            List<String> waitsFor,
            Reserved reserved,
            ExpectedStart expectedStart) {
        /** A waiting job without an expected start. */
        public WaitingJob(
                JobKey job,
                int priority,
                Place place,
                long sinceMs,
                int allocationCount,
                List<String> waitsFor,
                Reserved reserved) {
            this(job, priority, place, sinceMs, allocationCount, waitsFor, reserved, ExpectedStart.NOT_COMPUTED);
        }

        /** Takes an ordered copy. */
        public WaitingJob {
            // JSON that an earlier release wrote lacks this.
            expectedStart = Objects.requireNonNullElse(expectedStart, ExpectedStart.NOT_COMPUTED);
            waitsFor = List.copyOf(waitsFor);
        }

        /** In words: {@code number 3 of 40 in the queue of node pool default, waiting for cpu}. */
        public String summary() {
            return place + ", waiting for " + String.join(", ", waitsFor);
        }
    }

    /** Number {@code number}, from 1, of the {@code jobCount} jobs that wait in a node pool. */
    public record Place(String nodePool, int number, int jobCount) {
        @Override
        public String toString() {
            return "number " + number + " of " + jobCount + " in the queue of node pool " + nodePool;
        }
    }

    /**
     * The nodes that a job holds. Only the leader knows them.
     *
     * @param startMs Unix milliseconds at which its next allocation is expected to start; 0 = not known
     */
    public record Reserved(List<String> nodeIds, long startMs) {
        /** No node. */
        public static final Reserved NONE = new Reserved(List.of(), 0);

        /** Takes an ordered copy. */
        public Reserved {
            nodeIds = List.copyOf(nodeIds);
        }
    }

    /**
     * The waiting allocations of one shape in one node pool.
     *
     * @param jobCount how many jobs they belong to
     */
    public record Demand(String nodePool, Shape shape, long allocationCount, int jobCount) {}

    /**
     * What one allocation needs.
     *
     * @param coreCount reserved cores, whose CPU is not part of {@code resources}
     * @param deviceThousandths by the name that the job requests; 1,000 for each whole device
     * @param amounts named amounts of its node
     */
    public record Shape(
            Resources resources, int coreCount, SortedMap<String, Long> deviceThousandths, NamedAmounts amounts) {
        /** A shape without named amounts. */
        public Shape(Resources resources, int coreCount, SortedMap<String, Long> deviceThousandths) {
            this(resources, coreCount, deviceThousandths, NamedAmounts.NONE);
        }

        /** Takes an ordered copy. */
        public Shape {
            // JSON that an earlier release wrote lacks this.
            amounts = Objects.requireNonNullElse(amounts, NamedAmounts.NONE);
            deviceThousandths = OrderedCopy.of(deviceThousandths);
        }
    }
}
