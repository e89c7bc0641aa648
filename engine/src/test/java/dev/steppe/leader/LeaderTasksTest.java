package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Beat;
import dev.steppe.gateway.GatewayMessage.Collect;
import dev.steppe.gateway.GatewayMessage.Disks;
import dev.steppe.gateway.GatewayMessage.ReadDisks;
import dev.steppe.gateway.GatewayMessage.Renew;
import dev.steppe.gateway.GatewayMessage.Renewed;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.server.ServerFixture;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each duty of a leader, on rows from before its election and on later ones. Heartbeats are due every second. */
final class LeaderTasksTest {
    private static final JobKey WEB = JobKey.of("web");
    private static final Ask BEAT = new Beat(7, List.of("n1"));

    private final ManualLog log = ManualLog.withNode();
    private final ManualServer server = new ManualServer(log, 1, 1_000, -1);

    @Test
    void marksANodeAsDownThatMissesItsHeartbeatAndAsReadyAtItsNextOne() {
        server.lead();
        log.register("n2");
        assertEquals(1_000, ((Renewed) server.ask(new Renew(7, List.of()))).ttlMs(), 999);
        server.ask(BEAT);

        pass(1_750);
        assertEquals(List.of(NodeStatus.READY, NodeStatus.READY), List.of(status("n1"), status("n2")));
        pass(250);
        assertEquals(List.of(NodeStatus.DOWN, NodeStatus.DOWN), List.of(status("n1"), status("n2")));

        server.ask(new Renew(7, List.of("n1")));
        assertEquals(NodeStatus.READY, status("n1"));
    }

    @Test
    void marksANodeAsDownOnTimeThoughItSleepsAsLongAsItMay() {
        server.lead().ask(BEAT);
        long startMs = log.nowMs;

        for (int i = 0; i < 50 && status("n1") == NodeStatus.READY; i++) {
            server.pass(server.leader.untilDueNs() / 1_000_000);
        }

        assertEquals(NodeStatus.DOWN, status("n1"));
        assertEquals(2_000, log.nowMs - startMs);
    }

    @Test
    void sleepsOnlyAMillisecondDuringAPassOfTheCollector() {
        server.lead();
        assertTrue(server.leader.untilDueNs() > 100_000_000);

        server.post(new GatewayMessage.Collect(7));
        server.leader.doWork();

        assertEquals(1_000_000, server.leader.untilDueNs());
    }

    @Test
    void holdsNeitherItsOwnPauseNorItsQueueAgainstANode() {
        server.lead().ask(BEAT);
        server.pass(60_000);
        assertEquals(NodeStatus.READY, status("n1"));
        pass(1_250);

        IntStream.range(0, 1_100).forEach(i -> server.post(new Beat(7, List.of())));
        server.post(BEAT);
        log.nowMs += 250;
        server.settle();

        assertEquals(List.of(), log.takeCommitted());
    }

    @Test
    void acceptsNoHeartbeatWhileTheLossOfItsNodeIsOnItsWay() {
        server.lead().ask(BEAT);
        pass(1_750);
        log.nowMs += 250;
        server.leader.doWork();
        server.responses.clear();

        server.post(BEAT);
        server.leader.doWork();

        assertEquals(List.of(new GatewayMessage.Busy(BEAT.requestId())), server.responses);
    }

    @Test
    void marksNodesAsDownUnderAFloodOfRequests() {
        server.lead().ask(BEAT);
        pass(1_750);
        log.nowMs += 250;

        for (int cycle = 0; cycle < 2; cycle++) {
            IntStream.range(0, 600).forEach(i -> server.post(new Beat(7, List.of())));
            server.leader.doWork();
        }

        assertEquals(List.of(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN)), log.open());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bringsADisconnectedNodeBackAroundItsReport(boolean hasMessages) {
        Allocation row = log.place(ServerFixture.job(WEB, 1)).get(0);
        log.pausePlanning(true);
        log.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));
        server.lead();
        log.takeCommitted();
        var item = new ReportItem(row.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN);
        Command command = Command.Report.of("n1", List.of(item.withMessage(hasMessages ? "up" : "")));

        Command decided = Decisions.of(command, log.view(), log.view().index(), 0);

        server.propose(command);

        assertEquals(
                List.of(
                        new Command.SetNodeStatus(List.of("n1"), NodeStatus.INITIALIZING),
                        decided,
                        new Command.SetNodeStatus(List.of("n1"), NodeStatus.READY)),
                log.takeCommitted().subList(0, 3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void endsTheDrainOfAnEmptyNodeAlsoAfterALoss(boolean isEarlier) {
        around(isEarlier, () -> log.write(new Command.DrainNodes(List.of("n1"), DrainSpec.atOnce())));
        log.decline();
        pass(4_750);
        assertEquals(List.of(), log.takeCommitted());

        pass(250);

        assertEquals(List.of(new Command.FinishDrain(List.of("n1"))), log.takeCommitted());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failsADeploymentAtItsDeadline(boolean isEarlier) {
        around(isEarlier, () -> log.submit(rolling()));
        pass(2_750);
        assertEquals(DeploymentStatus.RUNNING, deployment().status());

        pass(250);

        assertEquals(DeploymentStatus.FAILED, deployment().status());
    }

    @Test
    void failsNoDeploymentRightAfterItsOwnPause() {
        log.submit(rolling());
        server.lead().pass(6_000);

        assertEquals(DeploymentStatus.RUNNING, deployment().status());
    }

    @Test
    void repeatsTheEvaluationOfADeploymentThatTheLogDeclined() {
        log.place(rolling());
        server.wiring.onLeader(1);
        server.work();
        List<Command> proposed = log.open();
        assertInstanceOf(Command.CreateEvaluations.class, proposed.get(0));

        log.decline();
        server.work();

        assertEquals(proposed, log.open());
    }

    @Test
    void dropsItsOwnProposalsWhenItFollows() {
        log.place(rolling());
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        server.lead().follow(2);

        log.verdict = ProposeVerdict.ACCEPTED;
        server.work();

        assertEquals(List.of(), log.open());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void launchesAPeriodicJob(boolean isEarlier) {
        around(isEarlier, () -> submitPeriodic("UTC"));

        server.pass(59_000);

        assertEquals(1, log.view().childrenOf(WEB).size());
    }

    @Test
    void launchesNothingBeyondTheBudget() {
        around(true, () -> submitPeriodic("UTC"));
        server.leader.limitState(log.view().sizeBytes());

        Warnings.of(() -> server.pass(59_000));

        assertEquals(List.of(), log.view().childrenOf(WEB));
        assertEquals(1, server.meter.budgetRefusalCount());
    }

    @Test
    void namesSkippedJobsOnlyWhileItLeads() {
        Warnings.of(() -> around(false, () -> submitPeriodic("Mars/Phobos")));
        assertEquals(Set.of(WEB), server.leader.skippedJobs().keySet());

        server.follow(2);

        assertEquals(Map.of(), server.leader.skippedJobs());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasesAJobWhoseDependencyHasEnded(boolean isEarlier) {
        JobKey first = JobKey.of("first");
        Allocation row = log.place(batch(first)).get(0);

        around(isEarlier, () -> {
            log.submit(batch(WEB).afterSuccessOf(first.id()));
            log.report(row, Allocation.ClientStatus.COMPLETE);
        });
        server.settle();

        assertEquals(1, log.view().allocationCountOf(WEB));
    }

    @Test
    void collectsOnRequestWhatHasEndedSinceItsElection() {
        server.lead();
        log.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));

        assertEquals(new Accepted(7, 0, -1), server.ask(new Collect(7)));
        IntStream.range(0, 10).forEach(i -> server.settle());

        assertEquals(0, log.view().nodeCount());
        assertTrue(((Disks) server.ask(new ReadDisks(7, "n1", List.of()))).forcedIndex() > 0);
    }

    static Stream<Arguments> stops() {
        var purge = new Command.DeregisterJob(WEB, true, 0, false);
        var rows = new Command.WriteKeyValues(List.of(Write.put("a", Opaque.NONE, 0)));
        return Stream.of(
                Arguments.of(new Command.PurgeJob(WEB, 0), true),
                Arguments.of(purge, true),
                Arguments.of(new Command.WithKeyValues(purge, rows), true),
                Arguments.of(new Command.DeregisterJob(WEB, false, 0, false), false));
    }

    @ParameterizedTest
    @MethodSource("stops")
    void collectsTheRowsOfAPurgedJobEarlyInALargeState(Command stop, boolean isCollected) {
        log.report(log.place(batch(WEB)).get(0), Allocation.ClientStatus.COMPLETE);
        server.leader.limitState(4 * log.view().sizeBytes());
        server.lead();

        assertInstanceOf(Accepted.class, server.propose(stop));
        pass(12_000);

        assertEquals(isCollected, log.takeCommitted().stream().anyMatch(Command.Collect.class::isInstance));
    }

    @Test
    void awaitsHeartbeatsOfANodeThatRegisteredInAMissedView() {
        server.lead();
        miss(() -> log.register("n2"));

        pass(2_000);

        assertEquals(NodeStatus.DOWN, status("n2"));
    }

    @Test
    void collectsOnRequestWhatHasEndedInAMissedView() {
        server.lead();
        miss(() -> log.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN)));

        server.ask(new Collect(7));
        IntStream.range(0, 10).forEach(i -> server.settle());

        assertEquals(0, log.view().nodeCount());
    }

    /** The leader gets only the view after that of the change. */
    private void miss(Runnable change) {
        log.onView = view -> {};
        change.run();
        log.onView = server.wiring::publish;
        log.skip(1);
        server.work();
    }

    /** Elects the server, before or after the change; commits nothing that follows from either. */
    private void around(boolean isEarlier, Runnable change) {
        if (!isEarlier) {
            server.lead();
        }
        change.run();
        if (isEarlier) {
            server.wiring.onLeader(1);
        }
        server.work();
    }

    private void pass(long durationMs) {
        server.settle();
        LongStream.range(0, durationMs / 250).forEach(i -> server.pass(250));
    }

    private void submitPeriodic(String timeZone) {
        var times = new Lineage.Periodic(true, List.of("* * * * *"), false, timeZone);
        Job job = batch(WEB).withLineage(new Lineage(times, null, "", false));
        log.write(new Command.Submit(job, Command.ANY_INDEX, ManualServer.ORIGIN_MS + log.nowMs));
    }

    private static Job batch(JobKey key) {
        return Job.batch(key.id(), TaskGroup.of("g", 1, Task.of("t", "docker", 100, 10)));
    }

    private static Job rolling() {
        return Job.of(
                WEB.id(),
                TaskGroup.of("g", 1, Task.of("t", "docker", 100, 10))
                        .withUpdate(new Update(1, 500, 2_000, 3_000, false)));
    }

    private Deployment deployment() {
        return log.view().deploymentsOfJob(WEB).get(0);
    }

    private NodeStatus status(String nodeId) {
        return log.view().node(nodeId).status();
    }
}
