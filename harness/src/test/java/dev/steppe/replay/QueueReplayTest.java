package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.text.table.TableOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A trace in which a steady stream of small machines starves a large one. */
final class QueueReplayTest {
    private static final int STEP_COUNT = 20;

    @TempDir
    private Path directory;

    /** The large machine needs the whole of the only node, which the small ones never leave empty. */
    @Test
    void showsThatAReservationEndsTheStarvation() throws OperatingFault, IOException {
        int vcpuCount = VmWorkload.nodes(1, 7).get(0).capacity().cpuMhz() / VmWorkload.MHZ_PER_VCPU;
        Path flavors = Files.writeString(
                directory.resolve("flavors.csv"),
                "flavor,vcpu,memory_gb\nsmall,%d,1\nlarge,%d,1\n".formatted(vcpuCount / 4, vcpuCount));
        StringBuilder rows = new StringBuilder("time_s,batch_id,flavor,duration_bin,censored\n");
        for (int step = 1; step <= STEP_COUNT; step++) {
            rows.append("%d,%d,small,2,0\n".formatted(300 * step, step));
            rows.append(step == 1 ? "300,1,large,1,0\n" : "");
        }
        Path arrivals = Files.writeString(directory.resolve("arrivals.csv"), rows);
        QueueReplay.Setup setup = new QueueReplay.Setup(
                new VmReplay.Setup(
                        List.of(arrivals), flavors, directory.resolve("none"), 1, 1, 7, TableOptions.DEFAULT),
                3_600,
                86_400);

        QueueReplay.Report without = QueueReplay.run(setup, ReservationConfig.OFF);
        assertEquals(List.of(0L, 300L * (STEP_COUNT + 1)), longestWaitsS(without));
        QueueReplay.Report with = QueueReplay.run(setup, ReservationConfig.after(Duration.ofMinutes(10)));
        assertEquals(List.of(600L, 900L), longestWaitsS(with));
    }

    private static List<Long> longestWaitsS(QueueReplay.Report report) {
        return report.waits().stream().map(QueueReplay.Waits::maxS).toList();
    }
}
