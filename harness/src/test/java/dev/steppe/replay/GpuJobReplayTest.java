package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.replay.GpuJobReplay.Conditions;
import dev.steppe.replay.GpuJobTrace.Fleet;
import dev.steppe.replay.GpuJobTrace.GpuJob;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GpuJobReplayTest {
    private static final long HOUR_S = 3_600;
    private static final Conditions PLAIN = new Conditions(false, false, NodeFailures.Setup.NONE);

    private static GpuJob job(long submitS, long runS, int nodeCount, int gpusEach) {
        return new GpuJob(1, "", submitS, runS, nodeCount, gpusEach);
    }

    private static GpuJobReplay.Result play(
            Fleet fleet, ReservationConfig reservation, Conditions conditions, GpuJob... jobs) throws OperatingFault {
        GpuJobReplay.Setup setup = new GpuJobReplay.Setup(reservation, QueuePolicy.NONE, conditions);
        return GpuJobReplay.run(new GpuJobTrace(fleet, List.of(jobs), 0), setup, count -> {});
    }

    private static List<Long> waitsS(GpuJobReplay.Result result) {
        return IntStream.range(0, (int) result.waits().all().getCount())
                .mapToObj(result.waits()::waitS)
                .toList();
    }

    @Test
    void smallJobsShareANode() throws OperatingFault {
        GpuJobReplay.Result result = play(
                new Fleet(1, 8, 1),
                ReservationConfig.OFF,
                PLAIN,
                job(0, 100, 1, 4),
                job(10, 500, 1, 4),
                job(50, 100, 1, 1));

        assertEquals(List.of(0L, 0L, 50L), waitsS(result));
        assertEquals(90, result.waits().usedPct(0).orElseThrow(), 1e-9);
        assertEquals(100, result.waits().usedPct(10).orElseThrow(), 1e-9);
    }

    /** Two of four nodes are free. With racks of three, they are in different racks. */
    @ParameterizedTest
    @CsvSource({"3, 90", "5, 0"})
    void aGangWaitsForOneRack(int nodesPerRack, long waitS) throws OperatingFault {
        Fleet fleet = new Fleet(4, 8, nodesPerRack);

        GpuJobReplay.Result result = play(fleet, ReservationConfig.OFF, PLAIN, job(0, 100, 2, 8), job(10, 100, 2, 8));

        assertEquals(List.of(0L, waitS), waitsS(result));
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 10880"})
    void onlyTimeLimitsLetAShortJobBackfill(boolean hasLimits, long waitS) throws OperatingFault {
        GpuJobReplay.Result result = play(
                new Fleet(1, 8, 1),
                ReservationConfig.after(Duration.ZERO),
                new Conditions(false, hasLimits, NodeFailures.Setup.NONE),
                job(0, 3 * HOUR_S, 1, 4),
                job(10, 100, 1, 8),
                job(20, 100, 1, 1));

        assertEquals(waitS, result.waits().waitS(2));
    }

    @ParameterizedTest
    @CsvSource({"true, 80", "false, 180"})
    void aTenantWithoutGpusGoesFirst(boolean hasTenants, long waitS) throws OperatingFault {
        GpuJobReplay.Result result = play(
                new Fleet(1, 8, 1),
                ReservationConfig.OFF,
                new Conditions(hasTenants, false, NodeFailures.Setup.NONE),
                new GpuJob(1, "Team A", 0, 1_000, 1, 4),
                new GpuJob(2, "Team A", 0, 100, 1, 4),
                new GpuJob(3, "Team A", 10, 100, 1, 4),
                new GpuJob(4, "Team B", 20, 100, 1, 4));

        assertEquals(waitS, result.waits().waitS(3));
    }

    /** The last job keeps failures coming until the first has happened. The gang keeps its other node from that job. */
    @Test
    void aGangStartsAgainWhenItsFailedNodeReturns() throws OperatingFault {
        NodeFailures.Setup failures = new NodeFailures.Setup(10 * HOUR_S, 300, 7);
        long failureS = new NodeFailures(failures, 2, 0, Long.MAX_VALUE).nextS();

        GpuJobReplay.Result result = play(
                new Fleet(2, 8, 2),
                ReservationConfig.after(Duration.ZERO),
                new Conditions(false, false, failures),
                job(0, failureS + 1, 2, 8),
                job(failureS, 1, 1, 1));

        assertEquals(1, result.interruptedCount());
        assertEquals(16 * failureS, result.lostGpuS());
        assertEquals(failureS + 300, result.waits().waitS(0));
    }

    @Test
    void nodesFailAsOftenAsStatedAndNotAfterTheLastSubmission() {
        NodeFailures failures = new NodeFailures(new NodeFailures.Setup(900, 100, 1), 10, 0, 100_000);
        int failureCount = 0;
        while (failures.nextS() != ReplayClock.NEVER) {
            NodeFailures.Change change = failures.take();
            failureCount += change.isFailure() ? 1 : 0;
            assertTrue(change.timeS() <= (change.isFailure() ? 100_000 : 100_100), change::toString);
        }

        assertEquals(1_000, failureCount, 100);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "47, 1", "48, 4", "192, 12", "576, 24", "4608, 192"})
    void aLimitIsRoundAndLeavesAQuarterToSpare(long runMinutes, long limitHours) {
        assertEquals(Duration.ofHours(limitHours), GpuJobSpecs.limitOf(60 * runMinutes));
    }
}
