package dev.steppe.planner;

import static dev.steppe.planner.SteppedFleet.awaited;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove;
import dev.steppe.reconcile.DisconnectTimeouts;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job converges although a second event meets its allocation while the first is under way. */
final class OverlappingEventsTest {
    private final SteppedFleet fleet = new SteppedFleet(1);

    OverlappingEventsTest() throws OperatingFault {}

    @AfterEach
    void close() {
        fleet.close();
    }

    private Allocation current(Allocation row) {
        return Objects.requireNonNull(fleet.view().allocation(row.id()));
    }

    @Test
    void losesAVictimThatIsUnknownOnANodeThatIsDown() {
        fleet.nodes(2, 8, 0);
        Quota quota = Quota.of(QuotaLimit.of(4_000, 0));
        fleet.write(new Command.WriteKeyValues(List.of(Quota.TABLE.put("q", quota, Command.ANY_INDEX))));
        fleet.write(new Command.WriteKeyValues(List.of(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX))));
        fleet.submit(awaited(batch("low", 10, 1, 4), false));
        Allocation victim = fleet.live("low").get(0);
        fleet.setStatus(NodeStatus.DOWN, victim.nodeId());
        assertEquals(ClientStatus.UNKNOWN, current(victim).status().client());

        fleet.submit(batch("high", 90, 1, 4));

        assertEquals(List.of("low"), fleet.evicted());
        assertEquals(ClientStatus.LOST, current(victim).status().client());
    }

    @Test
    void acceptsASystemAllocationThatReconnectsDuringADrain() {
        fleet.nodes(1, 8, 0);
        fleet.submit(awaited(batch("agent", 50, 1, 1).withType(JobType.SYSTEM), true));
        fleet.submit(awaited(batch("work", 50, 1, 1), false));
        Allocation agent = fleet.live("agent").get(0);
        fleet.write(new Command.DrainNodes(
                List.of("n0"), DrainSpec.withoutDeadline().ignoringSystemJobs()));
        fleet.setStatus(NodeStatus.DISCONNECTED, "n0");

        fleet.setStatus(NodeStatus.READY, "n0");
        fleet.end(agent, ClientStatus.RUNNING);

        assertEquals(NodeRow.Eligibility.DRAINING, fleet.view().nodeAt(0).eligibility());
        assertFalse(DisconnectTimeouts.hasToReconnect(current(agent)));
    }

    @Test
    void runsANameOnceAfterAReconnectionAlthoughItsReplacementWasEvicted() {
        fleet.nodes(1, 8, 0);
        fleet.submit(awaited(batch("work", 10, 3, 4), true));
        List<Allocation> originals = fleet.live("work");
        fleet.setStatus(NodeStatus.DISCONNECTED, "n0");
        fleet.nodes(2, 4, 0);
        fleet.submit(batch("high", 90, 1, 4));
        assertEquals(List.of("work"), fleet.evicted());
        fleet.finishShutdowns();
        fleet.end(fleet.live("high").get(0), ClientStatus.COMPLETE);
        assertEquals(List.of(0, 0, 1, 1), namesOf("work"));

        fleet.setStatus(NodeStatus.READY, "n0");
        originals.forEach(row -> fleet.end(row, ClientStatus.RUNNING));
        fleet.finishShutdowns();

        assertEquals(List.of(0, 1, 2), namesOf("work"));
    }

    private List<Integer> namesOf(String job) {
        return fleet.live(job).stream()
                .map(row -> row.slot().ordinal())
                .sorted()
                .toList();
    }

    @Test
    void keepsAReplacementUntilTheReturnedClientHasReportedTheOriginal() {
        fleet.nodes(2, 8, 0);
        Job job = awaited(batch("web", 50, 1, 1).withType(JobType.SERVICE), true);
        fleet.submit(job);
        Allocation original = fleet.live("web").get(0);
        fleet.setStatus(NodeStatus.DISCONNECTED, original.nodeId());
        fleet.advance(60_000);
        List<Allocation> both = fleet.live("web");
        assertEquals(2, both.size());

        fleet.setStatus(NodeStatus.READY, original.nodeId());
        fleet.write(new Command.EvaluateJob(job.key(), false));
        assertEquals(both, fleet.live("web"));

        fleet.end(original, ClientStatus.RUNNING);
        fleet.finishShutdowns();
        assertEquals(List.of(current(original)), fleet.live("web"));
    }

    @Test
    void replacesTheUnknownMembersOfAGangTogetherAlthoughOneFoundANodeAtFirst() {
        fleet.nodes(1, 8, 0);
        fleet.submit(awaited(gang(batch("gang", 50, 2, 4)), true));
        fleet.nodes(1, 8, 0);
        fleet.submit(batch("other", 50, 1, 4));
        fleet.setStatus(NodeStatus.DISCONNECTED, "n0");
        fleet.advance(1_000);
        assertEquals(List.of("n0", "n0"), nodesOf("gang"));

        fleet.end(fleet.live("other").get(0), ClientStatus.COMPLETE);

        assertEquals(List.of("n0", "n0", "n1", "n1"), nodesOf("gang"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void movesNoAllocationThatStillCompetesWithItsReplacement(boolean isForced) {
        fleet.nodes(1, 8, 0);
        fleet.submit(awaited(batch("web", 50, 1, 1).withType(JobType.SERVICE), true));
        Allocation original = fleet.live("web").get(0);
        fleet.nodes(2, 8, 0);
        fleet.setStatus(NodeStatus.DISCONNECTED, "n0");
        fleet.setStatus(NodeStatus.INITIALIZING, "n0");
        List<ChangeMoves.Change> moves = List.of(new ChangeMoves.Change(original.id(), "n2"));

        fleet.write(
                isForced
                        ? new ChangeMoves(ChangeMoves.Step.FORCE, moves)
                        : new Command.QueueMoves(moves, List.of(original.id()), null));
        fleet.write(new ChangeMoves(ChangeMoves.Step.BEGIN, moves));

        StoredMove move = Objects.requireNonNull(StoredMove.of(fleet.view(), original.id()));
        assertEquals(isForced ? StoredMove.Phase.SKIPPED : StoredMove.Phase.WAITING, move.phase());
        assertEquals(
                isForced ? ReasonCode.NOT_RECONNECTED : ReasonCode.NONE,
                move.reason().code());
    }

    @Test
    void goesOnWithAnUpdateOnceTheSuccessorThatBlockedItIsHealthy() {
        fleet.nodes(1, 2, 0);
        fleet.submit(batch("web", 50, 2, 1).withType(JobType.SERVICE));
        fleet.nodes(1, 1, 0);
        fleet.write(new Command.DrainNodes(List.of("n0"), DrainSpec.atOnce()));
        fleet.nodes(1, 2, 0);
        assertEquals(List.of("n1", "n2"), nodesOf("web"));
        Update oneByOne = Update.DEFAULT.toBuilder().maxParallel(1).build();
        fleet.submit(each(batch("web", 50, 2, 2).withType(JobType.SERVICE), group -> group.withUpdate(oneByOne)));
        assertEquals(List.of(0L, 0L), versionsOf("web"));
        Allocation first = fleet.live("web").get(0);

        fleet.write(Command.Report.of(
                first.nodeId(), List.of(new ReportItem(first.id(), ClientStatus.RUNNING, Allocation.Health.HEALTHY))));

        assertEquals(List.of(0L, 1L), versionsOf("web"));
    }

    @Test
    void evaluatesASystemJobWhenAnAllocationEndsThatAnOperatorHasStopped() {
        fleet.nodes(1, 8, 0);
        Job job = batch("agent", 50, 1, 1).withType(JobType.SYSTEM);
        fleet.submit(job);
        Allocation agent = fleet.live("agent").get(0);
        History.Transition migrate = new History.Transition(true, false, false, false);
        fleet.write(new Command.MarkAllocations(List.of(agent.id()), migrate, Evaluation.Trigger.ALLOC_STOP));
        int evaluationCount = fleet.view().evaluationsOfJob(job.key()).size();

        fleet.end(agent, ClientStatus.COMPLETE);

        assertEquals(
                evaluationCount + 1, fleet.view().evaluationsOfJob(job.key()).size());
        assertEquals(List.of(), fleet.live("agent"));
    }

    @Test
    void lowersTheGoalOfASystemJobWhoseUnhealthyAllocationEndsOnAClosedNode() {
        fleet.nodes(2, 8, 0);
        Job job = each(batch("agent", 50, 1, 1).withType(JobType.SYSTEM), group -> group.withUpdate(Update.DEFAULT));
        fleet.submit(job);
        fleet.view().forEachOpenDeployment(open -> fleet.write(new Command.PauseDeployment(open.id(), true)));
        Allocation agent = fleet.live("agent").get(0);
        fleet.setStatus(NodeStatus.INITIALIZING, agent.nodeId());
        fleet.write(Command.Report.of(
                agent.nodeId(),
                List.of(new ReportItem(agent.id(), ClientStatus.RUNNING, Allocation.Health.UNHEALTHY))));

        fleet.end(agent, ClientStatus.FAILED);

        assertEquals(
                1,
                fleet.view().deploymentsOfJob(job.key()).get(0).groups().get(0).desiredTotal());
    }

    @Test
    void restoresAGangOnceAPauseLeavesOutTheCanaryThatDoesNotFit() {
        fleet.nodes(1, 8, 0);
        fleet.submit(gang(batch("gang", 50, 2, 1).withType(JobType.SERVICE)));
        Update withCanary = Update.DEFAULT.withCanary(1, false);
        fleet.submit(
                gang(each(batch("gang", 50, 2, 6).withType(JobType.SERVICE), group -> group.withUpdate(withCanary))));
        fleet.submit(batch("high", 90, 1, 6));
        fleet.finishShutdowns();
        assertEquals(List.of(), fleet.live("gang"));

        fleet.view().forEachOpenDeployment(open -> fleet.write(new Command.PauseDeployment(open.id(), true)));

        assertEquals(List.of(0L, 0L), versionsOf("gang"));
    }

    @Test
    void servesWithTheStableVersionIfTheLastReleasedOneHasLeftTheHistory() {
        fleet.nodes(1, 16, 0);
        Job job = each(batch("web", 50, 1, 1).withType(JobType.SERVICE), group -> group.withUpdate(Update.DEFAULT));
        fleet.submit(job);
        Allocation stable = fleet.live("web").get(0);
        fleet.write(Command.Report.of(
                "n0", List.of(new ReportItem(stable.id(), ClientStatus.RUNNING, Allocation.Health.HEALTHY))));
        fleet.submit(each(
                job, group -> group.withTasks(SteppedFleet.group("g", 1, 32).tasks())));
        Update withCanary = Update.DEFAULT.withCanary(1, false);
        for (int version = 2; version <= 8; version++) {
            int diskMb = 400 + version;
            fleet.submit(each(job, group -> group.withUpdate(withCanary).withDiskMb(diskMb)));
        }
        assertEquals(List.of(0L, 8L), versionsOf("web"));
        fleet.finishShutdowns();

        fleet.submit(batch("high", 90, 1, 16));
        fleet.nodes(1, 16, 0);

        assertEquals(List.of(0L, 8L), versionsOf("web").stream().sorted().toList());
    }

    private List<Long> versionsOf(String job) {
        return fleet.live(job).stream().map(row -> row.origin().jobVersion()).toList();
    }

    private List<String> nodesOf(String job) {
        return fleet.live(job).stream().map(Allocation::nodeId).sorted().toList();
    }

    @Test
    void marksASystemAllocationWhoseFirstReportFindsItsNodeDisconnected() {
        fleet.nodes(1, 8, 0);
        fleet.region.write(new Command.Submit(batch("agent", 50, 1, 1).withType(JobType.SYSTEM), Command.ANY_INDEX, 0));
        fleet.region.settle();

        fleet.setStatus(NodeStatus.DISCONNECTED, "n0");

        assertEquals(ClientStatus.UNKNOWN, fleet.live("agent").get(0).status().client());
    }

    @ParameterizedTest
    @ValueSource(longs = {60_000, 7_200_000})
    void losesAnUnknownAllocationAfterTheTimeoutOfItsUpdate(long lostAfterMs) {
        fleet.nodes(1, 8, 0);
        Job job = awaited(batch("web", 50, 1, 1).withType(JobType.SERVICE), false);
        fleet.submit(job);
        Allocation original = fleet.live("web").get(0);
        fleet.setStatus(NodeStatus.DISCONNECTED, "n0");
        Disconnect policy = new Disconnect(lostAfterMs, 0, false, Disconnect.Keep.KEEP_ORIGINAL);
        fleet.submit(each(job, group -> group.withPolicies(group.policies().withDisconnect(policy))));

        fleet.advance(lostAfterMs - 10_000);
        assertEquals(ClientStatus.UNKNOWN, current(original).status().client());
        fleet.advance(10_000);
        assertEquals(ClientStatus.LOST, current(original).status().client());
    }

    @Test
    void wakesAPreemptorWhenAGangLosesItsMostImportantMemberElsewhere() {
        fleet.nodes(2, 2, 0);
        Job first = gang(
                each(batch("gang", 50, 2, 2).withType(JobType.SERVICE), group -> group.withUpdate(Update.DEFAULT)));
        fleet.submit(first);
        fleet.nodes(1, 8, 0);
        fleet.submit(each(
                first.withPriority(20),
                group -> group.withTasks(SteppedFleet.group("g", 2, 5).tasks())));
        fleet.submit(batch("middle", 40, 1, 8));
        assertEquals(List.of(), fleet.evicted());

        fleet.setStatus(NodeStatus.DOWN, fleet.live("gang").get(0).nodeId());

        assertEquals(1, fleet.live("middle").size());
    }

    @Test
    void endsAtAFixedPointWhenAStopLetsAFinishedOriginalCountAgain() {
        fleet.nodes(3, 8, 0);
        Reschedule always = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);
        Job job = awaited(each(batch("work", 50, 1, 1), group -> group.withReschedule(always)), true);
        fleet.submit(job);
        fleet.setStatus(NodeStatus.DISCONNECTED, fleet.live("work").get(0).nodeId());
        fleet.setStatus(NodeStatus.DISCONNECTED, fleet.live("work").get(1).nodeId());
        List<Allocation> chain = fleet.live("work");
        fleet.end(chain.get(0), ClientStatus.COMPLETE);
        fleet.write(new Command.DrainNodes(List.of(chain.get(2).nodeId()), DrainSpec.atOnce()));
        fleet.advance(1_000);
        fleet.finishShutdowns();
        fleet.setStatus(NodeStatus.READY, chain.get(1).nodeId());
        fleet.end(chain.get(1), ClientStatus.FAILED);
        List<Allocation> atRest = fleet.view().allocationsOfJob(job.key());

        fleet.write(new Command.EvaluateJob(job.key(), false));
        assertEquals(atRest, fleet.view().allocationsOfJob(job.key()));

        fleet.submit(job.withPriority(60));
        assertEquals(List.of(), fleet.live("work"), "finished work is not repeated");
    }

    @Test
    void waitsForNoNodeWhenTheReplacementOfFinishedWorkIsLost() {
        fleet.nodes(2, 8, 0);
        fleet.submit(awaited(batch("work", 50, 1, 1), true));
        Allocation original = fleet.live("work").get(0);
        fleet.setStatus(NodeStatus.DISCONNECTED, original.nodeId());
        Allocation replacement = fleet.live("work").get(1);
        fleet.end(original, ClientStatus.COMPLETE);

        fleet.setStatus(NodeStatus.DOWN, replacement.nodeId());

        assertEquals(List.of(), fleet.live("work"));
        fleet.view().forEachOpenEvaluation(open -> assertNotEquals(Evaluation.Status.BLOCKED, open.status()));
    }

    @Test
    void keepsAGangDownWhoseMemberFailsForGoodInADrain() {
        fleet.nodes(3, 8, 0);
        Job job = gang(each(batch("gang", 50, 2, 8), group -> group.withReschedule(Reschedule.NEVER)));
        fleet.submit(job.withMemberLoss(MemberLoss.RESTART));
        Allocation member = fleet.live("gang").get(0);

        fleet.beforePlanning(() -> {
            fleet.write(new Command.DrainNodes(List.of(member.nodeId()), DrainSpec.atOnce()));
            fleet.end(member, ClientStatus.FAILED);
        });
        fleet.finishShutdowns();
        fleet.write(new Command.EvaluateJob(job.key(), false));

        assertEquals(List.of(), fleet.live("gang"));
    }

    @Test
    void leavesAVictimToItsPausedDeploymentAlthoughItsNodeIsLost() {
        fleet.nodes(1, 8, 0);
        Job job = each(batch("web", 10, 1, 8).withType(JobType.SERVICE), group -> group.withUpdate(Update.DEFAULT));
        fleet.submit(job);
        fleet.view().forEachOpenDeployment(open -> fleet.write(new Command.PauseDeployment(open.id(), true)));
        fleet.submit(batch("high", 90, 1, 8));
        assertEquals(List.of("web"), fleet.evicted());
        fleet.nodes(2, 8, 0);

        fleet.setStatus(NodeStatus.DOWN, "n0");
        List<Allocation> atRest = fleet.live("web");
        fleet.write(new Command.EvaluateJob(job.key(), false));

        assertEquals(atRest, fleet.live("web"));
    }

    @Test
    void expectsNothingFromAFailedAllocationThatIsStoppedForItsReplacement() {
        fleet.nodes(1, 8, 0);
        Reschedule atOnce = new Reschedule(2, 3_600_000, 5_000, Reschedule.Growth.CONSTANT, 0, false);
        Job job = each(batch("web", 50, 1, 8).withType(JobType.SERVICE), group -> group.withReschedule(atOnce));
        fleet.submit(job);
        fleet.end(fleet.live("web").get(0), ClientStatus.FAILED);
        fleet.submit(batch("other", 55, 1, 8)); // Only a job ahead may take the room of a retry.
        fleet.advance(5_000);

        Evaluation blocked = Objects.requireNonNull(fleet.view().blockedEvaluationOf(job.key()));
        Shortfall shortfall = new Planner(PlannerConfig.DEFAULT)
                .attempt(blocked, fleet.view())
                .shortfall();

        assertEquals(1, shortfall.groups().size());
        assertFalse(shortfall.replaces());
    }

    @Test
    void grantsANodeToAJobAheadAlthoughAJobBehindHasBeenGrantedAPart() {
        fleet.nodes(1, 8, 0);
        fleet.submit(batch("running", 50, 2, 4));
        fleet.write(
                new Command.WriteKeyValues(List.of(QueueSettings.POLICY.put("", QueuePolicy.NONE, Command.ANY_INDEX))));
        fleet.submit(batch("large", 50, 1, 8));
        fleet.submit(batch("small", 50, 1, 4));
        fleet.beforePlanning(() -> fleet.live("running").forEach(row -> fleet.end(row, ClientStatus.COMPLETE)));
        assertEquals(1, fleet.live("large").size());
        assertEquals(List.of(), fleet.live("small"));
    }
}
