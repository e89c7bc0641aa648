package dev.steppe.client.fingerprint;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What the kernel has counted for this machine at one moment.
 *
 * @param processors those that this process may use
 * @param disk the file system of the client's directory
 */
public record MachineCounters(long uptimeSeconds, Memory memory, List<Processor> processors, Disk disk) {
    // Columns of a processor's line in /proc/stat.
    private static final int USER = 1;
    private static final int NICE = 2;
    private static final int SYSTEM = 3;
    private static final int IDLE = 4;
    private static final int IO_WAIT = 5;
    private static final int INTERRUPTS = 6;
    private static final int SOFT_INTERRUPTS = 7;
    private static final int STOLEN = 8;

    /** Takes a copy. */
    public MachineCounters {
        processors = List.copyOf(processors);
    }

    /** {@code availableBytes} includes caches that the kernel would give up; {@code freeBytes} does not. */
    public record Memory(long totalBytes, long availableBytes, long freeBytes) {}

    /** Clock ticks since the machine started; {@code totalTicks} includes those that a hypervisor has taken. */
    public record Processor(int id, long userTicks, long systemTicks, long idleTicks, long totalTicks) {}

    /** {@code availableBytes} is without the blocks that are reserved for root. */
    public record Disk(String device, Path mountPoint, long sizeBytes, long usedBytes, long availableBytes) {}

    /** Reads the counters of this machine, and of the disk that holds {@code directory}. Blocks. */
    public static MachineCounters read(Path directory) throws IOException {
        return read(new MachineFiles(Path.of("/")), directory);
    }

    static MachineCounters read(MachineFiles files, Path directory) throws IOException {
        try {
            Memory memory = new Memory(bytes(files, "MemTotal"), bytes(files, "MemAvailable"), bytes(files, "MemFree"));
            long uptimeSeconds =
                    (long) Double.parseDouble(files.line("proc/uptime").split(" ", -1)[0]);
            return new MachineCounters(uptimeSeconds, memory, processors(files), disk(directory));
        } catch (NumberFormatException e) {
            throw new IOException("/proc does not show what this machine uses", e);
        }
    }

    private static long bytes(MachineFiles files, String name) {
        return Long.parseLong(
                        files.value("proc/meminfo", name, ':').replace("kB", "").strip())
                << 10;
    }

    private static List<Processor> processors(MachineFiles files) {
        List<Integer> allowed = Processors.of(files).ids();
        List<Processor> processors = new ArrayList<>();
        for (String line : files.lines("proc/stat")) {
            String[] columns = line.split(" ", -1);
            boolean isProcessor = line.startsWith("cpu") && !line.startsWith("cpu ") && columns.length > STOLEN;
            int id = isProcessor ? Integer.parseInt(columns[0].substring("cpu".length())) : -1;
            if (allowed.contains(id)) {
                long user = sum(columns, USER, NICE);
                long system = sum(columns, SYSTEM, INTERRUPTS, SOFT_INTERRUPTS);
                long idle = sum(columns, IDLE, IO_WAIT);
                processors.add(new Processor(id, user, system, idle, user + system + idle + sum(columns, STOLEN)));
            }
        }
        return processors;
    }

    private static long sum(String[] columns, int... positions) {
        long sum = 0;
        for (int position : positions) {
            sum += Long.parseLong(columns[position]);
        }
        return sum;
    }

    private static Disk disk(Path directory) throws IOException {
        Path mountPoint = directory.toRealPath();
        FileStore store = Files.getFileStore(mountPoint);
        Path parent = mountPoint.getParent();
        while (parent != null && Files.getFileStore(parent).equals(store)) {
            mountPoint = parent;
            parent = parent.getParent();
        }
        long sizeBytes = store.getTotalSpace();
        return new Disk(
                store.name(), mountPoint, sizeBytes, sizeBytes - store.getUnallocatedSpace(), store.getUsableSpace());
    }
}
