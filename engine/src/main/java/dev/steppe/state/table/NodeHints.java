package dev.steppe.state.table;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Suggests the ordinal of a node's id from one cache line, where the exact index reads up to eight objects. The hints
 * are those of an earlier state of the nodes, so one may be missing or wrong: a reader compares the id at that ordinal,
 * and otherwise searches the exact index. Immutable, any thread.
 */
final class NodeHints {
    static final NodeHints NONE = new NodeHints(new int[NodeHints.PROBES], Map.of());

    private static final int ORDINAL_BITS = 20;
    private static final int ORDINAL_MASK = (1 << ORDINAL_BITS) - 1;
    private static final int PROBES = 4;
    private static final int ENTRIES_PER_NODE = 3;
    private static final int GOLDEN = 0x9E3779B9; // 2^32 / golden ratio: spreads ids that differ in the last character

    /** Low bits of the hash of an id, and below them its ordinal plus 1; 0 = free. */
    private final int[] entries;

    private final Map<String, Integer> byPool; // look-up only

    private NodeHints(int[] entries, Map<String, Integer> byPool) {
        this.byPool = byPool;
        this.entries = entries;
    }

    /** The hints for these nodes. O(nodes). */
    static NodeHints of(NodeRows rows) {
        int count = Math.min(rows.nodeCount(), ORDINAL_MASK);
        int[] entries = new int[2 * Integer.highestOneBit(ENTRIES_PER_NODE * count + PROBES)];
        Map<String, Integer> byPool = new HashMap<>();
        BitSet classes = new BitSet();
        for (int ordinal = 0; ordinal < count; ordinal++) {
            int nodeClass = rows.pageOf(ordinal).nodeClass()[NodePage.placeOf(ordinal)];
            if (!classes.get(nodeClass)) { // The nodes of a class are in one pool.
                classes.set(nodeClass);
                byPool.putIfAbsent(rows.at(ordinal).node().nodePool(), ordinal);
            }
            int hash = rows.idAt(ordinal).hashCode();
            entries[positionOf(hash, entries)] = hash << ORDINAL_BITS | (ordinal + 1);
        }
        return new NodeHints(entries, byPool);
    }

    /** The likely ordinal of a node of the pool; -1 if none is known. */
    int ordinalIn(String pool) {
        return byPool.getOrDefault(pool, -1);
    }

    /** The likely ordinal of the node; negative if there is no hint. */
    int ordinalOf(String nodeId) {
        return (entries[positionOf(nodeId.hashCode(), entries)] & ORDINAL_MASK) - 1;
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
