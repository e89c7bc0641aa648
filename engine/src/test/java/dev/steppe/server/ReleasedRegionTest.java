package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.runtime.ManualClock;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
 */
final class ReleasedRegionTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"0, 119, 5733723966483900367, 22", "2, 43, -3142227861347839269, 12", "3, 19, 1397404766117746456, 7"})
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
            manual.must(engine.declareAmount("iops")); // Only level 4 accepts this.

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
