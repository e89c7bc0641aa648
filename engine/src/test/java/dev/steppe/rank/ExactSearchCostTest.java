package dev.steppe.rank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateStore;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The boxes and nodes that the search visits for one allocation, while jobs of random sizes fill half a fleet. */
final class ExactSearchCostTest {
    private static final List<String> NAMES = List.of("mbit", "iops", "slots");
    private static final int RACK_SIZE = 40;

    enum Shape {
        ONE_AMOUNT,
        SCARCE_AMOUNT,
        DIFFERING_AMOUNT,
        THREE_AMOUNTS,
        /** The disks differ so little that most empty nodes have equal scores. */
        SCORED_DISK,
        PREFERRED_RACK,
        ONE_LARGE_JOB;

        Node node(int number, SplittableRandom random) {
            Node node = Node.of("n" + number, "dc1", new Resources(16_000, 32_000, 500_000 + random.nextInt(100)));
            for (String name : NAMES.subList(0, this == THREE_AMOUNTS ? 3 : 1)) {
                node = node.withAmount(name, this == DIFFERING_AMOUNT ? random.nextInt(300, 2_000) : 1_000);
            }
            return node.toBuilder()
                    .attributes(new TreeMap<>(Map.of("rack", "r" + number / RACK_SIZE)))
                    .build();
        }

        List<TaskGroup> groups(int nodeCount, SplittableRandom random) {
            return this == ONE_LARGE_JOB
                    ? List.of(group(nodeCount, random).withCount(3 * nodeCount))
                    : IntStream.range(0, nodeCount)
                            .mapToObj(i -> group(nodeCount, random))
                            .toList();
        }

        private TaskGroup group(int nodeCount, SplittableRandom random) {
            Task task = Task.of("t", "exec", random.nextInt(250, 4_000), random.nextInt(500, 8_000));
            for (String name : NAMES.subList(0, this == THREE_AMOUNTS ? 3 : this == SCORED_DISK ? 0 : 1)) {
                task = task.withAmount(name, random.nextInt(10, this == SCARCE_AMOUNT ? 500 : 250));
            }
            TaskGroup group = TaskGroup.of("g", 3, task);
            Constraint inRack = new Constraint("${attr.rack}", "=", "r" + random.nextInt(nodeCount / RACK_SIZE));
            return switch (this) {
                case SCORED_DISK -> group.withScoredDisk(random.nextInt(100, 50_000));
                case PREFERRED_RACK -> group.withAffinity(inRack, 50);
                default -> group;
            };
        }
    }

    /** One plan that grows on an empty fleet. */
    private static final class Filling {
        private final PlacementSearch search = new PlacementSearch(Shard.WHOLE, new PlainReading(), null, List.of());
        private final ProposedState proposal;
        private int jobCount;

        Filling(List<Node> nodes) {
            StateStore store = new StateStore();
            nodes.forEach(node -> store.tx().putNode(node, NodeStatus.READY, 1));
            proposal = new ProposedState(store.commit(1, 1));
            search.show(proposal);
        }

        /** Returns the visits. */
        long place(TaskGroup group) {
            long before = search.visitedCount();
            JobVersion version = RankWorld.versionOf(Job.of("job" + jobCount++, group));
            search.resume();
            for (int number = 0; number < group.count(); number++) {
                Wish request = new Wish(version, group, number, SchedulerConfig.DEFAULT, Wish.Where.ANYWHERE, false);
                PlacementChoice choice = search.choose(request, (ordinal, nodeClass) -> true);
                assertNotNull(choice);
                Allocation row = new Allocation(
                        proposal.latestId(),
                        new Allocation.Slot(version.key(), "g", number),
                        choice.node().node().id(),
                        new Allocation.Origin(1, 0, 0),
                        choice.resources(),
                        null,
                        0,
                        Allocation.Status.PENDING,
                        0,
                        0,
                        choice.held(),
                        History.NONE);
                search.place(PlanPlacements.of(row, choice.nodeOrdinal(), proposal.view()), 0);
            }
            return search.visitedCount() - before;
        }
    }

    private static long visitsOfAnAllocation(Shape shape, int nodeCount) {
        SplittableRandom random = new SplittableRandom(1);
        Filling filling = new Filling(IntStream.range(0, nodeCount)
                .mapToObj(i -> shape.node(i, random))
                .toList());
        return shape.groups(nodeCount, random).stream()
                        .mapToLong(filling::place)
                        .sum()
                / (3L * nodeCount);
    }

    @ParameterizedTest
    @CsvSource({
        "ONE_AMOUNT, 20",
        "SCARCE_AMOUNT, 22",
        "DIFFERING_AMOUNT, 30",
        "THREE_AMOUNTS, 32",
        "SCORED_DISK, 22",
        "PREFERRED_RACK, 55",
        "ONE_LARGE_JOB, 8"
    })
    void hardlyGrowWithTenTimesTheFleet(Shape shape, int visitsMax) {
        long small = visitsOfAnAllocation(shape, 260);
        long large = visitsOfAnAllocation(shape, 2_600);

        assertTrue(large <= visitsMax && large <= 2 * small, small + ", then " + large);
    }

    @Test
    void aLayoutBeyondThoseThatAreKeptIsScannedUntilThatHasCostAsMuchAsAnIndex() {
        int nodeCount = 300;
        Filling filling = new Filling(IntStream.range(0, nodeCount)
                .mapToObj(i -> Shape.ONE_AMOUNT.node(i, new SplittableRandom(i)).withAmount("a" + i % 33, 1_000))
                .toList());
        Task task = Task.of("t", "exec", 1, 1);

        long scanCount = IntStream.range(0, 100)
                .map(i -> Math.min(i, 32))
                .mapToLong(i -> filling.place(TaskGroup.of("g", 1, task.withAmount("a" + i, 1))))
                .filter(visits -> visits >= nodeCount)
                .count();

        assertEquals(31, scanCount);
    }
}
