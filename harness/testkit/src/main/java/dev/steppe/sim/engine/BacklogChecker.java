package dev.steppe.sim.engine;

import dev.steppe.api.Work;
import dev.steppe.backlog.Backlog;
import dev.steppe.backlog.TaskChunk;
import dev.steppe.backlog.TaskIndex;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows each task with a handler from its submission to its outcome, whether it waits in a backlog or as a job.
 *
 * <ul>
 *   <li>W14: An accepted task is stored once. It gets its own input, and the results that it has awaited.
 *   <li>W15: Every task ends. It succeeds at most once, fails only after all its retries, and is canceled only for a
 *       reason. It is not placed after its end.
 *   <li>W16: The tasks of one backlog are first placed in the order in which they were stored. Tasks that leave a
 *       timetable together are stored in the order of their start times.
 *   <li>W17: A backlog counts its tasks correctly, and has no allocation. None of its rows is left at rest.
 *   <li>W21: No task is placed before a leader's clock has reached its start time. A timetable waits for the earliest
 *       start time of its tasks, and gives up those that are due and no others.
 * </ul>
 *
 * <p>Once the region has forgotten the outcome of a task, a submission of its name is another task.
 */
final class BacklogChecker {
    private final Findings findings;
    private final PipelineChecker marks;
    /** The first submission of each name. Look-up only. */
    private final Map<JobKey, PipelineAction.SubmitTasks> submissions = new HashMap<>();

    private final Set<JobKey> everStored = new HashSet<>(); // look-up only
    /** The tasks that the region has not forgotten. */
    private final SortedMap<JobKey, StoredTask> tasks = new TreeMap<>();
    /** The tasks in the chunks, each with the job of its backlog. */
    private SortedMap<JobKey, JobKey> waiting = new TreeMap<>();

    /** The keys of the jobs and tasks that the current entry submits, in its order. */
    private final List<JobKey> submitted = new ArrayList<>();

    /** The latest time of a leader's clock that an entry has named. */
    private long reachedMs;

    private static final class StoredTask {
        private static final Comparator<StoredTask> ORDER = Comparator.<StoredTask>comparingLong(
                        task -> task.queuedIndex)
                .thenComparingInt(task -> task.timetablePosition)
                .thenComparingLong(task -> task.startMs)
                .thenComparingLong(task -> task.index)
                .thenComparingInt(task -> task.position);

        private final JobKey key;
        private final PipelineAction.SubmitTasks submission;
        private final long index;
        /** Among the tasks of the entry that has stored it. */
        private final int position;

        private final long startMs;
        private final Set<AllocationId> failed = new HashSet<>(); // look-up only
        private final Set<AllocationId> succeeded = new HashSet<>(); // look-up only
        private @Nullable JobKey backlog;
        /** The entry that has put it into its present backlog. */
        private long queuedIndex;
        /** Among the timetables of that entry; -1 = it came from none. */
        private int timetablePosition = -1;

        private boolean isPlaced;
        private boolean isCanceled;
        private boolean hasEnded;

        StoredTask(JobKey key, PipelineAction.SubmitTasks submission, long index, int position) {
            this.key = key;
            this.submission = submission;
            this.index = index;
            this.position = position;
            startMs = submission
                    .shape()
                    .taskOf(key.id().substring(WaitingTask.PREFIX.length()))
                    .startMs();
            queuedIndex = index;
        }
    }

    BacklogChecker(EngineWorld world, PipelineChecker marks) {
        this.marks = marks;
        findings = world.findings();
        world.reference().listen((entry, bytes) -> check(entry));
    }

    /** The tasks in the chunks of a view, each with the job of its backlog. */
    SortedMap<JobKey, JobKey> waitingIn(StateView view) {
        SortedMap<JobKey, JobKey> found = new TreeMap<>();
        for (String place : TaskChunk.TABLE.keys(view)) {
            TaskChunk chunk = TaskChunk.TABLE.decode(Objects.requireNonNull(TaskChunk.TABLE.stored(view, place)));
            for (TaskChunk.Row row : chunk.rows()) {
                JobKey task = row.task().keyIn(chunk.job().namespace());
                findings.check(found.put(task, chunk.job()) == null, "W14", "waits twice", task);
            }
        }
        return found;
    }

    /** The job of the backlog in which the task waits now; null if it is in none. */
    @Nullable
    JobKey backlogOf(JobKey task) {
        return waiting.get(task);
    }

    void submitted(PipelineAction.SubmitTasks submission) {
        submission.keys().forEach(key -> submissions.putIfAbsent(key, submission));
    }

    /** The dispatcher was told that the region has these tasks. */
    void accepted(PipelineAction.SubmitTasks submission) {
        submission.keys().forEach(key -> findings.check(everStored.contains(key), "W14", "was never stored", key));
    }

    void started(TaskRecord attempt) {
        Work work = attempt.work();
        PipelineAction.SubmitTasks submission = submissions.get(attempt.slot().job());
        if (submission != null) {
            boolean isOwn =
                    submission.shape().keyOf(work.name()).equals(attempt.slot().job())
                            && work.input().equals(HandlerShape.inputOf(work.name()));
            findings.check(isOwn, "W14", "has another name or input", attempt);
            Job expected = submission.shape().jobOf(new WaitingTask(work.name(), work.input()));
            boolean hasShape = attempt.job().priority() == expected.priority()
                    && attempt.job().groups().equals(expected.groups());
            findings.check(hasShape, "W14", "has another shape", attempt);
            for (String name : submission.awaited()) {
                boolean hasResult = Objects.equals(
                        HandlerShape.resultOf(name), work.awaited().get(name));
                findings.check(hasResult, "W14", attempt + " lacks the result of", name);
            }
        }
    }

    /** Empty if every task has ended. */
    String unrest() {
        return tasks.values().stream()
                .filter(task -> !task.hasEnded)
                .map(task -> task.key.id() + " does not end"
                        + (waiting.containsKey(task.key) ? ", and is in a backlog" : ""))
                .findFirst()
                .orElse("");
    }

    void checkAtRest(StateView view) {
        List.of(Backlog.TABLE, TaskChunk.TABLE, TaskIndex.TABLE)
                .forEach(table -> findings.check(table.keys(view).isEmpty(), "W17", "rows are left", table.prefix()));
        view.forEachJob(job ->
                findings.check(!job.spec().holdsTasks() || job.stopped(), "W17", "a backlog is left", job.key()));
    }

    private void check(AppliedEntry entry) {
        submitted.clear();
        for (Submission item :
                entry.command() instanceof Command.Submit submit ? submit.items() : List.<Submission>of()) {
            if (item.tasks().isEmpty()) {
                submitted.add(item.job().key());
            }
            item.tasks()
                    .forEach(task -> submitted.add(task.keyIn(item.job().key().namespace())));
        }
        StateView view = entry.after();
        if (entry.command() instanceof Command.StopJob stop) {
            cancel(stop.job());
        } else if (entry.command() instanceof Command.StopJobs stops) {
            stops.jobs().forEach(this::cancel);
        } else if (entry.command() instanceof Command.PurgeJob purge) {
            cancel(purge.job());
        } else if (entry.command() instanceof Command.SettleDependencies settlement) {
            reachedMs = Math.max(reachedMs, settlement.reachedMs());
        }
        if (view.journal().keys().stream().anyMatch(key -> TaskChunk.TABLE.keyOf(key) != null)) {
            followChunks(entry);
        }
        if (entry.command() instanceof Command.SettleDependencies settlement) {
            waiting.forEach((key, backlog) -> {
                boolean isLeft = settlement.jobs().contains(backlog) && taskAt(key).startMs <= settlement.reachedMs();
                findings.check(!isLeft, "W21", "is due, and stays in its timetable", key);
            });
        }
        for (JobKey key : view.journal().jobs()) {
            if (submissions.containsKey(key)
                    && view.job(key) != null
                    && entry.before().job(key) == null) {
                StoredTask task = tasks.get(key);
                findings.check(task == null || (!task.isPlaced && !task.hasEnded), "W14", "is stored again", key);
                store(key, view);
            }
        }
        view.journal().allocationRows().stream()
                .sorted(Comparator.comparing(Allocation::id))
                .forEach(row -> check(entry, row));
        for (String key : view.journal().keys()) {
            JobKey job = RunOutcomes.TABLE.keyOf(key);
            StoredTask task = job == null ? null : tasks.get(job);
            if (task != null) {
                checkOutcome(task, view);
            }
        }
    }

    /** Stopping the job of a backlog cancels the tasks that wait in it. */
    private void cancel(JobKey job) {
        marks.metIf(waiting.containsKey(job), PipelineMark.TASK_CANCELED_IN_BACKLOG);
        marks.metIf(waiting.containsValue(job), PipelineMark.BACKLOG_CANCELED);
        tasks.values().forEach(task -> task.isCanceled |= job.equals(task.key) || job.equals(waiting.get(task.key)));
    }

    private StoredTask store(JobKey key, StateView view) {
        everStored.add(key);
        return tasks.computeIfAbsent(
                key,
                _ -> new StoredTask(
                        key, Objects.requireNonNull(submissions.get(key)), view.index(), submitted.indexOf(key)));
    }

    private StoredTask taskAt(JobKey key) {
        return Objects.requireNonNull(tasks.get(key));
    }

    private void followChunks(AppliedEntry entry) {
        StateView view = entry.after();
        SortedMap<JobKey, JobKey> before = waiting;
        waiting = waitingIn(view);
        SortedMap<JobKey, Integer> counts = new TreeMap<>();
        SortedMap<JobKey, Long> earliestMs = new TreeMap<>();
        Backlog.TABLE.keys(view).forEach(backlog -> counts.put(backlog, 0));
        waiting.forEach((key, backlog) -> {
            counts.merge(backlog, 1, Integer::sum);
            findings.check(Backlog.hasTask(view, key), "W17", "the index lacks", key);
            if (!before.containsKey(key)) {
                findings.check(!tasks.containsKey(key), "W14", "is stored again", key);
                store(key, view).backlog = backlog;
            } else if (!backlog.equals(before.get(key))) {
                followMove(taskAt(key), backlog, entry);
            }
            StoredTask task = taskAt(key);
            earliestMs.merge(backlog, task.timetablePosition < 0 ? task.startMs : 0, Math::min);
        });
        earliestMs.forEach((backlog, startMs) -> findings.check(
                JobGate.of(view, backlog).startMs() == startMs, "W21", "does not wait until " + startMs, backlog));
        counts.forEach((backlog, count) -> findings.check(
                count == Backlog.waitingCountOf(view, backlog),
                "W17",
                "does not count its " + count + " tasks",
                backlog));
    }

    private void followMove(StoredTask task, JobKey backlog, AppliedEntry entry) {
        task.timetablePosition = entry.command() instanceof Command.SettleDependencies settlement
                        && task.startMs != 0
                        && task.startMs <= settlement.reachedMs()
                ? settlement.jobs().indexOf(task.backlog)
                : -1;
        findings.check(task.timetablePosition >= 0, "W21", "changes its backlog, and is not due", task.key);
        marks.metIf(task.timetablePosition >= 0, PipelineMark.TASK_LEFT_TIMETABLE);
        task.backlog = backlog;
        task.queuedIndex = entry.after().index();
    }

    private void check(AppliedEntry entry, Allocation row) {
        JobVersion job = entry.after().job(row.slot().job());
        findings.check(job == null || !job.spec().holdsTasks(), "W17", "a backlog has an allocation", row);
        StoredTask task = tasks.get(row.slot().job());
        if (task == null || row.createIndex() < task.index) {
            return;
        }
        if (entry.before().allocation(row.id()) == null) {
            findings.check(!task.hasEnded && !task.isCanceled, "W15", "is placed after its end", row);
            findings.check(task.startMs <= reachedMs, "W21", "is placed before its start time", row);
            findings.check(task.succeeded.isEmpty(), "W15", "is placed after its success", row);
            int retryCount = task.submission.shape().retryCount();
            findings.check(task.failed.size() <= retryCount, "W15", "is placed after its last retry", row);
            marks.metIf(!task.failed.isEmpty() && task.backlog != null, PipelineMark.TASK_OF_BACKLOG_RETRIED);
            if (!task.isPlaced && task.backlog != null) {
                checkOrder(task);
            }
            task.isPlaced = true;
        }
        if (row.status().endedAs(Allocation.Outcome.FAILED)) {
            task.failed.add(row.id());
        } else if (row.status().endedAs(Allocation.Outcome.SUCCEEDED)) {
            task.succeeded.add(row.id());
            findings.check(task.succeeded.size() == 1, "W15", "succeeds twice", row);
        }
    }

    private void checkOrder(StoredTask placed) {
        for (StoredTask other : tasks.values()) {
            if (!other.isPlaced && !other.isCanceled && Objects.equals(other.backlog, placed.backlog)) {
                findings.check(
                        StoredTask.ORDER.compare(other, placed) >= 0,
                        "W16",
                        placed.key + " is placed before",
                        other.key);
            }
        }
    }

    private void checkOutcome(StoredTask task, StateView view) {
        KeyValue row = RunOutcomes.row(view, task.key, view.job(task.key));
        Progress end = RunOutcomes.valueOf(row);
        if (end == null) {
            findings.check(task.hasEnded && view.job(task.key) == null, "W15", "has lost its outcome", task.key);
            tasks.remove(task.key);
            return;
        }
        boolean hasReason = switch (end.outcome()) {
            case SUCCEEDED -> task.succeeded.size() == 1;
            case FAILED -> task.failed.size() > task.submission.shape().retryCount();
            case STOPPED -> task.isCanceled;
            case CANCELED ->
                task.submission.awaited().stream()
                        .map(name ->
                                RunOutcomes.last(view, task.submission.shape().keyOf(name)))
                        .anyMatch(awaited -> awaited == null || awaited.outcome() != Progress.Outcome.SUCCEEDED);
            case DRAINED, UNFINISHED -> false;
        };
        findings.check(hasReason, "W15", "has no reason to end as " + Findings.label(end.outcome()), task.key);
        task.hasEnded = true;
    }
}
