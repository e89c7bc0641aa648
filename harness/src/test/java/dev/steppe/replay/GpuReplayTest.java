package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.effort.Effort;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays the small trace in the test resources. */
final class GpuReplayTest {
    private static final Path TABLES = Path.of("src", "test", "resources", "traces");
    private static final Path MACHINES = TABLES.resolve("small-machines.csv");
    private static final Path PODS = TABLES.resolve("small-pods.csv");

    private static GpuTrace trace() throws OperatingFault, IOException {
        return GpuTrace.read(MACHINES, PODS);
    }

    private static ReplayReport replay(Algorithm policy, long seed, int planners) throws OperatingFault, IOException {
        GpuTrace trace = trace();
        return GpuReplay.run(trace, PodArrivals.of(trace, 130, seed), new GpuReplay.Setup(policy, planners, null));
    }

    @Test
    void tablesMatchTheirGenerator() throws IOException {
        TraceMaker maker = new TraceMaker(1);
        assertEquals(maker.machines(40), Files.readString(MACHINES));
        assertEquals(maker.pods(250), Files.readString(PODS));
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void fgdLeavesFewerGpusUnusedThanBinpack() throws OperatingFault, IOException {
        int seedCount = Effort.times(2);
        double byDevices = 0;
        double packed = 0;
        for (long seed = 1; seed <= seedCount; seed++) {
            ReplayReport report = replay(Algorithm.FGD, seed, 1);
            assertEquals(List.of(), report.violations());
            assertEquals(0, report.planConflicts());
            byDevices += report.allocatedPct().get(130);
            packed += replay(Algorithm.BINPACK, seed, 1).allocatedPct().get(130);
        }
        assertTrue(byDevices > packed + seedCount, seedCount + " seeds: " + byDevices + " against " + packed);
    }

    @Test
    void plansAgainAfterConflict() throws OperatingFault, IOException {
        ReplayReport alone = replay(Algorithm.FGD, 3, 1);
        ReplayReport together = replay(Algorithm.FGD, 3, 6);
        assertEquals(List.of(), together.violations());
        assertEquals(alone.pods(), together.pods());
        assertTrue(together.speed().decisions() >= together.pods());
        assertEquals(together.speed().decisions() > together.pods(), together.planConflicts() > 0);
    }

    @Test
    @Tag("campaign")
    void resultIsTheSameWithAndWithoutLog(@TempDir Path directory) throws OperatingFault, IOException {
        GpuTrace trace = trace();
        List<GpuTrace.Pod> arrivals = PodArrivals.of(trace, 60, 5);
        ReplayReport bare = GpuReplay.run(trace, arrivals, new GpuReplay.Setup(Algorithm.FGD, 1, null));
        ReplayReport logged = GpuReplay.run(trace, arrivals, new GpuReplay.Setup(Algorithm.FGD, 1, directory));
        assertEquals(bare.allocatedPct(), logged.allocatedPct());
        assertEquals("unforced", bare.durability());
    }

    @Test
    void arrivalsDependOnSeedAndReachTheirPercentage() throws OperatingFault, IOException {
        GpuTrace trace = trace();
        assertEquals(PodArrivals.of(trace, 130, 9), PodArrivals.of(trace, 130, 9));
        assertNotEquals(PodArrivals.of(trace, 130, 9), PodArrivals.of(trace, 130, 10));
        for (int percent : new int[] {20, 130}) {
            long requestedMilli = PodArrivals.of(trace, percent, 9).stream()
                    .mapToLong(GpuTrace.Pod::wantedMilli)
                    .sum();
            long wantedMilli = trace.totalMilli() * percent / 100;
            assertTrue(Math.abs(wantedMilli - requestedMilli) <= 16 * GpuTrace.WHOLE, percent + " %");
        }
    }

    @Test
    void namesTheLineThatItCannotRead(@TempDir Path directory) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(PODS));
        lines.set(7, lines.get(7).replace("pod-0006,", "pod-0006,many"));
        Path table = Files.write(directory.resolve("pods.csv"), lines);
        OperatingFault fault = assertThrows(OperatingFault.class, () -> GpuTrace.read(MACHINES, table));
        assertTrue(
                String.valueOf(fault.getMessage()).contains("pods.csv line 8: cpu_milli is 'many"), fault::getMessage);
    }

    /** As in a sheet with sums below its columns. */
    @Test
    void ignoresSumsWithoutName(@TempDir Path directory) throws IOException {
        String pods = Files.readString(PODS);
        Path table = Files.writeString(directory.resolve("pods.csv"), pods + ",990000,1980000,250,0,\n");
        OperatingFault fault = assertThrows(OperatingFault.class, () -> GpuTrace.read(MACHINES, table));
        assertTrue(
                String.valueOf(fault.getMessage())
                        .endsWith(" line 252: name is there in some rows only; write it, or remove a line that sums up"
                                + " others"),
                fault::getMessage);
    }
}
