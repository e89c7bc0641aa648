package dev.steppe.jobspec;

import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Scaling;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads task groups and tasks and fills in defaults; see {@code engine/docs/reference/job-file.md}, The job file. */
final class GroupReader {
    private static final int CPU_DEFAULT_MHZ = 100;
    private static final int MEMORY_DEFAULT_MB = 300;
    private static final int DISK_DEFAULT_MB = 300;

    // Fields that Steppe does not interpret, but whose change requires a destructive update.
    private static final Set<String> DESTRUCTIVE_OF_GROUP = Set.of("Consul");
    private static final Set<String> DESTRUCTIVE_OF_TASK = Set.of(
            "Artifacts",
            "CSIPluginConfig",
            "Config",
            "Consul",
            "Identities",
            "Identity",
            "Secrets",
            "Templates",
            "User",
            "Vault",
            "VolumeMounts");

    private static final List<String> POLICIES =
            List.of("Disconnect", "Migrate", "ReschedulePolicy", "Scaling", "Update");

    private final Policies ofJob;
    private final boolean isLiteral;

    /** {@code isLiteral}: whether the ports in a task's resources imply nothing for configs and environments. */
    GroupReader(Policies ofJob, boolean isLiteral) {
        this.isLiteral = isLiteral;
        this.ofJob = ofJob;
    }

    TaskGroup group(ObjectReader group) {
        String name = group.text("Name", "");
        ObjectReader scalingBlock = group.object("Scaling");
        int leastCount = scalingBlock == null ? 1 : scalingBlock.count("Min", 1);
        int count = group.count("Count", leastCount);
        Scaling scaling = Policies.scaling(scalingBlock, count);
        if (scalingBlock != null) {
            scalingBlock.drop("ID", "Target", "CreateIndex", "ModifyIndex"); // Servers add them when they show a job.
        }
        ObjectReader disk = group.part("EphemeralDisk");
        int diskMb = disk.count("SizeMB", DISK_DEFAULT_MB);
        boolean isSticky = disk.flag("Sticky", false);
        boolean migrates = disk.flag("Migrate", false);
        List<Task> tasks = new ArrayList<>();
        TaskPorts ports = new TaskPorts();
        for (ObjectReader task : group.objects("Tasks")) {
            tasks.add(task(task, ports));
        }
        if (!isLiteral) {
            ports.announce(tasks);
        }
        group.drop("Networks", "Volumes");
        var constraints = ConditionReader.constraints(group);
        var preferences = ConditionReader.preferences(group);
        var meta = SettingFields.metaOfGroup(group);
        var update = ofJob.updateOf(group);
        var policies = ofJob.of(group, scaling);
        UnknownFields unknownFields = new UnknownFields(JobBlocks.GROUP, group.rest(), DESTRUCTIVE_OF_GROUP);
        GroupNeeds needs = new GroupNeeds(
                ResourceRequestReader.network(group, ports.all(), unknownFields),
                ResourceRequestReader.volumes(group, unknownFields),
                isSticky,
                migrates);
        unknownFields.destructive("EphemeralDisk", new Json.Obj(disk.rest(), Json.Place.START));
        for (String part : POLICIES) {
            ObjectReader block = group.object(part);
            if (block != null) {
                unknownFields.inPlace(part, block.rest());
            }
        }
        return new TaskGroup(
                name,
                count,
                constraints,
                tasks,
                update,
                diskMb,
                meta,
                unknownFields.opaque(),
                unknownFields.inPlaceFields(),
                preferences,
                policies,
                needs,
                false,
                0);
    }

    /** Reads a task. Ports in the older form, inside the task's own resources, are added to {@code ports}. */
    private Task task(ObjectReader task, TaskPorts ports) {
        String name = task.text("Name", "");
        String driver = task.text("Driver", "");
        var constraints = TaskVault.constraints(task, ConditionReader.constraints(task));
        var affinities = ConditionReader.affinities(task);
        var env = task.textMap("Env");
        TaskLife life = life(task);
        ObjectReader resources = task.part("Resources");
        var meta = SettingFields.metaOfTask(task, resources, ofJob.type());
        for (ObjectReader network : resources.objects("Networks")) {
            ports.add(name, ResourceRequestReader.ports(network));
            network.rest().forEach((field, value) -> {
                if (!value.isEmpty()) {
                    task.problems().dropped(network.pathOf(field), "only the ports of a task's network are read");
                }
            });
        }
        int coreCount = resources.count("Cores", 0);
        int cpuMhz = resources.count("CPU", coreCount == 0 ? CPU_DEFAULT_MHZ : 0);
        if (coreCount != 0 && cpuMhz != 0) {
            task.problems().dropped(resources.pathOf("CPU"), "the task reserves whole cores; remove it");
        }
        int memoryMb = resources.count("MemoryMB", MEMORY_DEFAULT_MB);
        TaskNeeds needs = new TaskNeeds(
                coreCount,
                resources.integer("MemoryMaxMB", 0, -1),
                resources.count("SecretsMB", 0),
                ResourceRequestReader.devices(resources));
        var rest = task.rest();
        if (!isLiteral) {
            ports.publish(name, driver, rest);
        }
        UnknownFields unknownFields = new UnknownFields(JobBlocks.TASK, rest, DESTRUCTIVE_OF_TASK);
        unknownFields.destructive("Resources", new Json.Obj(resources.rest(), Json.Place.START));
        return new Task(
                name,
                driver,
                coreCount == 0 ? cpuMhz : 0, // Reserved cores determine the CPU amount.
                memoryMb,
                constraints,
                env,
                meta,
                unknownFields.opaque(),
                unknownFields.inPlaceFields(),
                affinities,
                needs,
                life,
                null,
                null);
    }

    private static TaskLife life(ObjectReader task) {
        TaskLife.Phase phase = TaskLife.Phase.MAIN;
        boolean isSidecar = false;
        ObjectReader lifecycle = task.object("Lifecycle");
        if (lifecycle != null) {
            phase = lifecycle.word("Hook", TaskLife.Phase.class, TaskLife.Phase.MAIN);
            isSidecar = lifecycle.flag("Sidecar", false);
            if (isSidecar && phase == TaskLife.Phase.POSTSTOP) {
                task.problems()
                        .dropped(lifecycle.pathOf("Sidecar"), "a poststop task runs after all others have ended");
                isSidecar = false;
            }
            lifecycle.refuseRest();
        }
        return new TaskLife(
                phase,
                isSidecar,
                task.flag("Leader", false),
                task.timeMs("KillTimeout", TaskLife.MAIN.killTimeoutMs()));
    }
}
