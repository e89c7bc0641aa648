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
import static org.junit.jupiter.api.Named.named;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which allocations each goal of a rebalancing moves, and which must stay. */
final class RebalanceGoalsTest {
    private static final Job PAIR = job("pair", 2, 300);
    private static final TaskGroup GROUP = PAIR.groups().get(0);

    private static List<Named<Job>> boundJobs() {
        GroupPolicies pinned = new GroupPolicies(
                Reschedule.OF_SERVICE,
                new Migrate(0, HealthSource.CHECKS, 10_000, 300_000),
                Disconnect.DEFAULT,
                0,
                null);
        return List.of(
                named("a writable host volume", mounting(/* isReadOnly= */ false)),
                named("a sticky disk", withStickyDisk(/* migrates= */ false)),
                named("a gang that restarts whole", gang(MemberLoss.RESTART)),
                named("max_parallel = 0", Job.of("pair", GROUP.withPolicies(pinned))),
                named("a batch job", PAIR.withType(JobType.BATCH)));
    }

    private static List<Named<Job>> freeJobs() {
        return List.of(
                named("a plain service", PAIR),
                named("a read-only host volume", mounting(/* isReadOnly= */ true)),
                named("a sticky disk that migrates", withStickyDisk(/* migrates= */ true)),
                named("a gang that replaces members", gang(MemberLoss.REPLACE)));
    }

    private static Job mounting(boolean isReadOnly) {
        VolumeAsk data = new VolumeAsk("data", VolumeAsk.Kind.HOST, "data", isReadOnly, "", "", false, false);
        return needing(new GroupNeeds(NetworkAsk.NONE, List.of(data), false, false));
    }

    private static Job withStickyDisk(boolean migrates) {
        return needing(new GroupNeeds(NetworkAsk.NONE, List.of(), true, migrates));
    }

    private static Job needing(GroupNeeds needs) {
        return Job.of("pair", GROUP.withNeeds(needs));
    }

    private static Job gang(MemberLoss onLoss) {
        return PAIR.withAllAtOnce(true).withMemberLoss(onLoss);
    }

    private static Job inRack(String rack, Job job) {
        return job.withConstraints(List.of(new Constraint("${meta.rack}", "=", rack)));
    }

    /** The number of moves for even, compact, room and repair, each of which needs one. Both nodes have the volume. */
    private static List<Integer> moveCountsOf(Job pair) {
        Equipment withVolume = Equipment.PLAIN.toBuilder()
                .volumes(new TreeMap<>(Map.of("data", new Equipment.HostVolume(false, ""))))
                .build();
        List<Node> nodes = nodes(2).stream()
                .map(node -> node.toBuilder().equipment(withVolume).build())
                .toList();
        Planning.Builder apart = Planning.builder(nodes).running(on(pair, 0, 1));
        return Stream.of(
                        Planning.of(nodes, on(pair, 0, 0)).rebalance(RebalanceGoal.even(), 9),
                        apart.build()
                                .rebalance(
                                        RebalanceGoal.compact().toBuilder()
                                                .preserves(false)
                                                .build(),
                                        9),
                        apart.build().rebalance(RebalanceGoal.roomFor(job("big", 1, 1_000)), 9),
                        apart.leaving(List.of("n0")).build().rebalance(RebalanceGoal.repair(), 9))
                .map(plan -> plan.moves().size())
                .toList();
    }

    private static String moves(Planning planning, RebalanceGoal goal, int movesMax) {
        return planning.rebalance(goal, movesMax).moves().toString();
    }

    @ParameterizedTest
    @MethodSource("boundJobs")
    void noGoalMovesWorkThatIsBoundToItsNode(Job pair) {
        assertEquals(List.of(0, 0, 0, 0), moveCountsOf(pair));
    }

    @ParameterizedTest
    @MethodSource("freeJobs")
    void everyGoalMovesWorkThatLosesNothing(Job pair) {
        assertEquals(List.of(1, 1, 1, 1), moveCountsOf(pair));
    }

    @ParameterizedTest
    @CsvSource({"cpu, 86.0", "memory, 66.0", "disk, 41.8", "mbit, 20.0"})
    void evenMovesTheWorkThatUsesTheNamedResource(String measure, String usedPercent) {
        Task small = Task.of("run", "exec", 10, 10);
        List<Assignment> running = Stream.of(
                        job("cpu", 2, 400),
                        Job.of("memory", TaskGroup.of("g", 2, Task.of("run", "exec", 10, 300))),
                        Job.of("disk", TaskGroup.of("g", 2, small).withDiskMb(20_000)),
                        Job.of("mbit", TaskGroup.of("g", 2, small.withAmount("mbit", 100))))
                .flatMap(job -> on(job, 0, 0).stream())
                .toList();
        MovePlan plan = Planning.of(nodes(2), running).rebalance(RebalanceGoal.even(measure), 1);
        assertEquals(
                List.of(measure),
                plan.moves().stream().map(move -> move.slot().job().id()).toList());
        assertTrue(plan.summary().contains("0.0 % to " + usedPercent + " % before"), plan::summary);
    }

    @Test
    void evenGivesALargerNodeMoreCpuButNotMoreAllocations() {
        List<Node> nodes = List.of(nodes(1).get(0), Node.of("large", "dc1", new Resources(3_000, 3_000, 100_000)));
        Planning planning = Planning.of(nodes, on(job("web", 4, 200), 0, 0, 0, 0));
        assertEquals(
                "3 moves; cpu on a node: 0.0 % to 80.0 % before, 20.0 % to 20.0 % after;"
                        + " replicas beside another on a node: 3 before, 2 after",
                planning.rebalance(RebalanceGoal.even("cpu"), 9).toString());
        assertEquals(
                "2 moves; count on a node: 0 to 4 before, 2 to 2 after;"
                        + " replicas beside another on a node: 3 before, 2 after",
                planning.rebalance(RebalanceGoal.even(), 9).toString());
    }

    @Test
    void evenClosesTheWidestGapFirst() {
        Planning planning = Planning.of(nodes(4), on(job("web", 8, 100), 0, 0, 0, 1, 1, 1, 1, 2));
        assertTrue(moves(planning, RebalanceGoal.even("cpu"), 1).endsWith(": n1 -> n3]"));
    }

    @Test
    void evenCountsOnlyReadyNodes() {
        Planning planning = Planning.builder(nodes(3))
                .running(on(job("web", 4, 100), 0, 0, 0, 0))
                .leaving(List.of("n1"))
                .build();
        assertEquals(
                "2 moves; count on a node: 0 to 4 before, 2 to 2 after;"
                        + " replicas beside another on a node: 3 before, 2 after",
                planning.rebalance(RebalanceGoal.even(), 9).toString());
    }

    @Test
    void onlyRoomAndRepairMoveWorkFromTheNodeThatItPrefers() {
        List<Job> jobs = List.of(preferring("r0", job("a", 1, 300)), preferring("r1", job("b", 1, 300)));
        Planning.Builder apart = Planning.builder(nodes(2)).running(on(jobs, 0, 1));
        assertEquals("[]", moves(Planning.of(nodes(2), on(preferring("r0", PAIR), 0, 0)), RebalanceGoal.even(), 9));
        assertEquals("[]", moves(apart.build(), RebalanceGoal.compact(), 9));
        assertEquals("[a.g[0]: n0 -> n1]", moves(apart.build(), RebalanceGoal.roomFor(job("big", 1, 1_000)), 9));
        assertEquals("[b.g[0]: n1 -> n0]", moves(apart.leaving(List.of("n1")).build(), RebalanceGoal.repair(), 9));
    }

    @Test
    void compactBeginsWithTheNodeThatCostsTheFewestMoves() {
        Planning planning = Planning.of(nodes(3), on(jobs(10, 10, 500, 10, 10, 10), 0, 0, 1, 2, 2, 2));
        assertEquals(
                "1 move; nodes in use: 3 before, 2 after; allow more moves to go on",
                planning.rebalance(RebalanceGoal.compact(), 1).toString());
        assertTrue(moves(planning, RebalanceGoal.compact(), 1).startsWith("[j2.g[0]: n1 -> "));
    }

    @Test
    void compactEmptiesNoNodeInPartAndOpensNoEmptyNode() {
        Planning planning = Planning.of(nodes(3), on(jobs(300, 300, 600), 0, 0, 1));
        assertEquals("[]", moves(planning, RebalanceGoal.compact(), 9));
    }

    @Test
    void compactMovesNothingFromANodeOnWhichOtherWorkMustStay() {
        List<Job> jobs = List.of(job("web", 1, 10), job("work", 1, 600).withType(JobType.BATCH), job("db", 1, 600));
        assertEquals("[]", moves(Planning.of(nodes(2), on(jobs, 0, 0, 1)), RebalanceGoal.compact(), 9));
    }

    @Test
    void compactCountsANodeWithOnlySystemJobsAsEmpty() {
        Job agent = job("agent", 1, 10).withType(JobType.SYSTEM);
        Planning planning =
                Planning.of(nodes(3), on(List.of(agent, agent, agent, PAIR, job("web", 1, 10)), 0, 1, 2, 0, 1));
        assertEquals(
                "1 move; nodes in use: 2 before, 1 after",
                planning.rebalance(RebalanceGoal.compact(), 9).toString());
    }

    @Test
    void repairMovesWhatAConstraintOrACheckRefuses() {
        Job strayed = inRack("r1", PAIR);
        assertEquals(
                "[pair.g[0]: n0 -> n1]", moves(Planning.of(nodes(2), on(strayed, 0, 1)), RebalanceGoal.repair(), 9));
        Planning checked = Planning.builder(nodes(2))
                .running(on(jobs(10, 10), 0, 0))
                .neighbourCheck((node, job, group, others) -> others.isEmpty() ? null : "not alone")
                .build();
        assertEquals("[j1.g[0]: n0 -> n1]", moves(checked, RebalanceGoal.repair(), 9));
    }

    @Test
    void repairUsesTheRoomThatAnotherRepairFrees() {
        List<Job> jobs = List.of(inRack("r2", job("a", 1, 600)), inRack("r1", job("b", 1, 600)));
        assertEquals(
                "[a.g[0]: n1 -> n2, b.g[0]: n0 -> n1]",
                moves(Planning.of(nodes(3), on(jobs, 1, 0)), RebalanceGoal.repair(), 9));
    }

    @Test
    void repairNamesWhatItCannotMove() {
        MovePlan plan = Planning.builder(nodes(2))
                .running(on(jobs(600, 600), 0, 1))
                .leaving(List.of("n0"))
                .build()
                .rebalance(RebalanceGoal.repair(), 9);
        assertFalse(plan.isComplete());
        assertEquals(
                "allocations that break a rule: 1 before, 1 after, such as j0.g[0] (its node is leaving);"
                        + " held back: j0.g[0]: the better nodes lack room",
                plan.summary());
    }

    @Test
    void repairKeepsToTheAllowedMoves() {
        MovePlan plan = Planning.builder(nodes(2))
                .running(on(PAIR, 0, 0))
                .leaving(List.of("n0"))
                .build()
                .rebalance(RebalanceGoal.repair(), 1);
        assertEquals("[pair.g[1]: n0 -> n1]", plan.moves().toString());
        assertTrue(plan.summary().endsWith("allow more moves to go on"), plan::summary);
    }

    @Test
    void roomIsMadeOnlyForTheAllocationsThatTheJobLacks() {
        Job big = job("big", 2, 1_000);
        Planning planning = Planning.of(nodes(3), on(List.of(big, job("a", 1, 100), job("b", 1, 100)), 0, 1, 2));
        assertEquals(
                "1 move; room for 1 of the 1 allocations that job default/big lacks",
                planning.rebalance(RebalanceGoal.roomFor(big), 9).toString());
    }

    /** The allocation that frees most is not needed once the other two have left. */
    @Test
    void roomMovesNothingThatMayStay() {
        Job halves = Job.of("halves", TaskGroup.of("g", 2, Task.of("run", "exec", 50, 50)));
        List<Assignment> running = new ArrayList<>(on(halves, 0, 0));
        running.addAll(on(List.of(job("most", 1, 100), job("work", 1, 500).withType(JobType.BATCH)), 0, 1));
        Job big = Job.of("big", TaskGroup.of("g", 1, Task.of("run", "exec", 900, 990)));
        assertEquals(
                "[halves.g[0]: n0 -> n1, halves.g[1]: n0 -> n1]",
                moves(Planning.of(nodes(2), running), RebalanceGoal.roomFor(big), 9));
    }

    @Test
    void roomIsMadeWholeOrNotAtAllWithinTheAllowedMoves() {
        Planning planning = Planning.of(nodes(2), on(jobs(100, 100, 100, 100), 0, 0, 1, 1));
        RebalanceGoal goal = RebalanceGoal.roomFor(job("big", 1, 1_000));
        MovePlan cut = planning.rebalance(goal, 1);
        assertEquals(List.of(), cut.moves());
        assertEquals(
                "room for 0 of the 1 allocations that job default/big lacks; allow more moves to go on", cut.summary());
        assertTrue(planning.rebalance(goal, 2).isComplete());
    }

    @Test
    void refusesRoomForASystemJobAndANegativeNumberOfMoves() {
        Planning planning = Planning.of(nodes(1), List.of());
        RebalanceGoal room = RebalanceGoal.roomFor(job("agent", 1, 10).withType(JobType.SYSTEM));
        assertEquals(
                "no room can be made for job default/agent: it runs on every node; let it preempt instead",
                assertThrows(IllegalArgumentException.class, () -> planning.rebalance(room, 1))
                        .getMessage());
        assertThrows(IllegalArgumentException.class, () -> planning.rebalance(RebalanceGoal.even(), -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3", "n5"})
    void aScorerChoosesAmongEqualTargets(String liked) {
        Scorer scorer = new Scorer() {
            @Override
            public String name() {
                return "liked";
            }

            @Override
            public int score(Wish request, NodeRow node, ProposedState proposal) {
                return node.node().id().equals(liked) ? 1_000_000 : 0;
            }
        };
        Job single = job("single", 1, 300);
        MovePlan plan = Planning.builder(nodes(6))
                .running(List.of(Assignment.of(single, single.groups().get(0).name(), 0, "n0")))
                .leaving(List.of("n0"))
                .scorer(scorer)
                .build()
                .rebalance(RebalanceGoal.repair(), 10);
        assertEquals(List.of(liked), plan.moves().stream().map(Move::toNodeId).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repairMovesOnlyTheJobWhoseDistinctPropertyItsNodeLacks(boolean isPlainOlder) {
        Job plain = job("plain", 1, 100);
        Job apart =
                job("apart", 1, 100).withConstraints(List.of(new Constraint("${meta.zone}", "distinct_property", "1")));
        List<Node> nodes = List.of(nodes(2).get(0), nodes(2).get(1).withMeta("zone", "z"));
        List<Job> jobs = isPlainOlder ? List.of(plain, apart) : List.of(apart, plain);

        MovePlan plan = Planning.of(nodes, on(jobs, 0, 0)).rebalance(RebalanceGoal.repair(), 9);

        assertEquals(List.of(new Move(new Allocation.Slot(apart.key(), "g", 0), "n0", "n1")), plan.moves());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsAnOverfullNodeOnlyWhileItTakesWork(boolean isLeaving) {
        Planning planning = Planning.builder(nodes(1))
                .running(on(job("work", 2, 600).withType(JobType.BATCH), 0, 0))
                .leaving(isLeaving ? List.of("n0") : List.of())
                .build();

        assertEquals(
                !isLeaving,
                planning.rebalance(RebalanceGoal.even(), 9).summary().contains("overfull nodes"));
    }

    @Test
    void namesTheObstacleThatHoldsBackTheMostAllocationsFirst() {
        Job sticky = inRack("r1", withStickyDisk(/* migrates= */ false)).withKey(JobKey.of("sticky"));
        Job gang = inRack("r1", gang(MemberLoss.RESTART));
        for (List<Job> order : List.of(List.of(sticky, gang), List.of(gang, sticky))) {
            List<Assignment> running = new ArrayList<>(on(order.get(0), 0));
            running.addAll(on(order.get(1), 0, 0));

            MovePlan plan = Planning.of(nodes(2), running).rebalance(RebalanceGoal.repair(), 9);

            assertEquals(
                    List.of(2, 1),
                    plan.obstacles().stream().map(MoveObstacle::count).toList());
        }
    }
}
