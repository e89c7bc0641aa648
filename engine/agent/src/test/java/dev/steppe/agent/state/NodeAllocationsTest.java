package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeAllocationsTest {
    private static final Allocation.Status ENDED = Allocation.Status.of(
            Allocation.DesiredStatus.RUN, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN, "");

    private final StateStore store = new StateStore();
    private final NodeAllocations allocations = new NodeAllocations();
    private long index;

    NodeAllocationsTest() {
        for (String nodeId : List.of("node", "other")) {
            store.tx().putNode(Node.of(nodeId, "dc1", new Resources(1_000, 1_000, 1_000)), NodeStatus.READY, 1);
        }
    }

    /** One entry with ended allocations on a node. */
    private List<Allocation> add(String nodeId, int count) {
        index++;
        List<Allocation> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            rows.add(new Allocation(
                    AllocationId.of(1, index, i),
                    new Allocation.Slot(JobKey.of("job-" + index), "group", i),
                    nodeId,
                    new Allocation.Origin(1, 0, 0),
                    new Resources(1, 1, 1),
                    null,
                    0,
                    ENDED,
                    index,
                    index));
        }
        rows.forEach(store.tx()::putAllocation);
        store.commit(index, index);
        return rows;
    }

    private void collect(List<Allocation> rows) {
        store.tx().removeAllocations(rows);
        store.commit(++index, index);
    }

    @Test
    void readsOnlyNewRowsAndThoseOfTheNode() {
        add("other", 1_000);
        List<Allocation> expected = new ArrayList<>(add("node", 2));
        assertEquals(expected, allocations.on("node", store.view()));
        long visitedCount = allocations.visitedCount();
        expected.addAll(add("node", 1));
        assertEquals(expected, allocations.on("node", store.view()));
        assertEquals(1 + 3, allocations.visitedCount() - visitedCount);
    }

    @Test
    void showsEachViewItsOwnRows() {
        List<Allocation> first = add("node", 2);
        StateView older = store.view();
        List<Allocation> second = add("node", 3);
        assertEquals(5, allocations.on("node", store.view()).size());
        assertEquals(first, allocations.on("node", older));
        collect(first);
        assertEquals(second, allocations.on("node", store.view()));
    }

    @Test
    void forgetsCollectedRowsOnceTheyAreTheMajority() {
        List<Allocation> collected = add("node", 600);
        List<Allocation> kept = add("node", 1);
        allocations.on("node", store.view());
        collect(collected);
        long visitedCount = allocations.visitedCount();
        assertEquals(kept, allocations.on("node", store.view()));
        assertEquals(2, allocations.visitedCount() - visitedCount);
    }
}
