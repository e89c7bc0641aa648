package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStatesPacker;
import dev.steppe.model.volume.Volume;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.table.RowSize;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole server whose state fills its budget. The test drives the clock. */
final class StateBudgetTest {
    private static final long BUDGET_BYTES = 1 << 20;
    private static final int SCRIPT_BYTES = 20_000;

    @TempDir
    private Path directory;

    private long nowNs = 1_000_000_000L;
    private RegionServer server;
    private Engine engine;

    @BeforeEach
    void open() throws OperatingFault {
        ServerWorld real = ServerWorld.real();
        ServerWorld world = new ServerWorld(
                () -> nowNs += 1_000, () -> nowNs / 1_000_000, real.entropy(), real.haltSwitch(), null, real.views());
        ServerConfig plain = ServerFixture.config(directory, ThreadLayout.INVOKED, 1, 0);
        RaftConfig raft = plain.raft().with(RaftConfig.Options.DEFAULT.with(new RaftConfig.Snapshots(0, 0, 0)));
        server = RegionServer.open(
                new ServerConfig(raft, directory, plain.lanes(), plain.work(), plain.watcher()), world);
        server.limitState(BUDGET_BYTES);
        engine = new EmbeddedEngine(
                server,
                new OpenRequests(EngineConfig.builder().directory(directory).build()),
                world.wallClock(),
                new ChangeFeed("local", true));
        accepted(engine.register(node("n1")));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void refusesNewWorkWithReasonAndRemedyUntilAJobIsPurged() {
        List<JobKey> jobs = fill(SCRIPT_BYTES);
        assertTrue(jobs.size() > 35 && jobs.size() < 45, "jobs: " + jobs.size());
        Job next = batch("next", SCRIPT_BYTES);
        String message = refused(engine.submit(next));
        assertTrue(message.contains("budget of 1 MiB") && message.contains("purge") && message.contains("-Xmx"));
        assertEquals(2, gauge("steppe_state_refusals_total"));
        assertTrue(gauge("steppe_state_headroom_bytes") < 2 * SCRIPT_BYTES);

        accepted(engine.stop(jobs.get(0), true));
        accepted(engine.stop(jobs.get(1), true));
        accepted(engine.submit(next));
    }

    @Test
    void refusesEveryWayOfAddingWork() {
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        Lineage.Periodic everyMinute = new Lineage.Periodic(true, List.of("* * * * *"), false, "UTC");
        accepted(engine.submit(batch("parent", 0).withLineage(new Lineage(null, rule, "", false))));
        accepted(engine.submit(batch("cron", 0).withLineage(new Lineage(everyMinute, null, "", false))));
        accepted(engine.submit(service(2, "v1")));
        server.limitState(server.view().sizeBytes());

        refused(engine.dispatch(JobKey.of("parent"), new TreeMap<>(), new byte[0]));
        refused(engine.scale(JobKey.of("web"), "g", 3));
        refused(engine.submit(service(3, "v1")));
        assertFalse(isWritten(Tables.VARIABLES.put(new NamespacedName("default", "new"), Opaque.of("x"), 0)));
        pass(61_000);
        assertEquals(List.of(), server.view().childrenOf(JobKey.of("cron")));

        server.limitState(BUDGET_BYTES);
        pass(60_000);
        assertEquals(1, server.view().childrenOf(JobKey.of("cron")).size());
    }

    @Test
    void refusesARolloutThatHasNoRoomInARegion() {
        fill(SCRIPT_BYTES);
        Job job = Job.of("web", group(1, "x".repeat(2 * SCRIPT_BYTES)).withUpdate(Update.DEFAULT))
                .withMultiregion(new Multiregion(
                        1,
                        OnFailure.DEFAULT,
                        List.of(new Multiregion.RegionSpec("local", 1, List.of(), new TreeMap<>()))));

        refused(engine.submit(job));
        assertNull(server.view().staged(job.key()));
    }

    @Test
    void updatesRunningWorkWhileNewWorkIsRefused() {
        accepted(engine.submit(service(2, "v1")));
        fill(SCRIPT_BYTES);
        fill(0);

        accepted(engine.submit(service(2, "v2")));
        assertEquals(1, running(JobKey.of("web")).get(0).origin().jobVersion());
    }

    @Test
    void reportsReplacesAndStopsFarBeyondTheBudget() {
        JobKey web = JobKey.of("web");
        accepted(engine.submit(service(2, "v1")));
        accepted(engine.submit(service(2, "v2")));
        server.limitState(1);

        report(web, ClientStatus.RUNNING);
        assertTrue(isWritten(Tables.TASK_STATES.put(running(web).get(0).id(), "{}", Command.ANY_INDEX)));
        accepted(engine.register(node("n2")));
        accepted(engine.down("n1"));
        assertEquals(
                List.of("n2", "n2"),
                running(web).stream().map(Allocation::nodeId).toList());
        accepted(engine.submit(service(2, "v2")));
        accepted(engine.revert(web, 0));
        accepted(engine.scale(web, "g", 1));
        accepted(engine.stop(web));
        accepted(engine.stop(web, true));
    }

    @Test
    void countsSubmissionsThatAreStillOnTheirWay() {
        List<CompletableFuture<GatewayMessage.Answer>> responses = IntStream.range(0, 200)
                .mapToObj(number -> server.request(id ->
                        new GatewayMessage.Submit(id, batch("job-" + number, SCRIPT_BYTES), Command.ANY_INDEX, 0)))
                .toList();
        responses.forEach(this::drive);

        assertTrue(server.view().jobCount() > 35);
        assertTrue(server.view().sizeBytes() < BUDGET_BYTES);
    }

    @Test
    void countsAllocationsThatAreNotPlacedYet() {
        accepted(engine.submit(service(15_000, "v1").withPlace(List.of("nowhere"), new TreeMap<>())));

        refused(engine.submit(service(15_000, "v1").named(JobKey.of("second"), "second")));
    }

    @Test
    void collectsTheOldestEndedJobsInsteadOfRefusing() {
        accepted(engine.submit(service(1, "v1")));
        for (int number = 0; number < 150; number++) {
            Job job = batch("job-" + number, SCRIPT_BYTES);
            accepted(engine.submit(job));
            report(job.key(), ClientStatus.COMPLETE);
            pass(1_000);
            assertNotNull(server.view().job(JobKey.of("job-" + Math.max(0, number - 15))), "after " + number);
        }

        assertNull(server.view().job(JobKey.of("job-100")));
        assertEquals(1, running(JobKey.of("web")).size());
    }

    @Test
    void isBusyAndNeverRefusesWhileJobsEndFasterThanTheyMayBeCollected() {
        int busyCount = 0;
        for (int number = 0; number < 200; number++) {
            Job job = batch("job-" + number, SCRIPT_BYTES);
            while (drive(engine.submit(job)) instanceof EngineAnswer.Busy) {
                assertTrue(++busyCount < 200, "no room comes");
                pass(100);
            }
            report(job.key(), ClientStatus.COMPLETE);
            assertTrue(gauge("steppe_state_headroom_bytes") > BUDGET_BYTES / 32, "a new leader might spare it all");
        }

        assertTrue(busyCount > 0);
        assertEquals(0, gauge("steppe_state_refusals_total"));
    }

    @Test
    void refusesOnlyWhileTheStateIsFullOfUnfinishedWork() {
        List<JobKey> jobs = fill(SCRIPT_BYTES);
        Job next = batch("next", 3 * SCRIPT_BYTES);
        report(jobs.get(0), ClientStatus.COMPLETE);
        refused(engine.submit(next));

        jobs.subList(1, 6).forEach(job -> report(job, ClientStatus.COMPLETE));
        assertInstanceOf(EngineAnswer.Busy.class, drive(engine.submit(next)));
        pass(5_000);

        accepted(engine.submit(next));
        refused(engine.submit(batch("large", 6 * SCRIPT_BYTES)));
    }

    @Test
    void collectsForALargeRequestAlsoBelowTwoThirdsOfTheBudget() {
        IntStream.range(0, 28).forEach(number -> end(batch("job-" + number, SCRIPT_BYTES), ClientStatus.COMPLETE));
        pass(10_000);
        assertEquals(28, server.view().jobCount());
        Job large = service(10_000, "v1").withPlace(List.of("nowhere"), new TreeMap<>());

        for (int busyCount = 0; drive(engine.submit(large)) instanceof EngineAnswer.Busy; busyCount++) {
            assertTrue(busyCount < 10, "no room comes");
            pass(100);
        }

        assertNotNull(server.view().job(large.key()));
        assertNotNull(server.view().job(JobKey.of("job-27")));
    }

    @Test
    void collectsNoJobEarlyThatCanBeStartedAgain() {
        Lineage yearly = new Lineage(new Lineage.Periodic(true, List.of("0 0 1 1 *"), false, "UTC"), null, "", false);
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        for (Job job : List.of(
                service(1, "v1"),
                service(1, "v1").named(JobKey.of("system"), "system").withType(JobType.SYSTEM),
                batch("cron", 0).withLineage(yearly),
                batch("parent", 0).withLineage(new Lineage(null, rule, "", false)),
                batch("stopped", 0))) {
            end(job, ClientStatus.RUNNING);
            List<Allocation> rows = running(job.key());
            accepted(engine.stop(job.key()));
            running(job.key());
            rows.forEach(row -> report(row, ClientStatus.COMPLETE));
        }
        end(batch("needed", 0), ClientStatus.COMPLETE);
        TaskGroup once = group(1, "x").withReschedule(Reschedule.NEVER);
        end(Job.batch("failed", once).afterSuccessOf("needed"), ClientStatus.FAILED);
        end(batch("changed", 0), ClientStatus.COMPLETE);
        end(batch("changed", 1), ClientStatus.COMPLETE);
        end(Job.batch("empty", group(0, "x")), ClientStatus.COMPLETE);
        List<JobKey> kept = new ArrayList<>();
        server.view().forEachJob(job -> kept.add(job.key()));
        end(batch("history", 0), ClientStatus.COMPLETE);
        fill(SCRIPT_BYTES);
        pass(20_000);

        assertNull(server.view().job(JobKey.of("history")));
        assertEquals(0, server.view().allocationCountOf(JobKey.of("web")));
        assertEquals(1, server.view().allocationCountOf(JobKey.of("stopped")));
        assertEquals(
                List.of(),
                kept.stream().filter(key -> server.view().job(key) == null).toList());
    }

    @Test
    void neverCollectsABatchJobThatIsHeldOrAwaitsAnother() {
        accepted(engine.submit(batch("first", 0)));
        accepted(engine.submit(batch("held", 0).afterSuccessOf("first")));
        accepted(engine.submit(batch("last", 0).afterSuccessOf("held")));
        accepted(engine.hold(JobKey.of("held")));
        report(JobKey.of("first"), ClientStatus.COMPLETE);
        pass(1_000);
        assertTrue(engine.collect());
        pass(1_000);
        assertNotNull(server.view().job(JobKey.of("last")));

        accepted(engine.stop(JobKey.of("last"), true));
        assertTrue(engine.collect());
        pass(1_000);
        assertNull(server.view().job(JobKey.of("first")));
        assertNotNull(server.view().job(JobKey.of("held")));
    }

    @Test
    void sparesTheHistoryOfAStateThatIsFoundFull() {
        end(batch("old", SCRIPT_BYTES), ClientStatus.COMPLETE);
        accepted(engine.submit(batch("later", 0)));
        server.limitState(1);
        pass(100);
        report(JobKey.of("later"), ClientStatus.COMPLETE);
        pass(20_000);

        assertNull(server.view().job(JobKey.of("later")));
        assertNotNull(server.view().job(JobKey.of("old")));
        assertEquals(1, server.view().allocationCountOf(JobKey.of("old")));
    }

    @Test
    void passesAKeptVersionOrALowerCountByEveryWay() {
        JobKey web = JobKey.of("web");
        accepted(engine.submit(service(3, "v1")));
        accepted(engine.submit(service(3, "v2")));
        accepted(engine.submit(rollout(3, "v1")));
        accepted(engine.submit(rollout(3, "v2")));
        server.limitState(1);

        accepted(engine.submit(service(3, "v1")));
        accepted(engine.submit(service(2, "v1")));
        accepted(engine.stop(web));
        accepted(engine.submit(service(2, "v1")));
        accepted(engine.scale(web, "g", 3));
        refused(engine.scale(web, "g", 4));
        refused(engine.submit(service(4, "v1")));
        refused(engine.submit(service(1, "v3")));

        accepted(engine.submit(rollout(3, "v1")));
        accepted(engine.submit(rollout(2, "v1")));
        refused(engine.scale(JobKey.of("wide"), "g", 4));
        refused(engine.submit(rollout(4, "v1")));
        refused(engine.submit(rollout(1, "v3")));
    }

    @Test
    void freesHeapAndDiskAfterAPurgeAndKeepsOtherHistory() throws IOException {
        server.limitState(32 << 20);
        List<JobKey> jobs = fill(200_000);
        server.limitState(64 << 20);
        JobKey kept = jobs.remove(0);
        report(kept, ClientStatus.COMPLETE);
        accepted(engine.stop(kept));
        for (JobKey job : jobs) {
            report(job, ClientStatus.COMPLETE);
            accepted(engine.stop(job, true));
        }
        pass(60_000);

        assertEquals(1, server.view().jobCount());
        assertEquals(1, server.view().content().allocationCount());
        // Two segments of the log, one prepared, two for reuse, and two small snapshots.
        long diskMaxBytes = 5L * RaftConfig.Limits.SMALL.segmentBytes() + (1 << 20);
        try (Stream<Path> files = Files.walk(directory)) {
            long diskBytes = files.mapToLong(file -> file.toFile().length()).sum();
            assertTrue(diskBytes < diskMaxBytes, "bytes on disk: " + diskBytes);
        }
    }

    @Test
    void keepsNoCollectedJobOnTheHeap() {
        server.limitState(12 << 20);
        List<JobKey> jobs = fill(200_000);
        WeakReference<Job> first =
                new WeakReference<>(server.view().job(jobs.get(0)).spec());
        jobs.forEach(job -> report(job, ClientStatus.COMPLETE));
        assertTrue(engine.collect());
        pass(30_000);

        Eventually.holds("the job is unreachable", () -> {
            System.gc();
            return first.refersTo(null);
        });
    }

    @Test
    void keepsMessagesWholeThenCutThenDroppedAndStoresEveryStatus() {
        Job job = Job.batch("render", group(3_000, "x").withReschedule(Reschedule.NEVER));
        accepted(engine.submit(job));
        String trace = "at example.Frame.render(Frame.java:12)\n".repeat(100);
        List<Allocation> rows = running(job.key());
        long sizeBytes = server.view().sizeBytes();

        // All at once, so that no view shows the earlier reports yet.
        List<CompletableFuture<EngineAnswer>> responses = new ArrayList<>();
        for (int from = 0; from < rows.size(); from += 50) {
            responses.add(engine.report("n1", failures(rows.subList(from, from + 50), trace)));
        }
        responses.forEach(this::accepted);

        assertEquals(
                List.of(trace, trace.substring(0, 160) + " [cut to save memory]", "[dropped to save memory]"),
                rows.stream()
                        .map(row -> engine.view().message(row.id()).orElseThrow())
                        .distinct()
                        .toList());
        assertEquals(List.of(), running(job.key()));
        assertTrue(server.view().sizeBytes() - sizeBytes < BUDGET_BYTES * 2 / 3);
        assertTrue(gauge("steppe_state_trimmed_reports_total") > 2_900);
        accepted(engine.submit(batch("next", SCRIPT_BYTES)));
    }

    @Test
    void writesNoEntryForTheMessageOfAWorkerThatIsStoredCut() {
        accepted(engine.setEligibility("n1", NodeRow.Eligibility.INELIGIBLE));
        WorkerRequest request = WorkerRequest.first(node("n2"), "session");
        request = request.after(drive(engine.sync(request)), List.of());
        request = request.after(drive(engine.sync(request)), List.of());
        accepted(engine.submit(service(1, "v1")));
        AllocationId id = running(JobKey.of("web")).get(0).id();
        WorkerResponse started = drive(engine.sync(request));
        server.limitState(server.view().sizeBytes() + 2_000);
        List<AllocationReport> reports = List.of(AllocationReport.running(id).withMessage("x".repeat(4_000)));
        request = request.after(started, reports);
        request = request.after(drive(engine.sync(request)), reports);
        assertTrue(engine.view().message(id).orElseThrow().endsWith("[cut to save memory]"));
        long trimCount = (long) gauge("steppe_state_trimmed_reports_total");

        drive(engine.sync(request));

        assertEquals(trimCount, gauge("steppe_state_trimmed_reports_total"));
    }

    @Test
    void keepsTaskStatesWholeThenCutThenNotAtAll() {
        accepted(engine.submit(service(1_000, "v1")));
        TaskStatesPacker packer = new TaskStatesPacker()
                .task("t", TaskStatesPacker.Phase.RUNNING, false, 0)
                .times(0, 5, 0);
        for (int event = 0; event < 10; event++) {
            packer.event("Driver Failure", event, "x".repeat(2_000), Map.of());
        }
        PackedTaskStates whole = packer.pack();
        List<Allocation> rows = running(JobKey.of("web"));

        for (Allocation row : rows) {
            Command report = Command.Report.of(
                    "n1",
                    List.of(new ReportItem(row.id(), ClientStatus.RUNNING, Health.UNKNOWN).withTaskStates(whole)));
            assertInstanceOf(
                    GatewayMessage.Accepted.class, drive(server.request(id -> new GatewayMessage.Propose(id, report))));
        }

        assertEquals(whole, server.view().taskStates(rows.get(0).id()).states());
        String cut = server.view().taskStates(rows.get(100).id()).states().text();
        assertEquals(whole.text().replace("x".repeat(2_000), "x".repeat(160) + " [cut to save memory]"), cut);
        assertNull(server.view().taskStates(rows.get(999).id()));
        assertEquals(
                ClientStatus.RUNNING,
                server.view().allocation(rows.get(999).id()).status().client());
        assertTrue(server.view().sizeBytes() < 2 * BUDGET_BYTES + 10_000);
    }

    @Test
    void refusesNodesBeyondTheBudgetButLetsAKnownOneRegisterAgain() {
        accepted(engine.register(node("n1").withMeta("unique.free", "9")));
        for (int size : new int[] {4_000, 0}) {
            fillWith(number -> engine.register(node(size + "-" + number).withMeta("note", "x".repeat(size))));
        }
        assertTrue(server.view().sizeBytes() > BUDGET_BYTES && server.view().sizeBytes() <= 2 * BUDGET_BYTES);

        refused(engine.register(node("n1").withMeta("unique.free", "x".repeat(4_000))));
        refused(engine.drain("n1", new DrainSpec(0, false, new TreeMap<>(Map.of("why", "x".repeat(2_000))))));
        accepted(engine.register(node("n1").withMeta("unique.free", "10")));
        accepted(engine.register(node("n1").withMeta("rack", "b")));
        accepted(engine.drain("n1", DrainSpec.withoutDeadline()));
    }

    @Test
    void countsTheClassesAndTheDrainsThatNodesLeave() {
        long sizeBytes = server.view().sizeBytes();
        accepted(engine.register(node("n1").withMeta("rack", "b")));
        accepted(engine.register(node("n1")));
        assertEquals(RowSize.NODE_CLASS_BYTES, server.view().sizeBytes() - sizeBytes);

        accepted(engine.drain("n1", new DrainSpec(0, false, new TreeMap<>(Map.of("why", "x".repeat(2_000))))));
        pass(5_000);

        assertTrue(server.view().sizeBytes() - sizeBytes > 2_000);
    }

    @Test
    void countsTheLongPartsOfVolumes() {
        List<SortedMap<String, String>> topologies = List.of(new TreeMap<>(Map.of("zone", "x".repeat(SCRIPT_BYTES))));

        int count = fillWith(number -> engine.putVolume(new Volume(
                "default",
                "v" + number,
                Volume.Kind.CSI,
                "v",
                "plugin",
                true,
                true,
                true,
                List.of(),
                topologies,
                List.of())));

        assertTrue(count > 45 && count < 53, "volumes: " + count);
        accepted(engine.deleteVolume("default", "v0"));
        assertTrue(server.view().sizeBytes() < BUDGET_BYTES - SCRIPT_BYTES);
    }

    @Test
    void plansNoBatchJobThatHasOutgrownTheBudgetUntilItIsStoppedButGoesOnWithServices() {
        accepted(engine.submit(service(1, "v1")));
        Reschedule always = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);
        Job job = Job.batch("render", group(1_000, "x").withReschedule(always));
        accepted(engine.submit(job));
        int roundCount = 0;
        for (List<Allocation> rows = running(job.key()); !rows.isEmpty(); rows = live(job.key())) {
            assertTrue(++roundCount < 20, "it grows without end");
            accepted(engine.report("n1", failures(rows, "")));
            pass(7_000);
        }
        assertTrue(server.view().sizeBytes() > 3 * BUDGET_BYTES, "rounds: " + roundCount);

        Allocation web = live(JobKey.of("web")).get(0);
        accepted(engine.report("n1", List.of(AllocationReport.ended(web.id(), Allocation.Outcome.LOST))));
        assertNotEquals(web.id(), running(JobKey.of("web")).get(0).id());

        server.limitState(8 * BUDGET_BYTES);
        pass(7_000);
        assertEquals(1_000, live(job.key()).size());
        for (List<Allocation> rows = live(job.key()); rows.size() > 1; rows = live(job.key())) {
            assertTrue(++roundCount < 40, "it grows without end");
            accepted(engine.report("n1", failures(rows.subList(1, rows.size()), "")));
            pass(7_000);
        }
        accepted(engine.stop(job.key()));
        pass(2_000);
        assertEquals(List.of(), live(job.key()));
    }

    @Test
    void leavesALittleRoomForUpkeepInAStateThatIsFoundFarAboveItsBudget() {
        server.limitState(8 * BUDGET_BYTES);
        accepted(engine.submit(service(2, "v1")));
        fill(200_000);
        long foundBytes = server.view().sizeBytes();
        server.limitState(BUDGET_BYTES);

        accepted(engine.scale(JobKey.of("web"), "g", 1));
        fillWith(number -> engine.register(node("new-" + number).withMeta("note", "x".repeat(4_000))));
        accepted(engine.scale(JobKey.of("web"), "g", 0));

        assertTrue(server.view().sizeBytes() < foundBytes + BUDGET_BYTES);
    }

    /** Sends requests until one is refused for the budget; returns the number of the others. */
    private int fillWith(IntFunction<CompletableFuture<EngineAnswer>> request) {
        int count = 0;
        while (drive(request.apply(count)) instanceof EngineAnswer.Accepted) {
            assertTrue(++count < 1_000, "nothing is refused");
        }
        refused(request.apply(count));
        return count;
    }

    private List<Allocation> live(JobKey job) {
        return server.view().cursorOfJob(job).liveRecords();
    }

    private static List<AllocationReport> failures(List<Allocation> rows, String message) {
        return rows.stream()
                .map(row -> AllocationReport.failed(row.id(), message))
                .toList();
    }

    private static Node node(String id) {
        return Node.of(id, "dc1", new Resources(100_000, 100_000, 10_000_000));
    }

    private static TaskGroup group(int count, String script) {
        Task task = Task.of("t", "exec", 10, 16).withOpaque(Opaque.of(script));
        return TaskGroup.of("g", count, task).withUpdate(Update.NONE);
    }

    private static Job batch(String id, int scriptBytes) {
        return Job.batch(id, group(1, id + "x".repeat(scriptBytes)));
    }

    private static Job service(int count, String script) {
        return Job.of("web", group(count, script));
    }

    private static Job rollout(int count, String script) {
        Multiregion.RegionSpec local = new Multiregion.RegionSpec("local", count, List.of(), new TreeMap<>());
        return Job.of("wide", group(0, script).withUpdate(Update.DEFAULT))
                .withMultiregion(new Multiregion(1, OnFailure.DEFAULT, List.of(local)));
    }

    private void end(Job job, ClientStatus status) {
        accepted(engine.submit(job));
        report(job.key(), status);
    }

    /** Submits jobs until one is refused; returns the others. */
    private List<JobKey> fill(int scriptBytes) {
        List<JobKey> jobs = new ArrayList<>();
        while (true) {
            Job job = batch(scriptBytes + "-" + jobs.size(), scriptBytes);
            if (drive(engine.submit(job)) instanceof EngineAnswer.Refused) {
                return jobs;
            }
            jobs.add(job.key());
            assertEquals(1, running(job.key()).size());
            assertTrue(jobs.size() < 1_000, "nothing is refused");
        }
    }

    private void accepted(CompletableFuture<EngineAnswer> response) {
        assertInstanceOf(EngineAnswer.Accepted.class, drive(response), () -> String.valueOf(response.join()));
    }

    private String refused(CompletableFuture<EngineAnswer> response) {
        String message =
                assertInstanceOf(EngineAnswer.Refused.class, drive(response)).sentence();
        assertTrue(message.contains("leaves no room"), message);
        return message;
    }

    private boolean isWritten(Write write) {
        Command command = new Command.WriteKeyValues(List.of(write));
        return drive(server.request(id -> new GatewayMessage.Propose(id, command))) instanceof GatewayMessage.Accepted;
    }

    private double gauge(String name) {
        return engine.metrics().stream()
                .filter(gauge -> gauge.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }

    private List<Allocation> running(JobKey job) {
        return drive(engine.settled(job)).running();
    }

    private void report(JobKey job, ClientStatus status) {
        running(job).forEach(row -> report(row, status));
    }

    private void report(Allocation row, ClientStatus status) {
        accepted(engine.report(row.nodeId(), List.of(new AllocationReport(row.id(), status, Health.UNKNOWN))));
    }

    private <T> T drive(CompletableFuture<T> future) {
        return ServerFixture.drive(engine, future);
    }

    private void pass(long ms) {
        for (long passedMs = 0; passedMs < ms; passedMs += 5) {
            nowNs += 5_000_000;
            engine.doWork();
        }
    }
}
