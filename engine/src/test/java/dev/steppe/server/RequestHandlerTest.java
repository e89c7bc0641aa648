package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RequestHandlerTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path directory;

    private RegionServer server;

    @BeforeEach
    void open() throws Exception {
        server = ServerFixture.server(directory, ThreadLayout.INVOKED, ServerWorld.real());
        answer(new GatewayMessage.Propose(1, new Command.RegisterNodes(List.of(ServerFixture.node("n1")))), true);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Answer answer(Ask request, boolean remote) {
        CompletableFuture<Answer> response = new CompletableFuture<>();
        assertTrue(ServerFixture.postOnceLed(server, new LeaderMessage.Request(request, remote, response::complete)));
        ServerFixture.driveUntil(server::doWork, response::isDone);
        return response.join();
    }

    /** Runs until the job is placed and nothing more is written about it. */
    private void settle() {
        while (server.view().allocationsOfJob(KEY).isEmpty()
                || server.view().evaluationsOfJob(KEY).stream()
                        .anyMatch(evaluation -> !evaluation.status().isTerminal())) {
            server.doWork();
        }
    }

    private void refuses(Ask request, boolean remote, String message) {
        long hashBefore = server.view().stateHash();
        GatewayMessage.Refused refused = assertInstanceOf(GatewayMessage.Refused.class, answer(request, remote));
        assertEquals(request.requestId(), refused.requestId());
        assertTrue(refused.sentence().contains(message), refused.sentence());
        // Not the index: a server that was not driven for a while is elected again, which takes an entry.
        assertEquals(hashBefore, server.view().stateHash(), "nothing was changed");
    }

    @Test
    void refusesAJobThatCouldRunNowhere() {
        Constraint typo = new Constraint("${node.datacentre}", "=", "dc1");
        Job job = ServerFixture.job(KEY, 1).withConstraints(List.of(typo));
        refuses(new GatewayMessage.Submit(2, job, Command.ANY_INDEX, 0), false, "write ${node.datacenter}");
    }

    @Test
    void answersHeartbeatsWithTheTimeOfTheNext() throws Exception {
        assertEquals(
                new GatewayMessage.Renewed(3, 0, List.of("n7")),
                answer(new GatewayMessage.Renew(3, List.of("n1", "n7")), true),
                "nodes never time out here");
        server.close();
        server = ServerFixture.server(directory, ThreadLayout.INVOKED, ServerWorld.real(), 1, 10_000);
        GatewayMessage.Renewed renewed = assertInstanceOf(
                GatewayMessage.Renewed.class, answer(new GatewayMessage.Renew(4, List.of("n1")), true));
        assertTrue(renewed.ttlMs() >= 10_000 && renewed.ttlMs() < 20_000, renewed::toString);
        assertEquals(10_000, server.heartbeatTtlMs());
    }

    /** Jobs share entries; nobody can tell, except by the indexes. */
    @Test
    void takesJobsTogetherThatArriveTogether() {
        long before = server.view().index();
        List<CompletableFuture<Answer>> responses = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            Job job = ServerFixture.job(JobKey.of("job-" + i), i == 7 ? 100_000 : 1);
            responses.add(post(new GatewayMessage.Submit(i, job, i == 8 ? 5 : Command.ANY_INDEX, 0)));
        }
        JobKey first = JobKey.of("job-0");
        responses.add(post(
                new GatewayMessage.Submit(60, ServerFixture.job(first, 2).withPriority(70), Command.ANY_INDEX, 0)));
        responses.add(post(new GatewayMessage.Propose(61, new Command.StopJob(JobKey.of("job-59")))));
        ServerFixture.driveUntil(server::doWork, () -> responses.stream().allMatch(CompletableFuture::isDone));
        for (int i = 0; i < responses.size(); i++) {
            Class<? extends Answer> expected =
                    i == 7 || i == 8 ? GatewayMessage.Refused.class : GatewayMessage.Accepted.class;
            assertEquals(i, assertInstanceOf(expected, responses.get(i).join()).requestId());
        }
        assertEquals(1, server.view().job(first).version());
        assertTrue(server.view().job(JobKey.of("job-59")).stopped(), "it was stopped after it was submitted");
        assertTrue(
                server.view().index() - before < 50,
                "60 jobs took " + (server.view().index() - before) + " entries");
    }

    private CompletableFuture<Answer> post(Ask request) {
        CompletableFuture<Answer> response = new CompletableFuture<>();
        assertTrue(ServerFixture.postOnceLed(server, new LeaderMessage.Request(request, false, response::complete)));
        return response;
    }

    @Test
    void refusesCommandsThatAreNotForClients() {
        for (Command command : List.of(
                new Command.Submit(ServerFixture.job(KEY, 1), Command.ANY_INDEX, 0),
                new Command.CreateEvaluations(List.of()),
                new Command.CommitPlans(1, List.of()),
                new Command.ConcludeEvaluations(1, List.of()),
                new Command.FailDeployment(1, StatusReason.OPERATOR, ""),
                new Command.RefreshStall("r", KEY),
                new Command.MoveRollout(RolloutVerb.RUN, "r", KEY, 1, StatusReason.NONE, "eu"))) {
            refuses(new GatewayMessage.Propose(7, command), false, "a client may not propose");
            refuses(new GatewayMessage.Propose(7, command), true, "a client may not propose");
        }
    }

    @Test
    void letsOnlyTheEmbedderSetANodeDown() {
        Ask down = new GatewayMessage.Propose(8, new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        refuses(down, true, "a client may not propose SetNodeStatus");
        assertInstanceOf(GatewayMessage.Accepted.class, answer(down, false));
        assertEquals(NodeStatus.DOWN, server.view().node("n1").status());
    }

    @Test
    void deletesEvaluationsOnlyWhileNothingIsPlanned() {
        answer(new GatewayMessage.Submit(40, ServerFixture.job(KEY, 1), Command.ANY_INDEX, 0), false);
        settle();
        long placing = server.view().evaluationsOfJob(KEY).get(0).id();
        Ask used = new GatewayMessage.DeleteEvaluations(41, List.of(placing));
        refuses(used, true, "a client may not send DeleteEvaluations");
        refuses(used, false, "only while planning is paused");
        SchedulerConfig defaults = server.view().config();
        SchedulerConfig paused = new SchedulerConfig(
                defaults.algorithm(),
                defaults.preemption(),
                defaults.memoryOversubscription(),
                defaults.rejectsJobs(),
                true);
        answer(new GatewayMessage.Propose(42, new Command.SetSchedulerConfig(paused)), false);
        refuses(used, false, "evaluation " + placing + " placed allocations that still exist");

        JobKey other = JobKey.of("other");
        answer(new GatewayMessage.Submit(43, ServerFixture.job(other, 1), Command.ANY_INDEX, 0), false);
        long open = server.view().evaluationsOfJob(other).get(0).id();
        refuses(new GatewayMessage.DeleteEvaluations(44, List.of(open, placing)), false, "still exist");
        refuses(new GatewayMessage.DeleteEvaluations(45, List.of(open, 999_999L)), false, "999999 does not exist");
        assertInstanceOf(
                GatewayMessage.Accepted.class, answer(new GatewayMessage.DeleteEvaluations(46, List.of(open)), false));
        assertEquals(List.of(), server.view().evaluationsOfJob(other));
        answer(new GatewayMessage.Propose(47, new Command.SetSchedulerConfig(defaults)), false);
        answer(new GatewayMessage.Propose(48, new Command.EvaluateJob(other, false)), false);
        while (server.view().allocationsOfJob(other).isEmpty()) { // The deleted evaluation holds its job no more.
            server.doWork();
        }
    }

    @Test
    void namesTheServersOfTheRegionToAClient() {
        Answer servers = answer(new GatewayMessage.FindServers(50), true);
        assertEquals(new GatewayMessage.Servers(50, 1, List.of()), servers, "this one has no address");
    }

    @Test
    void refusesToChangeWhatDoesNotExist() {
        Ask down = new GatewayMessage.Propose(30, new Command.SetNodeStatus(List.of("n1", "n8"), NodeStatus.DOWN));
        refuses(down, false, "node n8 does not exist; nothing was changed");
        Ask close = new GatewayMessage.Propose(
                31, new Command.SetEligibility(List.of("n8", "n9"), NodeRow.Eligibility.INELIGIBLE));
        refuses(close, false, "node n8 and 1 more do not exist; nothing was changed");
        AllocationId id = AllocationId.of(1, 1, 0);
        Ask stop = new GatewayMessage.Propose(
                32, new Command.MarkAllocations(List.of(id), History.Transition.NONE, Evaluation.Trigger.ALLOC_STOP));
        refuses(stop, false, "allocation " + id + " does not exist; nothing was changed");
    }

    @Test
    void refusesToSteerWhatIsNotThereOrNotARollout() {
        refuses(new GatewayMessage.Steer(9, KEY, RolloutVerb.FAIL), true, "has no open deployment in region local");
        answer(new GatewayMessage.Submit(10, ServerFixture.job(KEY, 2), Command.ANY_INDEX, 0), true);
        settle();
        refuses(new GatewayMessage.Steer(11, KEY, RolloutVerb.UNBLOCK), true, "not UNBLOCK");
        refuses(new GatewayMessage.Steer(12, KEY, RolloutVerb.RUN), true, "not RUN");
        assertInstanceOf(
                GatewayMessage.Accepted.class, answer(new GatewayMessage.Steer(13, KEY, RolloutVerb.FAIL), true));
    }

    @Test
    void tellsEachAllocationOnceHoweverOftenItsNodeIsNamed() {
        answer(new GatewayMessage.Submit(14, ServerFixture.job(KEY, 3), Command.ANY_INDEX, 0), true);
        settle();
        GatewayMessage.Assigned assigned = assertInstanceOf(
                GatewayMessage.Assigned.class,
                answer(new GatewayMessage.Sync(15, Collections.nCopies(10_000, "n1")), true));
        assertEquals(3, assigned.assignments().size());
        refuses(new GatewayMessage.Sync(16, Collections.nCopies(10_001, "n1")), true, "10001 nodes in one request");
    }

    @Test
    void tellsClientsWhichPortsTheyWereGiven() {
        NetworkAsk network = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 8_080, 80, "", false)));
        TaskGroup group = ServerFixture.job(KEY, 1).groups().get(0);
        GroupNeeds needs = new GroupNeeds(network, List.of(), false, false);
        Job job = Job.of(KEY.id(), group.with(group.preferences(), group.policies(), needs));
        answer(new GatewayMessage.Submit(20, job, Command.ANY_INDEX, 0), true);
        ServerFixture.driveUntil(
                server::doWork, () -> !server.view().allocationsOfJob(KEY).isEmpty());
        GatewayMessage.Assigned assigned = assertInstanceOf(
                GatewayMessage.Assigned.class, answer(new GatewayMessage.Sync(21, List.of("n1")), true));
        Held.Port port = assigned.assignments().get(0).held().ports().get(0);
        assertEquals("http 8080 to 80", port.label() + " " + port.number() + " to " + port.to());
    }

    @Test
    void assignsAStaticPortAgainOnceItsLastUserHasEnded() {
        AllocationId first = assignPort("a", 30);
        report(31, first, ClientStatus.RUNNING);
        assertEquals(List.of(), assigned(32, submitPort("b", 33)));
        report(34, first, ClientStatus.COMPLETE);
        assertEquals(1, assigned(35, server.view()).size());
    }

    @Test
    void tellsAWaitingClientOfAPortThatHasBecomeFree() {
        AllocationId first = assignPort("a", 30);
        GatewayMessage.Assigned known =
                assertInstanceOf(GatewayMessage.Assigned.class, answer(new GatewayMessage.Watch(50, "n1", 0), true));
        report(31, first, ClientStatus.RUNNING);
        submitPort("b", 33);
        GatewayMessage.AssignmentChanges stopped = changes(51, known.index());
        assertEquals(List.of(first), stopped.endedIds());
        assertEquals(List.of(), stopped.assignments());
        report(34, first, ClientStatus.COMPLETE);
        assertEquals(1, changes(52, stopped.index()).assignments().size());
    }

    private GatewayMessage.AssignmentChanges changes(long requestId, long sinceIndex) {
        return assertInstanceOf(
                GatewayMessage.AssignmentChanges.class,
                answer(new GatewayMessage.Watch(requestId, "n1", sinceIndex), true));
    }

    @Test
    void putsReportsThatComeTogetherIntoOneEntry() {
        List<CompletableFuture<Answer>> responses = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Answer> response = new CompletableFuture<>();
            responses.add(response);
            Command report = Command.Report.of(i == 0 ? "n9" : "n1", List.of());
            Ask request = new GatewayMessage.Propose(i, report);
            assertTrue(ServerFixture.postOnceLed(server, new LeaderMessage.Request(request, true, response::complete)));
        }
        ServerFixture.driveUntil(server::doWork, () -> responses.stream().allMatch(CompletableFuture::isDone));
        assertEquals(
                new GatewayMessage.Refused(0, "node n9 does not exist"),
                responses.remove(0).join());
        Set<Long> indexes = new TreeSet<>();
        responses.forEach(response -> indexes.add(
                assertInstanceOf(GatewayMessage.Accepted.class, response.join()).index()));
        assertEquals(1, indexes.size(), indexes.toString());
    }

    private AllocationId assignPort(String release, long requestId) {
        return assigned(requestId, submitPort(release, requestId + 100)).get(0);
    }

    /** Submits a version with port 8080, and waits until its allocation is placed. */
    private StateView submitPort(String release, long requestId) {
        NetworkAsk request = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 8080, 80, "", false)));
        Task task = Task.of("web", "exec", 100, 100).withEnv(new TreeMap<>(Map.of("RELEASE", release)));
        TaskGroup group = TaskGroup.of("web", 1, task).withUpdate(Update.NONE);
        Job job = Job.of(
                "hello",
                group.with(group.preferences(), group.policies(), new GroupNeeds(request, List.of(), false, false)));
        GatewayMessage.Accepted accepted = assertInstanceOf(
                GatewayMessage.Accepted.class, answer(new GatewayMessage.Submit(requestId, job, -1, 0), true));
        while (server.view().allocationsOfJob(KEY).stream()
                .noneMatch(row -> !row.isTerminal() && row.origin().jobVersion() == accepted.version())) {
            server.doWork();
        }
        return server.view();
    }

    private List<AllocationId> assigned(long requestId, StateView since) {
        GatewayMessage.Assigned assigned = assertInstanceOf(
                GatewayMessage.Assigned.class, answer(new GatewayMessage.Sync(requestId, List.of("n1")), true));
        assertTrue(assigned.index() >= since.index());
        return assigned.assignments().stream()
                .map(GatewayMessage.Assignment::id)
                .toList();
    }

    private void report(long requestId, AllocationId id, ClientStatus client) {
        Command report = Command.Report.of("n1", List.of(new ReportItem(id, client, Health.HEALTHY)));
        assertInstanceOf(GatewayMessage.Accepted.class, answer(new GatewayMessage.Propose(requestId, report), true));
    }

    @Test
    void refusesHeartbeatsOfNodesThatAreNotRegistered() {
        assertInstanceOf(GatewayMessage.Accepted.class, answer(new GatewayMessage.Beat(22, List.of("n1")), true));
        refuses(new GatewayMessage.Beat(23, List.of("n1", "n7")), true, "node n7 is not registered; register it again");
        refuses(
                new GatewayMessage.Beat(24, List.of("n7", "n1", "n8", "n9")),
                true,
                "node n7 and 2 more are not registered; register them again");
    }

    @Test
    void acceptsTheHeartbeatOfANodeWhoseRegistrationIsOnItsWay() {
        Ask register = new GatewayMessage.Propose(25, new Command.RegisterNodes(List.of(ServerFixture.node("n2"))));
        CompletableFuture<Answer> registered = new CompletableFuture<>();
        CompletableFuture<Answer> heard = new CompletableFuture<>();
        assertTrue(server.post(new LeaderMessage.Request(register, true, registered::complete)));
        Ask beat = new GatewayMessage.Beat(26, List.of("n2"));
        assertTrue(server.post(new LeaderMessage.Request(beat, true, heard::complete)));
        ServerFixture.driveUntil(server::doWork, registered::isDone);
        assertInstanceOf(GatewayMessage.Accepted.class, heard.join());
        assertInstanceOf(GatewayMessage.Accepted.class, answer(new GatewayMessage.Beat(27, List.of("n2")), true));
    }

    @Test
    void saysWhoLeadsWhileThisServerDoesNot() throws Exception {
        try (RegionServer fresh =
                ServerFixture.server(directory.resolve("other"), ThreadLayout.INVOKED, ServerWorld.real())) {
            CompletableFuture<Answer> response = new CompletableFuture<>();
            assertTrue(fresh.ask(new GatewayMessage.Beat(17, List.of("n1")), response::complete));
            fresh.doWork();
            assertEquals(new GatewayMessage.NotLeader(17, -1), response.join());
        }
    }

    @Test
    void acceptsAndPlacesNothingWithoutPlanners() throws Exception {
        try (RegionServer idle =
                ServerFixture.server(directory.resolve("idle"), ThreadLayout.INVOKED, ServerWorld.real(), 0, 0)) {
            CompletableFuture<Answer> response = new CompletableFuture<>();
            Ask submit = new GatewayMessage.Submit(18, ServerFixture.job(KEY, 1), Command.ANY_INDEX, 0);
            CompletableFuture<Answer> registered = new CompletableFuture<>();
            Ask register = new GatewayMessage.Propose(19, new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
            assertTrue(
                    ServerFixture.postOnceLed(idle, new LeaderMessage.Request(register, true, registered::complete)));
            assertTrue(ServerFixture.postOnceLed(idle, new LeaderMessage.Request(submit, true, response::complete)));
            for (int round = 0; round < 10_000 || !response.isDone(); round++) {
                idle.doWork();
            }
            assertInstanceOf(GatewayMessage.Accepted.class, response.join());
            assertEquals(List.of(), idle.view().allocationsOfJob(KEY));
        }
    }

    private Answer answer(Ask request, long clientId) {
        CompletableFuture<Answer> response = new CompletableFuture<>();
        assertTrue(ServerFixture.postOnceLed(
                server, new LeaderMessage.Request(request, true, clientId, response::complete)));
        ServerFixture.driveUntil(server::doWork, response::isDone);
        return response.join();
    }

    @Test
    void aNodeThatNamesItsClientBelongsToItsCertificate() {
        Node plain = ServerFixture.node("owned");
        Node owned = plain.toBuilder()
                .attributes(new TreeMap<>(Map.of(Node.CLIENT_ATTRIBUTE, "7")))
                .build();
        Ask register = new GatewayMessage.Propose(1, new Command.RegisterNodes(List.of(owned)));
        Ask free = new GatewayMessage.Propose(2, new Command.RegisterNodes(List.of(plain)));
        assertInstanceOf(GatewayMessage.Refused.class, answer(register, 8), "not even before it is registered");
        assertInstanceOf(GatewayMessage.Accepted.class, answer(register, 7));
        Ask report = new GatewayMessage.Propose(3, Command.Report.of("owned", List.of()));
        Ask watch = new GatewayMessage.Watch(4, "owned", 0);
        Ask renew = new GatewayMessage.Renew(5, List.of("n1", "owned"));
        for (Ask request : List.of(register, report, watch, renew, free)) {
            assertInstanceOf(GatewayMessage.Refused.class, answer(request, 8), request.toString());
            assertTrue(!(answer(request, 0) instanceof GatewayMessage.Refused), "without certificates: " + request);
        }
        Ask open = new GatewayMessage.Renew(6, List.of("n1"));
        assertInstanceOf(GatewayMessage.Renewed.class, answer(open, 8), "it names no client");
    }

    @Test
    void clientsWriteTheStatesOfTheirTasksAndNoOtherValues() {
        answer(new GatewayMessage.Submit(1, ServerFixture.job(KEY, 1), -1, 0), true);
        settle();
        AllocationId id = server.view().allocationsOfJob(KEY).get(0).id();
        AllocationId unknown = new AllocationId(9, 9);
        Opaque value = Opaque.of("{}");
        assertInstanceOf(GatewayMessage.Accepted.class, answer(writing(TaskStateKeys.of(id), value), true));
        assertEquals(value, server.view().taskStates(id).states().json());
        refuses(writing("namespace/web", value), true, "a client may not propose WriteKeyValues");
        refuses(writing(TaskStateKeys.of(unknown), value), true, "a client may not propose WriteKeyValues");
        Opaque tooLong = Opaque.of("x".repeat(TaskStateKeys.VALUE_MAX_BYTES + 1));
        refuses(writing(TaskStateKeys.of(id), tooLong), true, "a client may not propose WriteKeyValues");
    }

    private static Ask writing(String key, Opaque value) {
        return new GatewayMessage.Propose(
                2,
                new Command.WriteKeyValues(List.of(Command.WriteKeyValues.Write.put(key, value, Command.ANY_INDEX))));
    }
}
