package dev.steppe.client.driver;

/**
 * What a task uses.
 *
 * @param memoryBytes memory that it occupies now, with the cache of its files if that counts towards its limit
 * @param cpuTimeNs processor time that it has used since its start
 * @param residentBytes the part of the memory that its processes have mapped; {@link #UNKNOWN} if the driver cannot
 *     tell
 */
public record TaskStats(long memoryBytes, long cpuTimeNs, long residentBytes) {
    /** Not measured. */
    public static final long UNKNOWN = -1;

    /** Nothing. */
    public static final TaskStats NONE = new TaskStats(0, 0, 0);

    /** Creates the statistics of a driver that does not distinguish resident memory from cache. */
    public TaskStats(long memoryBytes, long cpuTimeNs) {
        this(memoryBytes, cpuTimeNs, memoryBytes == 0 ? 0 : UNKNOWN);
    }
}
