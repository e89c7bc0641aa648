package dev.steppe.agent.state;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An index of all allocations by node, ended ones included; the state itself lists only those that hold resources. It
 * is built by the first read, and each later read adds the allocations that were created since, so that applying an
 * entry costs nothing more. Any thread.
 */
final class NodeAllocations {
    /** Only for lookup, never iterated. Ascending; may name allocations that were collected. */
    private final Map<String, List<AllocationId>> byNode = new HashMap<>();

    private long index;
    private long restoreIndex;
    private int idCount;
    private long visitedCount;

    /** The allocations of the node in {@code view}, ordered by id. */
    synchronized List<Allocation> on(String nodeId, StateView view) {
        boolean isMostlyCollected =
                view.index() > index && idCount / 2 > view.content().allocationCount();
        if (isMostlyCollected || view.shift().restoreIndex() != restoreIndex) {
            byNode.clear();
            idCount = 0;
            index = 0;
            restoreIndex = view.shift().restoreIndex();
        }
        if (view.index() > index) {
            addNewRows(view);
        }
        List<AllocationId> ids = byNode.getOrDefault(nodeId, List.of());
        visitedCount += ids.size();
        return ids.stream().map(view::allocation).filter(Objects::nonNull).toList();
    }

    private void addNewRows(StateView view) {
        StateContent rows = view.content();
        int first = new OrderedRows(rows::allocationFrom)
                .first(at -> rows.allocationCursorAt(at).createIndex() > index);
        for (int at = first; at != StateContent.NONE; at = rows.allocationFrom(at + 1)) {
            AllocationCursor row = rows.allocationCursorAt(at);
            byNode.computeIfAbsent(row.nodeId(), _ -> new ArrayList<>()).add(row.id());
            idCount++;
            visitedCount++;
        }
        index = view.index();
    }

    /** How many rows were read so far; for tests. */
    synchronized long visitedCount() {
        return visitedCount;
    }
}
