package dev.steppe.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The federation of a server in Amsterdam; Tokyo has three servers, Oslo one. */
final class FederationStateTest {
    private static final JobKey APP = JobKey.of("app");
    private static final List<String> REGIONS = List.of("tokyo", "amsterdam");
    private static final RequestId FOREIGN = new RequestId(9, 1);
    private static final long TERM = 4;

    private final FederationOutput output = new FederationOutput();
    private final FederationState state = machine("");
    private final List<StateView> views = new ArrayList<>();
    private final EngineFsm fsm = new EngineFsm(views::add);
    private long index;

    FederationStateTest() {
        fsm.applied(0, 0);
    }

    @Test
    void refusesAJobOfSeveralRegionsWithoutAWatcher() {
        FederationState bare = machine("no rollout watcher is on the class path");
        bare.start(TERM, view(), output);
        bare.submit(1, job(REGIONS), 0, output);
        assertEquals(List.of(new Effect.Refused(1, "no rollout watcher is on the class path")), requests());
        assertNull(output.pollEvent());
    }

    @Test
    void refusesARegionThatIsNotFederated() {
        state.start(TERM, view(), output);
        state.submit(1, job(List.of("amsterdam", "atlantis")), 0, output);
        Effect.Refused refused =
                assertInstanceOf(Effect.Refused.class, requests().get(0));
        assertTrue(refused.message().contains("atlantis"), refused.message());
        assertTrue(refused.message().contains("amsterdam, oslo, tokyo"), refused.message());
    }

    @Test
    void takesOneSubmissionOfAJobAtATimeAndTellsTheWatcherOfIt() {
        state.start(TERM, view(), output);
        state.submit(1, job(REGIONS), 77, output);
        state.submit(2, job(REGIONS), 78, output);
        assertEquals(
                2, assertInstanceOf(Effect.Refused.class, requests().get(0)).clientToken());
        RolloutEvent.Submitted submitted = assertInstanceOf(RolloutEvent.Submitted.class, output.pollEvent());
        assertEquals(77, submitted.submitTimeMs());
        state.intent(new RolloutIntent.Reply(submitted.ticket(), "", "amsterdam-4-1", 3), 0, output);
        assertEquals(List.of(new Effect.Registered(1, "amsterdam-4-1", 3, new TreeMap<>())), requests());
    }

    @Test
    void answersOpenSubmissionsWhenItLosesTheLeadership() {
        state.start(TERM, view(), output);
        state.submit(1, job(REGIONS), 0, output);
        state.stop(output);
        assertEquals(
                1, assertInstanceOf(Effect.Unknown.class, requests().get(0)).clientToken());
        state.submit(2, job(REGIONS), 0, output);
        assertEquals(
                2, assertInstanceOf(Effect.Refused.class, requests().get(0)).clientToken());
    }

    @Test
    void ignoresALateReply() {
        state.start(TERM, view(), output);
        state.submit(1, job(REGIONS), 0, output);
        long ticket = assertInstanceOf(RolloutEvent.Submitted.class, output.pollEvent())
                .ticket();
        state.stop(output);
        state.start(TERM + 1, view(), output);
        state.submit(2, job(REGIONS), 0, output);
        requests();
        state.intent(new RolloutIntent.Reply(ticket, "", "amsterdam-4-1", 0), 0, output);
        assertEquals(List.of(), requests());
    }

    @Test
    void saysWhoLeadsWhileItFollows() {
        state.leaderIs(2);
        state.received("tokyo", 3, new RegionMessage.ViewRequest(FOREIGN, APP, ""), 0, output);
        assertEquals(List.of(new Effect.Send("tokyo", 3, new RegionMessage.NotLeader(FOREIGN, 2))), requests());
    }

    @Test
    void answersALookOnlyAfterTheReadBarrier() {
        state.start(TERM, view(), output);
        state.received("tokyo", 3, new RegionMessage.ViewRequest(FOREIGN, APP, ""), 0, output);
        Effect.ReadBarrier barrier =
                assertInstanceOf(Effect.ReadBarrier.class, requests().get(0));
        stage("tokyo-9-1", 0, 0);
        state.readable(barrier.token(), view(), 0, output);
        Effect.Send send = assertInstanceOf(Effect.Send.class, requests().get(0));
        RegionMessage.ViewResponse seen = assertInstanceOf(RegionMessage.ViewResponse.class, send.message());
        assertEquals(0, seen.view().stagedVersion());
        assertEquals(DeploymentStatus.PENDING, seen.view().deployment().status());
        assertEquals(index, seen.view().checkIndex());
    }

    /** A watcher whose mailbox overflows would be given up. */
    @Test
    void tellsANewWatcherOfManyOpenRolloutsInPages() {
        for (int i = 0; i < 600; i++) {
            Job job = job(REGIONS).withKey(JobKey.of("app-" + i));
            fsm.apply(
                    new EntryPosition().at(++index, 1, index), new Command.StageJob(job, 0, 0, membership("r" + i), 0));
        }
        fsm.applied(index, 0);
        state.start(TERM, view(), output);
        assertEquals(256, eventCount());
        assertTrue(state.isTelling());
        state.tellMore(view(), output);
        state.tellMore(view(), output);
        assertEquals(344, eventCount());
        assertFalse(state.isTelling());
    }

    private int eventCount() {
        int count = 0;
        while (output.pollEvent() != null) {
            count++;
        }
        return count;
    }

    @Test
    void writesARepeatedRequestOnce() {
        state.start(TERM, view(), output);
        RegionMessage request = new RegionMessage.CommandRequest(FOREIGN, move(RolloutVerb.FAIL, "tokyo"));
        state.received("tokyo", 1, request, 0, output);
        state.received("tokyo", 1, request, 0, output);
        assertEquals(1, requests().size());
    }

    @Test
    void answersAlreadyToARepeatedStageWhoseResponseWasLost() {
        state.start(TERM, view(), output);
        RegionMessage request = new RegionMessage.CommandRequest(FOREIGN, stageOf("tokyo-9-1", 0, 0));
        assertEquals(VerbOutcome.APPLIED, decide(request).outcome());
        assertEquals(VerbOutcome.ALREADY, decide(request).outcome());
        RegionMessage other = new RegionMessage.CommandRequest(new RequestId(9, 2), stageOf("tokyo-9-2", 0, 0));
        RegionMessage.CommandResponse refused = decide(other);
        assertEquals(VerbOutcome.REFUSED, refused.outcome());
        assertTrue(refused.detail().contains("version 0"), refused.detail());
    }

    /** S14: only the region itself writes its status. */
    @Test
    void refusesToWriteWhatIsNotForThisRegionOrNotFromThatOne() {
        state.start(TERM, view(), output);
        RolloutMembership misled =
                new RolloutMembership("tokyo-9-1", "tokyo", REGIONS, 1, OnFailure.DEFAULT, 1, 600_000, 0);
        List<Command> refused = List.of(
                new Command.StageJob(job(REGIONS), 0, 0, misled, 0),
                new Command.StageJob(job(List.of("amsterdam", "oslo")), 0, 0, membership("tokyo-9-1"), 0),
                move(RolloutVerb.RUN, "oslo"),
                move(RolloutVerb.PREPARE, "tokyo"),
                move(RolloutVerb.COMMIT, "tokyo"),
                new Command.StopJob(APP));
        for (Command command : refused) {
            state.received("tokyo", 1, new RegionMessage.CommandRequest(FOREIGN, command), 0, output);
            Effect.Send send = assertInstanceOf(Effect.Send.class, requests().get(0), command.toString());
            RegionMessage.CommandResponse response =
                    assertInstanceOf(RegionMessage.CommandResponse.class, send.message());
            assertEquals(VerbOutcome.REFUSED, response.outcome());
            assertTrue(!response.detail().isEmpty());
        }
    }

    /** The same for outgoing requests: the plugin is not trusted either. */
    @Test
    void refusesIntentsThatAskForAnotherRegionsRows() {
        state.start(TERM, view(), output);
        state.intent(
                new RolloutIntent.Stage(1, "tokyo", job(REGIONS), 0, 0, membership("amsterdam-4-1"), 0), 0, output);
        state.intent(movement(2, "tokyo", RolloutVerb.COMMIT), 0, output);
        state.intent(movement(3, "atlantis", RolloutVerb.RUN), 0, output);
        for (long id = 1; id <= 3; id++) {
            RolloutEvent.Answered response = assertInstanceOf(RolloutEvent.Answered.class, output.pollEvent());
            assertEquals(id, response.requestId());
            assertEquals(VerbOutcome.REFUSED, response.outcome());
        }
        assertEquals(List.of(), requests());
    }

    @Test
    void followsARedirectionAtOnceAndLearnsFromTheResponse() {
        state.start(TERM, view(), output);
        state.intent(movement(1, "tokyo", RolloutVerb.RUN), 0, output);
        Effect.Send first = assertInstanceOf(Effect.Send.class, requests().get(0));
        assertEquals(1, first.memberId());
        RequestId id = ((RegionMessage.CommandRequest) first.message()).id();
        state.received("tokyo", 1, new RegionMessage.NotLeader(id, 3), 0, output);
        assertEquals(List.of(new Effect.Send("tokyo", 3, first.message())), requests());
        state.received("tokyo", 3, new RegionMessage.CommandResponse(id, VerbOutcome.APPLIED, null, ""), 0, output);
        assertEquals(new RolloutEvent.Answered(1, "tokyo", VerbOutcome.APPLIED, null, ""), output.pollEvent());
        state.intent(movement(2, "tokyo", RolloutVerb.RUN), 0, output);
        assertEquals(3, assertInstanceOf(Effect.Send.class, requests().get(0)).memberId());
    }

    @Test
    void doesNotFollowRedirectionsInCircles() {
        state.start(TERM, view(), output);
        state.intent(movement(1, "tokyo", RolloutVerb.RUN), 0, output);
        int sentCount = 0;
        List<Effect> sent = requests();
        while (!sent.isEmpty()) {
            sentCount++;
            Effect.Send send = assertInstanceOf(Effect.Send.class, sent.get(0));
            RequestId id = ((RegionMessage.CommandRequest) send.message()).id();
            int other = send.memberId() == 1 ? 2 : 1;
            state.received("tokyo", send.memberId(), new RegionMessage.NotLeader(id, other), 0, output);
            sent = requests();
        }
        assertEquals(4, sentCount, "the first try and three redirections");
    }

    @Test
    void sendsARequestAgainToTheNextServerAndAnswersUnknownAtItsDeadline() {
        state.start(TERM, view(), output);
        state.intent(movement(1, "tokyo", RolloutVerb.RUN), 0, output);
        Effect.Send first = assertInstanceOf(Effect.Send.class, requests().get(0));
        assertEquals(1_000, state.nextDeadlineMs());
        state.onTime(1_000, output);
        assertEquals(List.of(new Effect.Send("tokyo", 2, first.message())), requests());
        state.onTime(5_000, output);
        assertEquals(new RolloutEvent.Answered(1, "tokyo", VerbOutcome.UNKNOWN, null, ""), output.pollEvent());
        assertEquals(Long.MAX_VALUE, state.nextDeadlineMs());
        RequestId id = ((RegionMessage.CommandRequest) first.message()).id();
        state.received("tokyo", 2, new RegionMessage.CommandResponse(id, VerbOutcome.APPLIED, null, ""), 5_001, output);
        assertNull(output.pollEvent(), "an answer comes at most once");
    }

    @Test
    void passesOverAnswersOfAnotherTermOrRegion() {
        state.start(TERM, view(), output);
        state.intent(movement(1, "tokyo", RolloutVerb.RUN), 0, output);
        RegionMessage.CommandResponse late =
                new RegionMessage.CommandResponse(new RequestId(TERM - 1, 1), VerbOutcome.APPLIED, null, "");
        state.received("tokyo", 1, late, 0, output);
        RegionMessage.CommandResponse foreign =
                new RegionMessage.CommandResponse(new RequestId(TERM, 1), VerbOutcome.APPLIED, null, "");
        state.received("oslo", 1, foreign, 0, output);
        assertNull(output.pollEvent());
    }

    @Test
    void looksAtAllRegionsAndShowsTheSilentOneAsUnknown() {
        state.start(TERM, view(), output);
        state.intent(new RolloutIntent.Look(5, APP, "", List.of("tokyo", "amsterdam", "atlantis")), 0, output);
        List<Effect> requests = requests();
        Effect.ReadBarrier own = (Effect.ReadBarrier) requests.stream()
                .filter(Effect.ReadBarrier.class::isInstance)
                .findFirst()
                .orElseThrow();
        state.readable(own.token(), view(), 0, output);
        assertNull(output.pollEvent());
        state.onTime(5_000, output);
        RolloutEvent.Looked looked = assertInstanceOf(RolloutEvent.Looked.class, output.pollEvent());
        assertEquals(
                List.of("tokyo", "amsterdam", "atlantis"),
                looked.seen().stream().map(RolloutEvent.Looked.Seen::region).toList());
        assertNull(looked.seen().get(0).view());
        RegionView amsterdam = looked.seen().get(1).view();
        assertEquals(-1, amsterdam.version());
        assertNull(looked.seen().get(2).view());
    }

    @Test
    void hintsEveryServerOfThePeersWhenItsOwnPartMoved() {
        state.start(TERM, view(), output);
        stage("tokyo-9-1", 0, 0);
        state.published(view(), output);
        assertInstanceOf(RolloutEvent.Changed.class, output.pollEvent());
        RegionMessage hint = new RegionMessage.Hint(APP);
        assertEquals(
                List.of(
                        new Effect.Send("tokyo", 1, hint),
                        new Effect.Send("tokyo", 2, hint),
                        new Effect.Send("tokyo", 3, hint)),
                requests());
        apply(new Command.RefreshStall("tokyo-9-1", APP));
        state.published(view(), output);
        assertInstanceOf(RolloutEvent.Changed.class, output.pollEvent());
        assertEquals(List.of(), requests(), "a stall time is nobody else's business");
    }

    @Test
    void tellsANewLeadersWatcherOfOpenAndOfFailedParts() {
        stage("tokyo-9-1", 0, 0);
        state.start(TERM, view(), output);
        assertEquals(
                DeploymentStatus.PENDING,
                assertInstanceOf(RolloutEvent.Changed.class, output.pollEvent())
                        .view()
                        .deployment()
                        .status());
        apply(move(RolloutVerb.RUN, "tokyo"));
        apply(move(RolloutVerb.FAIL, "tokyo"));
        state.stop(output);
        state.start(TERM + 1, view(), output);
        assertEquals(
                DeploymentStatus.FAILED,
                assertInstanceOf(RolloutEvent.Changed.class, output.pollEvent())
                        .view()
                        .deployment()
                        .status());
    }

    @Test
    void goesOnWithoutAWatcherThatFailed() {
        WatcherDriver driver = new WatcherDriver(new FailingWatcher(), state);
        driver.start("amsterdam", TERM, 0, output);
        state.start(TERM, view(), output);
        state.submit(1, job(REGIONS), 0, output);
        driver.pump(0, output);
        assertEquals(
                1, assertInstanceOf(Effect.Unknown.class, requests().get(0)).clientToken());
        state.submit(2, job(REGIONS), 0, output);
        driver.pump(0, output);
        Effect.Refused refused =
                assertInstanceOf(Effect.Refused.class, requests().get(0));
        assertTrue(refused.message().contains("on purpose"), refused.message());
        state.received("tokyo", 1, new RegionMessage.ViewRequest(FOREIGN, APP, ""), 0, output);
        assertInstanceOf(Effect.ReadBarrier.class, requests().get(0));
        assertEquals(Long.MAX_VALUE, driver.nextDeadlineMs());
    }

    private static final class FailingWatcher implements RolloutWatcher {
        @Override
        public void onStart(String ownRegion, long term, long nowMs, IntentSink intents) {}

        @Override
        public void onStop() {}

        @Override
        public void onEvent(RolloutEvent event, long nowMs, IntentSink intents) {
            throw new IllegalStateException("on purpose");
        }

        @Override
        public void onTime(long nowMs, IntentSink intents) {}

        @Override
        public long nextDeadlineMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public void close() {}
    }

    private static FederationState machine(String watcherAbsence) {
        TreeMap<String, List<Integer>> servers = new TreeMap<>();
        servers.put("amsterdam", List.of(1, 2, 3));
        servers.put("tokyo", List.of(1, 2, 3));
        servers.put("oslo", List.of(1));
        return new FederationState(
                FederationState.Timing.DEFAULT, new RegionDirectory("amsterdam", 1, servers), watcherAbsence);
    }

    private StateView view() {
        return views.get(views.size() - 1);
    }

    private CommandOutcome apply(Command command) {
        index++;
        CommandOutcome outcome = fsm.apply(new EntryPosition().at(index, TERM, index), command);
        fsm.applied(index, index);
        return outcome;
    }

    private void stage(String rolloutId, long version, long checkIndex) {
        assertInstanceOf(CommandOutcome.JobStaged.class, apply(stageOf(rolloutId, version, checkIndex)));
    }

    /** The response to Tokyo's {@code request}. */
    private RegionMessage.CommandResponse decide(RegionMessage request) {
        state.received("tokyo", 1, request, 0, output);
        Effect.Propose propose =
                assertInstanceOf(Effect.Propose.class, requests().get(0));
        CommandOutcome outcome = apply(propose.command());
        state.decided(propose.token(), outcome, view(), 0, output);
        Effect.Send send = assertInstanceOf(Effect.Send.class, requests().get(0));
        return assertInstanceOf(RegionMessage.CommandResponse.class, send.message());
    }

    private List<Effect> requests() {
        List<Effect> requests = new ArrayList<>();
        output.drain(requests::add);
        return requests;
    }

    private static Command.StageJob stageOf(String rolloutId, long version, long checkIndex) {
        return new Command.StageJob(job(REGIONS), version, checkIndex, membership(rolloutId), 0);
    }

    private static RolloutMembership membership(String rolloutId) {
        return new RolloutMembership(rolloutId, "amsterdam", REGIONS, 1, OnFailure.DEFAULT, 1, 600_000, 0);
    }

    private static Command.MoveRollout move(RolloutVerb verb, String fromRegion) {
        return new Command.MoveRollout(verb, "tokyo-9-1", APP, 0, StatusReason.PEER, fromRegion);
    }

    private static RolloutIntent.Move movement(long requestId, String region, RolloutVerb verb) {
        return new RolloutIntent.Move(requestId, region, verb, "amsterdam-4-1", APP, 0, StatusReason.NONE);
    }

    private static Job job(List<String> regions) {
        Task task = Task.of("server", "exec", 100, 64);
        TaskGroup group =
                TaskGroup.of("web", 1, task).withUpdate(Update.DEFAULT).withDiskMb(100);
        List<Multiregion.RegionSpec> specs = regions.stream()
                .map(name -> new Multiregion.RegionSpec(name, 1, List.of(), new TreeMap<>()))
                .toList();
        return Job.of("app", group).withKey(APP).withMultiregion(new Multiregion(1, OnFailure.DEFAULT, specs));
    }
}
