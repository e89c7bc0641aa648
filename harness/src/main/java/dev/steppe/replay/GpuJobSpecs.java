package dev.steppe.replay;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.replay.GpuJobTrace.Fleet;
import dev.steppe.replay.GpuJobTrace.GpuJob;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The nodes and jobs with which a GPU trace is played. Only GPUs are scarce, as the trace records nothing else. */
final class GpuJobSpecs {
    private static final int NODE_CORES_PER_GPU = 12;
    private static final int JOB_CORES_PER_GPU = 8;
    private static final int GIB_PER_CORE = 8;
    private static final List<Duration> SHORT_LIMITS = List.of(Duration.ofHours(1), Duration.ofHours(4));
    private static final Duration FIRST_LONG_LIMIT = Duration.ofHours(12);

    private GpuJobSpecs() {}

    static String nodeId(int number) {
        return "n" + number;
    }

    static int numberOf(String nodeId) {
        return Integer.parseInt(nodeId.substring(1));
    }

    static Node node(int number, Fleet fleet) {
        List<DeviceGroup.Instance> gpus = IntStream.range(0, fleet.gpusPerNode())
                .mapToObj(gpu -> new DeviceGroup.Instance(nodeId(number) + "-" + gpu, true))
                .toList();
        Equipment equipment = Equipment.PLAIN.toBuilder()
                .devices(List.of(new DeviceGroup("nvidia", "gpu", "gpu", gpus, new TreeMap<>())))
                .build();
        int coreCount = NODE_CORES_PER_GPU * fleet.gpusPerNode();
        Resources size =
                Resources.cores(coreCount).memoryGib(GIB_PER_CORE * coreCount).diskGib(1_000);
        return Node.of(nodeId(number), "dc1", size).withMeta("rack", "r" + number / fleet.nodesPerRack()).toBuilder()
                .equipment(equipment)
                .build();
    }

    /** Whether the job has several nodes, and few enough to require one rack. */
    static boolean needsOneRack(GpuJob job, Fleet fleet) {
        return job.nodeCount() > 1 && job.nodeCount() <= fleet.nodesPerRack();
    }

    static Job job(JobKey key, GpuJob job, Fleet fleet, boolean hasLimit) {
        int coreCount = JOB_CORES_PER_GPU * job.gpusEach();
        DeviceAsk gpus = new DeviceAsk("nvidia/gpu", job.gpusEach(), 0, List.of(), List.of());
        Task task = Task.of("task", "docker", Resources.cores(coreCount).memoryGib(coreCount))
                .withNeeds(new TaskNeeds(0, 0, 0, List.of(gpus)));
        TaskGroup group = TaskGroup.of("group", job.nodeCount(), task);
        Job spec = Job.batch(key.id(), hasLimit ? group.withMaxRunDuration(limitOf(job.runS())) : group)
                .withKey(key);
        if (job.nodeCount() == 1) {
            return spec;
        }
        Job gang = spec.withAllAtOnce(true).withMemberLoss(MemberLoss.RESTART);
        return needsOneRack(job, fleet) ? gang.withTopology(Topology.require("${meta.rack}")) : gang;
    }

    /**
     * Users choose the first round limit that leaves more than a quarter to spare: 1, 4, 12, 24, 48 hours and so on.
     */
    static Duration limitOf(long runS) {
        long wantedS = runS + runS / 4;
        for (Duration limit : SHORT_LIMITS) {
            if (limit.toSeconds() > wantedS) {
                return limit;
            }
        }
        Duration limit = FIRST_LONG_LIMIT;
        while (limit.toSeconds() <= wantedS) {
            limit = limit.multipliedBy(2);
        }
        return limit;
    }
}
