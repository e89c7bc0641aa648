package dev.steppe.replay;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Converts a GPU trace to nodes and jobs. A pod becomes a batch job of one allocation; a thousandth of a CPU is one
 * MHz. A pod limited to one GPU model asks for it by name, a pod with several has a constraint on the model. Stateless.
 */
final class GpuWorkload {
    private static final String VENDOR = "trace";
    private static final String TYPE = "gpu";
    private static final int MEMORY_MIN_MB = 10;

    private GpuWorkload() {}

    static Node node(GpuTrace.Machine machine) {
        List<DeviceGroup.Instance> gpus = new ArrayList<>();
        for (int i = 0; i < machine.gpuCount(); i++) {
            gpus.add(new DeviceGroup.Instance("gpu-" + i, true));
        }
        Equipment plain = Equipment.PLAIN;
        Equipment equipment = plain.toBuilder()
                .devices(
                        gpus.isEmpty()
                                ? List.of()
                                : List.of(new DeviceGroup(VENDOR, TYPE, machine.model(), gpus, new TreeMap<>())))
                .build();
        return new Node(
                machine.name(),
                machine.name(),
                "dc1",
                "",
                new TreeMap<>(),
                new TreeMap<>(),
                new Resources(machine.cpuMilli(), machine.memoryMib(), TraceJobs.DISK_CAPACITY_MB),
                Job.DEFAULT_POOL,
                equipment);
    }

    /** The job for submission number {@code offer} of the pod. */
    static Job job(GpuTrace.Pod pod, int offer) {
        List<DeviceAsk> devices = pod.gpuCount() == 0 ? List.of() : List.of(request(pod));
        Task task = Task.of("main", "exec", Math.max(1, pod.cpuMilli()), Math.max(MEMORY_MIN_MB, pod.memoryMib()))
                .with(new TaskNeeds(0, 0, 0, devices), TaskLife.MAIN);
        return TraceJobs.job(pod.name() + "." + offer, List.of(TraceJobs.group("pod", 1, task)));
    }

    private static DeviceAsk request(GpuTrace.Pod pod) {
        boolean isShare = pod.gpuMilli() < GpuTrace.WHOLE;
        List<String> models = pod.models();
        List<Constraint> conditions = models.size() < 2
                ? List.of()
                : List.of(new Constraint(
                        "${device.model}", Constraint.Operator.SET_CONTAINS_ANY, String.join(",", models)));
        return new DeviceAsk(
                models.size() == 1 ? VENDOR + "/" + TYPE + "/" + models.get(0) : TYPE,
                isShare ? 0 : pod.gpuCount(),
                isShare ? pod.gpuMilli() : 0,
                conditions,
                List.of());
    }
}
