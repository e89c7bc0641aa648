package dev.steppe.workload;

/**
 * A change of the fleet.
 *
 * @param nodeOrdinal see {@link Workload#node}
 * @param durationMs after this long a drained node becomes eligible again, and a failed node returns; 0 for a join
 */
public record NodeEvent(Kind kind, int nodeOrdinal, long durationMs) {
    /** What happens to the node. */
    public enum Kind {
        /** It registers for the first time. */
        JOIN,
        /** An operator drains it, with the duration as the deadline. */
        DRAIN,
        /** It sends nothing more, and loses its tasks. */
        FAIL
    }
}
