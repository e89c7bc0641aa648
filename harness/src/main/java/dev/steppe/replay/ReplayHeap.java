package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.HeapRoom;

/**
 * How much heap a replay takes, and its refusal if the heap is too small. A replay calls {@link HeapRoom#require} as it
 * grows. Once it has let go of its region, it turns a lack of memory into a {@link #refusal}. Stateless.
 */
final class ReplayHeap {
    /** Less than the 550 bytes that the plainest node takes in a region, so that nothing is refused that fits. */
    static final long NODE_LEAST_BYTES = 450;
    /** A reader looks at the heap after so many rows. */
    static final int ROWS_PER_CHECK = 4_096;

    /** The log in memory takes up to 100 MiB of direct memory, which the JVM limits to the size of the heap. */
    private static final long BASE_AMPLE_BYTES = 160L << 20;

    private static final long NODE_AMPLE_BYTES = 4_000;

    private ReplayHeap() {}

    /**
     * One message that names the heap to give.
     *
     * @param work such as {@code 500 jobs}
     * @param workBytes enough for that work, beside the nodes
     * @param remedy how to make the replay smaller
     */
    static OperatingFault refusal(String work, long nodeCount, long workBytes, String remedy) {
        return new OperatingFault("a replay of " + work + " on " + nodeCount + " nodes "
                + HeapRoom.advice(BASE_AMPLE_BYTES + NODE_AMPLE_BYTES * nodeCount + workBytes)
                + ", for the packages in STEPPE_JAVA_OPTIONS, or " + remedy);
    }
}
