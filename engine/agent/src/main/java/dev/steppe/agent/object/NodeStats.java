package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.client.fingerprint.MachineCounters;
import dev.steppe.client.fingerprint.MachineCounters.Processor;
import dev.steppe.client.machine.Measurement;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The resources that a machine uses. Percentages are of one core, ticks are MHz, and sizes are bytes. */
@Schema("NodeStats")
public record NodeStats(
        Memory memory,
        Disk allocDirStats,
        List<Disk> diskStats,
        List<Object> deviceStats,
        @JsonProperty("CPU") List<Cpu> processors,
        @JsonProperty("CPUTicksConsumed") double ticksConsumed,
        @JsonProperty("Uptime") long uptimeSeconds,
        long timestamp) {
    private static final double PERCENT = 100;

    /** The main memory. */
    public record Memory(long total, long available, long used, long free) {
        static Memory of(long total, long available, long free) {
            return new Memory(total, available, total - available, free);
        }
    }

    /** The file system that holds the allocations. */
    @Schema("DiskStats")
    @ConstantFields("'InodesUsedPercent': 0.0")
    public record Disk(
            String device,
            String mountpoint,
            @JsonProperty("Size") long sizeBytes,
            long used,
            long available,
            double usedPercent) {
        static Disk of(MachineCounters.Disk disk) {
            long usableBytes = disk.usedBytes() + disk.availableBytes();
            return new Disk(
                    disk.device(),
                    disk.mountPoint().toString(),
                    disk.sizeBytes(),
                    disk.usedBytes(),
                    disk.availableBytes(),
                    usableBytes == 0 ? 0 : PERCENT * disk.usedBytes() / usableBytes);
        }
    }

    /** One processor between two readings. */
    public record Cpu(
            @JsonProperty("CPU") String name,
            double user,
            double system,
            double idle,
            double totalPercent,
            double totalTicks) {
        static Cpu of(Processor before, Processor now, int coreMhz) {
            double ticks = (double) (now.totalTicks() - before.totalTicks());
            double user = (now.userTicks() - before.userTicks()) / ticks;
            double system = (now.systemTicks() - before.systemTicks()) / ticks;
            double idle = (now.idleTicks() - before.idleTicks()) / ticks;
            double busy = user + system;
            return new Cpu(
                    "cpu" + now.id(), user * PERCENT, system * PERCENT, idle * PERCENT, busy * PERCENT, busy * coreMhz);
        }
    }

    public static NodeStats of(Measurement<MachineCounters> machine, int coreMhz) {
        List<Cpu> processors = new ArrayList<>();
        for (Processor now : machine.now().processors()) {
            for (Processor before : machine.before().processors()) {
                if (before.id() == now.id() && now.totalTicks() > before.totalTicks()) {
                    processors.add(Cpu.of(before, now, coreMhz));
                }
            }
        }
        MachineCounters.Memory memory = machine.now().memory();
        Disk disk = Disk.of(machine.now().disk());
        return new NodeStats(
                Memory.of(memory.totalBytes(), memory.availableBytes(), memory.freeBytes()),
                disk,
                List.of(disk),
                List.of(),
                processors,
                processors.stream().mapToDouble(Cpu::totalTicks).sum(),
                machine.now().uptimeSeconds(),
                machine.timeMs() * Times.NANOS_PER_MILLI);
    }

    /** A simulated node uses exactly what its allocations reserve. */
    public static NodeStats simulated(NodeRow row, StateView view) {
        Resources capacity = row.node().capacity();
        long freeBytes = bytes(view.freeMemoryMb(row.ordinal()));
        Memory memory = Memory.of(bytes(capacity.memoryMb()), freeBytes, freeBytes);
        long diskBytes = bytes(capacity.diskMb());
        long freeDiskBytes = bytes(view.freeDiskMb(row.ordinal()));
        Disk disk = Disk.of(new MachineCounters.Disk(
                "simulated", Path.of("/"), diskBytes, diskBytes - freeDiskBytes, freeDiskBytes));
        int usedMhz = capacity.cpuMhz() - view.freeCpuMhz(row.ordinal());
        return new NodeStats(memory, disk, List.of(disk), List.of(), List.of(), usedMhz, 0, 0);
    }

    private static long bytes(long mebibytes) {
        return mebibytes << 20;
    }
}
