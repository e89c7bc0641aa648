package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A partition that follows the changes of a fleet equals one that is computed from the rows. */
final class NodePartitionTest {
    private static final List<List<String>> TARGETS = List.of(
            List.of("${meta.rack}"),
            List.of("${meta.unique.serial}"),
            List.of("${meta.rack}", "${meta.unique.serial}"));

    private static Function<Node, String> reader(String target) {
        String key = target.substring("${meta.".length(), target.length() - 1);
        return node -> node.meta().get(key);
    }

    @Property(tries = 30, seed = "20261229")
    void followsNodesThatJoinChangeAndLeave(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StateStore store = new StateStore();
        NodePartitions partitions = new NodePartitions(NodePartitionTest::reader);
        int idCount = 1 + random.nextInt(40);
        for (int index = 1; index <= 300; index++) {
            for (int i = random.nextInt(4); i > 0; i--) {
                change(store.tx(), "n" + random.nextInt(idCount), index, random);
            }
            StateView view = store.commit(index, index);
            // The last targets are asked for so rarely that the list of changes does not reach back.
            List<String> targets = TARGETS.get(index % 100 == 0 ? 2 : random.nextInt(2));
            check(partitions.by(targets, view), targets, view);
        }
    }

    private static void change(StateTx tx, String id, long index, SplittableRandom random) {
        NodeRow row = tx.node(id);
        if (row != null && random.nextInt(3) == 0) {
            tx.removeNode(row);
            return;
        }
        TreeMap<String, String> meta = new TreeMap<>(Map.of("unique.serial", "s" + random.nextInt(500)));
        if (random.nextInt(5) > 0) {
            meta.put("rack", "r" + random.nextInt(4));
        }
        tx.putNode(Node.of(id, "dc1", Resources.cores(1)).toBuilder().meta(meta).build(), NodeStatus.READY, index);
    }

    private static void check(NodePartition partition, List<String> targets, StateView view) {
        Map<List<String>, Set<Integer>> expected = new HashMap<>();
        for (NodeRow row :
                IntStream.range(0, view.nodeCount()).mapToObj(view::nodeAt).toList()) {
            List<String> values = targets.stream()
                    .map(target -> reader(target).apply(row.node()))
                    .toList();
            expected.computeIfAbsent(values, unused -> new HashSet<>()).add(row.ordinal());
        }
        expected.forEach((values, ordinals) -> {
            int part = partition.partWith(values);
            Set<Integer> listed = new HashSet<>();
            for (int at = partition.firstOf(part); at != NodePartition.NONE; at = partition.after(at)) {
                assertEquals(part, partition.partOfNode(at));
                listed.add(at);
            }
            assertEquals(ordinals, listed);
            assertEquals(ordinals.size(), partition.sizeOf(part));
        });
        assertEquals(
                view.nodeCount(),
                IntStream.range(0, partition.partCount()).map(partition::sizeOf).sum());
    }
}
