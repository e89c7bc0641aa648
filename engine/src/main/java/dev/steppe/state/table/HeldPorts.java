package dev.steppe.state.table;

import org.jspecify.annotations.Nullable;

/**
 * A counting filter over the ports that allocations hold on their nodes. It shows from one cache line that a port is
 * unused, where the exact check reads every allocation of the node. Its size is fixed: with 20,000 held ports, one in
 * seven unused ports still needs the exact check. Owned by {@link AllocationPages}.
 */
final class HeldPorts {
    private static final int BITS = 17;
    private static final int GOLDEN = 0x9E3779B9; // 2^32 / golden ratio

    /** A counter that has reached this value stays there, because it has lost count. */
    private static final byte SATURATED = Byte.MAX_VALUE;

    /** Null until an allocation holds a port. */
    private byte @Nullable [] counts;

    /** Adds the ports of {@code row} for a {@code sign} of 1, and removes them for -1. */
    void count(AllocationRow row, int sign) {
        if (counts == null) {
            counts = new byte[1 << BITS];
        }
        for (int i = 0; i < row.portCount(); i++) {
            int position = positionOf(row.nodeId(), row.portAt(i));
            if (counts[position] != SATURATED) {
                counts[position] = (byte) (counts[position] + sign);
            }
        }
    }

    /** False only if no row that is counted has this node and port. */
    boolean mayHave(String nodeId, int number) {
        return counts != null && counts[positionOf(nodeId, number)] != 0;
    }

    private static int positionOf(String nodeId, int number) {
        return ((nodeId.hashCode() * GOLDEN + number) * GOLDEN) >>> (Integer.SIZE - BITS);
    }
}
