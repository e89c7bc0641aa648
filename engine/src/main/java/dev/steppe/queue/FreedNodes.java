package dev.steppe.queue;

import dev.steppe.model.node.NodeRow;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.BitSet;

/** Finds the nodes that gained something for waiting jobs between two views. Stateless, any thread. */
final class FreedNodes {
    private static final BitSet NONE = new BitSet(0);

    private FreedNodes() {}

    /** Whether a node was removed, so that ordinals of {@code before} mean other nodes in {@code after}. */
    static boolean isRenumbered(StateView before, StateView after) {
        return !renumbered(before, after).isEmpty();
    }

    /** The ordinals of {@code before} that mean another node in {@code after}, or none. Read-only. */
    static BitSet renumbered(StateView before, StateView after) {
        if (before.nodeHash() == after.nodeHash()) {
            return NONE;
        }
        BitSet ordinals = new BitSet(0);
        int keptCount = Math.min(before.nodeCount(), after.nodeCount());
        ordinals.set(keptCount, before.nodeCount());
        for (int ordinal : after.journal().nodeOrdinals()) {
            NodeRow old = ordinal < keptCount ? before.nodeAt(ordinal) : null;
            if (old != null
                    && !old.node().id().equals(after.nodeAt(ordinal).node().id())) {
                ordinals.set(ordinal);
            }
        }
        return ordinals;
    }

    /** Whether the allocation has ended, has given up its parts, or has taken a version of perhaps lower priority. */
    static boolean hasFreed(AllocationChanges change) {
        AllocationCursor now = change.now();
        AllocationCursor old = change.before();
        if (old == null) {
            return now.isTerminal(); // No view showed it live, but a planner may have counted it in flight.
        }
        if (old.isTerminal()) {
            return old.isShuttingDown() && !now.isShuttingDown();
        }
        return now.isTerminal() || old.origin().jobVersion() != now.origin().jobVersion();
    }

    /** Whether the node was added, was opened or closed, or has changed. */
    static boolean isNewOrChanged(StateView before, StateView after, int ordinal) {
        NodeRow now = after.nodeAt(ordinal);
        if (!now.isReady()) {
            return now.modifyIndex() > before.index();
        }
        if (ordinal >= before.nodeCount()) {
            return true;
        }
        NodeRow old = before.nodeAt(ordinal);
        return !old.isReady() || old.specIndex() != now.specIndex();
    }
}
