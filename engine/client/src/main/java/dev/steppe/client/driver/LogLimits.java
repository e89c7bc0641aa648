package dev.steppe.client.driver;

/**
 * How much is kept of each of a task's two outputs.
 *
 * @param maxFiles the oldest file is deleted before one more is begun
 * @param maxFileBytes no file grows longer
 */
public record LogLimits(int maxFiles, long maxFileBytes) {
    /** One file that is never rotated. */
    public static final LogLimits NONE = new LogLimits(1, Long.MAX_VALUE);

    /** Refuses limits that leave no room. */
    public LogLimits {
        if (maxFiles < 1 || maxFileBytes < 1) {
            throw new IllegalArgumentException("logs need room, not " + maxFiles + " x " + maxFileBytes + " bytes");
        }
    }
}
