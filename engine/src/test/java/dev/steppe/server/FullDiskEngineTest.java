package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.Placements;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.storage.memory.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An engine that is alone, and whose disk is full. The test drives the clock. */
final class FullDiskEngineTest {
    private static final JobKey WEB = JobKey.of("web");

    private final MemoryDisk disk = new MemoryDisk();
    private long nowNs = 1_000_000_000L;
    private RegionServer server;
    private Engine engine;
    private int paddingCount;

    @BeforeEach
    void open() throws OperatingFault {
        EngineConfig config =
                EngineConfig.builder().inMemory().threads(EngineThreads.INVOKED).build();
        ServerWorld real = ServerWorld.real();
        ServerWorld world = new ServerWorld(
                () -> nowNs, () -> nowNs / 1_000_000, real.entropy(), real.haltSwitch(), null, real.views());
        ServerTuning tuning = ServerTuning.NONE.with(config.environment()).with(disk, UnaryOperator.identity());
        server = RegionServer.open(EmbeddedEngineProvider.serverOf(config), tuning, world);
        engine = new EmbeddedEngine(server, new OpenRequests(config), world.wallClock(), new ChangeFeed("local", true));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void refusesEveryKindOfWriteAndAppliesNoneOfThemWhenThereIsSpaceAgain() {
        end(engine.register(ServerFixture.node("n1"))).orElseThrow();
        end(engine.submit(ServerFixture.job(WEB, 1))).orElseThrow();
        AllocationId running = end(engine.settled(WEB)).running().get(0).id();
        fillDisk();

        List<CompletableFuture<EngineAnswer>> requests = new ArrayList<>(List.of(
                engine.register(ServerFixture.node("n2")),
                engine.stop(WEB),
                engine.scale(WEB, "web", 2),
                engine.down("n1"),
                engine.removeNode("n1"),
                engine.declareAmount("licence"),
                engine.report("n1", List.of(AllocationReport.failed(running, "oom")))));
        for (int number = 0; number < 2_000; number++) {
            requests.add(engine.submit(ServerFixture.job(JobKey.of("job-" + number), 1)));
        }
        requests.forEach(this::assertDiskFull);
        WorkerRequest first = WorkerRequest.first(ServerFixture.node("n3"), "session");
        WorkerResponse call = end(engine.sync(first.after(end(engine.sync(first)), List.of())));
        assertEquals(WorkerResponse.Status.BUSY, call.status());
        assertTrue(call.message().contains("disk of server 1 is full"), call.message());

        freeDisk();
        end(engine.submit(ServerFixture.job(JobKey.of("later"), 1))).orElseThrow();
        assertEquals(1, end(engine.settled(JobKey.of("later"))).running().size());
        assertEquals(running, end(engine.settled(WEB)).running().get(0).id());
        assertEquals(1, server.view().nodeCount());
        assertNull(server.view().job(JobKey.of("job-0")));
    }

    @Test
    void endsTheWaitForAnEvaluationThatItCannotStoreAndPlansItWhenThereIsSpaceAgain() {
        JobKey last = fillDisk();

        CompletableFuture<Placements> settled = engine.settled(last);

        String reason =
                assertThrows(CancellationException.class, () -> end(settled)).getMessage();
        assertTrue(reason.contains("disk of server 1 is full"), reason);
        freeDisk();
        end(engine.settled(last));
    }

    @Test
    void refusesWritesAfterARestartOnTheFullDisk() throws OperatingFault {
        fillDisk();
        engine.close();
        open();
        runUntilDiskFull();

        assertDiskFull(engine.submit(ServerFixture.job(WEB, 1)));

        freeDisk();
        end(engine.submit(ServerFixture.job(WEB, 1))).orElseThrow();
    }

    /** Returns the job whose entry has filled it. */
    private JobKey fillDisk() {
        end(engine.register(ServerFixture.node("n1"))).orElseThrow();
        disk.limitTo(0);
        JobKey last = null;
        while (!server.status().disk().isFull()) {
            last = JobKey.of("padding-" + paddingCount++);
            TreeMap<String, String> meta = new TreeMap<>(Map.of("text", "x".repeat(60_000)));
            Job job = ServerFixture.job(last, 1).withPlace(List.of("nowhere"), meta);
            end(engine.submit(job)).orElseThrow();
        }
        return last;
    }

    private void runUntilDiskFull() {
        ServerFixture.driveUntil(this::step, () -> server.status().disk().isFull());
    }

    private void freeDisk() {
        disk.limitTo(Long.MAX_VALUE);
        ServerFixture.driveUntil(this::step, () -> !server.status().disk().isFull());
    }

    private void assertDiskFull(CompletableFuture<EngineAnswer> response) {
        assertEquals(
                RefusalCode.DISK_FULL,
                assertInstanceOf(EngineAnswer.Refused.class, end(response)).code());
    }

    private <T> T end(CompletableFuture<T> future) {
        for (int stepCount = 0; !future.isDone(); stepCount++) {
            assertTrue(stepCount < 60_000, "the request does not end");
            step();
        }
        return future.join();
    }

    private void step() {
        nowNs += 1_000_000;
        engine.doWork();
    }
}
