package dev.steppe.queue;

import dev.steppe.model.node.NodeRow;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.BitSet;

/** Finds the nodes that gained something for waiting jobs between two views. Stateless, any thread. */
final class FreedNodes {
    private FreedNodes() {}

    /** Whether a node was removed, so that ordinals of {@code before} mean other nodes in {@code after}. */
    static boolean isRenumbered(StateView before, StateView after) {
        if (before.nodeHash() == after.nodeHash()) {
            return false;
        }
        boolean isRenumbered = after.nodeCount() < before.nodeCount();
        for (int ordinal : after.journal().nodeOrdinals()) {
            isRenumbered |= ordinal < Math.min(before.nodeCount(), after.nodeCount())
                    && !before.nodeAt(ordinal)
                            .node()
                            .id()
                            .equals(after.nodeAt(ordinal).node().id());
        }
        return isRenumbered;
    }

    /**
     * The ordinals of the ready nodes that were added, became ready or changed, on which an allocation ended or stopped
     * holding ports, cores, devices and volumes, or on which one took another version and so perhaps a lower priority.
     *
     * @param after directly follows {@code before}, and is not {@linkplain #isRenumbered renumbered}
     */
    static BitSet between(StateView before, StateView after) {
        BitSet freed = new BitSet();
        if (before.nodeHash() != after.nodeHash()) {
            after.journal().forEachNode(ordinal -> freed.set(ordinal, isNewOrChanged(before, after, ordinal)));
        }
        for (AllocationChanges change = new AllocationChanges(before, after); change.next(); ) {
            NodeRow node = hasFreed(change) ? after.node(change.now().nodeId()) : null;
            if (node != null && node.isReady()) {
                freed.set(node.ordinal());
            }
        }
        return freed;
    }

    /** Whether the allocation has given up something in this change. */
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

    private static boolean isNewOrChanged(StateView before, StateView after, int ordinal) {
        NodeRow now = after.nodeAt(ordinal);
        if (ordinal >= before.nodeCount()) {
            return now.isReady();
        }
        NodeRow old = before.nodeAt(ordinal);
        return now.isReady() && (!old.isReady() || old.specIndex() != now.specIndex());
    }
}
