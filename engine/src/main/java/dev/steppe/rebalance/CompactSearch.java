package dev.steppe.rebalance;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.rebalance.MoveDraft.Movable;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Empties nodes into the others that are in use, those first that cost the fewest moves. No node is emptied in part.
 */
final class CompactSearch {
    private CompactSearch() {}

    static MovePlan plan(MoveDraft draft) {
        StateView view = draft.view;
        draft.trial.preferFullNodes();
        int[] counts = IntStream.range(0, view.nodeCount())
                .map(node -> ownCount(node, view))
                .toArray();
        List<Integer> sources = IntStream.range(0, counts.length)
                .filter(node -> counts[node] > 0)
                .boxed()
                .sorted(Comparator.comparingInt((Integer node) -> counts[node])
                        .thenComparingInt(
                                node -> view.nodeAt(node).node().capacity().cpuMhz() - view.freeCpuMhz(node)))
                .toList();
        // A node that gets an allocation cannot be emptied any more, so the next sources are the last resort.
        BitSet upcoming = new BitSet();
        for (int i = 0, moveCount = 0; i < sources.size() / 2 && moveCount < draft.movesLeft(); i++) {
            upcoming.set(sources.get(i));
            moveCount += counts[sources.get(i)];
        }
        int emptiedCount = 0;
        boolean lacksMoves = false;
        for (int i = 0; i < sources.size() && !lacksMoves && draft.spend(1); i++) {
            int source = sources.get(i);
            List<Movable> items = draft.movableOn(source);
            if (items.size() == counts[source]) {
                lacksMoves = items.size() > draft.movesLeft();
                emptiedCount += !lacksMoves && empty(draft, items, counts, upcoming) ? 1 : 0;
            }
            upcoming.clear(source);
        }
        return draft.plan(
                "nodes in use: " + sources.size() + " before, " + (sources.size() - emptiedCount) + " after",
                true,
                lacksMoves);
    }

    private static boolean empty(MoveDraft draft, List<Movable> items, int[] counts, BitSet upcoming) {
        int countBefore = draft.count();
        NodeAmounts capacity =
                NodeAmounts.capacityOf(draft.view.nodeAt(items.get(0).from).node());
        boolean isEmptied = items.stream()
                .sorted(Comparator.comparingDouble(item -> -Rebalancer.partOf(item.amounts, capacity)))
                .allMatch(item -> draft.moveAnywhere(item, node -> counts[node] > 0 && !upcoming.get(node), true)
                        || draft.moveAnywhere(item, upcoming::get, true));
        if (!isEmptied) {
            draft.truncate(countBefore);
            return false;
        }
        for (Movable item : items) {
            counts[item.from]--;
            counts[draft.targetOf(item)]++;
            upcoming.clear(draft.targetOf(item));
        }
        return true;
    }

    /** The live allocations of the node, without those of jobs that run on every node. */
    private static int ownCount(int node, StateView view) {
        int count = 0;
        for (AllocationCursor live = view.liveCursorOn(node); live.next(); ) {
            JobVersion job = view.job(live.job());
            count += job != null && !job.spec().type().isOnEveryNode() ? 1 : 0;
        }
        return count;
    }
}
