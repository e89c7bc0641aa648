package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The beginning of the log of KTH's IBM SP2, from the Parallel Workloads Archive. The expected figures are those of a
 * separate simulator that scans its whole queue at each event.
 */
final class PublishedLogTest {
    private static final Path LOG = Path.of(System.getProperty("steppe.swf", "../../shared/repro/batch/kth.swf.gz"));

    private static SwfLog read() throws OperatingFault, IOException {
        assumeTrue(Files.exists(LOG), "there is no " + LOG.toAbsolutePath());
        return SwfLog.read(LOG, new SwfLog.Selection(null, null, 0, 300, false));
    }

    private static void assertFigures(BatchWaits waits, double... expected) {
        assertEquals(expected[0], waits.meanWaitS() / 60, 0.05, "mean wait in minutes");
        assertEquals(expected[1], waits.meanBoundedSlowdown(), 0.05, "slowdown");
        assertEquals(expected[2], waits.waitAtPercentileS(100) / 3_600.0, 0.05, "longest wait in hours");
        assertEquals(expected[3], waits.meanWideWaitS().orElseThrow() / 3_600, 0.05, "wait of wide jobs in hours");
        assertEquals(expected[4], waits.usedPct().orElseThrow(), 0.05, "use");
    }

    @Test
    void theReferenceIsEasyBackfilling() throws OperatingFault, IOException {
        SwfLog log = read();
        assertEquals(28_481, log.usableCount());
        assertFigures(new BatchWaits(log, EasyBackfilling.startsS(log)), 59.2, 60.0, 12.3, 4.0, 22.7);
    }

    @Test
    @Tag("extended")
    void theEngineWithoutReservationsIsFirstFit() throws OperatingFault, IOException {
        SwfReplay.Setup setup = new SwfReplay.Setup(ReservationConfig.OFF, QueuePolicy.NONE, null);
        assertFigures(SwfReplay.run(read(), setup, count -> {}).waits(), 35.5, 29.6, 24.0, 7.8, 22.1);
    }
}
