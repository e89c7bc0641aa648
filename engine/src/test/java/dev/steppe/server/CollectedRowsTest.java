package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.recovery.BackupVerdict;
import dev.steppe.raft.recovery.LogBackup;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Allocations that are collected by a whole engine, and their lookup after restarts. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CollectedRowsTest {
    private static final HistoryLimits HISTORY = new HistoryLimits(1_000, 0);
    private static final int JOBS = 8;
    private static final int COUNT = 5;

    @TempDir
    private Path directory;

    @Test
    void areFoundAfterARestartFromSnapshotAndLogWithTheArchiveKeptOrMadeAnew() throws Exception {
        List<Allocation> gone = new ArrayList<>();
        try (Engine engine = open()) {
            engine.register(ServerFixture.node("n1")).join();
            for (int i = 0; i < JOBS; i++) {
                gone.addAll(runOnce(engine, JobKey.of("j" + i)));
            }
            assertFinds(engine, gone);
        }
        assertTrue(snapshotCount() > 0, "no snapshot was taken");
        try (Engine engine = open()) {
            assertFinds(engine, gone);
        }
        Files.delete(directory.resolve("archive").resolve("closed")); // As after a kill.
        try (Engine engine = open()) {
            assertFinds(engine, gone);
            gone.addAll(runOnce(engine, JobKey.of("later")));
            assertFinds(engine, gone);
        }
    }

    /** The backup has no archive: its rows are rebuilt from snapshot and log. */
    @Test
    void areFoundInAnEngineThatStartsOnABackupOfARunningOne(@TempDir Path other) throws Exception {
        Path backup = other.resolve("backup");
        List<Allocation> gone = new ArrayList<>();
        try (Engine engine = open()) {
            engine.register(ServerFixture.node("n1")).join();
            for (int i = 0; i < JOBS; i++) {
                gone.addAll(runOnce(engine, JobKey.of("j" + i)));
            }
            BackupVerdict verdict = LogBackup.take(directory, backup);
            assertInstanceOf(BackupVerdict.BackedUp.class, verdict, verdict::toString);
            gone.addAll(runOnce(engine, JobKey.of("later")));
            assertFinds(engine, gone);
        }
        try (Engine engine = open(backup)) {
            assertFinds(engine, gone.subList(0, JOBS * COUNT));
            assertFinds(engine, runOnce(engine, JobKey.of("another")));
        }
    }

    @Test
    void areFoundInAnEngineWithoutThreads() throws Exception {
        EngineConfig config = EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .retention(Retention.DEFAULT)
                .history(HISTORY)
                .build();
        JobKey key = JobKey.of("one");
        try (Engine engine = Engine.open(config)) {
            ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
            ServerFixture.drive(engine, engine.submit(ServerFixture.job(key, COUNT)));
            List<Allocation> running =
                    ServerFixture.drive(engine, engine.settled(key)).running();
            ServerFixture.drive(engine, engine.stop(key));
            ServerFixture.drive(engine, engine.settled(key));
            assertTrue(engine.collect());
            ServerFixture.driveUntil(
                    engine::doWork, () -> engine.view().allocations(key).isEmpty());
            assertEquals(COUNT, running.size());
            for (Allocation allocation : running) {
                assertEquals(
                        allocation.slot(),
                        engine.findCollected(allocation.id()).orElseThrow().slot());
            }
        }
    }

    @Test
    void areFoundAndKeptThoughTheThreadThatAsksAndClosesIsInterrupted() throws Exception {
        List<Allocation> gone;
        try (Engine engine = open()) {
            engine.register(ServerFixture.node("n1")).join();
            gone = runOnce(engine, JobKey.of("one"));
            Thread.currentThread().interrupt();
            for (Allocation row : gone) {
                assertEquals(Optional.of(row), engine.findCollected(row.id()));
            }
        }
        assertTrue(Thread.interrupted(), "it is its owner's to see");
        assertTrue(Files.exists(directory.resolve("archive").resolve("closed")));
        try (Engine engine = open()) {
            assertFinds(engine, gone);
        }
    }

    /** Runs a job, stops it, and returns its allocations as they were when they were collected. */
    private static List<Allocation> runOnce(Engine engine, JobKey key) {
        engine.submit(ServerFixture.job(key, COUNT)).join();
        assertEquals(COUNT, engine.settled(key).join().running().size());
        engine.stop(key).join();
        engine.settled(key).join();
        List<Allocation> ended = engine.view().allocations(key);
        Eventually.equal(List.of(), () -> {
            assertTrue(engine.collect());
            return engine.view().allocations(key);
        });
        return ended;
    }

    private static void assertFinds(Engine engine, List<Allocation> rows) {
        ServerFixture.awaitIndex(engine, 0);
        for (Allocation row : rows) {
            assertEquals(Optional.of(row), engine.findCollected(row.id()));
            assertTrue(engine.view().allocations(row.slot().job()).isEmpty());
        }
    }

    /** Takes a snapshot after every few entries. */
    private Engine open() throws OperatingFault {
        return open(directory);
    }

    private static Engine open(Path path) throws OperatingFault {
        RaftConfig raft = new RaftConfig(
                        1,
                        "local",
                        1,
                        List.of(new Member(1, "localhost", 0)),
                        RaftConfig.Timing.DEFAULT,
                        RaftConfig.Limits.SMALL)
                .with(RaftConfig.Options.DEFAULT.with(new RaftConfig.Snapshots(4_096, 0, 0)));
        ServerConfig.Work work = new ServerConfig.Work(ThreadLayout.DEDICATED, IdleChoice.BACK_OFF, 1, 0)
                .with(Retention.DEFAULT, HISTORY);
        ServerWorld world = ServerWorld.real();
        RegionServer server =
                RegionServer.open(new ServerConfig(raft, path, ServerConfig.Lanes.NONE, work, new TreeMap<>()), world);
        assertNull(server.archiveFault());
        return new EmbeddedEngine(
                server,
                new OpenRequests(EngineConfig.builder().directory(path).build()),
                world.wallClock(),
                new ChangeFeed("local", true));
    }

    private long snapshotCount() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("snapshots"))) {
            return files.count();
        }
    }
}
