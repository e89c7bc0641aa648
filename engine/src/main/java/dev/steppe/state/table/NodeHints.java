package dev.steppe.state.table;

/**
 * Suggests the ordinal of a node's id from one cache line, where the exact index reads up to eight objects. A hint may
 * be missing or wrong, so a reader compares the id at that ordinal, and otherwise searches the exact index.
 *
 * <p>The transaction writes the hints, and the readers of all views read them without synchronization: no result
 * depends on which values they see.
 */
final class NodeHints {
    private static final int ORDINAL_BITS = 20;
    private static final int ORDINAL_MASK = (1 << ORDINAL_BITS) - 1;
    private static final int PROBES = 4;
    private static final int ENTRIES_PER_NODE = 3;
    private static final int GOLDEN = 0x9E3779B9; // 2^32 / golden ratio: spreads ids that differ in the last character

    /** Low bits of the hash of an id, and below them its ordinal plus 1; 0 = free. */
    private int[] entries = new int[4 * PROBES];

    /** The likely ordinal of the node; negative if there is no hint. */
    int of(String nodeId) {
        int[] known = entries;
        int hash = nodeId.hashCode();
        return (known[positionOf(hash, known)] & ORDINAL_MASK) - 1;
    }

    /** The node at {@code ordinal} of {@code rows} was added or moved there. Amortised O(1). */
    void note(int ordinal, NodeRows rows) {
        if (entries.length < ENTRIES_PER_NODE * rows.nodeCount()) {
            entries = new int[2 * entries.length];
            for (int other = 0; other < rows.nodeCount(); other++) {
                put(other, rows);
            }
        }
        put(ordinal, rows);
    }

    private void put(int ordinal, NodeRows rows) {
        int hash = rows.at(ordinal).node().id().hashCode();
        if (ordinal < ORDINAL_MASK) {
            entries[positionOf(hash, entries)] = hash << ORDINAL_BITS | (ordinal + 1);
        }
    }

    /** The position with this hash, or else a free one, or else the first of its probes. */
    private static int positionOf(int hash, int[] entries) {
        int first = (hash * GOLDEN) >>> Integer.numberOfLeadingZeros(entries.length - 1);
        for (int probe = 0; probe < PROBES; probe++) {
            int entry = entries[first ^ probe];
            if (entry == 0 || (entry & ~ORDINAL_MASK) == hash << ORDINAL_BITS) {
                return first ^ probe;
            }
        }
        return first;
    }
}
