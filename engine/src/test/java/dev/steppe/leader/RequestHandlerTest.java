package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.access.Principal;
import dev.steppe.api.AllocationReport;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.CommandRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.AllocationStates;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.Beat;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.DeleteEvaluations;
import dev.steppe.gateway.GatewayMessage.Disks;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Predecessors;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.ReadAllocationStates;
import dev.steppe.gateway.GatewayMessage.ReadDisks;
import dev.steppe.gateway.GatewayMessage.ReadPredecessors;
import dev.steppe.gateway.GatewayMessage.ReadShutdown;
import dev.steppe.gateway.GatewayMessage.ReadSpec;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Renew;
import dev.steppe.gateway.GatewayMessage.Renewed;
import dev.steppe.gateway.GatewayMessage.Shutdown;
import dev.steppe.gateway.GatewayMessage.Spec;
import dev.steppe.gateway.GatewayMessage.Steer;
import dev.steppe.gateway.GatewayMessage.StopEverywhere;
import dev.steppe.gateway.GatewayMessage.Submit;
import dev.steppe.gateway.GatewayMessage.SubmitRollout;
import dev.steppe.gateway.GatewayMessage.Sync;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.gateway.GatewayMessage.WithToken;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.metrics.StateUsage;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.server.ServerFixture;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader whose planning is paused, so that its log has only the commands of requests. */
final class RequestHandlerTest {
    private static final JobKey WEB = JobKey.of("web");
    private static final Job JOB = ServerFixture.job(WEB, 1);
    private static final Opaque SOURCE = Opaque.of("job {}");
    private static final Command REGISTER = new Command.RegisterNodes(List.of(ServerFixture.node("n2")));
    private static final Command.DeregisterJob STOP = new Command.DeregisterJob(WEB, false, 0, false);
    private static final int RESULT_BYTES = 40_000;

    private ManualLog log;
    private ManualServer server;

    @BeforeEach
    void open() {
        open(ApplyRule.NEWEST_LEVEL);
    }

    private void open(int level) {
        log = ManualLog.withNode(level);
        log.pausePlanning(true);
        server = new ManualServer(log).lead();
    }

    @Test
    void acceptsTheHeartbeatsOfANodeWhileItsRegistrationIsPending() {
        Answer unknown = new Refused(7, CommandRules.notRegistered(List.of("n2")));
        assertEquals(unknown, server.ask(new Beat(7, List.of("n1", "n2"))));
        assertEquals(new Renewed(7, 0, List.of("n2")), server.ask(new Renew(7, List.of("n1", "n2"))));

        server.post(new Propose(6, REGISTER));
        server.post(new Beat(7, List.of("n2")));
        server.work();
        assertTrue(server.agents.pendingRegistrations().has("n2"));
        log.decline();
        server.post(new Beat(7, List.of("n2")));
        server.work();

        assertEquals(List.of(new Accepted(7, 0, -1), new NotLeader(6, -1), unknown), server.responses);
    }

    @Test
    void servesTheReadsOfClientsFromItsView() {
        AllocationId id = log.place(JOB).get(0).id();

        assertEquals(
                id,
                ((Assigned) server.ask(new Sync(7, List.of("n1"))))
                        .assignments()
                        .get(0)
                        .id());
        assertEquals(
                id,
                ((AllocationStates) server.ask(new ReadAllocationStates(7, "n1")))
                        .states()
                        .get(0)
                        .id());
        assertEquals(new Shutdown(7, false), server.ask(new ReadShutdown(7, id)));
        assertEquals(new Predecessors(7, List.of()), server.ask(new ReadPredecessors(7, id)));
        assertEquals(new Disks(7, List.of(), List.of(), 0), server.ask(new ReadDisks(7, "n1", List.of(id))));
        assertEquals(JOB, ((Spec) server.ask(new ReadSpec(7, id))).job());
    }

    @ParameterizedTest
    @CsvSource({"0, Submit Submit", "1, Submit*2", "2, Submit*2+source"})
    void putsSubmissionsTogetherAsFarAsTheLevelAllows(int level, String entries) {
        open(level);
        server.post(new Submit(1, JOB, Command.ANY_INDEX, 0, SOURCE));
        server.post(new Submit(2, ServerFixture.job(JobKey.of("db"), 1), Command.ANY_INDEX, 0));

        assertEquals(level == 0 ? 2 : 4, server.leader.doWork());

        assertEquals(entries, entries());
    }

    @ParameterizedTest
    @CsvSource({"0, Submit+source", "1, Submit"})
    void dropsASourceThatHasNoRoomInTheEntry(int excessBytes, String entries) {
        int jobBytes = new CommandCodec()
                .encode(new Command.Submit(JOB, Command.ANY_INDEX, 0), new ExpandableArrayBuffer(), 0);
        Opaque source = Opaque.of(new byte[ManualServer.ENTRY_MAX_BYTES - jobBytes - 1_024 + excessBytes]);

        server.post(new Submit(7, JOB, Command.ANY_INDEX, 0, source));

        assertEquals(entries, entries());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void stagesASourceOnlyIfThatHasRoomBesideThreeCopiesOfTheJob(int excessBytes, boolean isStaged) {
        Job job = ServerFixture.twoRegionJob(WEB);
        int jobBytes = new CommandCodec()
                .encode(new Command.Submit(job, Command.ANY_INDEX, 0), new ExpandableArrayBuffer(), 0);
        server.ask(new Submit(
                7,
                job,
                Command.ANY_INDEX,
                0,
                Opaque.of(new byte[ManualServer.ENTRY_MAX_BYTES - 3 * jobBytes - 1_024 + excessBytes])));
        server.watcher.intents.offer(new RolloutIntent.Look(1, WEB, "", List.of("local")));
        server.work();
        log.reads.remove().onReadable(1);
        var membership =
                new RolloutMembership("local-1-1", "local", List.of("local", "other"), 1, OnFailure.DEFAULT, 1, 1, 0);

        server.watcher.intents.offer(new RolloutIntent.Stage(2, "local", job, 0, Command.ANY_INDEX, membership, 0));

        assertEquals(isStaged ? "StageJob+source" : "StageJob", entries());
    }

    @Test
    void keepsTheOrderOfJobsAndOtherCommands() {
        server.post(new Submit(1, JOB, Command.ANY_INDEX, 0));
        server.post(new Propose(2, new Command.StopJob(WEB)));

        assertEquals("Submit StopJob", entries());
    }

    @Test
    void refusesInvalidRequestsWithoutAnEntry() {
        Job invalid = ServerFixture.twoRegionJob(WEB).withPriority(-1);
        JobKey endless = JobKey.of("x".repeat(70_000));

        assertInstanceOf(Refused.class, server.ask(new Submit(7, JOB.withPriority(-1), Command.ANY_INDEX, 0)));
        assertInstanceOf(Refused.class, server.ask(new SubmitRollout(7, invalid, new TreeMap<>(), false, 0)));
        assertInstanceOf(Refused.class, server.propose(new Command.StopJob(endless)));
        assertInstanceOf(
                Refused.class,
                server.ask(new StopEverywhere(7, new Command.DeregisterJob(endless, false, 0, false), 0)));
        assertInstanceOf(Refused.class, server.ask(Principal.LOCAL_CLIENT, new Propose(7, report("n".repeat(70_000)))));

        assertEquals(List.of(), log.takeCommitted());
    }

    @Test
    void refusesACommandThatIsTooLongForAnEntry() {
        Write large = Write.put("a", Opaque.of(new byte[ManualServer.ENTRY_MAX_BYTES]), 0);

        assertInstanceOf(Refused.class, server.propose(new Command.WriteKeyValues(List.of(large))));
        assertEquals(List.of(), log.takeCommitted());
    }

    @Test
    void refusesWhatItsLevelCannotStore() {
        open(1);
        Job later = JOB.withType(JobType.BATCH).afterSuccessOf("first");

        assertEquals(
                new Refused(7, Refusal.of(RefusalCode.LEVEL_TOO_LOW, "record a stop for other regions")),
                server.ask(new StopEverywhere(7, STOP, 0)));
        assertInstanceOf(Refused.class, server.ask(new Submit(7, later, Command.ANY_INDEX, 0)));
        assertEquals(List.of(), log.takeCommitted());
    }

    @Test
    void refusesNewWorkBeyondTheBudget() {
        server.leader.limitState(1);
        Command variable = new Command.WriteKeyValues(List.of(Write.put("a", SOURCE, 0)));

        assertEquals(RefusalCode.STATE_FULL, code(server.ask(new Submit(7, JOB, Command.ANY_INDEX, 0))));
        assertEquals(RefusalCode.STATE_FULL, code(server.propose(variable)));

        assertEquals(List.of(), log.takeCommitted());
        assertEquals(new StateUsage(log.view().sizeBytes(), 1, 1), server.meter.stateUsage());
    }

    /** The state has no history. The first end is about to become history, and so may make room for the second. */
    @Test
    void postponesAResultOnlyWhileAnEndInFlightTakesItsRoom() {
        log.write(new Command.OpenSession("n1", "session", log.view().index(), List.of()));
        ReportItem first = successOfNewTask("first");
        ReportItem second = successOfNewTask("second");
        for (int i = 0; i < 8; i++) {
            log.write(Write.put("ballast-" + i, Opaque.of(new byte[256 << 10]), 0));
        }
        server.settle();
        // Results may exceed a small budget by 1 MiB, so one and a half of them have room.
        server.leader.limitState(log.view().sizeBytes() + RESULT_BYTES * 3 / 2 - (1 << 20));

        server.post(new Propose(1, callWith(first)));
        server.post(new Propose(2, callWith(second)));
        server.work();

        assertEquals(List.of(new Busy(2)), ManualLog.take(server.responses));
        assertInstanceOf(Accepted.class, server.response());
        assertTrue(log.view().allocation(first.id()).hasSucceeded());
        assertFalse(log.view().allocation(second.id()).isTerminal());

        server.leader.limitState(1);
        assertInstanceOf(Accepted.class, server.propose(callWith(second)));
        assertTrue(log.view().reportMessage(second.id()).startsWith("the state has no room for its result"));
    }

    private ReportItem successOfNewTask(String id) {
        Job job = Job.batch(id, TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)));
        Job task = job.withSettings(job.settings().with(SpecSettings.HANDLER, "render"));
        return ReportItem.ended(log.place(task).getFirst().id(), Allocation.Outcome.SUCCEEDED)
                .with(ReportItem.RESULT, Opaque.of(new byte[RESULT_BYTES]));
    }

    private Command callWith(ReportItem end) {
        return new Command.SyncSession("session", log.view().index(), new NodeReport("n1", List.of(end)), List.of());
    }

    @Test
    void refusesACloneOfARegisteredNode() {
        Function<String, Command> instance =
                name -> new Command.RegisterNodes(List.of(ServerFixture.node("n2").toBuilder()
                        .attributes(new TreeMap<>(Map.of(Node.INSTANCE_ATTRIBUTE, name)))
                        .build()));

        assertInstanceOf(Accepted.class, server.propose(instance.apply("original")));
        assertEquals(RefusalCode.NODE_ID_IN_USE, code(server.propose(instance.apply("copy"))));
    }

    @Test
    void checksATokenBeforeAnythingElse() {
        String id = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
        String hash = Secrets.hash("secret");
        log.enforce();
        log.write(AclTables.TOKENS.put(
                id, new AclToken(id, hash, AclToken.Spec.management("").global(), 0, 0), 0));
        var stop = new StopEverywhere(7, STOP, 0);

        assertEquals(RefusalCode.PERMISSION_DENIED, code(server.ask(new WithToken("", stop))));
        assertInstanceOf(Accepted.class, server.ask(new WithToken(hash, stop)));

        assertEquals(hash, ((RegionMessage.JobRequest) server.regions.sent.get(0)).tokenHash());
    }

    @Test
    void putsTheReportsThatArriveDuringACommitIntoOneEntry() {
        log.register("n2", "n3");
        server.post(new Propose(1, report("n1")));
        assertEquals(4, server.leader.doWork(), "with the view of the nodes, as appended and as committed");
        server.post(new Propose(2, report("n2")));
        server.post(new Propose(3, report("n3")));
        assertEquals(List.of(1), nodeCounts());
        log.commit();
        assertEquals(List.of(2), nodeCounts());

        log.write(new Command.SetNodeStatus(List.of("n3"), NodeStatus.DOWN));
        log.write(new Command.PurgeNode("n3"));
        server.settle();

        assertEquals(new Accepted(2, log.view().index(), -1), server.responses.get(1));
        assertEquals(new Refused(3, Refusal.of(RefusalCode.NODE_NOT_FOUND, "n3")), server.responses.get(2));
    }

    @Test
    void givesEachReportItsOwnEntryAtLevelZero() {
        open(0);
        List.of(1, 2).forEach(id -> server.post(new Propose(id, report("n1"))));

        assertEquals(4, server.leader.doWork());
        assertEquals("Report Report", entries());
    }

    @Test
    void putsOnlyAsManyReportsTogetherAsFitIntoHalfAnEntry() {
        log.register("n".repeat(64));
        ReportItem row =
                new ReportItem(new AllocationId(1, 1), Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN);
        // A report counts as 64 bytes, 64 more for each row, and 3 for each character of its node.
        Command quarter = Command.Report.of("n".repeat(64), Collections.nCopies(4_092, row));
        List.of(quarter, quarter, report("n1")).forEach(command -> server.post(new Propose(7, command)));
        server.work();

        assertEquals(2, ((Command.Report) log.open().get(0)).nodes().size());
    }

    @Test
    void goesOnWithReportsAndTaskStatesAfterALoss() {
        Command states = new Command.WriteKeyValues(
                List.of(Write.put(TaskStateKeys.of(new AllocationId(1, 1)), Opaque.of("{}"), Command.ANY_INDEX)));
        for (Command command : List.of(report("n1"), states)) {
            server.post(new Propose(1, command));
            assertEquals(2, server.leader.doWork());
            server.post(new Propose(2, command));
            server.work();
            assertEquals(1, log.open().size());
            log.loseTrack();
            server.settle();

            assertEquals(
                    List.of(
                            new Unknown(1, "no majority"),
                            new Accepted(2, log.view().index(), -1)),
                    ManualLog.take(server.responses));
        }
    }

    @Test
    void givesAReportWithAMessageItsOwnEntryAtLevel3AndKeepsTheOrder() {
        open(3);
        List<Command> requests = List.of(report("n1"), withMessage("up"), report("n1"), report("n1"));
        requests.forEach(command -> server.post(new Propose(7, command)));
        server.settle();

        NodeReport plain = report("n1").nodes().get(0);
        assertEquals(
                List.of(report("n1"), withMessage("up"), Command.Report.batch(List.of(plain, plain))),
                log.takeCommitted());
    }

    @Test
    void refusesAMessageBelowLevel3AndABatchAtAnyLevel() {
        assertEquals(
                "the command cannot be read: only the leader collects reports; send one for each node",
                ((GatewayMessage.Refused) server.ask(
                                new Propose(1, Command.Report.batch(report("n1").nodes()))))
                        .sentence());
        open(2);
        assertEquals(
                new Refused(2, Refusal.of(RefusalCode.LEVEL_TOO_LOW, "keep the messages of reports")),
                server.ask(new Propose(2, withMessage("up"))));
    }

    private static Command withMessage(String message) {
        ReportItem item = ReportItem.ended(new AllocationId(1, 1), Allocation.Outcome.FAILED);
        return Command.Report.of("n1", List.of(item.withMessage(message)));
    }

    /** The number of nodes in each open entry. */
    private List<Integer> nodeCounts() {
        server.work();
        return log.open().stream()
                .map(command -> ((Command.Report) command).nodes().size())
                .toList();
    }

    @Test
    void refusesAMessageThatIsLongerThanAWorkersMayBe() {
        String longest = "x".repeat(AllocationReport.MESSAGE_MAX_CHARS);
        var tooLong = new Propose(2, withMessage(longest + "x"));
        assertEquals(
                "a message has 4097 characters; it may have at most 4096",
                ((GatewayMessage.Refused) server.ask(tooLong)).sentence());

        server.post(new Propose(1, withMessage(longest)));
        assertEquals("Report", entries());
    }

    @Test
    void isBusyWhileTooManyReportsWaitButTakesHeartbeats() {
        var request = new LeaderMessage.Request(new Propose(7, report("n1")), true, server.responses::add);
        IntStream.range(0, 16_384).forEach(i -> server.leader.onRequest(request));
        assertEquals(List.of(), server.responses);

        server.leader.onRequest(request);
        server.leader.onRequest(new LeaderMessage.Request(new Beat(8, List.of("n1")), true, server.responses::add));

        assertEquals(List.of(new Busy(7), new Accepted(8, 0, -1)), server.responses);
    }

    @ParameterizedTest
    @CsvSource({"1, Dispatch Dispatch", "2, Dispatch*2"})
    void putsNamedDispatchesTogetherAsFarAsTheLevelAllows(int level, String entries) {
        open(level);
        List.of("a", "b")
                .forEach(name -> server.post(new Propose(
                        7, new Command.Dispatch(dispatch().items().get(0).named(name)))));

        assertEquals(entries, entries());
    }

    private void submitJobs(String... ids) {
        for (String id : ids) {
            log.submit(ServerFixture.job(JobKey.of(id), 1));
        }
        server.settle();
    }

    private void postStops(String... ids) {
        for (String id : ids) {
            server.post(new Propose(7, new Command.StopJob(JobKey.of(id))));
        }
    }

    private void postJob(Job job) {
        server.post(new GatewayMessage.Submit(8, job, Command.ANY_INDEX, 0, Opaque.NONE));
    }

    @ParameterizedTest
    @CsvSource({"3, StopJob StopJob", "4, StopJobs"})
    void putsStopsTogetherAsFarAsTheLevelAllows(int level, String entries) {
        open(level);
        submitJobs("a", "b");
        postStops("a", "b");

        assertEquals(entries, entries());
        server.settle();
        assertEquals(
                List.of(0L, 0L),
                server.responses.stream()
                        .map(response -> ((Accepted) response).version())
                        .toList());
    }

    @Test
    void keepsSubmissionsTogetherAcrossTheStopsOfOtherJobs() {
        submitJobs("a", "b");
        postJob(ServerFixture.job(JobKey.of("c"), 1));
        postStops("a");
        postJob(JOB);
        postStops("b", "unknown");

        assertEquals("Submit*2 StopJobs StopJob", entries());
    }

    @Test
    void letsStopsWaitForTheEntryOfEarlierStopsAlsoIfThatIsLost() {
        submitJobs("a", "b", "c");
        postStops("a");
        server.work();
        postStops("b", "c");
        assertEquals("StopJob", entries());

        log.loseTrack();
        assertEquals("StopJobs", entries());
    }

    @Test
    void keepsTheOrderOfAStopAndWhatMayDependOnIt() {
        submitJobs("web", "a");
        postJob(JOB);
        postStops("web");
        postJob(JOB);
        postStops("web", "web");
        server.post(
                new Propose(7, new Command.Dispatch(dispatch().items().get(0).named("child"))));
        postStops("a");
        postJob(Job.batch("later", JOB.groups().get(0)).afterSuccessOf("a"));

        assertEquals("Submit StopJob Submit StopJob StopJob Dispatch StopJob Submit", entries());
    }

    @Test
    void givesTheStopOfAJobWithDependenciesItsOwnEntry() {
        log.submit(Job.batch("first", JOB.groups().get(0)));
        log.submit(Job.batch("second", JOB.groups().get(0)).afterSuccessOf("first"));
        server.settle();
        postStops("first", "second");

        assertEquals("StopJob StopJob", entries());
    }

    @Test
    void givesAnUnnamedDispatchItsOwnEntry() {
        ChildRequest unnamed = dispatch().items().get(0).with(ChildRequest.PRIORITY, 60);
        List.of(unnamed.named("a"), unnamed.named("b"), unnamed)
                .forEach(child -> server.post(new Propose(7, new Command.Dispatch(child))));

        assertEquals("Dispatch*2 Dispatch", entries());
    }

    @Test
    void letsAnOperatorOnlyFailTheOpenDeploymentOfOneRegion() {
        log.place(JOB);
        long id = log.view().deploymentsOfJob(WEB).get(0).id();

        assertEquals(RefusalCode.VERB_NOT_FOR_OPERATORS, code(server.ask(new Steer(7, WEB, RolloutVerb.UNBLOCK))));
        assertEquals(RefusalCode.VERB_NOT_FOR_OPERATORS, code(server.ask(new Steer(7, WEB, RolloutVerb.DROP))));
        assertInstanceOf(Accepted.class, server.ask(new Steer(7, WEB, RolloutVerb.FAIL)));
        assertEquals(RefusalCode.NO_OPEN_DEPLOYMENT, code(server.ask(new Steer(7, WEB, RolloutVerb.FAIL))));

        assertEquals(List.of(new Command.FailDeployment(id, StatusReason.OPERATOR, "")), log.takeCommitted());
    }

    @Test
    void failsAPendingRolloutButDoesNotUnblockIt() {
        log.write(FederationTasksTest.stage(WEB));

        assertEquals(RefusalCode.NO_OPEN_DEPLOYMENT, code(server.ask(new Steer(7, WEB, RolloutVerb.UNBLOCK))));
        server.ask(new Steer(7, WEB, RolloutVerb.FAIL));

        assertEquals(
                List.of(new Command.MoveRollout(RolloutVerb.FAIL, "other-1-1", WEB, 0, StatusReason.OPERATOR, "local")),
                log.takeCommitted());
    }

    @Test
    void saysWhyARunningRolloutIsNotUnblocked() {
        log.write(FederationTasksTest.stage(WEB));
        log.write(new Command.MoveRollout(RolloutVerb.RUN, "other-1-1", WEB, 0, StatusReason.NONE, "other"));

        assertEquals(
                new Refused(7, Refusal.of(RefusalCode.ROLLOUT_NOT_MOVED, "the deployment is running")),
                server.ask(new Steer(7, WEB, RolloutVerb.UNBLOCK)));
    }

    @Test
    void cancelsAnOpenEvaluationBeforeItDeletesIt() {
        log.submit(JOB);
        Ask delete = new DeleteEvaluations(7, List.of(log.newestEvaluation(WEB).id()));
        server.post(delete);
        assertEquals("ConcludeEvaluations", entries());
        log.loseTrack();
        assertEquals(new Unknown(7, "no majority"), server.response());

        assertInstanceOf(Accepted.class, server.ask(delete));

        assertEquals("ConcludeEvaluations Collect", names(log.takeCommitted()));
        assertEquals(List.of(), log.view().evaluationsOfJob(WEB));
    }

    @Test
    void deletesAnEndedEvaluationWithOneEntry() {
        log.submit(JOB);
        List<Long> ids = List.of(log.newestEvaluation(WEB).id());
        log.write(EvaluationDeletion.cancellation(ids, 1, log.view()));

        assertInstanceOf(Accepted.class, server.ask(new DeleteEvaluations(7, ids)));

        assertEquals("Collect", names(log.takeCommitted()));
    }

    @Test
    void saysWhyItDeletesNoEvaluation() {
        log.place(JOB);
        long used = log.newestEvaluation(WEB).id();

        assertEquals(RefusalCode.EVALUATION_IN_USE, deletionRefusal(List.of(used)));
        assertEquals(RefusalCode.EVALUATION_NOT_FOUND, deletionRefusal(Collections.nCopies(8_192, 1L)));
        assertEquals(RefusalCode.TOO_MANY_EVALUATIONS, deletionRefusal(Collections.nCopies(8_193, 1L)));
        log.pausePlanning(false);
        assertEquals(RefusalCode.PLANNING_NOT_PAUSED, deletionRefusal(List.of(used)));
    }

    private RefusalCode deletionRefusal(List<Long> ids) {
        return code(server.ask(new DeleteEvaluations(7, ids)));
    }

    private static RefusalCode code(Answer response) {
        return assertInstanceOf(Refused.class, response).refusal().code();
    }

    /** The dispatch of a parameterized job, which the region then has. */
    private Command.Dispatch dispatch() {
        var rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        Job parent = Job.batch("parent", JOB.groups().get(0)).withLineage(new Lineage(null, rule, "", false));
        log.submit(parent);
        return new Command.Dispatch(parent.key(), new TreeMap<>(), Opaque.NONE, 0);
    }

    private static Command.Report report(String nodeId) {
        return Command.Report.of(nodeId, List.of());
    }

    /** The kinds of the entries that are open once the agents are idle. */
    private String entries() {
        server.work();
        return names(log.open());
    }

    private static String names(List<Command> commands) {
        return commands.stream()
                .map(command -> command.getClass().getSimpleName() + detailsOf(command))
                .collect(Collectors.joining(" "));
    }

    /** How many jobs the command has, if several, and whether it has a source. */
    private static String detailsOf(Command command) {
        if (command instanceof Command.Submit submit) {
            return (submit.items().size() > 1 ? "*" + submit.items().size() : "")
                    + (submit.items().get(0).source().lengthBytes() > 0 ? "+source" : "");
        } else if (command instanceof Command.Dispatch dispatch) {
            return dispatch.items().size() > 1 ? "*" + dispatch.items().size() : "";
        }
        return command instanceof Command.StageJob stage && stage.source().lengthBytes() > 0 ? "+source" : "";
    }
}
