package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gangs with a topology in the queue. Each node has one core, and its id begins with its rack. */
final class TopologyQueueTest {
    private static final long MINUTE_MS = 60_000;
    private static final ReservationConfig AT_ONCE = new ReservationConfig(0, false);
    private static final Topology ONE_RACK = Topology.require("${meta.rack}");

    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    private static Node inRack(String id, String rack) {
        return node(id, 1).withMeta("rack", rack);
    }

    private void register(String... ids) {
        world.register(Stream.of(ids).map(id -> inRack(id, id.substring(0, 1))).toArray(Node[]::new));
    }

    private static Job gang(String id, int count, Topology topology) {
        return batch(id, count, 1).withAllAtOnce(true).withTopology(topology);
    }

    /** Fills the node with a job of the same name; 0 minutes = without a time limit. */
    private void occupy(String nodeId, int minutes) {
        Job job = batch(nodeId, 1, 1).withConstraints(List.of(new Constraint("${node.unique.id}", "=", nodeId)));
        world.run(minutes == 0 ? job : limited(job, minutes * MINUTE_MS));
    }

    private void registerBusy(String... ids) {
        register(ids);
        Stream.of(ids).forEach(id -> occupy(id, 0));
    }

    private List<String> nodesOf(String jobId) {
        return world.live(jobId).stream().map(Allocation::nodeId).sorted().toList();
    }

    @Test
    void holdsTheRackInWhichItCanStartSoonest() {
        world.reserve(AT_ONCE);
        register("a0", "a1", "b0", "b1", "c0");
        occupy("a0", 10);
        occupy("a1", 60);
        occupy("b0", 30);
        occupy("b1", 40);
        occupy("c0", 5);
        world.run(gang("gang", 2, ONE_RACK));
        assertEquals(Set.of("b0", "b1"), world.reservations().keySet());

        world.finish("a1");
        assertEquals(Set.of("a0", "a1"), world.reservations().keySet());
    }

    @ParameterizedTest
    @CsvSource({"20, a0 b0", "40, a0 a1"})
    void aPreferenceHoldsOneRackUnlessItStartsSoonerAcrossRacks(int minutesOfB, String held) {
        world.reserve(AT_ONCE);
        register("b0", "a0", "a1");
        occupy("a0", 10);
        occupy("a1", 40);
        occupy("b0", minutesOfB);

        world.run(gang("gang", 2, Topology.prefer("${meta.rack}")));

        assertEquals(Set.of(held.split(" ")), world.reservations().keySet());
    }

    @Test
    void aPreferenceThatNoRackCanMeetStillReserves() {
        world.reserve(AT_ONCE);
        registerBusy("a0", "b0");
        world.run(gang("never", 2, ONE_RACK), gang("gang", 2, Topology.prefer("${meta.rack}")));
        assertEquals(List.of("gang", "gang"), List.copyOf(world.reservations().values()));
    }

    @Test
    void aStreamOfSmallJobsDoesNotStarveItAndKeepsTheOtherRacksBusy() {
        world.reserve(AT_ONCE);
        registerBusy("a0", "b0", "c0", "a1", "b1", "c1", "a2", "b2", "c2");
        world.run(gang("gang", 3, ONE_RACK));
        for (int round = 0; world.live("gang").isEmpty(); round++) {
            assertTrue(round < 9, "each allocation that was in its way has ended");
            assertEquals(
                    List.of("a0", "a1", "a2"),
                    world.reservations().entrySet().stream()
                            .filter(node -> node.getValue().contains("gang"))
                            .map(Map.Entry::getKey)
                            .toList());
            world.run(batch("small" + round, 1, 1));
            world.end(world.live().stream()
                    .min(Comparator.comparing(Allocation::id))
                    .orElseThrow());
            world.settle();
            assertEquals(
                    6,
                    world.live().stream()
                            .filter(live -> !live.nodeId().startsWith("a"))
                            .count());
        }
        assertEquals(List.of("a0", "a1", "a2"), nodesOf("gang"));
    }

    @Test
    void withoutTimeLimitsTakesTheEmptiestRackAndStaysThere() {
        world.reserve(AT_ONCE);
        registerBusy("a0", "a1", "a2", "b0", "b1", "b2");
        world.finish("b0");
        world.run(gang("gang", 3, ONE_RACK));
        Stream.of("a0", "a1").forEach(world::finish);
        assertEquals(Set.of("b0", "b1", "b2"), world.reservations().keySet());
    }

    @Test
    void isWokenOnlyWhenOneRackMayHaveRoom() {
        registerBusy("a0", "a1", "b0", "b1", "c0", "c1");
        world.run(gang("gang", 2, ONE_RACK));
        int before = world.attemptCount();
        Stream.of("a0", "b0", "c0").forEach(world::finish);
        assertEquals(before, world.attemptCount());

        world.finish("b1");
        assertEquals(List.of("b0", "b1"), nodesOf("gang"));
        assertEquals(before + 1, world.attemptCount());
    }

    @Test
    void doesNotHideAnEqualGangWithoutATopology() {
        registerBusy("a0", "a1", "b0", "b1");
        world.run(gang("racked", 2, ONE_RACK), gang("anywhere", 2, Topology.NONE));
        Stream.of("a0", "b0").forEach(world::finish);
        assertEquals(List.of("a0", "b0"), nodesOf("anywhere"));
    }

    @Test
    void aReplacementWaitsAndReservesWhereTheOthersRun() {
        world.reserve(AT_ONCE);
        register("a0", "a1");
        world.run(gang("gang", 2, ONE_RACK));
        register("a2", "b0");
        occupy("a2", 10);
        occupy("b0", 5);
        world.apply(new Command.SetNodeStatus(List.of("a0"), NodeStatus.DOWN));
        world.settle();
        int before = world.attemptCount();
        world.finish("b0");
        assertEquals(before, world.attemptCount());
        assertEquals(Set.of("a2"), world.reservations().keySet());

        world.register(inRack("a1", "b"));
        world.settle();
        assertEquals(List.of("a1", "b0"), nodesOf("gang"));
    }

    @Test
    void leavesARackThatHasLostANode() {
        world.reserve(AT_ONCE);
        registerBusy("a0", "a1", "b0", "b1");
        world.run(gang("gang", 2, ONE_RACK));
        assertEquals(Set.of("a0", "a1"), world.reservations().keySet());

        world.register(inRack("a1", "c"));
        world.settle();
        assertEquals(Set.of("b0", "b1"), world.reservations().keySet());
    }

    @Test
    void replacesALostMemberOnceTheNodeOfTheOthersJoinsARackWithRoom() {
        register("a0", "a1");
        world.run(gang("gang", 2, ONE_RACK).withType(JobType.SERVICE));
        register("b0");
        world.status(NodeStatus.DOWN, "a1");
        world.settle();
        assertEquals(1, world.live("gang").size());

        world.register(inRack("a0", "b"));
        world.settle();

        assertEquals(2, world.live("gang").size());
        assertEquals(0, world.repairCount());
    }

    @Test
    void aFreeNodeInAFullRackVisitsNoneOfTheGangsThatWaitForARack() {
        register("a0", "a1", "a2");
        occupy("a0", 0);
        occupy("a1", 0);
        for (int i = 0; i < 100; i++) {
            world.submit(limited(gang("gang" + i, 2, ONE_RACK), (1 + i) * MINUTE_MS));
        }
        world.settle();

        long visitedCount = world.matcher(new ArrayList<>()).visitedCount();

        assertTrue(visitedCount < 5, visitedCount + " entries");
        world.finish("a1");
        assertEquals(2, world.live("gang0").size());
    }

    @Test
    void theNodesThatAGangWasGrantedAreNotSearchedForTheJobsBehindIt() {
        String[] ids = IntStream.range(0, 20).mapToObj(i -> "a" + i).toArray(String[]::new);
        register(ids);
        world.run(batch("fill", 20, 1));
        for (int i = 0; i < 50; i++) {
            world.submit(limited(gang("gang" + i, 20, ONE_RACK), (1 + i) * MINUTE_MS));
        }
        world.settle();
        world.live("fill").forEach(world::end);
        List<String> woken = new ArrayList<>();

        long visitedCount = world.matcher(woken).visitedCount();

        assertEquals(List.of("gang0"), woken);
        assertTrue(visitedCount < 20, visitedCount + " entries");
    }

    /** The change of the node evaluates the gang too, so the test asks a queue of its own. */
    @Test
    void theQueueItselfWakesAGangOnceTheNodeOfItsMembersJoinsARackWithRoom() {
        register("a0", "a1");
        world.run(gang("gang", 2, ONE_RACK).withType(JobType.SERVICE));
        register("b0");
        world.status(NodeStatus.DOWN, "a1");
        world.settle();
        List<String> woken = new ArrayList<>();
        CapacityMatcher matcher = world.matcher(woken);
        assertEquals(List.of(), woken);
        StateView before = world.view();

        world.register(inRack("a0", "b"));
        matcher.onView(before, world.view());
        matcher.match(Integer.MAX_VALUE, world.view().logTimeMs());

        assertEquals(List.of("gang"), woken);
    }
}
