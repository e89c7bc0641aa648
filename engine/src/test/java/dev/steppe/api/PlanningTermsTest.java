package dev.steppe.api;

import static dev.steppe.api.PlanningFixture.job;
import static dev.steppe.api.PlanningFixture.jobs;
import static dev.steppe.api.PlanningFixture.nodes;
import static dev.steppe.api.PlanningFixture.on;
import static dev.steppe.api.PlanningFixture.preferring;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.search.spi.ArrangementRule;
import dev.steppe.search.spi.Inventory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What each term of a goal, and each of an embedder, does to plans and placements. */
final class PlanningTermsTest {
    private static List<Assignment> after(List<Assignment> running, MovePlan plan) {
        Map<Allocation.Slot, String> targets =
                plan.moves().stream().collect(Collectors.toMap(Move::slot, Move::toNodeId));
        return running.stream()
                .map(each -> each.on(targets.getOrDefault(each.slot(), each.nodeId())))
                .toList();
    }

    private static List<String> movedJobs(MovePlan plan) {
        return plan.moves().stream()
                .map(move -> move.slot().job().id())
                .sorted()
                .toList();
    }

    private static List<MoveObstacle.Kind> kinds(MovePlan plan) {
        return plan.obstacles().stream().map(MoveObstacle::kind).toList();
    }

    private static String refusal(Executable call) {
        return assertThrows(IllegalArgumentException.class, call).getMessage();
    }

    private static Job sized(String id, int count, int cpuMhz, int memoryMb) {
        return Job.of(id, TaskGroup.of("g", count, Task.of("run", "exec", cpuMhz, memoryMb)));
    }

    @Test
    void evenAndCompactKeepReplicasApart() {
        List<Assignment> running = IntStream.range(0, 20)
                .boxed()
                .flatMap(number -> on(job("s" + number, 3, 10), 0, 1, 2).stream())
                .toList();
        MovePlan plan = Planning.of(nodes(4), running).rebalance(RebalanceGoal.even(), 100);
        assertEquals("15 moves; count on a node: 0 to 20 before, 15 to 15 after", plan.toString());
        assertEquals(15, movedJobs(plan).stream().distinct().count());
        MovePlan compact = Planning.of(nodes(2), on(job("pair", 2, 10), 0, 1)).rebalance(RebalanceGoal.compact(), 9);
        assertEquals(List.of(), compact.moves());
        assertEquals(List.of(MoveObstacle.Kind.RULE), kinds(compact));
    }

    @Test
    void movesTheAllocationsWithTheLeastData() {
        List<Job> jobs = IntStream.range(0, 8)
                .mapToObj(number -> sized("j" + number, 1, 10, number % 2 == 0 ? 200 : 10))
                .toList();
        MovePlan plan = Planning.of(nodes(2), on(jobs, new int[8])).rebalance(RebalanceGoal.even(), 9);
        assertEquals(List.of("j1", "j3", "j5", "j7"), movedJobs(plan));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void evensOutTwoMeasuresAndThenMovesNothing(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Assignment> running = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            running.addAll(on(sized("j" + i, 1, random.nextInt(10, 150), random.nextInt(10, 150)), i % 7));
        }
        RebalanceGoal both =
                RebalanceGoal.even("cpu").toBuilder().balance("memory", 1).build();
        List<Assignment> evened = after(running, Planning.of(nodes(10), running).rebalance(both, 100));
        for (boolean isCpu : List.of(true, false)) {
            var loads = evened.stream()
                    .collect(Collectors.groupingBy(
                            Assignment::nodeId,
                            Collectors.summingInt(each -> isCpu
                                    ? each.group().resources().cpuMhz()
                                    : each.group().resources().memoryMb())))
                    .values()
                    .stream()
                    .mapToInt(load -> load)
                    .summaryStatistics();
            assertTrue(loads.getCount() == 10 && loads.getMax() - loads.getMin() < 80, loads::toString);
        }
        assertEquals(
                List.of(), Planning.of(nodes(10), evened).rebalance(both, 100).moves());
    }

    @Test
    void evenCpuSparesTheMemoryWhereItCan() {
        List<Job> jobs = List.of(sized("fat", 1, 200, 400), sized("lean", 1, 200, 10), sized("idle", 1, 1, 410));
        RebalanceGoal goal = RebalanceGoal.even("cpu").toBuilder().sizeCost(0).build();
        for (long seed = 0; seed < 8; seed++) {
            Planning planning = Planning.builder(nodes(2))
                    .running(on(jobs, 0, 0, 1))
                    .seed(seed)
                    .build();
            assertEquals(List.of("lean"), movedJobs(planning.rebalance(goal, 1)));
        }
    }

    @Test
    void restoresSpreadsAffinitiesAndDistance() {
        Job spread = Job.of("spread", job("any", 2, 10).groups().get(0).withSpread("${meta.rack}"));
        assertEquals(1, movesOf(on(spread, 0, 4), RebalanceGoal.builder().spreads(1)));
        assertEquals(
                1,
                movesOf(
                        on(preferring("r1", job("web", 1, 10)), 0),
                        RebalanceGoal.builder().affinities(1)));
        assertEquals(
                1, movesOf(on(job("web", 2, 10), 0, 4), RebalanceGoal.builder().apart("${meta.rack}", 1)));
        assertEquals(0, movesOf(on(spread, 0, 4), RebalanceGoal.builder()));
    }

    private static int movesOf(List<Assignment> running, RebalanceGoal.Builder goal) {
        return Planning.of(nodes(5), running).rebalance(goal.build(), 9).moves().size();
    }

    @Test
    void relievesOverfullNodesAndThoseAboveAThreshold() {
        MovePlan plan = Planning.of(nodes(2), on(jobs(500, 400, 200), 0, 0, 0))
                .rebalance(RebalanceGoal.builder().build(), 9);
        assertEquals("1 move; overfull nodes: 1 before, 0 after", plan.toString());
        assertFalse(Planning.of(nodes(1), on(jobs(600, 600), 0, 0))
                .rebalance(RebalanceGoal.even(), 9)
                .isComplete());
        assertEquals(
                1,
                movesOf(
                        on(jobs(300, 300, 300), 0, 0, 0),
                        RebalanceGoal.builder().overload("cpu", 0.7, 1)));
    }

    @Test
    void saysThatAnOverfullNodeIsOutsideItsNamespace() {
        Job own = job("own", 1, 100).withKey(new JobKey("shop", "own"));
        List<Assignment> running = new ArrayList<>(on(jobs(600, 600), 0, 0));
        running.addAll(on(own, 1));
        MovePlan plan = Planning.of(nodes(2), running)
                .rebalance(RebalanceGoal.builder().namespace("shop").build(), 9);
        assertFalse(plan.isComplete());
        assertEquals(
                List.of(MoveObstacle.Kind.CAPACITY),
                plan.obstacles().stream().map(MoveObstacle::kind).toList());
    }

    @Test
    void leavesSmallGainsAloneAndSaysSo() {
        Planning planning = Planning.of(nodes(2), on(jobs(10, 10), 0, 0));
        MovePlan plan = planning.rebalance(
                RebalanceGoal.even().toBuilder().threshold(1.5).build(), 9);
        assertEquals(List.of(), plan.moves());
        assertEquals(List.of(MoveObstacle.Kind.THRESHOLD), kinds(plan));
    }

    @Test
    void plansAnOutageOnlyIfAllowedAndNamesIt() {
        GroupNeeds migrating = new GroupNeeds(NetworkAsk.NONE, List.of(), true, true);
        Job sole = Job.of("sole", job("any", 1, 10).groups().get(0).withNeeds(migrating));
        Planning planning = Planning.builder(nodes(2))
                .running(on(sole, 0))
                .leaving(List.of("n0"))
                .build();
        assertEquals(List.of(MoveObstacle.Kind.OUTAGE), kinds(planning.rebalance(RebalanceGoal.repair(), 9)));
        MovePlan allowed = planning.rebalance(
                RebalanceGoal.repair().toBuilder().allowsOutages(true).build(), 9);
        assertEquals("[sole.g[0]: n0 -> n1]", allowed.outages().toString());
    }

    @Test
    void keepsToAPoolAndRefusesAnUnknownOne() {
        List<Node> nodes = new ArrayList<>(nodes(3));
        nodes.set(2, nodes.get(2).toBuilder().nodePool("other").build());
        Planning planning = Planning.of(nodes, on(jobs(10, 10), 0, 0));
        RebalanceGoal.Builder goal = RebalanceGoal.even().toBuilder();
        assertEquals(
                "0 moves; count on a node: 0 to 0 before, 0 to 0 after",
                planning.rebalance(goal.pool("other").build(), 9).toString());
        assertEquals(
                1,
                planning.rebalance(goal.pool("default").namespace("default").build(), 9)
                        .moves()
                        .size());
        assertTrue(
                refusal(() -> planning.rebalance(goal.pool("typo").build(), 9)).startsWith("no node is in the pool"));
    }

    @Test
    void makesRoomForAnUpdateThatNeedsMore() {
        List<Assignment> running = on(List.of(job("db", 1, 300), job("a", 1, 400), job("b", 1, 400)), 0, 0, 1);
        MovePlan plan = Planning.of(nodes(2), running).rebalance(RebalanceGoal.roomFor(job("db", 1, 900)), 9);
        assertEquals("[a.g[0]: n0 -> n1]", plan.moves().toString());
        assertTrue(plan.isComplete());
    }

    @Test
    void makesRoomForManyReplicasThatEachDisplaceSeveralAllocations() {
        List<Assignment> running = IntStream.range(0, 600)
                .mapToObj(number -> Assignment.of(job("j" + number, 1, 100), "g", 0, "n" + number % 100))
                .toList();
        Planning planning =
                Planning.builder(nodes(100)).running(running).effort(1).build();
        assertEquals(
                "120 moves; room for 30 of the 30 allocations that job default/big lacks",
                planning.rebalance(RebalanceGoal.roomFor(job("big", 30, 800)), 1_000)
                        .toString());
    }

    @Test
    void swapsFullNodesOnlyIfAllMayStopAtOnce() {
        List<Job> jobs = List.of(preferring("r1", job("a", 1, 900)), preferring("r0", job("b", 1, 900)));
        Planning.Builder planning = Planning.builder(nodes(2)).running(on(jobs, 0, 1));
        RebalanceGoal goal = RebalanceGoal.builder().affinities(1).build();
        assertEquals(List.of(MoveObstacle.Kind.CAPACITY), kinds(planning.build().rebalance(goal, 9)));
        assertEquals(2, planning.build().rearrange(goal, 9).size());
        assertEquals(List.of(), planning.keptOnSource("cpu").build().rearrange(goal, 9));
    }

    @Test
    void answersWhichNodesToBuy() {
        List<Node> offers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            offers.add(Node.of("small" + i, "dc1", new Resources(1_000, 1_000, 9_000))
                    .withMeta("price", "1.5"));
            offers.add(Node.of("medium" + i, "dc1", new Resources(2_000, 1_000, 9_000))
                    .withMeta("price", "2"));
            offers.add(Node.of("large" + i, "dc1", new Resources(8_000, 1_000, 9_000))
                    .withMeta("price", "9"));
        }
        RebalanceGoal cheapest =
                RebalanceGoal.compact().toBuilder().price("${meta.price}").build();
        PlannedWork work = Planning.of(offers, List.of()).place(jobs(900, 900, 900, 900, 900, 900, 900), cheapest);
        assertEquals(
                List.of("medium", "medium", "medium", "small"),
                work.assignments().stream()
                        .map(Assignment::nodeId)
                        .distinct()
                        .map(id -> id.replaceAll("[0-9]", ""))
                        .sorted()
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.001, 1, 1_000})
    void buysTheSameNodesForReplicasInAnyUnitOfPrice(double unit) {
        List<Node> offers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            offers.add(Node.of("small" + i, "dc1", new Resources(2_000, 9_000, 9_000))
                    .withMeta("price", "" + 22 * unit));
            offers.add(Node.of("large" + i, "dc1", new Resources(8_000, 9_000, 9_000))
                    .withMeta("price", "" + 80 * unit));
        }
        RebalanceGoal cheapest = RebalanceGoal.compact().toBuilder()
                .price("${meta.price}")
                .effort(2)
                .build();
        PlannedWork work = Planning.of(offers, List.of()).place(List.of(job("web", 16, 1_000)), cheapest);
        assertTrue(work.isComplete());
        assertEquals(2, work.usedNodeCount());
    }

    @Test
    void buysALargeNodeThatPaysOnlyInPlaceOfManySmallOnes() {
        List<Node> offers = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            offers.add(Node.of("small" + i, "dc1", new Resources(2_000, 9_000, 9_000))
                    .withMeta("price", "10"));
            offers.add(Node.of("large" + i, "dc1", new Resources(16_000, 9_000, 9_000))
                    .withMeta("price", "56"));
        }
        RebalanceGoal cheapest = RebalanceGoal.compact().toBuilder()
                .price("${meta.price}")
                .effort(2)
                .build();
        assertEquals(
                3,
                Planning.of(offers, List.of())
                        .place(List.of(job("web", 48, 1_000)), cheapest)
                        .usedNodeCount());
    }

    @Test
    void keepsApartTheMembersOfAJobWithOneGroupForEach() {
        TaskGroup member = job("any", 1, 10).groups().get(0);
        List<TaskGroup> groups = List.of("a", "b", "c").stream()
                .map(name -> member.withName(name))
                .toList();
        List<Node> nodes = nodes(4);
        List<Assignment> running = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Job quorum = job("quorum" + i, 1, 10).withGroups(groups);
            for (int node = 0; node < 3; node++) {
                running.add(Assignment.of(
                        quorum, groups.get(node).name(), 0, nodes.get(node).id()));
            }
        }
        MovePlan plan = Planning.of(nodes, running).rebalance(RebalanceGoal.even(), 100);
        assertEquals(15, plan.moves().size());
        assertEquals(15, movedJobs(plan).stream().distinct().count());

        Planning alone = Planning.of(nodes, running.subList(0, 3));
        assertEquals(1, alone.rebalance(RebalanceGoal.compact(), 100).moves().size());
    }

    @Test
    void saysThatCompactingWouldPutAllReplicasOnOneNode() {
        Planning planning = Planning.of(nodes(2), on(job("web", 4, 10), 0, 0, 1, 1));
        MovePlan plan = planning.rebalance(RebalanceGoal.compact(), 100);
        assertEquals(List.of(), plan.moves());
        assertEquals(List.of(MoveObstacle.Kind.RULE), kinds(plan));
    }

    @Test
    void noticesAtTheLeastEffortThatTheMovesRanOut() {
        Planning planning = Planning.of(nodes(3), on(job("web", 6, 10), 0, 0, 0, 0, 1, 1));
        for (int seed = 0; seed < 10; seed++) {
            RebalanceGoal goal =
                    RebalanceGoal.even().toBuilder().effort(1).seed(seed).build();
            assertEquals(List.of(MoveObstacle.Kind.MOVES_MAX), kinds(planning.rebalance(goal, 1)), "seed " + seed);
        }
    }

    @Test
    void placesAllThatARuleAllowsEvenAtEffortZero() {
        Planning planning = Planning.builder(nodes(6))
                .effort(0)
                .rule("alone", PlanningTermsTest::alone)
                .build();
        assertTrue(planning.place(jobs(10, 10, 10, 10, 10, 10)).isComplete());
    }

    @Test
    void countsTheViolationsOfAnEmbeddersRulesInTheSummary() {
        MovePlan plan = Planning.builder(nodes(3))
                .running(on(job("web", 3, 10), 0, 0, 0))
                .rule("alone", PlanningTermsTest::alone)
                .build()
                .rebalance(RebalanceGoal.repair(), 100);
        assertTrue(plan.summary().contains("violations of the program's rules: 2 before, 0 after"), plan.summary());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyARepairFailsForARuleThatStaysBroken(boolean repairs) {
        MovePlan plan = Planning.builder(nodes(1))
                .running(on(job("web", 2, 10), 0, 0))
                .rule("alone", PlanningTermsTest::alone)
                .build()
                .rebalance(repairs ? RebalanceGoal.repair() : RebalanceGoal.even(), 9);

        assertEquals(!repairs, plan.isComplete());
        assertEquals(repairs, plan.summary().contains("a rule of the program stays broken"));
    }

    @Test
    void numbersTheAllocationsFromTheOldestAndKnowsAmountsThatNobodyNeeds() {
        List<Object> seen = new ArrayList<>();
        Planning.builder(nodes(3))
                .running(on(jobs(10, 10, 10), 2, 0, 1))
                .placementCost("witness", 1, inventory -> {
                    IntStream.range(0, 3)
                            .forEach(i -> seen.add(inventory.slot(i).job().id()));
                    seen.add(inventory.need(0, inventory.measure("mbit")));
                    return (allocation, node) -> 0;
                })
                .build()
                .rebalance(RebalanceGoal.even(), 9);

        assertEquals(List.of("j0", "j1", "j2", 0L), seen);
    }

    /** No two allocations share a node. */
    private static ArrangementRule alone(Inventory inventory) {
        int[] counts = new int[inventory.nodeCount()];
        ArrangementRule rule = new ArrangementRule() {
            @Override
            public void move(int allocation, int from, int to) {
                IntStream.of(from).filter(node -> node >= 0).forEach(node -> counts[node]--);
                IntStream.of(to).filter(node -> node >= 0).forEach(node -> counts[node]++);
            }

            @Override
            public int violationCount() {
                return IntStream.of(counts).map(count -> Math.max(0, count - 1)).sum();
            }
        };
        IntStream.range(0, inventory.allocationCount()).forEach(each -> rule.move(each, -1, inventory.origin(each)));
        return rule;
    }

    @Test
    void keepsAndRepairsARuleOfTheEmbedder() {
        Planning.Builder planning = Planning.builder(nodes(2)).effort(3).rule("alone", PlanningTermsTest::alone);
        PlannedWork work = planning.build().place(List.of(job("web", 3, 10)));
        assertEquals(2, work.assignments().size());
        assertEquals(
                Map.of("rule alone", 2),
                work.failures().get(JobKey.of("web")).get(0).reasons());
        assertEquals(
                List.of(),
                planning.running(on(jobs(10, 10), 0, 1))
                        .build()
                        .rebalance(RebalanceGoal.compact(), 9)
                        .moves());
        assertEquals(
                1,
                planning.running(on(jobs(10, 10), 0, 0))
                        .build()
                        .rebalance(RebalanceGoal.repair(), 9)
                        .moves()
                        .size());
    }

    @Test
    void breaksNoRuleOfTheEmbedderBetweenTwoMoves() {
        List<Job> jobs = List.of(preferring("r1", job("a", 1, 10)), preferring("r0", job("b", 1, 10)));
        Planning planning = Planning.builder(nodes(2))
                .running(on(jobs, 0, 1))
                .rule("alone", PlanningTermsTest::alone)
                .build();
        RebalanceGoal goal = RebalanceGoal.builder().affinities(1).build();
        assertEquals(List.of(), planning.rebalance(goal, 9).moves());
        assertEquals(2, planning.rearrange(goal, 9).size());
    }

    @Test
    void followsACostOfTheEmbedderAndNamesOneThatFails() {
        List<Assignment> running = on(jobs(10), 0);
        RebalanceGoal goal = RebalanceGoal.builder().build();
        Planning.Builder far = Planning.builder(nodes(3)).placementCost("far", 1, all -> (each, node) -> 2 - node);
        assertEquals(
                "[j0.g[0] on n2]", far.build().place(jobs(10)).assignments().toString());
        assertEquals(
                "[j0.g[0]: n0 -> n2]",
                far.running(running).build().rebalance(goal, 9).moves().toString());
        assertEquals(
                "the term \"power\" returned NaN for node n0; return a number within ±1e18, and forbid with a rule",
                refusal(() -> Planning.builder(nodes(2))
                        .running(running)
                        .loadCost("power", 1, all -> (node, load) -> Double.NaN)
                        .build()
                        .rebalance(goal, 9)));
        assertEquals(
                "the term \"near\" threw java.lang.ArithmeticException: / by zero for j0.g[0] on node n1; correct the term",
                refusal(() -> Planning.builder(nodes(2))
                        .running(running)
                        .placementCost("near", 1, all -> (each, node) -> Math.floorDiv(1, 1 - node))
                        .build()
                        .rebalance(goal, 9)));
    }

    @Test
    void placesAGroupWithFewNodesBesideOneWithASpread() {
        Job edge = job("edge", 1, 500).withConstraints(List.of(new Constraint("${meta.rack}", "=", "r0")));
        Job spread = Job.of("db", job("any", 3, 700).groups().get(0).withSpread("${meta.rack}"));
        assertTrue(Planning.of(nodes(4), List.of()).place(List.of(edge, spread)).isComplete());
    }

    @Test
    void refusesAWeightThatIsNoNumber() {
        assertEquals(
                "the weight of the balance of cpu is NaN; give 0 to 1e12",
                refusal(() -> RebalanceGoal.builder().balance("cpu", Double.NaN).build()));
    }
}
