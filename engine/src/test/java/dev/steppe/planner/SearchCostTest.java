package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cost of each kind of job does not grow with the fleet, in which every node has a class of its own. */
final class SearchCostTest {
    private static final Task TASK = Task.of("t", "exec", 100, 100);
    private static final TaskGroup THREE = TaskGroup.of("g", 3, TASK);
    private static final int RACK_SIZE = 100;
    private static final QueuePosition AHEAD = new QueuePosition(50, 1);
    private static final QueuePosition BEHIND = new QueuePosition(50, 2);
    private static final PlannerFixture SMALL = fleet(260);
    private static final PlannerFixture LARGE = fleet(2_600);

    enum Kind {
        PLAIN(THREE),
        DEVICES(THREE.withTasks(List.of(withDevices(2, 0)))),
        SHARE_OF_A_DEVICE(THREE.withTasks(List.of(withDevices(0, 300)))),
        DEVICES_WITH_SPREAD(THREE.withTasks(List.of(withDevices(1, 0))).withSpread("${meta.row}")),
        NAMED_AMOUNT(THREE.withTasks(List.of(TASK.withAmount("mbit", 100)))),
        SMALL_POOL(THREE),
        COMMON_VOLUME(withVolume("scratch", false)),
        VOLUME_OF_EACH_ALLOCATION(withVolume("data", true)),
        SPREAD(THREE.withSpread("${meta.row}"));

        private final Job job;

        Kind(TaskGroup group) {
            job = Job.batch(name(), group).withNodePool(name().equals("SMALL_POOL") ? "small" : "default");
        }
    }

    private record Cost(long visits, long bytes) {}

    private static Task withDevices(int count, int thousandths) {
        DeviceAsk gpus = new DeviceAsk("gpu", count, thousandths, List.of(), List.of());
        return TASK.with(new TaskNeeds(0, 0, 0, List.of(gpus)), TaskLife.MAIN);
    }

    private static TaskGroup withVolume(String source, boolean perAllocation) {
        VolumeAsk request = new VolumeAsk("v", VolumeAsk.Kind.HOST, source, false, "", "", perAllocation, false);
        return THREE.withNeeds(new GroupNeeds(NetworkAsk.NONE, List.of(request), false, false));
    }

    /** The small pool and the single volumes are on the last nodes. Half of the devices are taken. */
    private static PlannerFixture fleet(int nodeCount) {
        PlannerFixture region = new PlannerFixture();
        region.write(new Command.PutNodePool(NodePool.of("small")));
        region.world.nodes(IntStream.range(0, nodeCount)
                .mapToObj(i -> node(i, nodeCount - 1 - i))
                .toArray(Node[]::new));
        region.quota(QuotaLimit.NONE.withDevices("gpu", 100_000));
        region.commit(region.attempt(Job.batch("holder", TaskGroup.of("g", nodeCount / 10, withDevices(2, 0)))));
        return region;
    }

    private static Node node(int number, int fromEnd) {
        Node node = number % 5 == 0 ? PlannerFixture.node("n" + number, 8, 2) : PlannerFixture.node("n" + number, 8);
        String volume = fromEnd < 3 ? "data[" + fromEnd + "]" : number % 3 == 0 ? "scratch" : "other";
        return withVolume(node, volume).toBuilder()
                .nodePool(fromEnd >= 3 && fromEnd < 13 ? "small" : "default")
                .build()
                .withMeta("row", "r" + number % 2)
                .withMeta("rack", "k" + number / RACK_SIZE)
                .withAmount("mbit", 1_000);
    }

    private static Node withVolume(Node node, String name) {
        TreeMap<String, Equipment.HostVolume> volumes =
                new TreeMap<>(Map.of(name, new Equipment.HostVolume(false, "")));
        return node.toBuilder()
                .equipment(node.equipment().toBuilder().volumes(volumes).build())
                .build();
    }

    private static Cost costOf(Planner planner, Evaluation evaluation, StateView view) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long visits = planner.visitedNodeCount();
        long bytes = threads.getCurrentThreadAllocatedBytes();
        PlanAttempt attempt = planner.attempt(evaluation, view);
        Cost cost = new Cost(planner.visitedNodeCount() - visits, threads.getCurrentThreadAllocatedBytes() - bytes);
        assertEquals(3, PlannerFixture.nodesOf(attempt).size());
        return cost;
    }

    /** The first plan of a successor, which must be that of its predecessor. */
    private static Cost costAfterATurnover(PlannerFixture region, Job job) {
        Evaluation evaluation = region.world.submit(job);
        Planner first = new Planner(PlannerConfig.DEFAULT);
        PlanAttempt expected = first.attempt(evaluation, region.view());
        Planner next = first.successor(region.view());
        Cost cost = costOf(next, evaluation, region.view());
        assertEquals(expected, next.attempt(evaluation, region.view()));
        return cost;
    }

    @ParameterizedTest
    @EnumSource
    void costsTheSameAtTenTimesTheFleetAlsoAfterATurnover(Kind kind) {
        Cost small = costAfterATurnover(SMALL, kind.job);
        Cost large = costAfterATurnover(LARGE, kind.job);

        String both = small + ", then " + large;
        assertTrue(large.visits <= 60, both);
        assertTrue(large.bytes <= small.bytes + 4_000, both);
    }

    /** Every node is granted whole to another job, except the last three. */
    private static Claims grants(PlannerFixture region, Job job) {
        NodeClaim[] byOrdinal = new NodeClaim[region.view().nodeCount()];
        for (int i = 0; i < byOrdinal.length; i++) {
            boolean isOwn = i >= byOrdinal.length - 3;
            NodeClaim.Grant grant = isOwn
                    ? new NodeClaim.Grant(
                            job.key(), BEHIND, 1, NodeAmounts.of(job.groups().get(0)))
                    : new NodeClaim.Grant(JobKey.of("rival" + i), AHEAD, 1, NodeAmounts.of(8_000, 0, 0));
            byOrdinal[i] = new NodeClaim(List.of(grant), List.of());
        }
        return new Claims(0, 0, byOrdinal, false, List.of());
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "NAMED_AMOUNT"})
    void aWokenJobVisitsNoneOfTheNodesThatAreGrantedToOthers(Kind kind) {
        for (PlannerFixture region : List.of(SMALL, LARGE)) {
            Evaluation evaluation = region.world.submit(kind.job);
            Planner planner = new Planner(PlannerConfig.DEFAULT);

            PlanAttempt attempt = planner.attempt(evaluation, region.view(), grants(region, kind.job), BEHIND);

            int count = region.view().nodeCount();
            assertEquals(
                    List.of("n" + (count - 3), "n" + (count - 2), "n" + (count - 1)), PlannerFixture.nodesOf(attempt));
            assertEquals(0, planner.visitedNodeCount());
        }
    }

    /** The racks that have an allocation cannot win while another one is unused. */
    @Test
    void aSpreadScansNoRackThatCannotWin() {
        Evaluation evaluation = LARGE.world.submit(Job.batch("racks", THREE.withSpread("${meta.rack}")));

        Cost cost = costOf(new Planner(PlannerConfig.DEFAULT), evaluation, LARGE.view());

        assertTrue(cost.visits < RACK_SIZE, cost.toString());
    }

    /** The stop of each predecessor makes the search forget its results, and changes the terms of many racks. */
    @Test
    void anUpdateWithASpreadScansFewRacksForEachReplacement() {
        PlannerFixture region = fleet(1_200);
        Job job = PlannerFixture.service("web", 100, 1);
        job = job.withGroups(List.of(job.groups().get(0).withSpread("${meta.rack}")));
        region.run(job);
        long visits = region.planner.visitedNodeCount();

        PlanAttempt attempt = region.attempt(PlannerFixture.withTask(job, task -> TASK));

        assertEquals(100, PlannerFixture.nodesOf(attempt).size());
        long each = (region.planner.visitedNodeCount() - visits) / 100;
        assertTrue(each <= 3 * RACK_SIZE, each + " nodes");
    }

    @Test
    void followsAHostVolumeToAnotherNode() {
        PlannerFixture region = fleet(300);
        Job job = Job.batch("job", withVolume("data[0]", false).withCount(1));
        assertEquals(List.of("n299"), PlannerFixture.nodesOf(region.attempt(job)));

        region.write(new Command.PurgeNode("n1")); // The last node takes its ordinal.
        assertEquals(List.of("n299"), PlannerFixture.nodesOf(region.attemptAgain(job)));

        region.world.nodes(node(299, 100));
        assertNull(region.attemptAgain(job).plan());

        region.world.nodes(withVolume(node(7, 100), "data[0]"));
        assertEquals(List.of("n7"), PlannerFixture.nodesOf(region.attemptAgain(job)));
    }

    @Test
    void successorKeepsNeitherAViewNorARemovedNode() {
        PlannerFixture region = fleet(300);
        region.attempt(Kind.DEVICES.job);
        region.attempt(Job.batch("many", THREE.withCount(400)));
        WeakReference<StateView> view = new WeakReference<>(region.view());
        WeakReference<Node> node = new WeakReference<>(region.view().nodeAt(1).node());
        region.write(new Command.PurgeNode("n1"));
        Planner next = region.planner.successor(region.view());
        region = null;

        System.gc();

        assertNull(view.get());
        assertNull(node.get());
        assertTrue(next.visitedNodeCount() > 0, "it has taken over the search");
    }
}
