package dev.steppe.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.metrics.ServerMeter.Outcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerFixture;
import dev.steppe.server.ServerWorld;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerMeterTest {
    private long nowNs = 100;
    private final ServerMeter meter = new ServerMeter(() -> nowNs);
    private final StageTimer timer = new StageTimer(meter.clock());

    /** The stages take 1, 2, ... 8 ns. */
    private void commit(long index, PlanAnswer response, long indexShift) {
        timer.start(nowNs);
        after(1).timer.end(Stage.QUEUE);
        after(2).timer.end(Stage.SNAPSHOT);
        after(3).timer.end(Stage.PLAN);
        after(4).timer.end(Stage.PLAN_QUEUE);
        after(5).timer.end(Stage.VERIFY);
        after(6).meter.onWritten(index, 10);
        meter.onForced(50);
        after(7).meter.onCommitted(index);
        after(8).meter.onApplied(index);
        after(1_000).meter.onAnswered(timer, response, indexShift);
    }

    private ServerMeterTest after(long ns) {
        nowNs += ns;
        return this;
    }

    private static List<Long> sumsNs(ServerMeter meter) {
        return Arrays.stream(Stage.values())
                .map(stage -> meter.times(stage).sumNs())
                .toList();
    }

    @Test
    void givesEachStageItsOwnTimeAlsoAfterARestore() {
        commit(7, new PlanAnswer.Committed(1_007, 3), 1_000);

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L, 50L, 7L, 8L, 36L), sumsNs(meter));
        assertEquals(3, meter.placementCount());
    }

    @Test
    void timesOnlyPlansOfWhichSomethingIsCommitted() {
        commit(1, new PlanAnswer.Refused(1, "no room"), 0);
        commit(2, new PlanAnswer.Unknown(), 0);
        commit(3, new PlanAnswer.Partial(3, 2, 1, "no room"), 0);

        assertEquals(1, meter.times(Stage.TOTAL).count());
        assertEquals(2, meter.placementCount());
        assertEquals(
                List.of(0L, 1L, 1L, 1L),
                Arrays.stream(Outcome.values()).map(meter::planCount).toList());
    }

    @Test
    void recordsWithoutAllocation() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        PlanAnswer response = new PlanAnswer.Committed(1, 1);
        long leastBytes = Long.MAX_VALUE; // The first rounds may include class loading and the compiler.
        for (int round = 0; round < 5; round++) {
            long beforeBytes = threads.getCurrentThreadAllocatedBytes();
            for (int index = 1; index <= 1_000; index++) {
                commit(round * 1_000L + index, response, 1 - round * 1_000L - index);
            }
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - beforeBytes);
        }
        assertTrue(leastBytes < 1_000, leastBytes + " bytes for 1,000 plans");
    }

    @Test
    void aServerRecordsEachPlanInEveryStageAndTheStagesAddUp(@TempDir Path directory) throws Exception {
        try (RegionServer server = ServerFixture.server(directory, ThreadLayout.INVOKED, ServerWorld.real())) {
            ServerMeter real = server.meter();
            Command nodes = new Command.RegisterNodes(List.of(ServerFixture.node("n1")));
            send(server, id -> new GatewayMessage.Propose(id, nodes));
            for (String name : List.of("first", "second", "third")) {
                Job job = ServerFixture.job(JobKey.of(name), 2);
                send(server, id -> new GatewayMessage.Submit(id, job, Command.ANY_INDEX, 0));
            }
            ServerFixture.driveUntil(server::doWork, () -> real.placementCount() == 6);

            long partsNs = 0;
            for (Stage stage : Stage.values()) {
                assertTrue(real.times(stage).sumNs() > 0, stage + " is never reached");
                if (stage != Stage.FORCE && stage != Stage.TOTAL) {
                    assertEquals(
                            real.planCount(Outcome.COMMITTED), real.times(stage).count(), stage.text());
                    partsNs += real.times(stage).sumNs();
                }
            }
            assertEquals(partsNs, real.times(Stage.TOTAL).sumNs());
            ServerFixture.driveUntil(
                    server::doWork, () -> real.backlogs().values().stream().allMatch(depth -> depth.getAsInt() == 0));
        }
    }

    private static void send(RegionServer server, LongFunction<GatewayMessage.Ask> request) {
        ServerFixture.driveUntil(server::doWork, server.request(request)::isDone);
    }
}
