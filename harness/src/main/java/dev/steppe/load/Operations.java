package dev.steppe.load;

/**
 * What the operations of a profile cost together.
 *
 * @param name of one operation, as in "for each job that ends"
 * @param logEntries that the leader applied
 * @param leader the threads of the leading server, with their polling; if it has none, its duty cycles that found work
 * @param api the threads of its HTTP API; nothing if jobs are not submitted there
 */
public record Operations(String name, long count, long elapsedNs, long logEntries, Usage leader, Usage api) {
    /** Processor time of some threads, and the bytes that they allocated. */
    public record Usage(long cpuNs, long allocatedBytes) {
        static final Usage NONE = new Usage(0, 0);

        Usage plus(Usage other) {
            return new Usage(cpuNs + other.cpuNs, allocatedBytes + other.allocatedBytes);
        }

        /** Never negative: a thread that has just ended reads as -1. */
        Usage since(Usage start) {
            return new Usage(Math.max(0, cpuNs - start.cpuNs), Math.max(0, allocatedBytes - start.allocatedBytes));
        }
    }

    Operations plus(Operations other) {
        return new Operations(
                name,
                count + other.count,
                elapsedNs + other.elapsedNs,
                logEntries + other.logEntries,
                leader.plus(other.leader),
                api.plus(other.api));
    }

    /** The share of one operation in {@code total}. */
    public double each(long total) {
        return (double) total / count;
    }
}
