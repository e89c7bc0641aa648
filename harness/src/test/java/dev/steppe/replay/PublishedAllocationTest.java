package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the replay of the real GPU trace with the results published for it. Skipped without the data, which is taken
 * from {@code -Dsteppe.data}, else from {@code shared/data} beside the repository.
 */
@Tag("campaign")
@Tag("extended")
final class PublishedAllocationTest {
    private static final Path DATA = Path.of(System.getProperty("steppe.data", "../../shared/data"), "openb");
    private static final double WORSE_AT_MOST = 0.3; // points, on one trace

    @ParameterizedTest
    @ValueSource(strings = {"default", "gpuspec33"})
    void leavesNoMoreGpusUnusedThanWasPublished(String workload) throws OperatingFault, IOException {
        assumeTrue(Files.isDirectory(DATA), "the GPU trace is not in " + DATA.toAbsolutePath());
        GpuTrace trace = GpuTrace.read(
                DATA.resolve("openb_node_list_gpu_node.csv"), DATA.resolve("openb_pod_list_" + workload + ".csv"));
        ReplayReport report =
                GpuReplay.run(trace, PodArrivals.of(trace, 130, 1), new GpuReplay.Setup(Algorithm.FGD, 1, null));
        assertEquals(List.of(), report.violations());
        for (int arrivedPct : new int[] {100, 130}) {
            double unusedPct = 100 - report.allocatedPct().get(arrivedPct);
            double published = published(workload, arrivedPct);
            assertTrue(
                    unusedPct <= published + WORSE_AT_MOST,
                    "at " + arrivedPct + " % arrived: " + unusedPct + ", published " + published);
        }
    }

    private static double published(String workload, int arrivedPct) throws IOException {
        String wanted = workload + ",FGD,10," + arrivedPct + ",";
        for (String line : Files.readAllLines(DATA.resolve("published_allocation.csv"))) {
            if (line.startsWith(wanted)) {
                return Double.parseDouble(line.substring(line.lastIndexOf(',') + 1));
            }
        }
        throw new AssertionError("nothing was published for " + wanted);
    }
}
