package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.Measurement;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.fingerprint.MachineCounters;
import dev.steppe.client.fingerprint.MachineCounters.Disk;
import dev.steppe.client.fingerprint.MachineCounters.Memory;
import dev.steppe.client.fingerprint.MachineCounters.Processor;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.Map;

/**
 * Writes what allocations and nodes use. Percentages are of one core, and ticks are MHz, the unit of reservations.
 * Simulated tasks use exactly what they reserve.
 */
final class UsageWriter {
    private static final double PERCENT = 100;

    private UsageWriter() {}

    /** What one or several tasks use; {@code cores} is processor time per time. */
    private record Usage(double cores, long memoryBytes, long residentBytes) {
        static Usage of(Measurement<TaskStats> task) {
            // The time of a process that leaves the task is gone from its sum.
            long cpuTimeNs = Math.max(0, task.now().cpuTimeNs() - task.before().cpuTimeNs());
            return new Usage(
                    (double) cpuTimeNs / task.elapsedNs(),
                    task.now().memoryBytes(),
                    task.now().residentBytes());
        }

        Usage plus(Usage other) {
            boolean isKnown = residentBytes != TaskStats.UNKNOWN && other.residentBytes != TaskStats.UNKNOWN;
            return new Usage(
                    cores + other.cores,
                    memoryBytes + other.memoryBytes,
                    isKnown ? residentBytes + other.residentBytes : TaskStats.UNKNOWN);
        }

        void write(ObjectNode parent, int coreMhz) {
            ObjectNode node = parent.putObject("ResourceUsage");
            ObjectNode cpu = node.putObject("CpuStats");
            cpu.put("Percent", cores * PERCENT).put("TotalTicks", cores * coreMhz);
            cpu.putArray("Measured").add("Percent");
            ObjectNode memory = node.putObject("MemoryStats").put("Usage", memoryBytes);
            ArrayNode measured = memory.putArray("Measured");
            if (residentBytes != TaskStats.UNKNOWN) {
                memory.put("RSS", residentBytes);
                measured.add("RSS");
            }
            measured.add("Usage");
        }
    }

    /** {@code tasks}: those that run, by name. */
    static ObjectNode allocation(Map<String, Measurement<TaskStats>> tasks, int coreMhz) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        ObjectNode byTask = node.putObject("Tasks");
        Usage sum = new Usage(0, 0, 0);
        for (Map.Entry<String, Measurement<TaskStats>> task : tasks.entrySet()) {
            Usage usage = Usage.of(task.getValue());
            ObjectNode own = byTask.putObject(task.getKey());
            usage.write(own, coreMhz);
            own.put("Timestamp", task.getValue().timeMs() * Times.NANOS_PER_MILLI);
            sum = sum.plus(usage);
        }
        sum.write(node, coreMhz);
        tasks.values().stream()
                .mapToLong(Measurement::timeMs)
                .max()
                .ifPresent(timeMs -> node.put("Timestamp", timeMs * Times.NANOS_PER_MILLI));
        return node;
    }

    static ObjectNode simulatedAllocation(Allocation row) {
        boolean isRunning = !row.isTerminal() && row.status().client() == ClientStatus.RUNNING;
        long memoryBytes = isRunning ? bytes(row.resources().memoryMb()) : 0;
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.putObject("Tasks");
        ObjectNode usage = node.putObject("ResourceUsage");
        usage.putObject("CpuStats")
                .put("TotalTicks", isRunning ? (double) row.resources().cpuMhz() : 0)
                .putArray("Measured");
        usage.putObject("MemoryStats")
                .put("RSS", memoryBytes)
                .put("Usage", memoryBytes)
                .putArray("Measured");
        return node;
    }

    static ObjectNode machine(Measurement<MachineCounters> machine, int coreMhz) {
        ObjectNode node = node(machine.now().memory(), machine.now().disk());
        ArrayNode processors = node.putArray("CPU");
        double ticks = 0;
        for (Processor now : machine.now().processors()) {
            for (Processor before : machine.before().processors()) {
                if (before.id() == now.id() && now.totalTicks() > before.totalTicks()) {
                    ticks += processor(processors.addObject(), before, now, coreMhz);
                }
            }
        }
        return node.put("CPUTicksConsumed", ticks)
                .put("Uptime", machine.now().uptimeSeconds())
                .put("Timestamp", machine.timeMs() * Times.NANOS_PER_MILLI);
    }

    /** Returns the MHz that the processor has worked. */
    private static double processor(ObjectNode node, Processor before, Processor now, int coreMhz) {
        double totalTicks = (double) (now.totalTicks() - before.totalTicks());
        double user = (now.userTicks() - before.userTicks()) / totalTicks;
        double system = (now.systemTicks() - before.systemTicks()) / totalTicks;
        double busy = user + system;
        node.put("CPU", "cpu" + now.id())
                .put("User", user * PERCENT)
                .put("System", system * PERCENT)
                .put("Idle", (now.idleTicks() - before.idleTicks()) / totalTicks * PERCENT)
                .put("TotalPercent", busy * PERCENT)
                .put("TotalTicks", busy * coreMhz);
        return busy * coreMhz;
    }

    static ObjectNode simulatedMachine(NodeRow row, StateView view) {
        Resources capacity = row.node().capacity();
        long freeBytes = bytes(view.freeMemoryMb(row.ordinal()));
        long diskBytes = bytes(capacity.diskMb());
        long freeDiskBytes = bytes(view.freeDiskMb(row.ordinal()));
        ObjectNode node = node(
                new Memory(bytes(capacity.memoryMb()), freeBytes, freeBytes),
                new Disk("simulated", Path.of("/"), diskBytes, diskBytes - freeDiskBytes, freeDiskBytes));
        node.putArray("CPU");
        return node.put("CPUTicksConsumed", (double) (capacity.cpuMhz() - view.freeCpuMhz(row.ordinal())));
    }

    private static ObjectNode node(Memory memory, Disk disk) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.putObject("Memory")
                .put("Total", memory.totalBytes())
                .put("Available", memory.availableBytes())
                .put("Used", memory.totalBytes() - memory.availableBytes())
                .put("Free", memory.freeBytes());
        long usableBytes = disk.usedBytes() + disk.availableBytes();
        ObjectNode ofDisk = node.putObject("AllocDirStats")
                .put("Device", disk.device())
                .put("Mountpoint", disk.mountPoint().toString())
                .put("Size", disk.sizeBytes())
                .put("Used", disk.usedBytes())
                .put("Available", disk.availableBytes())
                .put("UsedPercent", usableBytes == 0 ? 0 : PERCENT * disk.usedBytes() / usableBytes);
        node.putArray("DiskStats").add(ofDisk);
        node.putArray("DeviceStats");
        return node;
    }

    private static long bytes(long mebibytes) {
        return mebibytes << 20;
    }
}
