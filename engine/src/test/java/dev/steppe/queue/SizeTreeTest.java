package dev.steppe.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueuePosition;
import dev.steppe.model.job.NamedAmounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** The tree finds what a scan of all values finds. */
final class SizeTreeTest {
    private record Value(Size size, int nodeClass, long age) {}

    @Property(tries = 100)
    void findsTheFirstValueThatFitsAndIsNotParked(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        SizeTree<Value> tree = new SizeTree<>();
        List<Value> values = new ArrayList<>();
        List<SizeTree.Entry<Value>> entries = new ArrayList<>();
        Set<Value> parked = new HashSet<>();
        for (int step = 0; step < 200; step++) {
            if (values.isEmpty() || random.nextInt(3) > 0) {
                Value value = new Value(randomSize(random), random.nextInt(3), random.nextLong(Long.MAX_VALUE));
                values.add(value);
                entries.add(tree.add(value, value.size(), new QueuePosition(0, value.age())));
            } else {
                int gone = random.nextInt(values.size());
                values.remove(gone);
                tree.remove(entries.remove(gone));
            }
            if (!values.isEmpty()) {
                int changed = random.nextInt(values.size());
                boolean isParked = parked.add(values.get(changed)) || !parked.remove(values.get(changed));
                tree.setParked(entries.get(changed), isParked);
            }
            Size room = randomSize(random);
            int nodeClass = random.nextInt(3);
            long expected = values.stream()
                    .filter(value -> covers(room, value.size()) && value.nodeClass() == nodeClass)
                    .filter(value -> !parked.contains(value))
                    .mapToLong(Value::age)
                    .reduce(Long.MAX_VALUE, Math::min);
            assertEquals(expected, first(tree, room, nodeClass));
        }
    }

    private static long first(SizeTree<Value> tree, Size room, int nodeClass) {
        long[] best = {Long.MAX_VALUE};
        tree.search(nodeClass, new SizeTree.Visitor<>() {
            @Override
            public boolean wants(QueuePosition position, Size least) {
                return covers(room, least) && position.firstEvalId() < best[0];
            }

            @Override
            public boolean visit(Value value) {
                best[0] = value.nodeClass() == nodeClass ? value.age() : best[0];
                return value.nodeClass() == nodeClass;
            }
        });
        return best[0];
    }

    private static Size randomSize(SplittableRandom random) {
        NamedAmounts named = NamedAmounts.of("mbit", random.nextInt(3));
        NodeAmounts amounts = new NodeAmounts(
                random.nextInt(4), random.nextInt(100_000), 0, 0, random.nextInt(2), 0, List.of(), named);
        return new Size(
                amounts, NamedAmounts.of("seat", random.nextInt(2)), random.nextBoolean() ? Size.UNLIMITED : 1_000);
    }

    private static boolean covers(Size room, Size size) {
        return room.amounts().covers(size.amounts())
                && room.limits().covers(size.limits())
                && room.runMs() >= size.runMs();
    }
}
