package dev.steppe.sim.engine;

import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Node;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.workload.Workload;
import java.util.List;
import java.util.TreeMap;

/** A resource for which jobs contend, with the ways to request it and to bound it. */
enum Scarcity {
    CPU,
    MEMORY,
    DISK,
    CORES,
    /** In thousandths. */
    GPUS,
    BANDWIDTH,
    /** Of the region's limit {@link #LIMIT}. */
    SEATS;

    static final String LIMIT = "seats";

    /** The group, of one task, with this request. More than one GPU is rounded down to whole devices. */
    TaskGroup requestedBy(TaskGroup group, int amount) {
        Task task = group.tasks().get(0);
        Task needy = switch (this) {
            case CPU -> task.withCpuMhz(amount);
            case MEMORY -> task.withMemoryMb(amount);
            case DISK -> task;
            case CORES -> task.withCpuMhz(0).withNeeds(new TaskNeeds(amount, 0, 0, List.of()));
            case GPUS -> task.with(new TaskNeeds(0, 0, 0, List.of(gpus(amount))), TaskLife.MAIN);
            case BANDWIDTH -> task.withAmount(Workload.BANDWIDTH, amount);
            case SEATS -> task.withLimit(LIMIT, amount);
        };
        return group.withTasks(List.of(needy)).withDiskMb(this == DISK ? amount : group.diskMb());
    }

    private static DeviceAsk gpus(int thousandths) {
        int count = thousandths / NodeUsage.WHOLE_DEVICE;
        return new DeviceAsk("gpu", count, count == 0 ? thousandths : 0, List.of(), List.of());
    }

    /** What the node has of it. */
    int on(Node node) {
        return switch (this) {
            case CPU -> node.capacity().cpuMhz();
            case MEMORY -> node.capacity().memoryMb();
            case DISK -> node.capacity().diskMb();
            case CORES -> node.equipment().cores().ids().size();
            case GPUS -> NodeUsage.gpuThousandths(node);
            case BANDWIDTH -> (int) node.amounts().get(Workload.BANDWIDTH);
            case SEATS -> 0;
        };
    }

    /** A quota that bounds nothing else. Throws IllegalStateException if no quota can bound it. */
    QuotaLimit quotaOf(int amount) {
        int none = QuotaLimit.UNLIMITED;
        return switch (this) {
            case CPU -> QuotaLimit.of(amount, none);
            case MEMORY -> QuotaLimit.of(none, amount);
            case CORES -> new QuotaLimit(none, amount, none, none, new TreeMap<>());
            case GPUS -> QuotaLimit.NONE.withDevices("gpu", amount / NodeUsage.WHOLE_DEVICE);
            case BANDWIDTH -> QuotaLimit.NONE.withAmount(Workload.BANDWIDTH, amount);
            case DISK, SEATS -> throw new IllegalStateException("no quota bounds " + this);
        };
    }
}
