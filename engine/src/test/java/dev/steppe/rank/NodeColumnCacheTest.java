package dev.steppe.rank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.ScaledTries;
import dev.steppe.model.job.Resources;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeChanges;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.agrona.collections.IntArrayList;
import org.junit.jupiter.api.Test;

final class NodeColumnCacheTest {
    private static final Resources AMOUNT = new Resources(1, 2, 3);

    @Property(tries = 10, seed = "20261225")
    @ScaledTries
    void equalsEveryViewWhicheverItSawBefore(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodeCount = 1 + random.nextInt(600);
        List<StateView> views = new ArrayList<>(history(random, nodeCount));
        views.addAll(history(random, nodeCount));
        NodeColumnCache cache = new NodeColumnCache();
        cache.show(views.get(0).nodes(), new IntArrayList());
        int position = 0;
        for (int step = 0; step < 60; step++) {
            int jump = random.nextInt(5) == 0 ? random.nextInt(views.size()) : random.nextInt(4);
            position = (position + jump) % views.size();
            NodeColumns nodes = views.get(position).nodes();
            cache.add(random.nextInt(nodeCount), -1, AMOUNT);
            List<List<Integer>> before = new ArrayList<>();
            for (int ordinal = 0; ordinal < nodeCount; ordinal++) {
                before.add(numbersOf(cache, ordinal));
            }
            IntArrayList changed = new IntArrayList();
            cache.show(nodes, changed);
            List<Integer> differing = new ArrayList<>();
            for (int ordinal = 0; ordinal < nodeCount; ordinal++) {
                assertEquals(numbersOf(nodes, ordinal), numbersOf(cache, ordinal));
                if (!before.get(ordinal).equals(numbersOf(nodes, ordinal))) {
                    differing.add(ordinal);
                }
            }
            assertEquals(differing, changed.stream().sorted().toList());
        }
    }

    @Test
    void followsANodeThatReplacesARemovedOne() {
        FleetFixture fleet = new FleetFixture(3, 300);
        NodeColumnCache cache = new NodeColumnCache();
        cache.show(fleet.store().view().nodes(), new IntArrayList());
        fleet.next();
        fleet.store().tx().removeNode(fleet.store().view().nodeAt(7));
        fleet.commit();
        fleet.next();
        fleet.putNode(300);
        NodeColumns nodes = fleet.commit().nodes();
        cache.show(nodes, new IntArrayList());
        for (int ordinal = 0; ordinal < 300; ordinal++) {
            assertEquals(numbersOf(nodes, ordinal), numbersOf(cache, ordinal));
        }
    }

    @Test
    void readsOnlyWhatChangedHoweverLargeTheFleetIs() {
        FleetFixture fleet = new FleetFixture(5, 5_000);
        NodeColumnCache cache = new NodeColumnCache();
        cache.show(fleet.store().view().nodes(), new IntArrayList());
        cache.add(4_000, -1, AMOUNT);
        for (int number : new int[] {1, 700, 2_900}) {
            fleet.next();
            fleet.putNode(number);
            fleet.commit();
        }
        cache.show(fleet.store().view().nodes(), new IntArrayList());
        assertEquals(5_000 + 3, cache.copiedCount(), "what the plan wrote is restored without reading the view");
    }

    @Test
    void isToldOnlyTheChangedNodesUntilItIsFarBehind() {
        FleetFixture fleet = new FleetFixture(5, 2_000);
        NodeChanges first = fleet.store().view().nodes().changes();
        NodeChanges latest = first;
        for (int batch = 0; batch < 5_000; batch++) {
            fleet.next();
            fleet.putNode(batch % 2_000);
            NodeChanges next = fleet.commit().nodes().changes();
            IntArrayList ordinals = new IntArrayList();
            assertTrue(next.addSince(latest, ordinals));
            assertEquals(NodeChanges.FIELD_COUNT, ordinals.size());
            assertEquals(batch % 2_000, ordinals.getInt(0));
            assertFalse(next.isOnlyUsageSince(latest));
            latest = next;
        }
        assertFalse(latest.addSince(first, new IntArrayList()));
    }

    /** Views of one store in which allocations come and go, and now and then a node changes. */
    private static List<StateView> history(SplittableRandom random, int nodeCount) {
        FleetFixture fleet = new FleetFixture(random.nextLong(), nodeCount);
        List<StateView> views = new ArrayList<>();
        for (int batch = 0; batch < 40; batch++) {
            fleet.next();
            fleet.fill(random.nextInt(60));
            fleet.drain(random.nextInt(30));
            if (random.nextInt(4) == 0) {
                fleet.putNode(random.nextInt(nodeCount));
            }
            views.add(fleet.commit());
        }
        return views;
    }

    private static List<Integer> numbersOf(NodeColumnCache cache, int ordinal) {
        return List.of(
                cache.freeCpuMhz(ordinal),
                cache.freeMemoryMb(ordinal),
                cache.freeDiskMb(ordinal),
                cache.capacityCpuMhz(ordinal),
                cache.capacityMemoryMb(ordinal),
                cache.nodeClass(ordinal),
                cache.isEligible(ordinal) ? 1 : 0);
    }

    private static List<Integer> numbersOf(NodeColumns nodes, int ordinal) {
        NodeColumns.Page page = nodes.page(ordinal >>> NodeColumns.PAGE_SHIFT);
        int row = ordinal % NodeColumns.PAGE_ROWS;
        return List.of(
                page.freeCpuMhz()[row],
                page.freeMemoryMb()[row],
                page.freeDiskMb()[row],
                page.capacityCpuMhz()[row],
                page.capacityMemoryMb()[row],
                page.nodeClass()[row],
                (int) page.eligible()[row]);
    }
}
