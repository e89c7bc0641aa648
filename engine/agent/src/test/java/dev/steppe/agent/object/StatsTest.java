package dev.steppe.agent.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.fingerprint.MachineCounters;
import dev.steppe.client.machine.Measurement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** From two readings of counters to the figures of the API. */
final class StatsTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final int CORE_MHZ = 2_000;

    @Test
    void anAllocationUsesTheSumOfItsTasksAndHasNoResidentMemoryIfOneIsUnknown() {
        Measurement<TaskStats> busy = new Measurement<>(
                new TaskStats(1, SECOND_NS, 1), new TaskStats(900, 4 * SECOND_NS, 100), 2 * SECOND_NS, 7);
        Measurement<TaskStats> plain =
                new Measurement<>(new TaskStats(1, 0), new TaskStats(50, SECOND_NS), 4 * SECOND_NS, 8);
        JsonNode usage = ApiJson.tree(AllocationStats.of(Map.of("busy", busy, "plain", plain), CORE_MHZ));
        assertEquals(150, usage.at("/Tasks/busy/ResourceUsage/CpuStats/Percent").asDouble());
        assertEquals(100, usage.at("/Tasks/busy/ResourceUsage/MemoryStats/RSS").asLong());
        assertEquals(175, usage.at("/ResourceUsage/CpuStats/Percent").asDouble());
        assertEquals(3_500, usage.at("/ResourceUsage/CpuStats/TotalTicks").asDouble());
        assertEquals(950, usage.at("/ResourceUsage/MemoryStats/Usage").asLong());
        assertEquals("0", usage.at("/ResourceUsage/MemoryStats/RSS").toString());
        assertEquals(
                "[\"Usage\"]", usage.at("/ResourceUsage/MemoryStats/Measured").toString());
    }

    @Test
    void aMachineUsesWhatItsProcessorsWorkedBetweenTheReadings() {
        JsonNode usage = ApiJson.tree(NodeStats.of(
                new Measurement<>(
                        counters(new MachineCounters.Processor(3, 100, 100, 100, 300)),
                        counters(new MachineCounters.Processor(3, 150, 125, 125, 400)),
                        SECOND_NS,
                        7),
                CORE_MHZ));
        assertEquals(75, usage.at("/CPU/0/TotalPercent").asDouble());
        assertEquals(1_500, usage.path("CPUTicksConsumed").asDouble());
        assertEquals(400, usage.at("/Memory/Used").asLong());
        assertEquals(25, usage.at("/DiskStats/0/UsedPercent").asDouble());
    }

    private static MachineCounters counters(MachineCounters.Processor processor) {
        return new MachineCounters(
                60,
                new MachineCounters.Memory(1_000, 600, 100),
                List.of(processor),
                new MachineCounters.Disk("/dev/vda", Path.of("/"), 110, 25, 75));
    }
}
