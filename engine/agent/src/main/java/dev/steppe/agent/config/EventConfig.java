package dev.steppe.agent.config;

/**
 * The event stream of a server.
 *
 * @param bufferMb the heap that events may take, in MiB
 */
public record EventConfig(boolean isEnabled, int bufferMb) {
    private static final int HEAP_MB = (int) Math.min(Runtime.getRuntime().maxMemory() >> 20, Integer.MAX_VALUE);

    /** A sixteenth of the heap, and at most 256 MiB. */
    public static final EventConfig DEFAULT = new EventConfig(true, Math.max(1, Math.min(256, HEAP_MB / 16)));

    static EventConfig read(ConfigSection server) {
        server.ignore("event_buffer_size", "the buffer is bounded by bytes; set server.event_buffer_mb instead");
        int bufferMb = server.whole("event_buffer_mb", 1, 1 << 20, DEFAULT.bufferMb());
        int maxMb = Math.max(1, HEAP_MB / 4);
        if (bufferMb > maxMb) {
            server.warn("event_buffer_mb", "is lowered to " + maxMb + ", a quarter of the heap: raise -Xmx for more");
        }
        return new EventConfig(server.flag("enable_event_broker", true), Math.min(bufferMb, maxMb));
    }
}
