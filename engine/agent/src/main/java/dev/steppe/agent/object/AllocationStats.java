package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.machine.Measurement;
import dev.steppe.jobspec.Times;
import dev.steppe.model.placement.Allocation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The resources that an allocation uses. Percentages are of one core, ticks are MHz, and times are Unix nanoseconds.
 */
@Schema("AllocationStats")
public record AllocationStats(Map<String, Task> tasks, Usage resourceUsage, long timestamp) {
    /** A running task. */
    @ConstantFields("'Pids': {}")
    public record Task(Usage resourceUsage, long timestamp) {}

    /** The usage of one task or of all. */
    @Schema("ResourceUsage")
    @ConstantFields("'DeviceStats': []")
    public record Usage(Cpu cpuStats, Memory memoryStats) {
        static Usage of(double cores, int coreMhz, long memoryBytes, long residentBytes) {
            return new Usage(
                    new Cpu(cores * 100, cores * coreMhz, List.of("Percent")),
                    residentBytes == TaskStats.UNKNOWN
                            ? new Memory(memoryBytes, List.of("Usage"), 0)
                            : new Memory(memoryBytes, List.of("RSS", "Usage"), residentBytes));
        }
    }

    /** Processor time; {@code measured} names the fields that were measured. */
    @ConstantFields("'SystemMode': 0.0, 'UserMode': 0.0, 'ThrottledPeriods': 0, 'ThrottledTime': 0")
    public record Cpu(double percent, double totalTicks, List<String> measured) {}

    /** Memory in bytes; {@code measured} names the fields that were measured. */
    @ConstantFields("'Cache': 0, 'Swap': 0, 'MappedFile': 0, 'MaxUsage': 0, 'KernelUsage': 0, 'KernelMaxUsage': 0")
    public record Memory(
            long usage,
            List<String> measured,
            @JsonProperty("RSS") long resident) {}

    /** {@code tasks}: those that run, by name. */
    public static AllocationStats of(Map<String, Measurement<TaskStats>> tasks, int coreMhz) {
        Map<String, Task> byName = new LinkedHashMap<>();
        double coresSum = 0;
        long memorySum = 0;
        long residentSum = 0;
        for (Map.Entry<String, Measurement<TaskStats>> entry : tasks.entrySet()) {
            Measurement<TaskStats> task = entry.getValue();
            TaskStats now = task.now();
            double cores = cores(task);
            Usage usage = Usage.of(cores, coreMhz, now.memoryBytes(), now.residentBytes());
            byName.put(entry.getKey(), new Task(usage, task.timeMs() * Times.NANOS_PER_MILLI));
            coresSum += cores;
            memorySum += now.memoryBytes();
            boolean isKnown = residentSum != TaskStats.UNKNOWN && now.residentBytes() != TaskStats.UNKNOWN;
            residentSum = isKnown ? residentSum + now.residentBytes() : TaskStats.UNKNOWN;
        }
        long timestamp =
                byName.values().stream().mapToLong(Task::timestamp).max().orElse(0);
        return new AllocationStats(byName, Usage.of(coresSum, coreMhz, memorySum, residentSum), timestamp);
    }

    /** How many processors the task has kept busy. */
    public static double cores(Measurement<TaskStats> task) {
        // The time of a process that leaves the task is gone from its sum.
        return (double) Math.max(0, task.now().cpuTimeNs() - task.before().cpuTimeNs()) / task.elapsedNs();
    }

    /** A simulated allocation uses exactly what it reserves. */
    public static AllocationStats simulated(Allocation row) {
        boolean isRunning = !row.isTerminal() && row.status().client() == Allocation.ClientStatus.RUNNING;
        long memoryBytes = isRunning ? (long) row.resources().memoryMb() << 20 : 0;
        Cpu cpu = new Cpu(0, isRunning ? row.resources().cpuMhz() : 0, List.of());
        return new AllocationStats(Map.of(), new Usage(cpu, new Memory(memoryBytes, List.of(), memoryBytes)), 0);
    }
}
