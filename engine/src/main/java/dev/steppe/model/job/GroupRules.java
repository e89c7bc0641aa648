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
    private final int diskMinMb;

    GroupRules(Job job, JobProblems findings, ConditionRules conditions) {
        this.problems = findings;
        this.conditions = conditions;
        policies = new PolicyRules(job, findings);
        diskMinMb = job.hasHandler() ? 0 : DISK_MIN_MB; // A handler has no directory.
    }

    void check(FieldPath at, TaskGroup group) {
        problems.range(at.field("Count"), group.count(), 0, JobRules.COUNT_MAX);
        conditions.constraints(at.field("Constraints"), group.constraints());
        conditions.preferences(at, group.preferences());
        problems.texts(at.field("Meta"), group.settings().spelledOut());
        problems.range(at.field("EphemeralDisk.SizeMB"), group.diskMb(), diskMinMb, Integer.MAX_VALUE);
        policies.check(at, group);
        network(at.field("Networks[0]"), group.needs().network());
        volumes(at.field("Volumes"), group.needs().volumes());
        problems.opaque(group.opaque());
        problems.opaque(group.loose());
        tasks(at.field("Tasks"), group.tasks());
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
        problems.text(at.field("Driver"), task.driver());
        int coreCount = task.needs().coreCount();
        problems.range(at.field("Resources.Cores"), coreCount, 0, CORES_MAX);
        problems.range(
                at.field("Resources.CPU"),
                task.cpuMhz(),
                coreCount == 0 ? CPU_MIN_MHZ : 0,
                coreCount == 0 ? Integer.MAX_VALUE : 0);
        problems.range(at.field("Resources.MemoryMB"), task.memoryMb(), MEMORY_MIN_MB, Integer.MAX_VALUE);
        int memoryMaxMb = task.needs().memoryMaxMb();
        if (memoryMaxMb != 0 && memoryMaxMb != -1 && memoryMaxMb < task.memoryMb()) {
            problems.add(
                    at.field("Resources.MemoryMaxMB"),
                    "is " + memoryMaxMb + "; it must be at least MemoryMB, which is " + task.memoryMb()
                            + ", or -1 for no limit");
        }
        problems.range(at.field("Resources.SecretsMB"), task.needs().secretsMb(), 0, Integer.MAX_VALUE);
        devices(at.field("Resources.Devices"), task.needs().devices());
        conditions.taskConstraints(at.field("Constraints"), task.constraints());
        conditions.affinities(at.field("Affinities"), task.affinities());
        problems.texts(at.field("Env"), task.env());
        problems.texts(at.field("Meta"), task.settings().spelledOut());
        TaskLife life = task.life();
        problems.range(at.field("KillTimeout"), life.killTimeoutMs(), 0, JobRules.TIME_MAX_MS);
        if (life.sidecar() && (life.phase() == TaskLife.Phase.MAIN || life.phase() == TaskLife.Phase.POSTSTOP)) {
            problems.add(at.field("Lifecycle.Sidecar"), "is true; only a prestart or poststart task can be a sidecar");
        }
        problems.opaque(task.opaque());
        problems.opaque(task.loose());
    }

    private void devices(FieldPath field, List<DeviceAsk> devices) {
        problems.length(field, devices.size(), DEVICES_MAX);
        for (int i = 0; i < devices.size(); i++) {
            DeviceAsk device = devices.get(i);
            FieldPath at = field.item(i);
            problems.text(at.field("Name"), device.name());
            List<String> parts = List.of(device.name().split("/", DEVICE_NAME_PARTS));
            if (parts.contains("")) {
                problems.add(at.field("Name"), "is no device; write type, vendor/type or vendor/type/name");
            }
            problems.range(at.field("Thousandths"), device.thousandths(), 0, THOUSANDTHS_MAX);
            if (device.thousandths() == 0) {
                problems.range(at.field("Count"), device.count(), 1, DEVICES_MAX);
            } else if (device.count() != 0) {
                problems.add(
                        at.field("Count"),
                        "cannot be combined with Thousandths, a share of one device; remove one of them");
            }
            conditions.deviceConstraints(at.field("Constraints"), device.constraints());
            conditions.deviceAffinities(at.field("Affinities"), device.affinities());
        }
    }

    private void network(FieldPath at, NetworkAsk network) {
        problems.text(at.field("Mode"), network.mode());
        if (!network.ports().isEmpty()) {
            ports(at, network);
        }
    }

    private void ports(FieldPath at, NetworkAsk network) {
        List<NetworkAsk.Port> ports = network.ports();
        problems.length(at.field("ReservedPorts"), ports.size(), PORTS_MAX);
        Set<String> labels = new HashSet<>();
        Set<String> numbers = new HashSet<>();
        for (NetworkAsk.Port port : ports) {
            FieldPath field = at.field(port.isStatic() ? "ReservedPorts" : "DynamicPorts");
            problems.name(field.field("Label"), port.label(), NameKind.LABEL);
            if (!labels.add(port.label())) {
                problems.add(field.field("Label"), "is '" + port.label() + "' for the second time; labels must differ");
            }
            problems.range(field.field("Value"), port.staticPort(), 0, PORT_MAX);
            problems.range(field.field("To"), port.to(), -1, PORT_MAX);
            problems.text(field.field("HostNetwork"), port.hostNetwork());
            if (port.hostNetwork().startsWith("${") && !network.mode().equals("none")) {
                conditions.target(field.field("HostNetwork"), port.hostNetwork());
            }
            if (port.isStatic()
                    && !port.ignoreCollision()
                    && !numbers.add(port.staticPort() + " " + port.hostNetwork())) {
                problems.add(
                        field.field("Value"), "is " + port.staticPort() + " for the second time; ports must differ");
            }
        }
    }

    private void volumes(FieldPath field, List<VolumeAsk> volumes) {
        problems.length(field, volumes.size(), JobRules.TASKS_MAX);
        for (VolumeAsk volume : volumes) {
            FieldPath at = field.field(volume.name());
            problems.name(at, volume.name(), NameKind.LABEL);
            problems.text(at.field("Source"), volume.source());
            if (volume.source().isEmpty()) {
                problems.add(at.field("Source"), "is empty; name the volume");
            }
            if (volume.perAllocation() && volume.sticky()) {
                problems.add(at.field("Sticky"), "is true, and so is PerAlloc; remove one of them");
            }
            problems.text(at.field("AccessMode"), volume.accessMode());
            problems.text(at.field("AttachmentMode"), volume.attachmentMode());
        }
    }
}
