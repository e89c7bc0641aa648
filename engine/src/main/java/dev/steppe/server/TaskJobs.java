package dev.steppe.server;

import dev.steppe.api.PayloadCodec;
import dev.steppe.api.RetryPolicy;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskShape;
import dev.steppe.api.TaskStatus;
import dev.steppe.api.TaskStatus.State;
import dev.steppe.api.Work;
import dev.steppe.api.WorkReport;
import dev.steppe.backlog.Backlog;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Meta;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pipeline.DependencyBinding;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.pipeline.TaskEnd;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * How the tasks of {@link dev.steppe.api.TaskQueue} are stored, which no other class of the layer knows
 * ({@code engine/docs/internals/task-states.md#tasks-with-a-handler}). A task is a batch job with one allocation, whose
 * settings have its handler, input and start time. Its result is part of the job's outcome. Thread-safe.
 */
final class TaskJobs {
    /** The limit on the results of awaited tasks that one start carries. */
    private static final int AWAITED_MAX_BYTES = 8 << 20;

    /** The action that a refusal names if the region's level is too low for tasks. */
    static final String ACTION = SpecSettings.HANDLER.field().action();

    private static final String PREFIX = WaitingTask.PREFIX;
    private static final int TEMPLATES_MAX = 1_024;

    /** Jobs of one shape share their template, which makes their checks and their rows cheaper. Look-up only. */
    private final Map<TaskShape, Job> templates = new ConcurrentHashMap<>();

    /** Whether the region has reached the level that tasks need. */
    static boolean areStoredIn(StateView view) {
        return view.level() >= SpecSettings.HANDLER.field().level();
    }

    static JobKey keyOf(String namespace, TaskId<?> id) {
        return new JobKey(namespace, PREFIX + id);
    }

    /** The text of the task's id. */
    private static String nameOf(String jobId) {
        return jobId.startsWith(PREFIX) ? jobId.substring(PREFIX.length()) : jobId;
    }

    static JointSubmission.Step stepOf(String namespace, TaskRequest<?> request) {
        return new JointSubmission.Step(keyOf(namespace, request.id()), awaitedIdsOf(request));
    }

    private static List<String> awaitedIdsOf(TaskRequest<?> request) {
        return request.awaited().stream().map(id -> PREFIX + id).toList();
    }

    Job jobOf(String namespace, TaskRequest<?> request) {
        if (templates.size() >= TEMPLATES_MAX) {
            templates.clear();
        }
        Job template = templates.computeIfAbsent(request.shape(), TaskJobs::templateOf);
        Meta settings = template.settings().withBytes(SpecSettings.INPUT, request.input());
        settings = request.startMs() == 0 ? settings : settings.with(SpecSettings.START_MS, request.startMs());
        JobKey key = keyOf(namespace, request.id());
        Job job = template.instanceAsSpelled(key, key.id(), settings);
        return request.awaited().isEmpty()
                ? job
                : job.afterSuccessOf(awaitedIdsOf(request).toArray(String[]::new));
    }

    /** The submission of one of the {@link TaskLists}. */
    Command submissionOf(String namespace, List<TaskRequest<?>> requests, long nowMs) {
        List<WaitingTask> tasks = new ArrayList<>(requests.size());
        requests.forEach(
                request -> tasks.add(new WaitingTask(request.id().toString(), request.input(), request.startMs())));
        Job shape = new WaitingTask(tasks.get(0).name(), Opaque.NONE).jobLike(jobOf(namespace, requests.get(0)));
        return new Command.Submit(new Submission(shape, 0, nowMs).with(Submission.TASKS, List.copyOf(tasks)));
    }

    private static Job templateOf(TaskShape shape) {
        Task task = Task.of(
                        shape.handler(),
                        TaskShape.DRIVER,
                        shape.resources().cpuMhz(),
                        shape.resources().memoryMb())
                .withAmounts(shape.amounts())
                .withLimits(shape.limits());
        if (shape.gpuCount() > 0) {
            DeviceAsk gpus = new DeviceAsk("gpu", shape.gpuCount(), 0, List.of(), List.of());
            task = task.withNeeds(new TaskNeeds(0, 0, 0, List.of(gpus)));
        }
        TaskGroup group = TaskGroup.of(shape.handler(), 1, task)
                .withDiskMb(shape.resources().diskMb())
                .withReschedule(rescheduleOf(shape.retries()));
        group = shape.timeLimit().isZero() ? group : group.withMaxRunDuration(shape.timeLimit());
        String attribute = "${attr." + TaskShape.ATTRIBUTE_PREFIX + shape.handler() + "}";
        Job job = Job.batch(shape.handler(), group)
                .withPriority(shape.priority())
                .withConstraints(List.of(new Constraint(attribute, "=", TaskShape.ATTRIBUTE_VALUE)));
        return job.withSettings(job.settings().with(SpecSettings.HANDLER, shape.handler()));
    }

    /**
     * The reschedule policy for these retries. Its interval is the longest that a job may have, so that no attempt is
     * forgotten.
     */
    private static Reschedule rescheduleOf(RetryPolicy retries) {
        long firstMs = retries.firstDelay().toMillis();
        long maxMs = retries.maxDelay().toMillis();
        Reschedule.Growth growth = maxMs > firstMs ? Reschedule.Growth.EXPONENTIAL : Reschedule.Growth.CONSTANT;
        return retries.count() == 0
                ? Reschedule.NEVER
                : new Reschedule(retries.count(), JobRules.TIME_MAX_MS, firstMs, growth, maxMs, false);
    }

    /** The start of an attempt, with what its handler gets. */
    static Work startOf(Allocation row, Job job, StateView view) {
        Map<String, Opaque> results = new LinkedHashMap<>();
        for (String id : Dependency.SUCCESS.of(job)) {
            TaskEnd end = TaskEnd.of(awaitedRow(job, id, view));
            if (end != null) {
                results.put(nameOf(id), end.result());
            }
        }
        return Work.builder(row.id(), nameOf(job.key().id()))
                .namespace(job.key().namespace())
                .fence(row.createIndex())
                .attempt(attemptOf(row))
                .held(row.held())
                .handler(job.settings().valueOf(SpecSettings.HANDLER))
                .input(job.settings().valueOf(SpecSettings.INPUT))
                .awaited(results)
                .build();
    }

    private static int attemptOf(Allocation row) {
        return 1 + row.history().tracker().attempts().size();
    }

    /**
     * The report that ends an attempt which must not start on its node; null if it may start, or its job has no
     * handler.
     */
    static @Nullable WorkReport endInsteadOfStart(Allocation row, Node node, StateView view) {
        JobVersion version = NodeWork.versionOf(row, view);
        if (version == null || !version.spec().hasHandler()) {
            return null;
        }
        String handler = version.spec().settings().valueOf(SpecSettings.HANDLER);
        // The node may have got another worker since the attempt was placed.
        if (!TaskShape.ATTRIBUTE_VALUE.equals(node.attributes().get(TaskShape.ATTRIBUTE_PREFIX + handler))) {
            return WorkReport.ended(row.id(), Outcome.LOST, "its worker has no handler " + handler);
        }
        List<String> ids = Dependency.SUCCESS.of(version.spec());
        long bytes = 0;
        for (int i = 0; ids.size() > AWAITED_MAX_BYTES / PayloadCodec.MAX_BYTES && i < ids.size(); i++) {
            TaskEnd end = TaskEnd.of(awaitedRow(version.spec(), ids.get(i), view));
            bytes += end == null ? 0 : end.result().lengthBytes();
        }
        return bytes <= AWAITED_MAX_BYTES
                ? null
                : failedForGood(
                        row,
                        "the results that it awaited have " + bytes + " bytes together, and may have "
                                + AWAITED_MAX_BYTES + ": join them in several steps");
    }

    /** The end as it is stored. A worker in another language may have sent a longer result than a task may have. */
    static WorkReport bounded(WorkReport end, Allocation row) {
        int bytes = end.result().lengthBytes();
        return bytes <= PayloadCodec.MAX_BYTES
                ? end
                : failedForGood(row, "its result has " + bytes + " bytes, and may have " + PayloadCodec.MAX_BYTES);
    }

    private static WorkReport failedForGood(Allocation row, String message) {
        return WorkReport.builder(row.id())
                .outcome(Outcome.FAILED)
                .message(message)
                .permanent(true)
                .build();
    }

    private static @Nullable KeyValue awaitedRow(Job job, String id, StateView view) {
        JobKey key = new JobKey(job.key().namespace(), id);
        return RunOutcomes.row(view, key, view.job(key));
    }

    /** Whether the view has the task, or its outcome. */
    static boolean isKnown(JobKey key, StateView view) {
        return !DependencyBinding.isUnknown(view, key);
    }

    /** The status of a task; null if the view does not know it. */
    static <O extends @Nullable Object> @Nullable TaskStatus<O> statusOf(
            String namespace, TaskId<O> id, StateView view) {
        JobKey key = keyOf(namespace, id);
        JobVersion job = view.job(key);
        KeyValue row = RunOutcomes.row(view, key, job);
        Progress outcome = RunOutcomes.valueOf(row);
        TaskEnd end = TaskEnd.of(row);
        if (outcome != null && end != null) {
            return new TaskStatus<>(id, stateOf(outcome), end.attempt(), "", failureOf(outcome), end.result());
        }
        boolean isUnderWay =
                job == null ? Backlog.hasTask(view, key) : job.spec().hasHandler();
        return isUnderWay ? underWay(id, key, view) : null;
    }

    private static State stateOf(Progress end) {
        return switch (end.outcome()) {
            case SUCCEEDED -> State.SUCCEEDED;
            case FAILED -> State.FAILED;
            case STOPPED, CANCELED, DRAINED -> State.CANCELED;
            case UNFINISHED -> State.WAITING;
        };
    }

    /**
     * Why the task has failed. The reasons of a run mention jobs and allocations, so only a worker's own message is
     * passed on unchanged.
     */
    private static String failureOf(Progress end) {
        ReasonCode code = end.codedReason().code();
        if (end.outcome() == Progress.Outcome.CANCELED) {
            return "task " + nameOf(end.failedDependency()) + ", which it awaited, did not succeed";
        } else if (code.equals(ReasonCode.RUN_HUNG)) {
            return "it reached its time limit, and did not end when it was interrupted";
        } else if (code.equals(ReasonCode.RUN_FAILED)) {
            return endedAs(end.codedReason().argument("outcome"));
        }
        return end.outcome() == Progress.Outcome.STOPPED ? "" : end.message();
    }

    private static String endedAs(String outcome) {
        return outcome.equals(Outcome.TIMED_OUT.text())
                ? "it has reached its time limit"
                : "the attempt has ended as " + outcome;
    }

    private static <O extends @Nullable Object> TaskStatus<O> underWay(TaskId<O> id, JobKey key, StateView view) {
        String failure = "";
        Allocation running = null;
        int attempt = 0;
        for (Allocation row : view.allocationsOfJob(key)) {
            Allocation.ClientStatus client = row.status().client();
            if (client == Allocation.ClientStatus.FAILED) {
                String message = view.reportMessage(row.id());
                failure =
                        message.isEmpty() ? endedAs(row.outcome().orElseThrow().text()) : message;
            }
            running = client == Allocation.ClientStatus.RUNNING ? row : running;
            attempt = row.isReported() ? attemptOf(row) : attempt;
        }
        String progress =
                running == null ? "" : view.allocationFields(running.id()).get(AllocationFields.PROGRESS);
        return new TaskStatus<>(
                id, running == null ? State.WAITING : State.RUNNING, attempt, progress, failure, Opaque.NONE);
    }
}
