package dev.steppe.client.fingerprint;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import java.util.List;

/**
 * What the probes have found of a machine's size, before any setting.
 *
 * @param cores those that this process may use; ascending, not empty
 * @param frequencyMhz speed of one core
 * @param diskBytes of the whole file system: the allocations that have filled it are counted by their own size
 * @param deviceFault why the probe for devices has found out nothing; empty if it has worked
 */
public record MachineSize(
        List<Integer> cores,
        int frequencyMhz,
        long memoryBytes,
        long diskBytes,
        List<DeviceGroup> devices,
        String deviceFault) {
    private static final long MIB = 1 << 20;

    /** Takes copies. */
    public MachineSize {
        cores = List.copyOf(cores);
        devices = List.copyOf(devices);
    }

    /** A machine with one core and no devices. */
    public static MachineSize of(Resources total) {
        return new MachineSize(List.of(0), total.cpuMhz(), total.memoryMb() * MIB, total.diskMb() * MIB, List.of(), "");
    }

    /** The same with another size of the disk. */
    public MachineSize withDiskBytes(long bytes) {
        return new MachineSize(cores, frequencyMhz, memoryBytes, bytes, devices, deviceFault);
    }

    /** The cores that tasks may reserve. */
    public List<Integer> offeredCores(MachineConfig config) {
        return cores.stream().filter(config.cores()::offers).toList();
    }

    /** CPU shares of one core. */
    public int coreMhz(MachineConfig config) {
        return totalMhz(config) / cores.size();
    }

    /** What allocations may use. */
    public Resources capacity(MachineConfig config, Resources reserved) {
        long usableMhz = (long) totalMhz(config) * offeredCores(config).size() / cores.size();
        return new Resources(
                left(usableMhz, reserved.cpuMhz()),
                left(totalMemoryBytes(config) / MIB, reserved.memoryMb()),
                left(totalDiskBytes(config) / MIB, reserved.diskMb()));
    }

    int totalMhz(MachineConfig config) {
        return config.totals().cpuMhz() > 0 ? config.totals().cpuMhz() : cores.size() * frequencyMhz;
    }

    long totalMemoryBytes(MachineConfig config) {
        return config.totals().memoryMb() > 0 ? config.totals().memoryMb() * MIB : memoryBytes;
    }

    long totalDiskBytes(MachineConfig config) {
        return config.totals().diskMb() > 0 ? config.totals().diskMb() * MIB : diskBytes;
    }

    private static int left(long total, int reserved) {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, total - reserved));
    }
}
