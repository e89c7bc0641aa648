package dev.steppe.model.job;

import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.VolumeAsk;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Rules for groups and their tasks ({@code engine/docs/jobs/jobs.md#limits}). */
final class GroupRules {
    private static final int CPU_MIN_MHZ = 1;
    private static final int MEMORY_MIN_MB = 10;
    private static final int DISK_MIN_MB = 10;
    private static final int CORES_MAX = 4_096;
    private static final int DEVICES_MAX = 1_024;
    private static final int PORTS_MAX = 256;
    private static final int PORT_MAX = 65_535;
    private static final int THOUSANDTHS_MAX = 999;
    private static final int DEVICE_NAME_PARTS = 3;

    private final JobProblems problems;
    private final ConditionRules conditions;
    private final PolicyRules policies;

    GroupRules(Job job, JobProblems findings, ConditionRules conditions) {
        this.problems = findings;
        this.conditions = conditions;
        policies = new PolicyRules(job, findings);
    }

    void check(FieldPath at, TaskGroup group) {
        problems.range(at.member("Count"), group.count(), 0, JobRules.COUNT_MAX);
        conditions.constraints(at.member("Constraints"), group.constraints());
        conditions.preferences(at, group.preferences());
        problems.texts(at.member("Meta"), group.meta());
        problems.range(at.member("EphemeralDisk.SizeMB"), group.diskMb(), DISK_MIN_MB, Integer.MAX_VALUE);
        policies.check(at, group);
        network(at.member("Networks[0]"), group.needs().network());
        volumes(at.member("Volumes"), group.needs().volumes());
        problems.opaque(group.opaque());
        problems.opaque(group.loose());
        tasks(at.member("Tasks"), group.tasks());
    }

    private void tasks(FieldPath at, List<Task> tasks) {
        if (tasks.isEmpty()) {
            problems.add(at, "is empty; a group needs at least one task");
        }
        problems.length(at, tasks.size(), JobRules.TASKS_MAX);
        Set<String> names = new HashSet<>();
        long cpuMhz = 0;
        long memoryMb = 0;
        int leaders = 0;
        for (int i = 0; i < tasks.size(); i++) {
            Task task = tasks.get(i);
            problems.unique(names, at.item(i), task.name(), NameKind.TASK);
            task(at.item(i), task);
            cpuMhz += task.cpuMhz();
            memoryMb += (long) task.memoryMb() + task.needs().secretsMb();
            leaders += task.life().leader() ? 1 : 0;
        }
        if (cpuMhz > Integer.MAX_VALUE || memoryMb > Integer.MAX_VALUE) {
            problems.add(
                    at,
                    "ask for " + cpuMhz + " MHz and " + memoryMb + " MB together; each may be at most "
                            + Integer.MAX_VALUE);
        }
        if (leaders > 1) {
            problems.add(at, "have " + leaders + " leaders; only one can be");
        }
    }

    private void task(FieldPath at, Task task) {
        problems.text(at.member("Driver"), task.driver());
        int coreCount = task.needs().coreCount();
        problems.range(at.member("Resources.Cores"), coreCount, 0, CORES_MAX);
        problems.range(
                at.member("Resources.CPU"),
                task.cpuMhz(),
                coreCount == 0 ? CPU_MIN_MHZ : 0,
                coreCount == 0 ? Integer.MAX_VALUE : 0);
        problems.range(at.member("Resources.MemoryMB"), task.memoryMb(), MEMORY_MIN_MB, Integer.MAX_VALUE);
        int memoryMaxMb = task.needs().memoryMaxMb();
        if (memoryMaxMb != 0 && memoryMaxMb != -1 && memoryMaxMb < task.memoryMb()) {
            problems.add(
                    at.member("Resources.MemoryMaxMB"),
                    "is " + memoryMaxMb + "; it must be at least MemoryMB, which is " + task.memoryMb()
                            + ", or -1 for no limit");
        }
        problems.range(at.member("Resources.SecretsMB"), task.needs().secretsMb(), 0, Integer.MAX_VALUE);
        devices(at.member("Resources.Devices"), task.needs().devices());
        conditions.taskConstraints(at.member("Constraints"), task.constraints());
        conditions.affinities(at.member("Affinities"), task.affinities());
        problems.texts(at.member("Env"), task.env());
        problems.texts(at.member("Meta"), task.meta());
        TaskLife life = task.life();
        problems.range(at.member("KillTimeout"), life.killTimeoutMs(), 0, JobRules.TIME_MAX_MS);
        if (life.sidecar() && (life.phase() == TaskLife.Phase.MAIN || life.phase() == TaskLife.Phase.POSTSTOP)) {
            problems.add(at.member("Lifecycle.Sidecar"), "is true; only a prestart or poststart task can be a sidecar");
        }
        problems.opaque(task.opaque());
        problems.opaque(task.loose());
    }

    private void devices(FieldPath field, List<DeviceAsk> devices) {
        problems.length(field, devices.size(), DEVICES_MAX);
        for (int i = 0; i < devices.size(); i++) {
            DeviceAsk device = devices.get(i);
            FieldPath at = field.item(i);
            problems.text(at.member("Name"), device.name());
            List<String> parts = List.of(device.name().split("/", DEVICE_NAME_PARTS));
            if (parts.contains("")) {
                problems.add(at.member("Name"), "is no device; write type, vendor/type or vendor/type/name");
            }
            problems.range(at.member("Thousandths"), device.thousandths(), 0, THOUSANDTHS_MAX);
            if (device.thousandths() == 0) {
                problems.range(at.member("Count"), device.count(), 1, DEVICES_MAX);
            } else if (device.count() != 0) {
                problems.add(
                        at.member("Count"),
                        "cannot be combined with Thousandths, a share of one device; remove one of them");
            }
            conditions.deviceConstraints(at.member("Constraints"), device.constraints());
            conditions.deviceAffinities(at.member("Affinities"), device.affinities());
        }
    }

    private void network(FieldPath at, NetworkAsk network) {
        problems.text(at.member("Mode"), network.mode());
        if (!network.ports().isEmpty()) {
            ports(at, network);
        }
    }

    private void ports(FieldPath at, NetworkAsk network) {
        List<NetworkAsk.Port> ports = network.ports();
        problems.length(at.member("ReservedPorts"), ports.size(), PORTS_MAX);
        Set<String> labels = new HashSet<>();
        Set<String> numbers = new HashSet<>();
        for (NetworkAsk.Port port : ports) {
            FieldPath field = at.member(port.isStatic() ? "ReservedPorts" : "DynamicPorts");
            problems.name(field.member("Label"), port.label(), NameKind.LABEL);
            if (!labels.add(port.label())) {
                problems.add(
                        field.member("Label"), "is '" + port.label() + "' for the second time; labels must differ");
            }
            problems.range(field.member("Value"), port.staticPort(), 0, PORT_MAX);
            problems.range(field.member("To"), port.to(), -1, PORT_MAX);
            problems.text(field.member("HostNetwork"), port.hostNetwork());
            if (port.hostNetwork().startsWith("${") && !network.mode().equals("none")) {
                conditions.target(field.member("HostNetwork"), port.hostNetwork());
            }
            if (port.isStatic()
                    && !port.ignoreCollision()
                    && !numbers.add(port.staticPort() + " " + port.hostNetwork())) {
                problems.add(
                        field.member("Value"), "is " + port.staticPort() + " for the second time; ports must differ");
            }
        }
    }

    private void volumes(FieldPath field, List<VolumeAsk> volumes) {
        problems.length(field, volumes.size(), JobRules.TASKS_MAX);
        for (VolumeAsk volume : volumes) {
            FieldPath at = field.member(volume.name());
            problems.name(at, volume.name(), NameKind.LABEL);
            problems.text(at.member("Source"), volume.source());
            if (volume.source().isEmpty()) {
                problems.add(at.member("Source"), "is empty; name the volume");
            }
            if (volume.perAllocation() && volume.sticky()) {
                problems.add(at.member("Sticky"), "is true, and so is PerAlloc; remove one of them");
            }
            problems.text(at.member("AccessMode"), volume.accessMode());
            problems.text(at.member("AttachmentMode"), volume.attachmentMode());
        }
    }
}
