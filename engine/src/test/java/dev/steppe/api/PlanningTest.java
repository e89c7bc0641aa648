package dev.steppe.api;

import static dev.steppe.api.PlanningFixture.job;
import static dev.steppe.api.PlanningFixture.jobs;
import static dev.steppe.api.PlanningFixture.nodes;
import static dev.steppe.api.PlanningFixture.on;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.model.placement.RebalanceGoal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Placing and rebalancing as functions. An oracle of its own checks every arrangement, also between two moves. */
final class PlanningTest {
    private static final Constraint OWN_RACK =
            new Constraint("${meta.rack}", Constraint.Operator.DISTINCT_PROPERTY, "1");
    private static final Constraint FIRST_RACK = new Constraint("${meta.rack}", "=", "r0");
    private static final GroupNeeds PORT = new GroupNeeds(
            new NetworkAsk("", List.of(new NetworkAsk.Port("p", 80, 0, "", false))), List.of(), false, false);

    @Test
    void packsBetterThanTheLargestFirst() {
        List<Job> jobs = jobs(400, 400, 300, 300, 300, 300);
        assertEquals(3, Planning.builder(nodes(4)).effort(0).build().place(jobs).usedNodeCount());
        assertEquals(2, Planning.of(nodes(4), List.of()).place(jobs).usedNodeCount());
        assertFalse(Planning.builder(nodes(2)).effort(0).build().place(jobs).isComplete());
        assertTrue(Planning.of(nodes(2), List.of()).place(jobs).isComplete());
    }

    @Test
    void exchangesSmallNodesForALargeOne() {
        List<Node> nodes = new ArrayList<>(nodes(3));
        nodes.add(Node.of("large", "dc1", new Resources(3_000, 3_000, 100_000)));
        assertEquals(1, Planning.of(nodes, List.of()).place(jobs(900, 900, 900)).usedNodeCount());
    }

    @Test
    void placesTheRestOfARunningJobAndNamesWhatIsLacking() {
        PlannedWork work = Planning.of(nodes(2), List.of(Assignment.of(job("web", 1, 600), "g", 0, "n1")))
                .place(List.of(job("small", 1, 500).withPriority(10), job("web", 2, 600)));
        assertEquals("[web.g[1] on n0]", work.assignments().toString());
        assertEquals(
                Map.of("cpu", 2), work.failures().get(JobKey.of("small")).get(0).reasons());
    }

    @Test
    void keepsToLimitsSpreadsAndChecksOfNeighbours() {
        Job licensed = Job.batch(
                "licensed", TaskGroup.of("g", 5, Task.of("run", "exec", 10, 10).withLimit("nuke", 1)));
        assertEquals(
                3,
                Planning.builder(nodes(4))
                        .limit("nuke", 3)
                        .build()
                        .place(List.of(licensed))
                        .assignments()
                        .size());
        Job spread = Job.of("spread", job("any", 4, 10).groups().get(0).withSpread("${meta.rack}"));
        assertEquals(4, Planning.of(nodes(8), List.of()).place(List.of(spread)).usedNodeCount());
        Planning paired = Planning.builder(nodes(8))
                .neighbourCheck((node, job, group, others) -> others.size() < 2 ? null : "crowded")
                .effort(5)
                .build();
        assertEquals(3, paired.place(List.of(job("web", 6, 10))).usedNodeCount());
    }

    @Test
    void refusesBadInputWithOneMessage() {
        Planning overfull = Planning.of(nodes(1), on(jobs(600, 600), 0, 0));
        assertTrue(assertThrows(IllegalArgumentException.class, () -> overfull.place(List.of()))
                .getMessage()
                .startsWith("j1.g[0] does not fit on node n0: it needs 600 MHz of CPU, and 400 are left"));
        assertTrue(refusal(nodes(1), on(jobs(600), 7)).startsWith("j0.g[0] runs on node n7, which is unknown"));
        assertEquals(
                "a.g[0] is listed twice; list it once",
                refusal(nodes(2), on(Collections.nCopies(2, job("a", 2, 10)), 0, 1)));
        assertEquals(
                "node n0: it is listed twice; list it once",
                refusal(Collections.nCopies(2, nodes(1).get(0)), List.of()));
        assertTrue(refusal(nodes(1), List.of()).startsWith("no node has the amount \"iops\""));
    }

    private static String refusal(List<Node> nodes, List<Assignment> running) {
        return assertThrows(
                        IllegalArgumentException.class,
                        () -> Planning.of(nodes, running).rebalance(RebalanceGoal.even("iops"), 1))
                .getMessage();
    }

    @Test
    void handlesNoNodesAndNoJobs() {
        assertTrue(Planning.of(nodes(1), List.of()).place(List.of()).isComplete());
        assertFalse(Planning.of(List.of(), List.of()).place(jobs(10)).isComplete());
        goals().filter(goal -> !goal.measure().equals("mbit"))
                .forEach(goal -> assertEquals(
                        List.of(),
                        Planning.of(List.of(), List.of()).rebalance(goal, 5).moves()));
    }

    @Test
    void evensOutByASwapWhereNoSingleMoveHelps() {
        MovePlan plan =
                Planning.of(nodes(2), on(jobs(400, 400, 300, 300), 0, 0, 1, 1)).rebalance(RebalanceGoal.even("cpu"), 5);
        assertEquals("2 moves; cpu on a node: 60.0 % to 80.0 % before, 70.0 % to 70.0 % after", plan.toString());
    }

    @Test
    void saysThatItLacksMoves() {
        Planning planning = Planning.of(nodes(3), on(jobs(10, 10, 10), 0, 0, 0));
        assertEquals(
                "1 move; count on a node: 0 to 3 before, 0 to 2 after; allow more moves to go on",
                planning.rebalance(RebalanceGoal.even(), 1).toString());
        assertTrue(planning.rebalance(RebalanceGoal.even(), 2).isComplete());
    }

    @Test
    void emptiesOnlyWholeNodesAndLeavesBatchWork() {
        List<Job> jobs = new ArrayList<>(jobs(100, 100, 600, 600, 100));
        jobs.set(0, jobs.get(0).withType(JobType.BATCH));
        assertEquals(
                "nodes in use: 4 before, 2 after; held back: j0.g[0]:"
                        + " only services whose migrate limits allow it are rebalanced, or drained before the deadline",
                Planning.of(nodes(4), on(jobs, 0, 1, 2, 3, 3))
                        .rebalance(RebalanceGoal.compact(), 9)
                        .summary());
    }

    @Test
    void repairsWithOneMoveForEachPairAndEmptiesALeavingNode() {
        Job shard = job("shard", 3, 10).withConstraints(List.of(OWN_RACK));
        List<Assignment> running = List.of(
                Assignment.of(shard, "g", 0, "n0"),
                Assignment.of(shard, "g", 1, "n4"),
                Assignment.of(shard, "g", 2, "n1"));
        assertEquals(
                "[shard.g[1]: n4 -> n2]",
                Planning.of(nodes(5), running)
                        .rebalance(RebalanceGoal.repair(), 9)
                        .moves()
                        .toString());
        assertEquals(
                2,
                Planning.builder(nodes(5))
                        .running(running)
                        .leaving(List.of("n1"))
                        .build()
                        .rebalance(RebalanceGoal.repair(), 9)
                        .moves()
                        .size());
    }

    @Test
    void makesRoomOnTheNodeThatNeedsTheFewestMoves() {
        Planning planning = Planning.of(nodes(2), on(jobs(100, 100, 100, 500), 0, 0, 0, 1));
        assertEquals(
                "[j3.g[0]: n1 -> n0]",
                planning.rebalance(RebalanceGoal.roomFor(job("big", 1, 1_000)), 9)
                        .moves()
                        .toString());
        assertEquals(
                List.of(),
                planning.rebalance(RebalanceGoal.roomFor(job("gang", 2, 1_000).withAllAtOnce(true)), 9)
                        .moves());
    }

    private static Stream<RebalanceGoal> goals() {
        return Stream.of(
                RebalanceGoal.even(),
                RebalanceGoal.even("cpu"),
                RebalanceGoal.even("mbit"),
                RebalanceGoal.compact(),
                RebalanceGoal.repair(),
                RebalanceGoal.roomFor(job("big", 3, 950)));
    }

    @ParameterizedTest
    @CsvSource({"1,6,14", "2,12,20", "3,20,20", "4,15,25", "5,30,40", "6,280,300"})
    void breaksNoRuleOfMixedJobsAndRepeatsItself(long seed, int nodeCount, int jobCount) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Node> nodes = nodes(nodeCount);
        List<Job> jobs = IntStream.range(0, jobCount)
                .mapToObj(i -> draw("j" + i, random))
                .toList();
        Planning packing = Planning.builder(nodes).seed(seed).effort(3).build();
        List<Assignment> packed = packing.place(jobs).assignments();
        check(packed);
        assertEquals(packed, packing.place(jobs).assignments());
        List<Assignment> spread = Planning.builder(nodes)
                .algorithm(SchedulerConfig.Algorithm.SPREAD)
                .effort(3)
                .build()
                .place(jobs)
                .assignments();
        int moveCount = Stream.of(packed, spread)
                .flatMap(running -> goals().map(goal -> follow(nodes, running, goal)))
                .mapToInt(count -> count)
                .sum();
        assertTrue(moveCount > 0);
    }

    private static Job draw(String id, SplittableRandom random) {
        Task task = Task.of("run", "exec", random.nextInt(20, 400), random.nextInt(20, 300))
                .withAmount("mbit", random.nextInt(2) * random.nextInt(500));
        TaskGroup group = TaskGroup.of("g", random.nextInt(1, 4), task);
        return Job.of(
                id,
                switch (random.nextInt(8)) {
                    case 0, 1 -> group.withConstraints(List.of(OWN_RACK));
                    case 2 -> group.withConstraints(List.of(FIRST_RACK));
                    case 3 -> group.withNeeds(PORT);
                    case 4 -> group.withSpread("${meta.rack}");
                    default -> group;
                });
    }

    private static int follow(List<Node> nodes, List<Assignment> running, RebalanceGoal goal) {
        MovePlan plan =
                Planning.builder(nodes).running(running).effort(1).build().rebalance(goal, 40);
        Map<Allocation.Slot, Assignment> now =
                running.stream().collect(Collectors.toMap(Assignment::slot, each -> each));
        assertTrue(plan.moves().size() <= 40);
        for (Move move : plan.moves()) {
            assertEquals(
                    move.fromNodeId(),
                    now.put(move.slot(), now.get(move.slot()).on(move.toNodeId()))
                            .nodeId());
            check(now.values());
        }
        if (plan.isComplete() && goal.job().isPresent()) {
            assertTrue(Planning.of(nodes, List.copyOf(now.values()))
                    .place(List.of(goal.job().get()))
                    .isComplete());
        }
        return plan.moves().size();
    }

    private static void check(Collection<Assignment> all) {
        Map<String, Long> used = new HashMap<>();
        for (Assignment each : all) {
            TaskGroup group = each.group();
            int rack = Integer.parseInt(each.nodeId().substring(1)) % 4;
            assertTrue(rack == 0 || !group.constraints().contains(FIRST_RACK), each::toString);
            used.merge(each.slot().name(), 1_000L, Long::sum);
            used.merge(each.nodeId() + " cpu", (long) group.resources().cpuMhz(), Long::sum);
            used.merge(each.nodeId() + " memory", (long) group.resources().memoryMb(), Long::sum);
            used.merge(each.nodeId() + " mbit", group.amounts().get("mbit"), Long::sum);
            used.merge(each.nodeId() + " port", group.needs().equals(PORT) ? 1_000L : 0, Long::sum);
            used.merge(
                    each.job().key() + " rack " + rack, group.constraints().contains(OWN_RACK) ? 1_000L : 0, Long::sum);
        }
        used.forEach((what, thousandths) -> assertTrue(thousandths <= 1_000, what));
    }
}
