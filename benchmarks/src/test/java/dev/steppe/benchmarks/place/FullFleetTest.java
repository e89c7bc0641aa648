package dev.steppe.benchmarks.place;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.place.FullFleetBenchmark.Features;
import dev.steppe.model.placement.Allocation;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FullFleetTest {
    @Test
    void runsEveryJobOnGpusAndEveryGangInOneRack() throws OperatingFault {
        try (FullFleet fleet = new FullFleet(24, Features.GPUS)) {
            fleet.fill(50);
            List<Allocation> running = fleet.running();
            Collection<List<Integer>> racksOfJobs = running.stream()
                    .collect(groupingBy(
                            each -> each.slot().job(),
                            mapping(each -> Integer.parseInt(each.nodeId().substring(1)) / 8, toList())))
                    .values();

            assertTrue(running.stream().noneMatch(each -> each.held().devices().isEmpty()));
            assertTrue(racksOfJobs.stream().anyMatch(racks -> racks.size() > 1), "a gang runs");
            assertTrue(racksOfJobs.stream().allMatch(racks -> Set.copyOf(racks).size() == 1));
        }
    }

    @ParameterizedTest
    @CsvSource({"ALL, 6", "RACKS, 20", "GPUS, 20"})
    void staysFullWithItsQueueWhileJobsTurnOver(Features features, int nodeCount) throws OperatingFault {
        try (FullFleet fleet = new FullFleet(nodeCount, features)) {
            fleet.fill(50);
            long entryCount = fleet.entryCount();
            for (int i = 0; i < 5; i++) {
                fleet.turnOver();
            }
            assertTrue(fleet.entryCount() >= entryCount + 2 * 5, "an end and a submission in each turn");
            assertTrue(fleet.usedPct() >= 60, () -> fleet.usedPct() + " % are used");
            assertTrue(fleet.waitingCount() >= 40, () -> fleet.waitingCount() + " wait");
        }
    }
}
