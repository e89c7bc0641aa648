package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A decision looks at the nodes that the job names, and at few others, although every node has a class of its own. */
final class LargeFleetTest {
    private static final int NODE_COUNT = 2_000;
    private static final int RACK_NODES = 40;
    private static final TaskGroup THREE = TaskGroup.of("g", 3, Task.of("t", "exec", 100, 100));

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @BeforeEach
    void register() {
        world.nodes(
                IntStream.range(0, NODE_COUNT).mapToObj(LargeFleetTest::node).toArray(Node[]::new));
    }

    private static Node node(int number) {
        return EngineWorld.node("n" + number, 4_000 + number % 3 * 4_000).toBuilder()
                .meta(new TreeMap<>(Map.of("rack", "r" + number / RACK_NODES, "serial", "s" + number)))
                .build();
    }

    private PlanAttempt attempt(TaskGroup group) {
        return planner.attempt(world.submit(Job.batch("job", group)), world.view());
    }

    private List<String> chosen(String key, TaskGroup group) {
        return Objects.requireNonNull(attempt(group).plan()).places().stream()
                .map(place -> Objects.requireNonNull(world.view().node(place.nodeId())))
                .map(row -> row.node().meta().get(key))
                .toList();
    }

    private void assertVisitedAtMost(int count) {
        assertTrue(planner.visitedNodeCount() <= count, () -> planner.visitedNodeCount() + " visits");
    }

    @Test
    void spreadsOverRacksWithoutSearchingEachOfThem() {
        assertEquals(
                3,
                chosen("rack", THREE.withSpread("${meta.rack}")).stream()
                        .distinct()
                        .count());
        assertVisitedAtMost(5 * RACK_NODES);
    }

    @Test
    void findsThePreferredRack() {
        TaskGroup group = THREE.withAffinity(new Constraint("${meta.rack}", "=", "r31"), 50);

        assertEquals(List.of("r31", "r31", "r31"), chosen("rack", group));
        assertVisitedAtMost(5 * RACK_NODES);
    }

    @Test
    void looksAPinnedNodeUp() {
        TaskGroup group = THREE.withConstraints(List.of(new Constraint("${node.unique.name}", "=", "n1999")));

        assertEquals(List.of("s1999", "s1999", "s1999"), chosen("serial", group));
        assertVisitedAtMost(3);
    }

    @Test
    void followsAValueToAnotherNode() {
        TaskGroup group = THREE.withConstraints(List.of(new Constraint("s7", "=", "${meta.serial}")));
        assertEquals("r0", chosen("rack", group).get(0));

        world.status(NodeStatus.DOWN, "n7");
        assertNull(attempt(group.withCount(2)).plan());

        world.nodes(node(100).toBuilder()
                .meta(new TreeMap<>(Map.of("rack", "spare", "serial", "s7")))
                .build());
        assertEquals("spare", chosen("rack", group).get(0));
    }
}
