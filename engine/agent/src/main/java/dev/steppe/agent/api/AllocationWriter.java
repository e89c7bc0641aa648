package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.AllocatedResources;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiTaskState;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.state.AllocationCursor;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes allocations: whole, with their job, and as rows of a list. For one response, on one thread. */
public final class AllocationWriter {
    private static final double MILLIONTHS = 1_000_000.0;

    private final RegionRows rows;
    private final Map<JobKey, EvaluationLinks> links = new HashMap<>(); // look-up only, never iterated
    private final Map<VersionKey, ObjectNode> jobs = new HashMap<>(); // look-up only, never iterated
    /** Its neighbours mostly have its version and its evaluation. */
    private @Nullable Plan lastPlan;

    private record VersionKey(JobKey job, long createIndex, long version) {}

    /** What the allocations share that entry {@code index} has placed for a job. */
    private record Plan(
            JobKey job,
            Allocation.Origin origin,
            long index,
            @Nullable Job spec,
            long evalId) {}

    /** The other rows of an allocation; see {@link Joined}. */
    public record Related(
            @Nullable Job job,
            @Nullable Node node,
            @Nullable TaskStatesRow tasks,
            long evalId) {
        /** Together with that allocation. */
        public Joined with(Allocation row) {
            return new Joined(row, job, node, node == null ? "" : node.name(), tasks, evalId);
        }
    }

    /**
     * An allocation with the values of other rows that the API shows in it.
     *
     * @param job null if its version is not kept
     * @param node null if that was removed
     * @param nodeName empty if it is not known
     * @param tasks the states that its client has stored; null if none
     * @param evalId 0 if the evaluation was collected
     */
    public record Joined(
            Allocation row,
            @Nullable Job job,
            @Nullable Node node,
            String nodeName,
            @Nullable TaskStatesRow tasks,
            long evalId) {
        private @Nullable TaskGroup group() {
            return job == null ? null : job.group(row.slot().group()).orElse(null);
        }
    }

    public AllocationWriter(RegionRows rows) {
        this.rows = rows;
    }

    /** The evaluation that placed the allocation; 0 if it was collected. */
    public long evaluationOf(Allocation row) {
        return linksOf(row.slot().job()).of(row);
    }

    private EvaluationLinks linksOf(JobKey job) {
        return links.computeIfAbsent(job, key -> new EvaluationLinks(rows.view(), key));
    }

    /** The last entry that changed the allocation or its tasks. */
    public long modifyIndex(Allocation row) {
        return ReportedTasks.modifyIndex(rows.view(), row);
    }

    /** Looks up the other rows. */
    public Joined join(Allocation row) {
        Plan plan = planOf(row.slot().job(), row.origin(), row.createIndex());
        return related(plan, row.nodeId(), ReportedTasks.stored(rows.view(), row.id()))
                .with(row);
    }

    /** The same for the current allocation of a cursor, without its record. */
    public Related relatedTo(AllocationCursor row) {
        Plan plan = planOf(row.job(), row.origin(), row.createIndex());
        return related(plan, row.nodeId(), rows.view().taskStatesOf(row));
    }

    private Related related(Plan plan, String nodeId, @Nullable TaskStatesRow tasks) {
        NodeRow node = rows.view().node(nodeId);
        return new Related(plan.spec(), node == null ? null : node.node(), tasks, plan.evalId());
    }

    private Plan planOf(JobKey job, Allocation.Origin origin, long index) {
        Plan plan = lastPlan;
        if (plan == null
                || plan.index() != index
                || !plan.origin().equals(origin)
                || !plan.job().equals(job)) {
            JobVersion version = rows.view().jobVersion(job, origin.jobCreateIndex(), origin.jobVersion());
            long evalId = linksOf(job).placing(index);
            plan = new Plan(job, origin, index, version == null ? null : version.spec(), evalId);
            lastPlan = plan;
        }
        return plan;
    }

    /** Takes the other rows from the archive; only the version of the job may still be in the view. */
    public Joined join(CollectedAllocation collected) {
        JobVersion version = version(collected.row());
        return new Joined(
                collected.row(),
                version == null ? null : version.spec(),
                /* node= */ null,
                collected.nodeName(),
                collected.taskStates(),
                collected.evaluationId());
    }

    /** The row of an allocation in a list. */
    public ApiAllocation.Stub stub(Allocation row) {
        return stub(row, false, true);
    }

    /** The same, with or without its larger parts. */
    public ApiAllocation.Stub stub(Allocation row, boolean withResources, boolean withTaskStates) {
        return stub(join(row), withResources, withTaskStates);
    }

    /** The same without reading any row of the view. */
    public ApiAllocation.Stub stub(Joined joined, boolean withResources, boolean withTaskStates) {
        Job job = joined.job();
        return new ApiAllocation.Stub(
                summary(joined, withTaskStates),
                job == null ? "" : job.type().text(),
                joined.row().origin().jobVersion(),
                withResources ? AllocatedResources.of(joined.row(), joined.group()) : null);
    }

    private ApiAllocation.Summary summary(Joined joined, boolean withTaskStates) {
        PublicIds ids = rows.ids();
        Allocation row = joined.row();
        History history = row.history();
        ClientStatus status = ReportedTasks.status(row.status().client(), joined.tasks());
        String ofClient = ReportedTasks.stopReason(joined.tasks());
        return new ApiAllocation.Summary(
                ids.text(row.id()),
                ids.evaluationText(joined.evalId()),
                row.slot().name(),
                row.slot().job().namespace(),
                ids.nodeText(row.nodeId()),
                joined.nodeName(),
                row.slot().job().id(),
                row.slot().group(),
                words(row.status().desired()),
                row.isServerTerminal() || ofClient.isEmpty() ? row.status().causeText() : ofClient,
                ApiAllocation.Transition.of(history.transition()),
                words(status),
                clientDescription(row, status, ofClient),
                row.outcome().map(Allocation.Outcome::text).orElse(null),
                withTaskStates ? taskStates(joined) : null,
                ids.deploymentText(row.origin().deploymentId()),
                health(row),
                ids.evaluationText(history.followUpEvalId()),
                ids.text(row.previous()),
                ids.text(history.next()),
                tracker(history.tracker().attempts()),
                ids.text(history.preemptedBy()),
                row.createIndex(),
                ReportedTasks.modifyIndex(row, joined.tasks()),
                time(history.createTimeMs(), row.createIndex()),
                time(history.modifyTimeMs(), row.modifyIndex()));
    }

    private long time(long logTimeMs, long index) {
        return logTimeMs == 0 ? rows.times().appliedNanos(index) : rows.times().wallNanos(logTimeMs);
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String clientDescription(Allocation row, ClientStatus status, String ofClient) {
        StopCause cause = row.status().cause();
        boolean isEndedByWorker = status == ClientStatus.COMPLETE || status == ClientStatus.FAILED;
        if (isEndedByWorker && !ofClient.isEmpty()) {
            return ofClient;
        } else if (status.isTerminal()
                && (row.status().endedAs(Allocation.Outcome.TIMED_OUT)
                        || cause == StopCause.INTERRUPTED
                        || cause == StopCause.ABANDONED)) {
            return cause.text();
        }
        return switch (status) {
            case PENDING -> "";
            case RUNNING -> "Tasks are running";
            case COMPLETE -> "All tasks have completed";
            case FAILED -> "Failed tasks";
            case LOST -> "The node is down";
            case UNKNOWN -> "The node is disconnected";
        };
    }

    private static ApiAllocation.@Nullable DeploymentHealth health(Allocation row) {
        Health health = row.status().health();
        Boolean isHealthy = health == Health.UNKNOWN ? null : health == Health.HEALTHY;
        return row.origin().deploymentId() == 0
                        || (isHealthy == null && !row.origin().canary())
                ? null
                : new ApiAllocation.DeploymentHealth(isHealthy, row.origin().canary(), row.modifyIndex());
    }

    private @Nullable Map<String, JsonNode> taskStates(Joined joined) {
        Map<String, JsonNode> reported = ReportedTasks.states(joined.row(), joined.tasks());
        return reported == null ? impliedTaskStates(joined) : reported;
    }

    /**
     * The states of tasks whose client has stored none, as far as they follow from the status of the allocation; else
     * null. Simulated tasks do what their allocation does. Clients of earlier releases store states only after a
     * failure or restart.
     */
    private @Nullable Map<String, JsonNode> impliedTaskStates(Joined joined) {
        Allocation row = joined.row();
        Node node = joined.node();
        ClientStatus client = row.status().client();
        List<Task> tasks = tasksOf(joined);
        boolean isSimulated = node != null && NodeWriter.isSimulated(node);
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
        long startedMs = reported.runningSinceMs(); // Clients report it by their own clocks.
        ApiTaskState state = new ApiTaskState(
                client.isTerminal() ? "dead" : "running",
                client == ClientStatus.FAILED,
                /* restarts= */ 0,
                /* lastRestart= */ null,
                startedMs <= 0 ? null : Instant.ofEpochMilli(startedMs).toString(),
                moment(reported.finishedAtMs()),
                List.of());
        Map<String, JsonNode> states = new LinkedHashMap<>();
        tasks.forEach(task -> states.put(task.name(), ApiJson.tree(state)));
        return states;
    }

    private @Nullable String moment(long logTimeMs) {
        return logTimeMs == 0
                ? null
                : Instant.ofEpochMilli(rows.times().wallMs(logTimeMs)).toString();
    }

    private ApiAllocation.@Nullable RescheduleTracker tracker(List<History.Attempt> attempts) {
        return attempts.isEmpty()
                ? null
                : new ApiAllocation.RescheduleTracker(
                        attempts.stream().map(this::reschedule).toList());
    }

    private ApiAllocation.Reschedule reschedule(History.Attempt attempt) {
        return new ApiAllocation.Reschedule(
                rows.times().wallNanos(attempt.atMs()),
                rows.ids().text(attempt.previous()),
                rows.ids().nodeText(attempt.previousNodeId()),
                attempt.delayMs() * Times.NANOS_PER_MILLI);
    }

    private @Nullable JobVersion version(Allocation row) {
        return rows.view()
                .jobVersion(
                        row.slot().job(),
                        row.origin().jobCreateIndex(),
                        row.origin().jobVersion());
    }

    /** The tasks of the allocation; empty if its version is not kept. */
    private static List<Task> tasksOf(Joined joined) {
        TaskGroup group = joined.group();
        return group == null ? List.of() : group.tasks();
    }

    /** An allocation with its job, resources and score. */
    public ApiAllocation allocation(Allocation row) {
        return allocation(join(row));
    }

    /** The same with other rows that were looked up already. */
    public ApiAllocation allocation(Joined joined) {
        Allocation row = joined.row();
        AllocatedResources allocated = AllocatedResources.of(row, joined.group());
        ApiAllocation.Summary summary = summary(joined, true);
        JobVersion version = version(row);
        return new ApiAllocation(
                summary,
                version == null ? forgotten(row, summary.taskStates()) : job(row, version),
                allocated,
                details(joined, allocated.shared()));
    }

    /** An allocation without its job. Reads no row of the view. */
    public ApiAllocation.InEvent inEvent(Joined joined) {
        ApiAllocation.Stub stub = stub(joined, true, true);
        return new ApiAllocation.InEvent(
                stub,
                details(
                        joined,
                        Objects.requireNonNull(stub.allocatedResources()).shared()));
    }

    private ApiAllocation.Details details(Joined joined, AllocatedResources.Shared shared) {
        Allocation row = joined.row();
        Job job = joined.job();
        Map<String, ApiAllocation.Resources> byTask = new LinkedHashMap<>();
        tasksOf(joined).forEach(task -> byTask.put(task.name(), ApiAllocation.Resources.of(task)));
        ApiAllocation.Score score =
                new ApiAllocation.Score(rows.ids().nodeText(row.nodeId()), Map.of(), row.score() / MILLIONTHS);
        return new ApiAllocation.Details(
                ApiAllocation.Resources.of(row, byTask.values(), shared),
                ApiAllocation.Resources.of(shared),
                byTask,
                ApiAllocation.Address.of(ReportedTasks.network(joined.tasks())),
                new ApiAllocation.Metrics(job == null ? "" : job.nodePool(), List.of(score)),
                row.modifyIndex());
    }

    /** Writes at least these fields of an allocation. */
    public Function<Joined, ?> fields(Set<String> names) {
        return ApiJson.fieldsOf(ApiAllocation.Summary.class).containsAll(names)
                ? joined -> summary(joined, names.contains("TaskStates"))
                : this::allocation;
    }

    private ObjectNode job(Allocation row, JobVersion version) {
        VersionKey key = new VersionKey(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
        return jobs.computeIfAbsent(key, _ -> new JobWriter(rows).job(version));
    }

    /** Stands in for a version that is no longer kept: clients expect a job with the allocation's group and tasks. */
    private static ObjectNode forgotten(Allocation row, @Nullable Map<String, JsonNode> taskStates) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("ID", row.slot().job().id());
        node.put("Name", row.slot().job().id());
        node.put("Namespace", row.slot().job().namespace());
        node.put("Type", "");
        node.put("Version", row.origin().jobVersion());
        ObjectNode group = node.putArray("TaskGroups").addObject();
        ArrayNode tasks = group.put("Name", row.slot().group()).putArray("Tasks");
        if (taskStates != null) {
            taskStates.keySet().forEach(name -> tasks.addObject().put("Name", name));
        }
        return JobCompletion.PARSED.of(node);
    }
}
