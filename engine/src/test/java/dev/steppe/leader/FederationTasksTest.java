package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.fsm.CommandRules;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.CommandRollout;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Rollout;
import dev.steppe.gateway.GatewayMessage.StopEverywhere;
import dev.steppe.gateway.GatewayMessage.Submit;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.leader.retention.GrowthTable;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RolloutRecord;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.server.ServerFixture;
import dev.steppe.transport.Link;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader between its rollout watcher, its clients and region {@code other}. */
final class FederationTasksTest {
    private static final JobKey APP = JobKey.of("app");
    private static final Job JOB = ServerFixture.twoRegionJob(APP);
    private static final Ask SUBMIT = new Submit(7, JOB, Command.ANY_INDEX, 5);
    private static final Ask STATUS = new CommandRollout(7, APP, "status", new TreeMap<>());
    private static final Command.DeregisterJob DEREGISTER = new Command.DeregisterJob(APP, false, 0, false);
    private static final Command STOP = new Command.StopGlobally(DEREGISTER, 0, 5, "other");
    private static final RegionMessage HINT = new RegionMessage.Hint(APP);
    private static final long TICKET = ManualServer.TICKET_BASE + 1;

    private final ManualLog log = new ManualLog();
    private final ManualServer server = new ManualServer(log).lead();
    private final FederationTasks federation = server.agents.federation();
    private final RecordedWatcher watcher = server.watcher;
    private final List<RegionMessage> sent = server.regions.sent;

    @Test
    void runsTheWatcherWhileItLeadsAndOtherwiseNamesTheLeader() {
        server.receive(HINT);
        server.post(SUBMIT);
        server.work();
        server.follow(3);
        assertInstanceOf(Unknown.class, server.response());

        server.receive(look(1));

        assertEquals(List.of("regions [local, other]", "start local 1", "event", "event", "stop"), watcher.calls);
        assertEquals(List.of(new RegionMessage.NotLeader(id(1), 3)), sent);
    }

    @Test
    void refusesRolloutsWithoutAWatcher() {
        ManualServer bare = new ManualServer(new ManualLog(), 1, 0, -1).lead();
        String absence = bare.agents.federation().watcherAbsence();

        assertTrue(absence.startsWith("no rollout watcher is on the class path"), absence);
        assertEquals(refused(RefusalCode.ROLLOUT_REFUSED, absence), bare.ask(SUBMIT));
        assertEquals(refused(RefusalCode.ROLLOUT_REFUSED, absence), bare.ask(STATUS));
    }

    @Test
    void respondsToEachSubmissionAsTheWatcherReplies() {
        server.post(SUBMIT);
        server.post(new Submit(8, ServerFixture.twoRegionJob(JobKey.of("db")), Command.ANY_INDEX, 5));
        server.work();
        assertEquals(
                List.of(TICKET, TICKET + 1),
                watcher.events.stream()
                        .map(event -> ((RolloutEvent.Submitted) event).ticket())
                        .toList());

        intend(new RolloutIntent.Reply(TICKET + 1, "", "r1", 4));
        intend(new RolloutIntent.Reply(TICKET, "no", "", 0));

        assertEquals(List.of(new Accepted(8, 0, 4), refused(RefusalCode.ROLLOUT_REFUSED, "no")), server.responses);
    }

    @Test
    void namesTheRegionThatDeniedASubmission() {
        server.ask(SUBMIT);
        denyALook();

        intend(new RolloutIntent.Reply(TICKET, "unreachable", "", 0));

        assertEquals(refused(RefusalCode.DENIED_BY_REGION, "other", "no token"), server.response());
    }

    @Test
    void remembersTheExchangesOfItsLast256Registrations() {
        for (int i = 0; i <= 256; i++) {
            assertEquals(Math.min(i, 1), federation.registrationPairs("r0", "other"));
            server.ask(SUBMIT);
            denyALook();
            intend(new RolloutIntent.Reply(TICKET + i, "", "r" + i, i));
            assertEquals(new Accepted(7, 0, i), server.response());
        }

        assertEquals(0, federation.registrationPairs("r0", "other"));
        assertEquals(1, federation.registrationPairs("r1", "other"));
    }

    @Test
    void respondsToEachCommandAsTheWatcherReports() {
        RolloutReport report = new RolloutReport(APP, "r1", 4, List.of());
        server.post(STATUS);
        server.post(new CommandRollout(8, APP, "status", new TreeMap<>()));
        server.work();
        assertEquals(new RolloutEvent.Commanded(TICKET, APP, "", "status", new TreeMap<>()), watcher.events.get(0));

        intend(new RolloutIntent.Report(TICKET + 1, "partly", report));
        intend(new RolloutIntent.Report(TICKET, "none", null));

        assertEquals(
                List.of(new Rollout(8, "partly", report), refused(RefusalCode.ROLLOUT_REFUSED, "none")),
                server.responses);
    }

    @Test
    void refusesCommandsForAWatcherOfTheFirstVersion() {
        ManualServer old = new ManualServer(new ManualLog(), 1, 0, 0).lead();

        assertEquals(refused(RefusalCode.WATCHER_TAKES_NO_COMMANDS), old.ask(STATUS));
    }

    @Test
    void tellsTheWatcherWhenARegionHasNotRespondedInTime() {
        intend(new RolloutIntent.Look(1, APP, "", List.of("other")));
        server.pass(999);
        assertEquals(1, sent.size());
        log.nowMs++;
        assertEquals(1, server.leader.doWork());
        assertEquals(2, sent.size());

        server.pass(4_000);

        var unseen = new RolloutEvent.Looked.Seen("other", null);
        assertEquals(List.of(new RolloutEvent.Looked(1, List.of(unseen))), watcher.events);
    }

    @Test
    void showsItsViewOnlyAfterALinearizableReadWhichMayBeRequestedAgain() {
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        server.receive(look(1));
        log.verdict = ProposeVerdict.ACCEPTED;
        server.receive(look(1));
        log.reads.remove().onRefused("deposed");
        server.receive(look(1));
        assertEquals(List.of(), sent);

        log.reads.remove().onReadable(1);
        server.work();

        assertEquals(
                id(1),
                assertInstanceOf(RegionMessage.ViewResponse.class, sent.get(0)).id());
    }

    @Test
    void keepsAtMost1024ReadsOpen() {
        IntStream.rangeClosed(0, 1_024).forEach(i -> federation.onMessage(look(i), RecordedRegions.PEER));
        assertEquals(1_024, log.reads.size());
        log.reads.remove().onRefused("deposed");
        log.reads.remove().onReadable(1);
        server.work();

        IntStream.range(2_000, 2_003).forEach(i -> server.receive(look(i)));

        assertEquals(1_024, log.reads.size());
    }

    @Test
    void writesAndAuditsTheCommandOfAnotherRegionAlsoAfterALoss() {
        List<RolloutRecord> records = new ArrayList<>();
        federation.audit(records::add);
        server.receive(new RegionMessage.CommandRequest(id(1), STOP));
        log.decline();
        server.receive(new RegionMessage.CommandRequest(id(1), STOP));
        assertEquals(List.of(STOP), log.open());

        server.settle();

        VerbOutcome outcome = ((RegionMessage.CommandResponse) sent.get(0)).outcome();
        assertEquals(
                Arrays.asList(null, null, outcome),
                records.stream().map(RolloutRecord::outcome).toList());
    }

    @Test
    void refusesACommandThatRegionsMayNotSend() {
        server.receive(new RegionMessage.CommandRequest(id(1), new Command.PurgeNode("n1")));

        String reason = Refusal.of(RefusalCode.FORBIDDEN_TO_REGIONS).message();
        assertEquals(List.of(new RegionMessage.CommandResponse(id(1), VerbOutcome.REFUSED, null, reason)), sent);
    }

    @Test
    void refusesACommandBeyondItsLevelOnlyAsTheLeader() {
        ManualServer old = new ManualServer(new ManualLog(1)).lead();

        old.receive(new RegionMessage.CommandRequest(id(1), STOP));
        old.follow(3).receive(new RegionMessage.CommandRequest(id(2), STOP));

        String reason = CommandRules.levelOf(STOP, old.log.view(), 1).message();
        assertEquals(
                List.of(
                        new RegionMessage.CommandResponse(id(1), VerbOutcome.REFUSED, null, reason),
                        new RegionMessage.NotLeader(id(2), 3)),
                old.regions.sent);
    }

    @Test
    void stagesAVersionOnlyWithinTheBudgetAndFreesItsRoomAfterEachOutcome() {
        leaveRoomForOneVersion();

        server.receive(new RegionMessage.CommandRequest(id(1), stage(APP)));
        server.receive(new RegionMessage.CommandRequest(id(2), stage(APP)));
        assertEquals(1, log.open().size());
        assertEquals(VerbOutcome.REFUSED, ((RegionMessage.CommandResponse) sent.get(0)).outcome());

        log.decline();
        server.receive(new RegionMessage.CommandRequest(id(3), stage(APP)));
        assertEquals(1, log.open().size());
        server.settle();

        leaveRoomForOneVersion();
        server.receive(new RegionMessage.CommandRequest(id(4), stage(JobKey.of("web"))));
        assertEquals(1, log.open().size());
    }

    @Test
    void tellsTheWatcherOfEachChangedRollout() {
        log.write(stage(APP));
        server.work();

        assertInstanceOf(RolloutEvent.Changed.class, watcher.events.get(0));
        assertEquals(List.of(HINT), sent);
    }

    @Test
    void tellsANewWatcherOfAllOpenRolloutsPageByPage() {
        server.follow(3);
        IntStream.range(0, 257).forEach(i -> log.write(stage(JobKey.of("app-" + i))));

        server.lead();

        assertEquals(257, watcher.events.size());
    }

    @Test
    void takesAGlobalStopToTheOtherRegionsOnceItIsRecorded() {
        server.post(new StopEverywhere(7, DEREGISTER, 5));
        server.work();
        assertEquals(List.of(), sent);

        assertInstanceOf(Accepted.class, server.response());

        assertEquals(
                APP,
                assertInstanceOf(RegionMessage.ViewRequest.class, sent.get(0)).job());
    }

    @Test
    void deniesAnotherRegionWithoutATokenUnderAcls() {
        log.enforce();
        server.receive(new RegionMessage.CommandRequest(id(1), stage(APP)));

        assertInstanceOf(RegionMessage.Denied.class, sent.get(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"time", "submission", "command", "stop", "message", "election"})
    void learnsOfNewRegionsBeforeItActs(String occasion) {
        server.regions.changed = new TreeMap<>(Map.of("other", List.of(2), "third", List.of(1)));
        server.work();
        assertFalse(watcher.calls.contains("regions [local, other, third]"));

        switch (occasion) {
            case "time" -> server.regions.hasWorked = true;
            case "submission" -> server.post(SUBMIT);
            case "command" -> server.post(STATUS);
            case "stop" -> server.post(new StopEverywhere(7, DEREGISTER, 5));
            case "message" -> server.receive(HINT);
            default -> server.lead();
        }
        server.work();

        assertTrue(watcher.calls.contains("regions [local, other, third]"));
    }

    @Test
    void passesTheEventsOfLinksAndTheTasksOfTheDirectoryOn() {
        Link link = server.members.up(2, 1).link();
        server.leader.post(new LeaderMessage.LinkUp(link));
        server.leader.post(new LeaderMessage.DirectoryTask(() -> server.regions.linkEvents.add("task")));
        server.leader.post(new LeaderMessage.LinkDown(link));
        server.work();

        assertEquals(List.of("up", "task", "down"), server.regions.linkEvents);
    }

    @Test
    void restartsAFailedWatcherTwiceAsLateEachTimeUntilItWasSoundForTenMinutes() {
        watcher.faultyCall = "event";
        server.pass(1_000_000);

        for (long backOffMs : List.of(1_000, 2_000, 4_000)) {
            failAndRestartAfter(backOffMs);
        }
        server.pass(600_000 - 4_000);
        failAndRestartAfter(8_000);
        server.pass(600_001 - 8_000);
        failAndRestartAfter(1_000);
    }

    @Test
    void restartsAFailedWatcherWithTheNextLeadership() {
        watcher.faultyCall = "event";
        server.receive(HINT);

        server.follow(3).lead();

        assertEquals("", federation.watcherAbsence());
    }

    @Test
    void givesUpAWatcherThatDoesNotKeepUp() {
        server.hanging.add("watcher");
        IntStream.range(0, 16_384).forEach(i -> federation.onMessage(HINT, RecordedRegions.PEER));
        server.work();
        assertEquals("", federation.watcherAbsence());
        server.pass(1_000_000);

        server.receive(HINT);
        String reason = "the rollout watcher does not keep up: its mailbox is full; it is started again within ";
        assertEquals(reason + "1 s", federation.watcherAbsence());
        server.pass(1_000);

        assertEquals(reason + "2 s", federation.watcherAbsence());
    }

    private void failAndRestartAfter(long backOffMs) {
        server.receive(HINT);
        server.work();
        watcher.calls.clear();
        server.pass(backOffMs - 1);
        assertEquals(
                "the rollout watcher stopped: java.lang.IllegalStateException: a mistake; it is started again within "
                        + backOffMs / 1_000 + " s",
                federation.watcherAbsence());

        server.pass(1);

        assertEquals("", federation.watcherAbsence());
        assertEquals(List.of("regions [local, other]", "start local 1"), watcher.calls);
    }

    private void leaveRoomForOneVersion() {
        long bytes = GrowthTable.of(stage(JobKey.of("new")), log.view()).bytes();
        server.leader.limitState((log.view().sizeBytes() + 3 * bytes / 2) * 8 / 7);
    }

    private void denyALook() {
        intend(new RolloutIntent.Look(1, APP, "", List.of("other")));
        server.receive(new RegionMessage.Denied(((RegionMessage.Request) sent.remove(0)).id(), "no token"));
    }

    private void intend(RolloutIntent intent) {
        assertTrue(watcher.intents.offer(intent));
        server.work();
    }

    /** The part of this region in a rollout that {@code other} coordinates. */
    static Command stage(JobKey job) {
        var membership = new RolloutMembership(
                "other-1-1", "local", List.of("local", "other"), 1, OnFailure.DEFAULT, 1, 600_000, 0);
        return new Command.StageJob(ServerFixture.twoRegionJob(job), 0, 0, membership, 5);
    }

    private static RegionMessage look(long sequence) {
        return new RegionMessage.ViewRequest(id(sequence), APP, "");
    }

    private static RegionMessage.RequestId id(long sequence) {
        return new RegionMessage.RequestId(1, sequence);
    }

    private static Answer refused(RefusalCode code, Object... arguments) {
        return new Refused(7, Refusal.of(code, arguments));
    }
}
