package dev.steppe.load;

import dev.steppe.meter.Usage;

/**
 * What the operations of a profile cost together.
 *
 * @param name of one operation, as in "for each job that ends"
 * @param logEntries that the leader applied
 * @param leader the threads of the leading server, with their polling; if it has none, its duty cycles that found work
 * @param api the threads of its HTTP API; nothing if jobs are not submitted there
 */
public record Operations(String name, long count, long elapsedNs, long logEntries, Usage leader, Usage api) {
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
