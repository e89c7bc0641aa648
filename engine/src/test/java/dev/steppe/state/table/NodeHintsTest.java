package dev.steppe.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.page.NameIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeHintsTest {
    private final NodeTable table = new NodeTable();

    private void put(String id) {
        table.put(
                Node.of(id, "dc1", new Resources(1, 1, 1)),
                NodeStatus.READY,
                NodeRow.Eligibility.ELIGIBLE,
                Drains.NONE,
                1);
    }

    @Test
    void suggestsNearlyEveryNode() {
        IntStream.range(0, 2_000).forEach(number -> put("node-" + number));
        NodeHints hints = NodeHints.of(table.rows());
        long rightCount = IntStream.range(0, 2_000)
                .filter(number -> hints.ordinalOf("node-" + number) == number)
                .count();
        assertTrue(rightCount > 1_950, rightCount + " of 2,000");
        assertTrue(NodeHints.NONE.ordinalOf("node-1") < 0);
    }

    /** Removals move nodes, so hints go stale; all ids of "Aa" and "BB" with one length have one hash code. */
    @Test
    void viewsFindExactlyTheirNodesWhateverTheHintsSuggest() {
        List<String> ids = IntStream.range(1, 300)
                .mapToObj(number -> number % 2 == 0
                        ? "node-" + number
                        : Integer.toBinaryString(number).replace("0", "Aa").replace("1", "BB"))
                .toList();
        Random random = new Random(3);
        List<NodeRows> views = new ArrayList<>();
        for (int step = 0; step < 3_000; step++) {
            String id = ids.get(random.nextInt(ids.size()));
            int ordinal = table.rows().ordinals().get(id);
            if (ordinal == NameIndex.ABSENT) {
                put(id);
            } else if (step > 2_000 || step % 4 == 0) {
                table.remove(ordinal);
            }
            if (step % 10 == 0) {
                table.endBatch();
                views.add(table.rows());
            }
        }
        for (NodeRows view : views) {
            for (String id : ids) {
                int ordinal = view.ordinals().get(id);
                assertEquals(ordinal == NameIndex.ABSENT ? null : view.at(ordinal), view.node(id), id);
            }
            assertFindsOnlyNamedNodes(view, ids);
        }
    }

    @Test
    void findsNearlyAllNodesOfPlacementsTogether() {
        List<String> ids =
                IntStream.range(0, 2_000).mapToObj(number -> "node-" + number).toList();
        ids.forEach(this::put);

        int foundCount = assertFindsOnlyNamedNodes(table.rows().withNewHints(), ids);

        assertTrue(foundCount > 1_950, foundCount + " of 2,000");
    }

    /** Returns the number of nodes that were found. */
    private static int assertFindsOnlyNamedNodes(NodeRows view, List<String> ids) {
        PlaceColumns.Builder places = new PlaceColumns.Builder(0, ids.size());
        ids.forEach(id -> places.add("work", 0, id, 1, 0));
        NodeRow[] byRow = new NodeRow[ids.size()];
        view.findHinted(places.build(), byRow);
        int foundCount = 0;
        for (int row = 0; row < byRow.length; row++) {
            if (byRow[row] != null) {
                assertEquals(view.node(ids.get(row)), byRow[row], ids.get(row));
                foundCount++;
            }
        }
        return foundCount;
    }
}
