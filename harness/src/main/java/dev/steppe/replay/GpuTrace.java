package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.text.table.Column;
import dev.steppe.text.table.LineReader;
import dev.steppe.text.table.TableOptions;
import dev.steppe.text.table.TableReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Nodes with GPUs and the pods that ran on them, from the Alibaba GPU trace of 2023. Immutable. */
public record GpuTrace(List<Machine> machines, List<Pod> pods) {
    /** A whole GPU, in thousandths. */
    static final int WHOLE = 1_000;

    private static final int GPUS_MAX = 64; // of one node or pod
    /** A pod is sorted and shuffled in two further lists. */
    private static final long LISTS_LEAST_BYTES = 8;

    private static final long ROW_AMPLE_BYTES = 300;
    /** About so many pods of the published tables arrive for a node of eight GPUs. */
    private static final long PODS_PER_NODE = 15;

    private static final Column SN = Column.text("sn");
    private static final Column CPU = Column.number("cpu_milli");
    private static final Column MEMORY = Column.number("memory_mib");
    private static final Column GPUS = Column.number("gpu");
    private static final Column MODEL = Column.text("model").orNone();
    private static final Column NAME = Column.text("name");
    private static final Column NUM_GPU = Column.number("num_gpu");
    private static final Column GPU_MILLI = Column.number("gpu_milli");
    private static final Column GPU_SPEC = Column.text("gpu_spec").orNone();

    /** Takes ordered copies. */
    public GpuTrace {
        machines = List.copyOf(machines);
        pods = List.copyOf(pods);
    }

    /** A node; {@code model} is that of its GPUs, empty if it has none. */
    record Machine(String name, int cpuMilli, int memoryMib, int gpuCount, String model) {}

    /**
     * One pod.
     *
     * @param gpuCount number of GPUs; 0 for none
     * @param gpuMilli share of a single GPU, in thousandths; {@link #WHOLE} if there are several
     * @param models acceptable GPU models; empty for any
     */
    public record Pod(String name, int cpuMilli, int memoryMib, int gpuCount, int gpuMilli, List<String> models) {
        /** Takes an ordered copy. */
        public Pod {
            models = List.copyOf(models);
        }

        /** Requested GPUs in thousandths. */
        public long wantedMilli() {
            return (long) gpuCount * gpuMilli;
        }
    }

    /** GPUs of all nodes in thousandths. */
    public long totalMilli() {
        return machines.stream().mapToLong(Machine::gpuCount).sum() * WHOLE;
    }

    /** Reads both tables. Columns are found by name; unneeded columns may be absent or different. */
    public static GpuTrace read(Path machineTable, Path podTable) throws OperatingFault, IOException {
        return read(machineTable, podTable, TableOptions.DEFAULT);
    }

    /** As above, with options for reading the tables. */
    public static GpuTrace read(Path machineTable, Path podTable, TableOptions options)
            throws OperatingFault, IOException {
        try {
            return readTables(machineTable, podTable, options);
        } catch (HeapRoom.Lacking | OutOfMemoryError lack) {
            long nodeCount = lineCountOf(machineTable);
            long podCount = lineCountOf(podTable);
            long bytes = ROW_AMPLE_BYTES * podCount + GpuReplay.ampleBytes(PODS_PER_NODE * nodeCount, nodeCount);
            throw ReplayHeap.refusal("a table of " + podCount + " pods", nodeCount, bytes, "name smaller tables");
        }
    }

    /** Without the line of the columns' names; 0 for a pipe, which cannot be read again. */
    private static long lineCountOf(Path table) throws OperatingFault, IOException {
        if (!Files.isRegularFile(table)) {
            return 0;
        }
        long count = 0;
        try (LineReader lines = LineReader.open(table)) {
            while (lines.next() != null) {
                count++;
            }
        }
        return Math.max(0, count - 1);
    }

    private static GpuTrace readTables(Path machineTable, Path podTable, TableOptions options)
            throws OperatingFault, IOException {
        Set<String> names = new HashSet<>(); // looked up, never iterated
        List<Machine> machines = TableReader.all(
                machineTable, List.of(SN, CPU, MEMORY, GPUS, MODEL), options, row -> machine(row, names));
        AtomicLong podCount = new AtomicLong();
        Set<Boolean> isNamed = new HashSet<>();
        List<Pod> pods =
                TableReader.all(podTable, List.of(NAME, CPU, MEMORY, NUM_GPU, GPU_MILLI, GPU_SPEC), options, row -> {
                    isNamed.add(row.has(NAME));
                    if (isNamed.size() > 1) {
                        throw row.fault(
                                NAME, "is there in some rows only; write it, or remove a line that sums up others");
                    }
                    if (podCount.incrementAndGet() % ReplayHeap.ROWS_PER_CHECK == 0) {
                        HeapRoom.require(LISTS_LEAST_BYTES * podCount.get());
                    }
                    return pod(row);
                });
        if (machines.stream().allMatch(machine -> machine.gpuCount() == 0)
                || pods.stream().allMatch(pod -> pod.gpuCount() == 0)) {
            throw new OperatingFault(
                    "no GPUs in " + machineTable + " or " + podTable + ": the replay measures how they are used");
        }
        return new GpuTrace(machines, pods);
    }

    private static Machine machine(TableReader row, Set<String> names) throws OperatingFault {
        if (names.size() % ReplayHeap.ROWS_PER_CHECK == 0) {
            HeapRoom.require(ReplayHeap.NODE_LEAST_BYTES * names.size());
        }
        Machine machine = new Machine(
                row.text(SN),
                (int) row.whole(CPU, 1, Integer.MAX_VALUE),
                (int) row.whole(MEMORY, 1, Integer.MAX_VALUE),
                (int) row.whole(GPUS, 0, GPUS_MAX),
                row.text(MODEL));
        if (machine.name().isEmpty() || !names.add(machine.name())) {
            throw row.fault(SN, "is empty or there twice; every machine needs a name of its own");
        }
        return machine;
    }

    private static Pod pod(TableReader row) throws OperatingFault {
        int gpuCount = (int) row.whole(NUM_GPU, 0, GPUS_MAX);
        String models = row.text(GPU_SPEC);
        return new Pod(
                row.text(NAME),
                (int) row.whole(CPU, 0, Integer.MAX_VALUE),
                (int) row.whole(MEMORY, 0, Integer.MAX_VALUE),
                gpuCount,
                gpuCount == 0 ? 0 : gpuCount > 1 ? WHOLE : (int) row.whole(GPU_MILLI, 1, WHOLE),
                gpuCount == 0 || models.isEmpty() ? List.of() : List.of(models.split("\\|")));
    }
}
