package dev.steppe.rank;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link NodeVectors} of the layouts that were used last. A fleet whose groups need only CPU and memory has none.
 * Owned by one {@link NodeSearch}.
 */
final class NodeVectorsCache {
    /** A vector takes about 400 bytes, so a large fleet keeps fewer layouts. */
    private static final int VECTORS_MAX = 100_000;

    private static final int LAYOUTS_MIN = 4;
    private static final int LAYOUTS_MAX = 32;

    /**
     * Building a tree costs about this many scans. If more layouts are in use than are kept, searches scan instead of
     * rebuilding a tree each time.
     */
    private static final int SCANS_PER_BUILD = 32;

    private final NodeSearch nodes;
    private final List<NodeVectors> all = new ArrayList<>(); // the least recently used first
    private int missCount;
    private long groupCount;

    NodeVectorsCache(NodeSearch nodes) {
        this.nodes = nodes;
    }

    /**
     * The vectors of the layout; null if the cache is full of other layouts, and the caller is to scan the fleet this
     * time.
     */
    @Nullable
    NodeVectors of(NodeVectors.Layout layout) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).layout().equals(layout)) {
                return use(all.remove(i));
            }
        }
        int countMax = Math.max(LAYOUTS_MIN, Math.min(LAYOUTS_MAX, VECTORS_MAX / Math.max(1, nodes.nodeCount())));
        if (all.size() >= countMax) {
            if (++missCount % SCANS_PER_BUILD != 0) {
                return null;
            }
            all.subList(0, all.size() - countMax + 1).clear();
        }
        return use(new NodeVectors(nodes, layout));
    }

    private NodeVectors use(NodeVectors vectors) {
        all.add(vectors);
        return vectors;
    }

    /** Identifies a group without keeping it, and its view, on the heap. */
    long newGroupNumber() {
        return ++groupCount;
    }

    /** The plan has placed or stopped an allocation on the node. */
    void touch(int ordinal) {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).touch(ordinal);
        }
    }

    void discardPlan() {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).discardPlan();
        }
    }

    /** Forgets all nodes. */
    void clear() {
        all.clear();
    }
}
