package dev.steppe.agent.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.state.FeedExecutor;
import dev.steppe.client.Registration;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateTx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** From commands to the lines of a stream, on one thread. */
final class EventPublisherTest {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final JobKey WEB = JobKey.of("web");
    private static final Node NODE = Node.of("node", "dc1", new Resources(1_000, 1_000, 1_000));

    private final StateStore store = new StateStore();
    private final EventRecorder recorder = new EventRecorder("east", store.view(), BUFFER_BYTES, false, () -> 1);
    private final EngineFsm fsm = new EngineFsm(store, recorder::onView);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private Queue<Runnable> timers = tasks;
    private int encodedCount;
    private final EventPublisher publisher =
            new EventPublisher(recorder, tasks::add, (task, delayMs) -> timers.add(task), event -> {
                encodedCount++;
                return Responses.jsonBytes(event, false);
            });
    private long index;

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void commit() {
        index++;
        fsm.applied(index, index);
        runTasks();
    }

    private void apply(Command command) {
        CommandOutcome outcome = fsm.apply(new EntryPosition().at(index + 1, 1, index + 1), command);
        assertFalse(outcome instanceof CommandOutcome.Refused, outcome::toString);
        commit();
    }

    private static Command.Submit submit(String id, String note) {
        String document = """
                {"ID": "%s", "Type": "batch", "Meta": {"note": "%s"},
                 "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec"}]}]}""".formatted(id, note);
        Job job = ((JobReading.Accepted) JobDocumentReader.read(document.getBytes(StandardCharsets.UTF_8))).job();
        return new Command.Submit(job, Command.ANY_INDEX, 1);
    }

    private void submitTogether(int count, IntFunction<Command.Submit> jobs) {
        apply(new Command.Submit(IntStream.range(0, count)
                .mapToObj(i -> jobs.apply(i).items().get(0))
                .toList()));
    }

    private RecordedStream subscribe(Topic topic, long firstIndex) {
        return subscribe(topic, "*", firstIndex);
    }

    private RecordedStream subscribe(Topic topic, String key, long firstIndex) {
        RecordedStream stream = new RecordedStream();
        EventFilter filter = new EventFilter(Map.of(topic, Set.of(key)), () -> (kind, namespace) -> true);
        publisher.subscribe(filter, firstIndex, stream);
        runTasks();
        return stream;
    }

    private AllocationId place() {
        long at = index + 1;
        AllocationId id = AllocationId.of(1, at, 0);
        Allocation.Slot slot = new Allocation.Slot(WEB, "g", 0);
        Allocation.Origin origin = new Allocation.Origin(1, 0, 0);
        Resources resources = new Resources(1, 1, 1);
        StateTx tx = store.tx();
        tx.putNode(NODE, NodeStatus.READY, at);
        tx.putAllocation(
                new Allocation(id, slot, NODE.id(), origin, resources, null, 0, Allocation.Status.PENDING, at, at));
        commit();
        return id;
    }

    private static NodeReport report(AllocationId id, ClientStatus status) {
        var report = new ReportItem(id, status, Allocation.Health.UNKNOWN);
        return new NodeReport(NODE.id(), List.of(report));
    }

    @Test
    void everyVersionOfASharedEntryAndTheStopAndThePurgeHaveAnEvent() throws IOException {
        RecordedStream live = subscribe(Topic.JOB, 1);
        submitTogether(9, version -> submit("web", "v" + version)); // more than the state keeps
        apply(submit("web", "v8"));
        apply(new Command.StopJob(WEB));
        apply(new Command.PurgeJob(WEB, 0));

        List<String> expected = new ArrayList<>();
        IntStream.range(0, 9).forEach(version -> expected.add("1 JobRegistered " + version));
        expected.addAll(List.of("3 JobDeregistered 8", "4 JobDeregistered -"));
        assertEquals(expected, live.events("Version"));
        assertEquals(live.lines(), subscribe(Topic.JOB, 1).lines());
    }

    @Test
    void severalStreamsGetTheEventsOfAPauseTogether() throws IOException {
        timers = new ArrayDeque<>();
        RecordedStream first = subscribe(Topic.JOB, 1);
        apply(submit("web", "a"));
        assertEquals(1, first.events("Version").size(), "a lone stream has no pause");
        RecordedStream second = subscribe(Topic.JOB, 1);
        apply(submit("web", "b"));
        apply(submit("web", "c"));
        assertEquals(1, first.events("Version").size());

        timers.remove().run();

        assertEquals(3, first.events("Version").size());
        assertEquals(first.lines(), second.lines());
    }

    @Test
    void aTagAndAMarkOfStabilityHaveAnEvent() throws IOException {
        apply(submit("web", ""));
        apply(new Command.TagVersion(WEB, 0, "good"));
        apply(new Command.MarkVersion(WEB, 0, true));

        assertEquals(
                List.of("2 JobUpdated false", "3 JobUpdated true"),
                subscribe(Topic.JOB, 2).events("Stable"));
    }

    @Test
    void aCollectedDeploymentHasAnEvent() throws IOException {
        apply(submit("web", ""));
        var version = new Deployment.Version(1, 0);
        var row = new Deployment(
                2L << 16, WEB, version, DeploymentStatus.FAILED, StatusReason.NONE, "", List.of(), null, 2, 2);
        store.tx().putDeployment(row);
        commit();
        store.tx().removeDeployments(List.of(row));
        commit();

        assertEquals(
                List.of("2 DeploymentStatusUpdate web", "3 DeploymentDeleted web"),
                subscribe(Topic.DEPLOYMENT, 1).events("JobID"));
    }

    @Test
    void showsRowsAsTheirEntriesLeftThemAfterTheyWereRemoved() throws IOException {
        apply(submit("web", ""));
        AllocationId id = place();
        apply(Command.Report.batch(List.of(report(id, ClientStatus.RUNNING), report(id, ClientStatus.COMPLETE))));
        StateTx tx = store.tx();
        tx.purgeJob(WEB);
        tx.removeAllocations(tx.allocationsOfJob(WEB));
        tx.removeEvaluations(tx.evaluationsOfJob(WEB));
        tx.removeNode(tx.node(NODE.id()));
        commit();

        RecordedStream allocation = subscribe(Topic.ALLOCATION, new PublicIds("east").text(id), 1);
        assertEquals(
                List.of(
                        "2 PlanResult pending",
                        "3 AllocationUpdated running",
                        "3 AllocationUpdated complete",
                        "4 AllocationDeleted -"),
                allocation.events("ClientStatus"));
        assertEquals("2 PlanResult batch", allocation.events("JobType").get(0));
        assertEquals(
                List.of("1 EvaluationUpdated web", "4 EvaluationDeleted web"),
                subscribe(Topic.EVALUATION, "web", 1).events("JobID"));
        assertEquals(
                List.of("2 NodeRegistration 2", "4 NodeDeregistration 2"),
                subscribe(Topic.NODE, 1).events("CreateIndex"));
    }

    @Test
    void aServiceHasItsEventsAtTheEntriesOfItsTasksItsNodeAndItsAllocation() throws IOException {
        AllocationId id = place();
        String serviceId = Registration.ID_PREFIX + new PublicIds("east").text(id);
        String states = "{\"t\":{\"Registrations\":[{\"ID\":\"" + serviceId + "\",\"Name\":\"shop\"}]}}";
        store.tx().putKeyValue(TaskStateKeys.of(id), Opaque.of(states), 2);
        commit();
        for (NodeStatus status : List.of(NodeStatus.DISCONNECTED, NodeStatus.READY)) {
            store.tx().putNode(NODE, status, index + 1);
            commit();
        }
        apply(Command.Report.of(report(id, ClientStatus.COMPLETE)));
        assertEquals(
                List.of(
                        "2 ServiceRegistration 2",
                        "3 ServiceDeregistration 2",
                        "4 ServiceRegistration 2",
                        "5 ServiceDeregistration 2"),
                subscribe(Topic.SERVICE, "shop", 1).events("CreateIndex"));
    }

    @Test
    void aStreamFromALaterIndexHasNothingOlder() throws IOException {
        RecordedStream stream = subscribe(Topic.JOB, 3);
        List.of("a", "b", "c").forEach(id -> apply(submit(id, "")));
        assertEquals(List.of("3 JobRegistered c"), stream.events("ID"));
    }

    @Test
    void encodesOnlyWantedEventsAndEachOnce() throws IOException {
        apply(submit("web", "unseen"));
        subscribe(Topic.JOB, "web", 2);
        RecordedStream second = subscribe(Topic.JOB, "web", 2);
        apply(submit("other", ""));
        apply(submit("web", "seen"));
        assertEquals(List.of("3 JobRegistered web"), second.events("ID"));
        assertEquals(1, encodedCount);
    }

    @Test
    void chargesAJobOnceItIsPurgedAndRefusesOnlyTheTopicsThatLostEvents() {
        String large = "x".repeat(60_000);
        IntStream.range(0, 20).forEach(job -> apply(submit("job-" + job, large + job)));
        assertEquals(200, subscribe(Topic.JOB, "none", 1).status);
        IntStream.range(0, 20).forEach(job -> apply(new Command.PurgeJob(JobKey.of("job-" + job), 0)));

        RecordedStream refused = subscribe(Topic.JOB, 20);
        assertEquals(410, refused.status);
        assertTrue(refused.text.toString().contains("event_buffer_mb"), refused.text::toString);
        assertEquals(200, subscribe(Topic.NODE, 1).status);
    }

    @Test
    void aReaderThatPausesWithinALineMissesNothing() throws IOException {
        RecordedStream stream = subscribe(Topic.JOB, 1);
        stream.reading = new CompletableFuture<>();
        submitTogether(20, job -> submit("job-" + job, "x".repeat(50_000)));
        assertTrue(encodedCount < 20);
        publisher.sendHeartbeats();
        stream.reading.complete(null);
        runTasks();
        assertEquals(20, stream.events("ID").size());
        assertEquals(2, stream.lines().size(), "the first heartbeat, and one line for the entry");
    }

    @Test
    void aReaderThatFallsOutOfTheBufferIsToldAndDelaysNoOther() throws IOException {
        RecordedStream quick = subscribe(Topic.JOB, 1);
        RecordedStream slow = subscribe(Topic.JOB, 1);
        slow.reading = new CompletableFuture<>();
        IntStream.range(0, 50).forEach(version -> apply(submit("web", "x".repeat(50_000) + version)));
        assertEquals(50, quick.events("ID").size());
        assertTrue(slow.hasEnded);
        String missing = "lacks events from index " + (slow.events("ID").size() + 1) + " ";
        assertTrue(slow.notice().contains(missing), slow.notice());
    }

    @Test
    void aLoadedStateEndsStreamsWithANotice() throws IOException {
        RecordedStream stream = subscribe(Topic.JOB, 1);
        apply(submit("web", ""));
        StateStore leader = new StateStore();
        recorder.onView(StateStore.continuing(leader.commit(10, 10)).view());
        runTasks();
        assertTrue(stream.hasEnded);
        assertTrue(stream.notice().contains("from index 2 to 10"), stream.notice());
        assertEquals(410, subscribe(Topic.JOB, 10).status);
        assertEquals(200, subscribe(Topic.JOB, 11).status);
    }

    @Test
    void onlyAViewWithASubscribedTopicWakesThePublisherWhichRecordsItAtOnce() throws IOException {
        FeedExecutor stopped = new FeedExecutor();
        stopped.shutdownNow();
        recorder.runOn(stopped);
        RecordedStream jobs = subscribe(Topic.JOB, 1);
        apply(new Command.RegisterNodes(List.of(NODE)));
        assertNull(recorder.buffer().from(1), "the view waits for the executor");

        RecordedStream nodes = subscribe(Topic.NODE, 1);
        assertEquals(List.of("1 NodeRegistration 1"), nodes.events("CreateIndex"));
        apply(submit("web", ""));
        assertEquals(List.of("2 JobRegistered web"), jobs.events("ID"));
        apply(new Command.SetNodeStatus(List.of(NODE.id()), NodeStatus.DOWN));
        assertEquals(2, nodes.events("CreateIndex").size());
    }

    @Test
    void losesNoViewWhileItsExecutorDoesNotRun() throws IOException {
        FeedExecutor stopped = new FeedExecutor();
        stopped.shutdownNow();
        recorder.runOn(stopped);
        IntStream.range(0, 100).forEach(job -> apply(submit("job-" + job, "")));
        IntStream.range(0, 100).forEach(entry -> commit()); // fills the queue
        assertNotNull(recorder.buffer().from(100), "the full queue was recorded without a subscriber");
        assertEquals(100, subscribe(Topic.JOB, 1).events("ID").size());
    }
}
