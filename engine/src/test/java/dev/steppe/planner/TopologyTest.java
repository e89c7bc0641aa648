package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.rank.Shard;
import dev.steppe.reconcile.JobFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Nodes have 8 cores. The id of a node begins with its rack, as in a0, unless it has none. */
final class TopologyTest {
    private static final String RACK = "${meta.rack}";

    private final PlannerFixture region = new PlannerFixture();

    /** Adds racks a, b and so on with so many nodes. The nodes take turns, so that ordinals keep no rack together. */
    private void racks(int... sizes) {
        List<Node> nodes = new ArrayList<>();
        for (int number = 0; number < 40; number++) {
            for (int rack = 0; rack < sizes.length; rack++) {
                if (number < sizes[rack]) {
                    nodes.add(inRack(Character.toString('a' + rack), number));
                }
            }
        }
        region.world.nodes(nodes.toArray(Node[]::new));
    }

    private static Node inRack(String rack, int number) {
        return node(rack + number, 8).withMeta("rack", rack);
    }

    private static Job with(Topology topology, Job job) {
        return gang(job).withTopology(topology);
    }

    /** Each member fills a node. */
    private static Job required(int count) {
        return with(Topology.require(RACK), batch("gang", 80, count, 8));
    }

    private static Job preferred(int count) {
        return with(Topology.prefer(RACK), batch("gang", 80, count, 8));
    }

    private static Job service(Job job) {
        return job.withType(JobType.SERVICE);
    }

    private void fill(String rack, Job job) {
        region.run(job.withConstraints(List.of(new Constraint(RACK, "=", rack))));
    }

    private static String racksOf(Stream<String> nodeIds) {
        return nodeIds.map(id -> id.substring(0, 1)).sorted().collect(Collectors.joining());
    }

    private static String racksOf(PlanAttempt attempt) {
        return racksOf(nodesOf(attempt).stream());
    }

    private String racksOf(Job job) {
        return racksOf(region.live(job).stream().map(Allocation::nodeId));
    }

    private String victimsOf(PlanAttempt attempt) {
        return racksOf(planOf(attempt).evictions().stream()
                .map(eviction -> Objects.requireNonNull(region.view().allocation(eviction.id()))
                        .nodeId()));
    }

    @Test
    void takesTheSmallestRackWithRoom() {
        racks(3, 10, 6);
        region.world.nodes(node("x0", 64));
        assertEquals("aaa", racksOf(region.attempt(required(3))));
        assertEquals("cccc", racksOf(region.attempt(required(4))));
        assertEquals("cccc", racksOf(region.attempt(preferred(4))));
        assertEquals("bbbbbbb", racksOf(region.attempt(required(7))));
    }

    @Test
    void keepsAllGroupsTogether() {
        racks(4, 5, 9);
        Job job = Job.batch("gang", group("leader", 1, 1), group("worker", 4, 8));
        assertEquals("bbbbb", racksOf(region.attempt(with(Topology.require(RACK), job))));
    }

    /**
     * Each rack has room for either group. The one with room for both is neither among the smallest nor the largest.
     */
    @Test
    void countsTheNamedAmountsOfAllGroupsTogether() {
        region.world.nodes(IntStream.range(0, 33)
                .mapToObj(i -> node("n" + i, 8 + i).withMeta("rack", "r" + i).withAmount("mbit", i == 16 ? 5 : 4))
                .toArray(Node[]::new));
        Task task = Task.of("t", "exec", 100, 10);
        Job job = Job.batch(
                "gang",
                TaskGroup.of("leader", 1, task.withAmount("mbit", 1)),
                TaskGroup.of("worker", 1, task.withAmount("mbit", 4)));
        assertEquals(List.of("n16", "n16"), nodesOf(region.attempt(with(Topology.require(RACK), job))));
    }

    @Test
    void triesTheNextRackIfARuleBeyondAmountsRefusesOne() {
        racks(2, 3);
        region.world.nodes(
                inRack("a", 0).withMeta("power", "left"),
                inRack("a", 1).withMeta("power", "left"),
                inRack("b", 0).withMeta("power", "left"),
                inRack("b", 1).withMeta("power", "left"),
                inRack("b", 2).withMeta("power", "right"));
        Constraint apart = new Constraint("${meta.power}", Constraint.Operator.DISTINCT_PROPERTY, "");
        assertEquals("bb", racksOf(region.attempt(required(2).withConstraints(List.of(apart)))));
    }

    @Test
    void waitsRatherThanSplitAndNamesTheClosestRack() {
        racks(2, 3);
        region.world.nodes(node("x0", 64));
        Explanation explanation = region.explain(required(4));

        assertNull(explanation.attempt().plan());
        GroupFailure failure = explanation.attempt().failures().get(0);
        String elsewhere = "topology: ${meta.rack} is not b, which has the most room";
        assertEquals(Map.of(elsewhere, 2, "topology: ${meta.rack} is missing", 1, "cpu", 3), failure.reasons());
        assertEquals(1, failure.unplacedCount());
        assertEquals(elsewhere, explanation.nodes().get("g").get(0).reason());
    }

    @Test
    void aPreferenceTakesTheLargestRacksAndTheSmallestForTheRest() {
        racks(1, 2, 5, 4, 3);
        assertEquals("bbccccc", racksOf(region.attempt(preferred(7))));
        assertEquals("acccccdddd", racksOf(region.attempt(preferred(10))));
        region.world.nodes(node("x0", 8));
        assertEquals("abbcccccddddeeex", racksOf(region.attempt(preferred(16))));
    }

    @Test
    void aReplacementStaysWithTheLiveMembers() {
        racks(3, 9);
        Job job = required(3);
        region.run(job);
        region.world.status(NodeStatus.DOWN, "a0");
        PlanAttempt attempt = region.attemptAgain(job);
        assertEquals("", racksOf(attempt));
        assertEquals(
                Map.of("topology: ${meta.rack} is not a, where the other members run", 9),
                attempt.failures().get(0).filteredBy());

        region.world.nodes(inRack("a", 3));
        assertEquals(List.of("a3"), nodesOf(region.attemptAgain(job)));
        region.world.status(NodeStatus.DOWN, "a1", "a2");
        assertEquals("bbb", racksOf(region.attemptAgain(job)), "no member is left");
    }

    @Test
    void growthStaysWithTheLiveMembersUnlessThatIsOnlyPreferred() {
        racks(4, 5, 1);
        region.run(preferred(2));
        assertEquals("a", racksOf(region.attempt(preferred(3))));
        assertEquals("aac", racksOf(region.attempt(preferred(5))));
        assertEquals("a", racksOf(region.attempt(required(3))));
        assertEquals("", racksOf(region.attempt(required(5))));
    }

    @Test
    void anUpdateStaysInItsRackUnlessItReplacesAllAndFitsOnlyElsewhere() {
        racks(3, 6);
        region.run(service(required(2)));
        region.world.nodes(inRack("c", 0), inRack("c", 1));
        Job changed = each(service(required(2)), group -> group.withDiskMb(500));
        assertEquals("aa", racksOf(region.attempt(changed)));
        assertEquals("a", racksOf(region.attempt(each(changed, group -> group.withUpdate(JobFixture.rolling(1))))));

        region.run(each(changed, group -> group.withCount(4)));
        assertEquals("bbbb", racksOf(changed));
    }

    @Test
    void aNewTopologyMovesOnlyTheMembersOutsideTheMainValue() {
        racks(1, 2);
        Job job = service(required(3));
        List<Allocation> before = region.run(with(Topology.NONE, job));
        region.world.nodes(inRack("b", 2), inRack("a", 1), inRack("a", 2));

        List<Allocation> after = region.run(job);
        assertEquals("bbb", racksOf(job));
        assertEquals(
                2,
                after.stream()
                        .filter(row -> row.createIndex() == before.get(0).createIndex())
                        .count());
    }

    @Test
    void aNewTimeLimitMovesMembersOnlyTogetherWithANewTopology() {
        racks(1, 2);
        region.run(with(Topology.NONE, required(3)));
        region.world.nodes(inRack("b", 2), inRack("b", 3));

        Job limited = each(required(3), group -> group.withMaxRunDuration(Duration.ofHours(1)));
        region.run(limited);
        assertEquals("bbb", racksOf(limited));

        List<Allocation> before = region.live(limited);
        region.world.nodes(node(before.get(0).nodeId(), 8).withMeta("rack", "c"));
        List<Allocation> after = region.run(each(limited, group -> group.withMaxRunDuration(Duration.ofHours(2))));
        assertEquals(
                before.stream().map(Allocation::id).toList(),
                after.stream().map(Allocation::id).toList());
    }

    @Test
    void applyRefusesAPlanThatSplitsTheGang() {
        racks(2, 2);
        Plan plan = planOf(region.attempt(required(2)));
        Plan.Place first = plan.places().get(0);
        PlaceColumns.Builder split = new PlaceColumns.Builder(0, 2).add(first);
        split.add("g", 1, "b0", first.nodeSpecIndex(), first.score());
        assertEquals(
                "b0 refused: its ${meta.rack} is b, and that of the gang is a",
                region.world
                        .commit(plan.toBuilder().places(split.build()).build())
                        .refusal());
    }

    @Test
    void applyRefusesAReplacementIfTheOthersHaveChangedTheirRack() {
        racks(2, 3);
        region.run(required(1));
        String nodeId = region.live(required(1)).get(0).nodeId();
        Plan plan = planOf(region.attempt(required(2)));
        region.world.nodes(node(nodeId, 8).withMeta("rack", "b"));
        assertEquals(
                "a1 refused: its ${meta.rack} is a, and that of the gang is b",
                region.world.commit(plan).refusal());
    }

    @Test
    void level3IgnoresTheSpelling() {
        PlannerFixture old = new PlannerFixture(3);
        old.world.nodes(inRack("a", 0), inRack("b", 0));
        assertEquals(2, old.run(required(2)).size());
    }

    @Test
    void concurrentPlannersBeginWithDifferentRacks() {
        region.world.nodes(inRack("a", 0), inRack("a", 1), inRack("b", 0), inRack("b", 1));
        assertEquals("aa", racksOf(region.attempt(required(2))));
        region.planner.assign(new Shard(1, 2));
        assertEquals("bb", racksOf(region.attemptAgain(required(2))));
    }

    @Test
    void evictsInTheRackWithTheLeastLoss() {
        racks(2, 2, 2, 2);
        region.allowPreemption();
        fill("a", batch("important", 30, 2, 8));
        fill("b", batch("many", 20, 8, 2));
        fill("c", batch("few", 20, 4, 4));
        fill("d", batch("cheap", 10, 1, 8));
        fill("d", batch("safe", 75, 1, 8));

        PlanAttempt attempt = region.attempt(required(2));
        assertEquals(List.of("cc", "cccc"), List.of(racksOf(attempt), victimsOf(attempt)));
        region.commit(attempt);
    }

    @Test
    void aGangOfVictimsCountsWithItsMembersInOtherRacks() {
        racks(1, 1, 1);
        region.allowPreemption();
        fill("c", batch("single", 20, 2, 4));
        region.run(gang(batch("wide", 20, 4, 4)));
        assertEquals("cc", victimsOf(region.attempt(required(1))));
    }

    @Test
    void evictsNothingIfARackHasRoomOrOneValueIsOnlyPreferred() {
        racks(2, 2, 9);
        region.allowPreemption();
        fill("a", batch("left", 10, 1, 8));
        fill("b", batch("right", 10, 1, 8));
        PlanAttempt attempt = region.attempt(required(2));
        assertEquals(List.of("cc", ""), List.of(racksOf(attempt), victimsOf(attempt)));

        fill("c", batch("rest", 10, 9, 8));
        attempt = region.attempt(preferred(2));
        assertEquals(List.of("ab", ""), List.of(racksOf(attempt), victimsOf(attempt)));
        assertEquals(1, planOf(region.attempt(preferred(3))).evictions().size());
    }

    @Test
    void aTrialKeepsAMemberWithItsGang() {
        racks(3, 9);
        Allocation member = region.run(service(required(2))).get(0);
        PlacementTrial trial = new PlacementTrial(region.view(), List.of(), new PluginChecks(List.of()));
        PlacementTrial.Work work = PlacementTrial.Work.of(member, region.view());

        assertEquals(
                "a2",
                region.view().nodeAt(trial.choose(work, any -> true)).node().id());
        assertEquals(
                "topology: ${meta.rack} is not a, where the other members run",
                trial.refusal(
                                work,
                                Objects.requireNonNull(region.view().node("b0")).ordinal())
                        .text());
    }

    @Test
    void aFleetOf250RacksIsReadOnlyAFewTimes() {
        int nodeCount = 10_000;
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < nodeCount; i++) {
            nodes.add(Node.of("n" + i, "dc1", node("n", 8).capacity()).withMeta("rack", "r" + i % 250));
        }
        region.world.nodes(nodes.toArray(Node[]::new));
        region.allowPreemption();
        TaskGroup workers = group("worker", 40, 8);

        assertVisitsAtMost(2 * nodeCount, 40, required(40));
        assertVisitsAtMost(4 * nodeCount, 100, preferred(100));
        assertVisitsAtMost(3 * nodeCount, 0, required(41));
        assertVisitsAtMost(
                4 * nodeCount, 0, with(Topology.require(RACK), Job.batch("led", group("leader", 1, 1), workers)));
        region.run(batch("filler", 10, nodeCount, 8));
        assertVisitsAtMost(7 * nodeCount, 40, required(40));
    }

    private void assertVisitsAtMost(int visitsMax, int placedCount, Job job) {
        long before = region.planner.visitedNodeCount();
        PlanAttempt attempt = region.attempt(job);
        long visitCount = region.planner.visitedNodeCount() - before;
        assertEquals(placedCount, nodesOf(attempt).size());
        assertTrue(visitCount <= visitsMax, () -> visitCount + " visits for " + placedCount + " members");
    }
}
