package dev.steppe.planner;

import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An all-at-once job is one unit when it is placed and when it loses a member. */
final class GangTest {
    private static final long DELAY_MS = 30_000;
    private static final Reschedule TWICE =
            new Reschedule(2, 3_600_000, DELAY_MS, Reschedule.Growth.CONSTANT, 0, false);

    private final SteppedFleet fleet = new SteppedFleet(1);

    GangTest() throws OperatingFault {}

    @AfterEach
    void close() {
        fleet.close();
    }

    /** A leader and two workers, each of which fills a node. */
    private static Job training(JobType type, MemberLoss onLoss) {
        Job job = each(
                Job.of("gang", group("leader", 1, 8), group("worker", 2, 8)), group -> group.withReschedule(TWICE));
        return gang(job).withType(type).withMemberLoss(onLoss);
    }

    private List<Allocation> start(Job job, int nodeCount) {
        fleet.nodes(nodeCount, 8, 0);
        fleet.submit(job);
        assertEquals(3, fleet.runningCount("gang"));
        return fleet.live("gang");
    }

    private void assertRunsAnew(List<Allocation> before) {
        fleet.finishShutdowns();
        assertEquals(3, fleet.runningCount("gang"));
        assertTrue(Collections.disjoint(
                before.stream().map(Allocation::id).toList(),
                fleet.live("gang").stream().map(Allocation::id).toList()));
        assertEquals(
                1,
                fleet.live("gang").stream()
                        .map(Allocation::createIndex)
                        .distinct()
                        .count());
    }

    private void takeDown(Allocation... members) {
        fleet.write(new Command.SetNodeStatus(
                List.of(members).stream().map(Allocation::nodeId).toList(), NodeStatus.DOWN));
    }

    @Test
    void placesTheGroupWithTheFewestNodesFirst() {
        fleet.nodes(3, 8, 0);
        Constraint first = new Constraint("${meta.id}", Constraint.Operator.EQUAL, "n0");
        fleet.submit(
                gang(Job.batch("gang", group("any", 2, 8), group("bound", 1, 8).withConstraints(List.of(first)))));
        assertEquals(3, fleet.live("gang").size());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 40})
    void packsGroupsThatFitOnlyWithoutGaps(int nodeCount) {
        fleet.nodes(nodeCount, 8, 0);
        // Scores put one large allocation on each node, which leaves room for two small ones.
        TaskGroup large = group("large", nodeCount, 3);
        int smallCount = nodeCount / 2 * 5;

        fleet.submit(gang(Job.batch("over", large, group("small", smallCount + 1, 2))));
        fleet.submit(gang(Job.batch("tight", large, group("small", smallCount, 2))));

        assertEquals(0, fleet.live("over").size());
        assertEquals(nodeCount + smallCount, fleet.live("tight").size());
    }

    @Test
    void triesAgainWithTheGroupThatFoundNoNode() {
        fleet.nodes(4, 8, 0);
        Constraint upper = new Constraint("${meta.id}", ">=", "n2");
        fleet.submit(batch("peer", 50, 2, 8).withConstraints(List.of(upper)));
        // The first group has fewer feasible nodes, but the second has only one that is free.
        TaskGroup few = group("few", 1, 8).withConstraints(List.of(new Constraint("${meta.id}", "<", "n2")));
        TaskGroup many = group("many", 1, 8).withConstraints(List.of(new Constraint("${meta.id}", "!=", "n1")));
        fleet.submit(gang(Job.batch("gang", few, many)));
        assertEquals(2, fleet.live("gang").size());
    }

    @Test
    void othersKeepRunningByDefaultAndFailedMembersReturnTogether() {
        List<Allocation> members = start(training(JobType.SERVICE, MemberLoss.REPLACE), 3);
        fleet.end(members.get(0), ClientStatus.FAILED);
        fleet.advance(20_000);
        fleet.end(members.get(1), ClientStatus.FAILED);
        fleet.advance(20_000);
        assertEquals(List.of(members.get(2)), fleet.live("gang"));
        fleet.advance(10_000);
        assertEquals(3, fleet.runningCount("gang"));
        assertEquals(members.get(2), fleet.live("gang").get(0));
    }

    @Test
    void lostMembersAreReplacedTogetherOrNotAtAll() {
        List<Allocation> members = start(training(JobType.BATCH, MemberLoss.REPLACE), 4);
        takeDown(members.get(0), members.get(1));
        assertEquals(1, fleet.live("gang").size());
        fleet.nodes(1, 8, 0);
        assertEquals(3, fleet.runningCount("gang"));
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "BATCH"})
    void restartsWholeWithinItsPolicyWhicheverMemberFails(JobType type) {
        List<Allocation> members = start(training(type, MemberLoss.RESTART), 3);
        for (int attempt = 0; attempt < 3; attempt++) {
            Allocation other = members.get((attempt + 1) % 3);
            fleet.end(members.get(attempt), ClientStatus.FAILED);
            fleet.finishShutdowns();
            fleet.advance(DELAY_MS / 2);
            assertEquals(List.of(), fleet.live("gang"));
            assertEquals(
                    Plan.StopReason.MEMBER_LOST.text(),
                    fleet.view().allocation(other.id()).status().description());
            fleet.advance(DELAY_MS / 2);
            if (attempt < 2) {
                assertRunsAnew(members);
                members = fleet.live("gang");
            }
        }
        fleet.write(new Command.EvaluateJob(members.get(0).slot().job(), false));
        assertEquals(List.of(), fleet.live("gang"), "no attempt is left");

        fleet.write(new Command.EvaluateJob(members.get(0).slot().job(), true));
        assertRunsAnew(members);
    }

    @Test
    void newVersionRevivesAGangWithoutAttempts() {
        Job job = each(training(JobType.SERVICE, MemberLoss.RESTART), group -> group.withReschedule(Reschedule.NEVER));
        List<Allocation> members = start(job, 3);
        fleet.end(members.get(1), ClientStatus.FAILED);
        assertEquals(List.of(), fleet.live("gang"));
        fleet.submit(each(job, group -> group.withUpdate(Update.DEFAULT).withDiskMb(500)));
        assertRunsAnew(members);
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "BATCH"})
    void restartsWholeAfterALostNodeOnceAllFit(JobType type) {
        List<Allocation> members = start(training(type, MemberLoss.RESTART), 3);
        takeDown(members.get(1));
        assertEquals(List.of(), fleet.live("gang"));
        fleet.nodes(1, 8, 0);
        assertRunsAnew(members);
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "BATCH"})
    void restartsWholeAfterADrain(JobType type) {
        List<Allocation> members = start(training(type, MemberLoss.RESTART), 4);
        fleet.write(new Command.DrainNodes(List.of(members.get(0).nodeId()), DrainSpec.atOnce()));
        assertEquals(3, fleet.live("gang").size());
        assertRunsAnew(members);
    }

    @Test
    void returnsWithAMemberThatWasEvictedBeforeItsDrainStoppedIt() {
        List<Allocation> members = start(training(JobType.BATCH, MemberLoss.RESTART), 3);
        fleet.beforePlanning(() -> {
            fleet.write(new Command.DrainNodes(List.of(members.get(0).nodeId()), DrainSpec.atOnce()));
            fleet.submit(batch("urgent", 90, 1, 8));
        });
        assertEquals(List.of("gang", "gang", "gang"), fleet.evicted());

        fleet.nodes(2, 8, 0);

        assertRunsAnew(members);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60_000})
    void aMemberThatStopsForARestartIsLostWithItsNode(long stopOnClientAfterMs) {
        Disconnect stops = new Disconnect(0, stopOnClientAfterMs, true, Disconnect.Keep.BEST_SCORE);
        Job job = each(
                training(JobType.BATCH, MemberLoss.RESTART),
                group -> group.withPolicies(group.policies().withDisconnect(stops)));
        List<Allocation> members = start(job, 3);
        takeDown(members.get(1));
        AllocationId stopping = members.get(0).id();

        takeDown(members.get(0));

        assertEquals(stopOnClientAfterMs > 0, fleet.view().allocation(stopping).isShuttingDown());
        fleet.advance(120_000);
        assertEquals(
                ClientStatus.LOST, fleet.view().allocation(stopping).status().client());
        fleet.nodes(2, 8, 0);
        assertRunsAnew(members);
        assertTrue(fleet.view().evaluationsOfJob(job.key()).stream()
                .noneMatch(row -> row.trigger() == Evaluation.Trigger.SWEEP));
    }

    @Test
    void restartWaitsUntilALostMemberHasStopped() {
        Disconnect stops = new Disconnect(0, 60_000, true, Disconnect.Keep.BEST_SCORE);
        Job job = each(
                training(JobType.SERVICE, MemberLoss.RESTART),
                group -> group.withPolicies(group.policies().withDisconnect(stops)));
        List<Allocation> members = start(job, 4);
        takeDown(members.get(1));
        fleet.finishShutdowns();
        fleet.write(new Command.EvaluateJob(job.key(), false));
        assertEquals(List.of(), fleet.live("gang"));
        fleet.advance(120_000);
        assertRunsAnew(members);
    }

    @Test
    void restartsWholeForADisconnectedMemberThatIsToBeReplaced() {
        Disconnect waits = new Disconnect(60_000, 0, true, Disconnect.Keep.BEST_SCORE);
        Job job = each(
                training(JobType.SERVICE, MemberLoss.RESTART),
                group -> group.withPolicies(group.policies().withDisconnect(waits)));
        List<Allocation> members = start(job, 4);
        fleet.write(new Command.SetNodeStatus(List.of(members.get(1).nodeId()), NodeStatus.DISCONNECTED));
        assertRunsAnew(members);
    }

    @Test
    void restartLeavesADisconnectedMemberThatMustNotBeReplaced() {
        Job job = SteppedFleet.awaited(training(JobType.SERVICE, MemberLoss.RESTART), /* isReplaced= */ false);
        List<Allocation> members = start(job, 4);
        fleet.setStatus(NodeStatus.DISCONNECTED, members.get(1).nodeId());
        fleet.end(members.get(0), ClientStatus.FAILED);
        assertEquals(
                List.of(members.get(1).id()),
                fleet.live("gang").stream().map(Allocation::id).toList());
    }

    @Test
    void restartAfterALostNodeCostsNoAttempt() {
        List<Allocation> members = start(training(JobType.SERVICE, MemberLoss.RESTART), 4);
        takeDown(members.get(1));
        assertRunsAnew(members);
        fleet.live("gang")
                .forEach(row -> assertEquals(List.of(), row.history().tracker().attempts()));
    }

    @Test
    void failedMemberDoesNotDelayTheUpdateOfTheOthers() {
        Job job = each(training(JobType.SERVICE, MemberLoss.REPLACE), group -> group.withUpdate(Update.NONE));
        List<Allocation> members = start(job, 3);
        fleet.end(members.get(0), ClientStatus.FAILED);

        fleet.submit(
                job.withGroups(List.of(job.groups().get(0), job.groups().get(1).withDiskMb(500))));

        assertEquals(
                List.of(1L, 1L),
                fleet.live("gang").stream()
                        .map(row -> row.origin().jobVersion())
                        .toList());
    }

    @Test
    void finishedMembersAndOtherCountsRestartNothing() {
        Job job = training(JobType.BATCH, MemberLoss.RESTART);
        List<Allocation> members = start(job, 4);
        fleet.end(members.get(0), ClientStatus.COMPLETE);
        for (int count : new int[] {3, 2, 3}) {
            fleet.write(new Command.ScaleGroup(job.key(), "worker", count, Command.ANY_INDEX, 0));
            assertEquals(count, fleet.live("gang").size());
            assertEquals(members.get(1).id(), fleet.live("gang").get(0).id());
        }
    }

    @Test
    void refusesTheOptionWhereItWouldHaveNoEffect() {
        Job job = training(JobType.BATCH, MemberLoss.RESTART);
        TreeMap<String, String> typo = new TreeMap<>(Map.of(MemberLoss.META_KEY, "stop"));
        assertEquals("", SubmissionRules.refusal(job, null));
        assertEquals(
                "Meta sets steppe_on_member_loss to an unknown value; write replace or restart",
                SubmissionRules.refusal(job.withMeta(typo), null));
        assertEquals(
                "Meta sets steppe_on_member_loss, which needs AllAtOnce; set all_at_once = true, or remove it",
                SubmissionRules.refusal(job.withAllAtOnce(false), null));
        assertEquals(
                "Meta sets steppe_on_member_loss in group leader, but it concerns all groups; set it in the meta of the job",
                SubmissionRules.refusal(each(job, group -> group.withMeta(typo)), null));
        Job system =
                gang(Job.of("agent", group("g", 1, 1))).withType(JobType.SYSTEM).withMemberLoss(MemberLoss.RESTART);
        assertEquals(
                "Meta sets steppe_on_member_loss, which is for jobs of type service and batch only; remove it",
                SubmissionRules.refusal(system, null));
    }
}
