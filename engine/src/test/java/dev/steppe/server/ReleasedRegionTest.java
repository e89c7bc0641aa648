package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineView;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.placement.Progress;
import dev.steppe.runtime.ManualClock;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens directories written by releases. {@code region-0.zip} is of the first: a snapshot at entry 81, and a log up to
 * 119. {@code region-1.zip} is of the second: a region at level 1 without nodes and jobs. {@code region-2.zip} is of
 * the third: a snapshot at entry 25, and a log up to 43. {@code region-3.zip} is of 1.0.0: a snapshot at entry 13, and
 * a log up to 19 in which a node shrinks. {@code pipeline-3.zip} is of 1.0.0 too: the jobs of {@link #pipeline}, of
 * which {@code fetch} and two frames have succeeded, two frames and {@code web} run, and {@code clean} is held.
 *
 * <p>{@code region-4.zip} is of 1.1.0: a snapshot at entry 27, and a log up to 42, with the jobs of
 * {@link #jobsOfLevel4}. {@code fetch} has succeeded, {@code flaky} has failed and canceled {@code report}, a frame
 * waits for a licence, {@code export} has a child, an allocation of {@code web} is moving, and the worker {@code w}
 * runs {@code claimed} in its session.
 */
final class ReleasedRegionTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "0, 119, 5733723966483900367, 22",
        "2, 43, -3142227861347839269, 12",
        "3, 19, 1397404766117746456, 7",
        "4, 42, -5511831857855223296, 11"
    })
    void opensWholeAndTakesASnapshotAtTheNewestLevel(int level, long lastIndex, long hash, int allocationCount)
            throws Exception {
        unpack("region-" + level + ".zip");
        List<StateView> views = new ArrayList<>();
        ServerWorld world = ServerWorld.real().with(null, views::add);
        try (RegionServer server = ServerFixture.server(directory, ThreadLayout.INVOKED, world)) {
            for (int round = 0; server.view().level() < ApplyRule.NEWEST_LEVEL; round++) {
                server.doWork();
                assertTrue(round < 50_000_000, "still at level " + server.view().level());
            }
            ServerFixture.driveUntil(
                    server::doWork, () -> server.status().group().snapshotIndex() > lastIndex);
        }
        StateView whole = views.stream()
                .filter(view -> view.index() >= lastIndex)
                .findFirst()
                .orElseThrow();
        assertEquals(level, whole.level());
        assertEquals(hash, whole.stateHash());
        assertEquals(allocationCount, whole.content().allocationCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void deletesNothingWhenUpgradedIntoAnExceededBudget(int level) throws Exception {
        unpack("region-" + level + ".zip");
        ManualClock clock = new ManualClock(0);
        ServerWorld real = ServerWorld.real();
        ServerWorld world = new ServerWorld(clock, clock, real.entropy(), real.haltSwitch(), null, real.views());
        ServerConfig config = ServerFixture.config(directory, ThreadLayout.INVOKED, 1, 0);
        try (RegionServer server = RegionServer.open(config, ServerTuning.NONE.withStateMaxBytes(1), world)) {
            Runnable step = () -> {
                clock.advanceNs(1_000_000);
                server.doWork();
            };
            ServerFixture.driveUntil(step, server::hasLed);
            List<Object> before = rowsOf(server.view());
            long endMs = clock.time() + 20_000;
            ServerFixture.driveUntil(step, () -> clock.time() > endMs);

            before.removeAll(rowsOf(server.view()));
            assertEquals(List.of(), before);
            assertEquals(ApplyRule.NEWEST_LEVEL, server.view().level());
        }
    }

    /** The jobs, and their rows that have ended. */
    private static List<Object> rowsOf(StateView view) {
        List<Object> rows = new ArrayList<>();
        view.forEachJob(job -> {
            rows.add(job.key());
            view.allocationsOfJob(job.key()).stream()
                    .filter(row -> row.status().client().isTerminal())
                    .forEach(row -> rows.add(row.id()));
            view.evaluationsOfJob(job.key()).stream()
                    .filter(row -> row.status().isTerminal())
                    .forEach(row -> rows.add(row.id()));
        });
        return rows;
    }

    /** Only its level tells this region from a new one, which reserves nodes by priority. */
    @Test
    void keepsReservationsOffWhenRaisedFromLevel1() throws Exception {
        unpack("region-1.zip");
        try (RegionServer server = ServerFixture.server(directory, ThreadLayout.INVOKED, ServerWorld.real())) {
            ServerFixture.driveUntil(server::doWork, () -> server.view().level() == ApplyRule.NEWEST_LEVEL);
            // Applied after all that the leader has proposed along with the level.
            Command register = new Command.RegisterNodes(List.of(ServerFixture.node("n1")));
            CompletableFuture<?> response = server.request(id -> new GatewayMessage.Propose(id, register));
            ServerFixture.driveUntil(
                    server::doWork, () -> response.isDone() && server.view().nodeCount() == 1);
            assertEquals(ReservationConfig.OFF, QueueSettings.of(server.view()).region());
            assertEquals(QueuePolicy.NONE, QueueSettings.of(server.view()).policy());
        }
    }

    private static List<Job> pipeline() {
        Task serve = task().withAmount("mbit", 100);
        Task prestart = serve.withName("fetch").withLife(new TaskLife(TaskLife.Phase.PRESTART, false, false, 5_000));
        TaskGroup web =
                TaskGroup.of("g", 2, prestart, serve).withUpdate(Update.NONE).withScoredDisk(500);
        return List.of(
                Job.of("web", web).withAllAtOnce(true).withMemberLoss(MemberLoss.RESTART),
                batch("fetch", 1, task()),
                batch("render", 5, task().withLimit("licence", 1)).afterSuccessOf("fetch"),
                batch("encode", 1, task()).afterSuccessOf("render"),
                batch("clean", 1, task()).afterEndOf("encode"));
    }

    @Test
    void goesOnWithAPipelineOfLevel3AndRestartsOrRepeatsNothing() throws IOException {
        unpack("pipeline-3.zip");
        try (ManualEngine manual = new ManualEngine(EngineConfig.builder().directory(directory))) {
            Engine engine = manual.engine;
            List<Allocation> running = engine.view().allocationsOn("a");
            assertEquals(4, running.size());
            pipeline()
                    .forEach(job -> assertEquals(
                            job, engine.view().job(job.key()).orElseThrow().spec()));
            for (int i = 0; i < 20; i++) {
                manual.pass(100);
            }
            manual.must(engine.declareAmount("iops")); // Level 3 refuses this.

            manual.done(engine.submitAll(pipeline())).forEach(EngineAnswer::orElseThrow);

            assertEquals(running, engine.view().allocationsOn("a"));
            engine.view().jobs().forEach(job -> assertEquals(0, job.version(), job.key()::toString));
            for (String id : List.of("render", "render", "encode")) {
                assertEquals(id.equals("encode") ? 1 : 0, manual.live("encode").size());
                manual.complete(id);
            }
            assertEquals(5, engine.view().allocations(JobKey.of("render")).size());
            assertEquals(List.of(), manual.live("clean"));
            manual.must(engine.release(JobKey.of("clean")));
            assertEquals(1, manual.live("clean").size());
        }
    }

    private static List<Job> jobsOfLevel4() {
        Task serve = task().withAmount("mbit", 100);
        Job ring = Job.batch(
                        "ring", TaskGroup.of("g", 2, serve).withMaxLosses(2).withScoredDisk(500))
                .withAllAtOnce(true)
                .withMemberLoss(MemberLoss.RESTART)
                .withTopology(Topology.require("${meta.rack}"));
        Lineage.Parameterized parameters =
                new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        return List.of(
                ring,
                service("web", 2, serve),
                batch("fetch", 1, task()),
                batch("render", 3, task().withLimit("licence", 1)).afterSuccessOf("fetch"),
                batch("encode", 1, task()).afterSuccessOf("render"),
                batch("flaky", 1, task()),
                batch("report", 1, task()).afterSuccessOf("flaky"),
                batch("export", 1, serve).withLineage(new Lineage(null, parameters, "", false)));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, ApplyRule.NEWEST_LEVEL})
    void goesOnWithTheWorkOfLevel4AndRestartsOrRepeatsNothing(int maxLevel) throws IOException {
        unpack("region-4.zip");
        try (ManualEngine manual =
                new ManualEngine(EngineConfig.builder().directory(directory).maxLevel(maxLevel))) {
            Engine engine = manual.engine;
            List<Allocation> before = allocationsOf(engine.view());
            assertEquals(11, before.size());
            for (int i = 0; i < 20; i++) {
                manual.pass(100);
            }
            assertEquals(maxLevel, manual.done(engine.members()).get(0).regionLevel());
            jobsOfLevel4()
                    .forEach(job -> assertEquals(
                            job, engine.view().job(job.key()).orElseThrow().spec()));

            manual.done(engine.submitAll(jobsOfLevel4())).forEach(EngineAnswer::orElseThrow);
            manual.restartFromSnapshot();
            EngineView view = manual.engine.view();

            assertEquals(before, allocationsOf(view));
            view.jobs().forEach(job -> assertEquals(0, job.version(), job.key()::toString));
            assertEquals(List.of(JobState.Reason.LIMIT), manual.reasons("render"));
            assertEquals(List.of("limit licence"), manual.waitsFor("render"));
            AllocationId failed = view.allocations(JobKey.of("flaky")).get(0).id();
            assertEquals(Optional.of("out of memory"), view.message(failed));
            assertEquals(Progress.Outcome.CANCELED, manual.progress("report").outcome());
            finishesTheWorkOfLevel4(manual);
        }
    }

    private static void finishesTheWorkOfLevel4(ManualEngine manual) {
        Engine engine = manual.engine;
        List<AllocationReport> end =
                List.of(AllocationReport.complete(manual.live("claimed").get(0).id()));
        WorkerRequest request = new WorkerRequest("w", "session-1", 42, null, end, List.of(), 100, 0);
        assertEquals(
                WorkerResponse.Status.ACCEPTED,
                manual.done(engine.sync(request)).status());

        assertEquals(MoveStatus.State.MOVING, engine.view().moves().get(0).state());
        manual.start("web");
        manual.pass(20_000);
        assertEquals(List.of("b", "b"), manual.nodesOf("web"));

        manual.done(engine.resumePipeline(JobKey.of("report"))).answer().orElseThrow();
        List.of("render", "render", "encode", "flaky", "report").forEach(manual::complete);
        for (String id : List.of("claimed", "fetch", "render", "encode", "flaky", "report")) {
            assertEquals(Progress.Outcome.SUCCEEDED, manual.progress(id).outcome(), id);
        }
        assertEquals(1, engine.view().allocations(JobKey.of("fetch")).size());
        assertEquals(3, engine.view().allocations(JobKey.of("render")).size());
    }

    private static List<Allocation> allocationsOf(EngineView view) {
        return view.jobs().stream()
                .flatMap(job -> view.allocations(job.key()).stream())
                .sorted(Comparator.comparing(row -> row.id().toString()))
                .toList();
    }

    private void unpack(String name) throws IOException {
        try (InputStream file = ReleasedRegionTest.class.getResourceAsStream(name)) {
            assertNotNull(file, name);
            ZipInputStream zip = new ZipInputStream(file);
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = directory.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(zip, target);
            }
        }
    }
}
