package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes allocations: whole, with their job, and as rows of a list. For one answer, on one thread. */
public final class AllocationWriter {
    private static final double MILLIONTHS = 1_000_000.0;

    private static final ObjectNode MOUNT_DEFAULTS = JsonNodeFactory.instance
            .objectNode()
            .put("ReadOnly", false)
            .put("PropagationMode", "private")
            .put("SELinuxLabel", "");

    private final RegionRows rows;
    private final Map<JobKey, EvaluationLinks> links = new HashMap<>(); // look-up only, never iterated
    private final Map<VersionKey, ObjectNode> jobs = new HashMap<>(); // look-up only, never iterated

    private record VersionKey(JobKey job, long createIndex, long version) {}

    public AllocationWriter(RegionRows rows) {
        this.rows = rows;
    }

    /** The evaluation that placed the allocation; 0 if it was collected. */
    public long evaluationOf(Allocation row) {
        return links.computeIfAbsent(row.slot().job(), key -> new EvaluationLinks(rows.view(), key))
                .of(row);
    }

    /** The last entry that changed the allocation or its tasks. */
    public long modifyIndex(Allocation row) {
        return ReportedTasks.modifyIndex(rows.view(), row);
    }

    /** The row of an allocation in a list. */
    public ObjectNode stub(Allocation row) {
        ObjectNode node = common(row);
        JobVersion version = version(row);
        node.put("JobType", version == null ? "" : version.spec().type().text());
        node.put("JobVersion", row.origin().jobVersion());
        return node;
    }

    private ObjectNode common(Allocation row) {
        History history = row.history();
        NodeRow nodeRow = rows.view().node(row.nodeId());
        ObjectNode node = RegionRows.object();
        node.put("ID", rows.ids().text(row.id()));
        node.put("EvalID", rows.ids().evaluationText(evaluationOf(row)));
        node.put("Name", row.slot().name());
        node.put("Namespace", row.slot().job().namespace());
        node.put("NodeID", rows.ids().nodeText(row.nodeId()));
        node.put("NodeName", nodeRow == null ? "" : nodeRow.node().name());
        node.put("JobID", row.slot().job().id());
        node.put("TaskGroup", row.slot().group());
        node.put("DesiredStatus", words(row.status().desired()));
        node.put("DesiredDescription", row.status().description());
        History.Transition transition = history.transition();
        node.putObject("DesiredTransition")
                .put("Migrate", transition.migrate())
                .put("Reschedule", transition.reschedule())
                .put("ForceReschedule", transition.forceReschedule())
                .put("MigrateDisablePlacement", transition.migrateDisablePlacement())
                .put("NoShutdownDelay", transition.noShutdownDelay());
        ClientStatus status = ReportedTasks.status(rows.view(), row);
        node.put("ClientStatus", words(status));
        node.put("ClientDescription", clientDescription(status));
        JsonNode reported = ReportedTasks.states(rows.view(), row);
        node.set("TaskStates", reported == null ? impliedTaskStates(row, nodeRow) : reported);
        node.put("DeploymentID", rows.ids().deploymentText(row.origin().deploymentId()));
        health(node, row);
        node.put("FollowupEvalID", rows.ids().evaluationText(history.followUpEvalId()));
        node.put("PreviousAllocation", rows.ids().text(row.previous()));
        node.put("NextAllocation", rows.ids().text(history.next()));
        tracker(node, history.tracker());
        node.put("PreemptedByAllocation", rows.ids().text(history.preemptedBy()));
        node.put("CreateIndex", row.createIndex());
        node.put("ModifyIndex", modifyIndex(row));
        node.put("CreateTime", time(history.createTimeMs(), row.createIndex()));
        node.put("ModifyTime", time(history.modifyTimeMs(), row.modifyIndex()));
        return node;
    }

    private long time(long logTimeMs, long index) {
        return logTimeMs == 0 ? rows.times().appliedNanos(index) : rows.times().wallNanos(logTimeMs);
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String clientDescription(ClientStatus status) {
        return switch (status) {
            case PENDING -> "";
            case RUNNING -> "Tasks are running";
            case COMPLETE -> "All tasks have completed";
            case FAILED -> "Failed tasks";
            case LOST -> "The node is down";
            case UNKNOWN -> "The node is disconnected";
        };
    }

    private static void health(ObjectNode node, Allocation row) {
        Health health = row.status().health();
        if (row.origin().deploymentId() == 0
                || (health == Health.UNKNOWN && !row.origin().canary())) {
            node.putNull("DeploymentStatus");
            return;
        }
        ObjectNode status = node.putObject("DeploymentStatus");
        status.put("Healthy", health == Health.UNKNOWN ? null : (Boolean) (health == Health.HEALTHY));
        status.putNull("Timestamp");
        status.put("Canary", row.origin().canary());
        status.put("ModifyIndex", row.modifyIndex());
    }

    /**
     * The states of tasks whose client has stored none, as far as they follow from the status of the allocation; else
     * null. Simulated tasks do what their allocation does. Clients of earlier releases store states only after a
     * failure or restart.
     */
    private @Nullable ObjectNode impliedTaskStates(Allocation row, @Nullable NodeRow nodeRow) {
        ClientStatus client = row.status().client();
        List<Task> tasks = tasksOf(row);
        boolean isSimulated = nodeRow != null && NodeWriter.isSimulated(nodeRow.node());
        boolean isImplied = switch (client) {
            case PENDING -> false;
            case RUNNING, FAILED -> isSimulated || tasks.size() == 1;
            case COMPLETE -> true;
            case LOST, UNKNOWN -> isSimulated;
        };
        if (!isImplied || tasks.isEmpty()) {
            return null;
        }
        History.Tasks reported = row.history().tasks();
        ObjectNode states = RegionRows.object();
        for (Task task : tasks) {
            ObjectNode state = states.putObject(task.name());
            state.put("State", client.isTerminal() ? "dead" : "running");
            state.put("Failed", client == ClientStatus.FAILED);
            state.put("Restarts", 0);
            state.putNull("LastRestart");
            // Clients report it by their own clocks.
            long startedMs = reported.runningSinceMs();
            state.put(
                    "StartedAt",
                    startedMs == 0 ? null : Instant.ofEpochMilli(startedMs).toString());
            state.put("FinishedAt", moment(reported.finishedAtMs()));
            state.putArray("Events");
        }
        return states;
    }

    private @Nullable String moment(long logTimeMs) {
        return logTimeMs == 0
                ? null
                : Instant.ofEpochMilli(rows.times().wallMs(logTimeMs)).toString();
    }

    private void tracker(ObjectNode node, History.Tracker tracker) {
        if (tracker.attempts().isEmpty()) {
            node.putNull("RescheduleTracker");
            return;
        }
        ArrayNode events = node.putObject("RescheduleTracker").putArray("Events");
        for (History.Attempt attempt : tracker.attempts()) {
            events.addObject()
                    .put("RescheduleTime", rows.times().wallNanos(attempt.atMs()))
                    .put("PrevAllocID", rows.ids().text(attempt.previous()))
                    .put("PrevNodeID", rows.ids().nodeText(attempt.previousNodeId()))
                    .put("Delay", attempt.delayMs() * Times.NANOS_PER_MILLI);
        }
    }

    private @Nullable JobVersion version(Allocation row) {
        return rows.view()
                .jobVersion(
                        row.slot().job(),
                        row.origin().jobCreateIndex(),
                        row.origin().jobVersion());
    }

    /** The tasks of the allocation; empty if its version is not kept. */
    private List<Task> tasksOf(Allocation row) {
        return group(row).map(TaskGroup::tasks).orElse(List.of());
    }

    private Optional<TaskGroup> group(Allocation row) {
        return Optional.ofNullable(version(row))
                .flatMap(version -> version.spec().group(row.slot().group()));
    }

    /** An allocation with its job, resources and score. */
    public ObjectNode allocation(Allocation row) {
        ObjectNode node = common(row);
        node.set("Job", job(row));
        List<Task> tasks = tasksOf(row);
        ObjectNode resources = node.putObject("Resources");
        resources.put("CPU", row.resources().cpuMhz());
        resources.put("MemoryMB", row.resources().memoryMb());
        resources.put("DiskMB", row.resources().diskMb());
        ObjectNode byTask = node.putObject("TaskResources");
        for (Task task : tasks) {
            ObjectNode one = byTask.putObject(task.name());
            one.put("CPU", task.cpuMhz());
            one.put("MemoryMB", task.memoryMb());
            one.put("MemoryMaxMB", Math.max(0, task.needs().memoryMaxMb()));
            one.put("DiskMB", 0);
            one.putArray("Networks");
        }
        node.set("AllocatedResources", allocatedResources(row));
        resources.set("Networks", networks(row));
        ObjectNode metrics = node.putObject("Metrics");
        ObjectNode score = metrics.putArray("ScoreMetaData").addObject();
        score.put("NodeID", rows.ids().nodeText(row.nodeId()));
        score.putObject("Scores");
        score.put("NormScore", row.score() / MILLIONTHS);
        node.put("AllocModifyIndex", row.modifyIndex());
        return node;
    }

    private ObjectNode job(Allocation row) {
        VersionKey key = new VersionKey(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
        return jobs.computeIfAbsent(key, unused -> {
            JobVersion version = version(row);
            if (version == null) {
                return forgotten(row);
            }
            ObjectNode job = new JobWriter(rows).job(version);
            job.path("TaskGroups").forEach(group -> group.path("Tasks").forEach(AllocationWriter::completeMounts));
            return job;
        });
    }

    /** Nomad's command reads these members without asking whether they are there. */
    private static void completeMounts(JsonNode task) {
        for (JsonNode one : task.path("VolumeMounts")) {
            if (one instanceof ObjectNode mount) {
                MOUNT_DEFAULTS.properties().forEach(member -> {
                    if (!mount.hasNonNull(member.getKey())) {
                        mount.set(member.getKey(), member.getValue());
                    }
                });
            }
        }
    }

    /** Stands in for a version that is no longer kept: clients expect a job with the group of the allocation. */
    private static ObjectNode forgotten(Allocation row) {
        ObjectNode node = RegionRows.object();
        node.put("ID", row.slot().job().id());
        node.put("Name", row.slot().job().id());
        node.put("Namespace", row.slot().job().namespace());
        node.put("Type", "");
        node.put("Version", row.origin().jobVersion());
        node.putArray("TaskGroups").addObject().put("Name", row.slot().group()).putArray("Tasks");
        return node;
    }

    /** What the allocation holds on its node, by task and for the group. */
    public ObjectNode allocatedResources(Allocation row) {
        Held held = row.held();
        ObjectNode node = RegionRows.object();
        ObjectNode byTask = node.putObject("Tasks");
        for (Task task : tasksOf(row)) {
            ObjectNode one = byTask.putObject(task.name());
            ArrayNode cores =
                    one.putObject("Cpu").put("CpuShares", task.cpuMhz()).putArray("ReservedCores");
            if (task.needs().coreCount() != 0) {
                held.cores().forEach(cores::add);
            }
            one.putObject("Memory")
                    .put("MemoryMB", task.memoryMb())
                    .put("MemoryMaxMB", Math.max(0, task.needs().memoryMaxMb()));
            ArrayNode devices = one.putArray("Devices");
            for (Held.Device device : held.devices()) {
                if (device.task().equals(task.name())) {
                    String[] parts = device.group().split("/", 3);
                    ArrayNode instances = devices.addObject()
                            .put("Vendor", parts[0])
                            .put("Type", parts.length > 1 ? parts[1] : "")
                            .put("Name", parts.length > 2 ? parts[2] : "")
                            .putArray("DeviceIDs");
                    device.instances().forEach(instances::add);
                }
            }
        }
        ObjectNode shared =
                node.putObject("Shared").put("DiskMB", row.resources().diskMb());
        ArrayNode ports = shared.putArray("Ports");
        for (Held.Port port : held.ports()) {
            ports.addObject()
                    .put("Label", port.label())
                    .put("Value", port.number())
                    .put("To", port.to())
                    .put("HostIP", port.address());
        }
        shared.set("Networks", networks(row));
        return node;
    }

    /** The group's network with the ports that it got; null if it has none, or its version is not kept. */
    private @Nullable ArrayNode networks(Allocation row) {
        NetworkAsk wanted = group(row).map(group -> group.needs().network()).orElse(NetworkAsk.NONE);
        if (wanted.isNone()) {
            return null;
        }
        ArrayNode networks = JsonNodeFactory.instance.arrayNode();
        ObjectNode network = networks.addObject().put("Mode", wanted.mode());
        ArrayNode reserved = network.putArray("ReservedPorts");
        ArrayNode dynamic = network.putArray("DynamicPorts");
        for (Held.Port port : row.held().ports()) {
            network.putIfAbsent("IP", network.textNode(port.address()));
            wanted.ports().stream()
                    .filter(request -> request.label().equals(port.label()))
                    .forEach(request -> (request.isStatic() ? reserved : dynamic)
                            .addObject()
                            .put("Label", port.label())
                            .put("Value", port.number())
                            .put("To", port.to())
                            .put("HostNetwork", request.hostNetwork()));
        }
        return networks;
    }
}
