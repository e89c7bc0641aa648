package dev.steppe.fsm;

import dev.steppe.backlog.Backlog;
import dev.steppe.backlog.BacklogWriter;
import dev.steppe.backlog.TaskChunk;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Meta;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.pipeline.Backlogs;
import dev.steppe.pipeline.DependencyBinding;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores submitted tasks in backlogs ({@code engine/docs/internals/hand-over.md#backlogs}). A task that comes alone and
 * without a start time, while no task of its shape waits, is left to {@link JobCommands}: a backlog would only add to
 * its cost.
 */
final class TaskCommands {
    /** The id of the backlog or task that was stored last, by {@link #shapeKeyOf}. That job owns the row. */
    static final KeyValueTable<JobKey, String> NEWEST = new KeyValueTable<>(
            "backlog-newest/",
            KeyCodec.JOB,
            RowCodec.TEXT,
            (state, shape, row) ->
                    state.job(new JobKey(shape.namespace(), row.value().text())) == null);

    /**
     * How long a backlog accepts new tasks. A backlog has one place in the queue, so a task overtakes no job that was
     * submitted more than this long before it.
     */
    private static final long OPEN_MS = 1_000;

    /** A timetable with so many chunks gets no further task, since the start of each task reads them all. */
    private static final int TIMED_CHUNKS_MAX = 8;

    /** The id of each backlog's job begins with this. */
    static final String BACKLOG_PREFIX = "tasks/";

    private TaskCommands() {}

    /** Whether the submission is a {@linkplain #isPlainTask plain task} without options. */
    static boolean mayWaitInBacklog(Submission item) {
        return item.fields().isEmpty() && isPlainTask(item);
    }

    /** Whether the job is a task that has to be new, and has no settings but its handler, input and start time. */
    static boolean isPlainTask(Submission item) {
        Job job = item.job();
        return item.checkIndex() == 0
                && job.hasHandler()
                && job.key().id().startsWith(WaitingTask.PREFIX)
                && job.name().equals(job.key().id())
                && job.settings().isEmpty()
                && sharedSettingsOf(job).fields().size() == 1;
    }

    /** Stores the tasks in {@link Submission#TASKS} that the state does not know. */
    static CommandOutcome submitAll(EntryTx entry, Submission item) {
        String namespace = item.job().key().namespace();
        Set<String> names = new HashSet<>(); // look-up only
        List<TaskChunk.Row> unknown = new ArrayList<>(item.tasks().size());
        for (WaitingTask task : item.tasks()) {
            if (names.add(task.name()) && DependencyBinding.isUnknown(entry.state(), task.keyIn(namespace))) {
                unknown.add(new TaskChunk.Row(task, item.submitTimeMs()));
            }
        }
        return registered(entry, unknown.isEmpty() ? 0 : add(entry, item.job(), unknown, entry.nowMs()));
    }

    /**
     * Stores an unknown task in a backlog if it has a start time or other tasks of its shape wait; otherwise returns
     * null.
     */
    static @Nullable CommandOutcome submit(EntryTx entry, Submission item) {
        Job job = item.job();
        WaitingTask task = WaitingTask.of(job);
        JobKey shapeKey = shapeKeyOf(job, task);
        JobVersion newest = newestOf(entry.state(), shapeKey);
        if (task.hasStartTime()
                || (newest != null && !newest.stopped() && entry.state().isUnplaced(newest.key()))) {
            return registered(
                    entry, add(entry, job, List.of(new TaskChunk.Row(task, item.submitTimeMs())), entry.nowMs()));
        }
        putNewest(entry, shapeKey, job);
        return null;
    }

    /** Moves the due tasks from the command's timetables into backlogs. */
    static void admitDue(EntryTx entry, Command.SettleDependencies command) {
        for (JobKey key : command.jobs()) {
            BacklogWriter timetable = JobGate.of(entry.state(), key).awaitsTime()
                    ? BacklogWriter.of(entry, entry.state().job(key))
                    : null;
            if (timetable == null) {
                continue;
            }
            List<TaskChunk.Row> due = Backlogs.takeDue(entry, timetable, command.reachedMs());
            if (!due.isEmpty()) {
                add(entry, timetable.shape(), due, timetable.backlog().sinceMs());
            }
        }
    }

    /**
     * Adds the tasks to a backlog, and returns the id of the evaluation that this creates, or 0 if none.
     *
     * @param shape a job that has the shape of the tasks
     * @param submittedMs the log time by which the tasks were submitted. If due tasks counted from now, each might
     *     begin a backlog while no worker runs, and the state would outgrow its budget without any submission to
     *     refuse.
     */
    private static long add(EntryTx entry, Job shape, List<TaskChunk.Row> rows, long submittedMs) {
        WaitingTask first = rows.getFirst().task();
        JobVersion newest = newestOf(entry.state(), shapeKeyOf(shape, first));
        BacklogWriter open = BacklogWriter.of(entry, newest);
        if (newest == null
                || open == null
                || !hasRoom(open.backlog(), rows, submittedMs)
                || !first.jobLike(open.shape()).equals(first.jobLike(shape))) {
            return begin(entry, shape, rows);
        }
        int countBefore = open.backlog().waitingCount();
        Backlogs.add(entry, open, rows);
        // The queue knows the count from the last evaluation, and should grant and reserve for half of the tasks.
        boolean hasDoubled = Integer.highestOneBit(open.backlog().waitingCount()) > countBefore;
        return hasDoubled && !first.hasStartTime()
                ? entry.createEvaluation(newest, Evaluation.Trigger.JOB_REGISTER, 0, 0)
                : 0;
    }

    private static boolean hasRoom(Backlog backlog, List<TaskChunk.Row> rows, long submittedMs) {
        int count = backlog.addedCount() + rows.size();
        return rows.getFirst().task().hasStartTime()
                ? count <= WaitingTask.TIMED_MAX && backlog.lastChunk() < TIMED_CHUNKS_MAX
                : count <= Backlog.TASKS_MAX && submittedMs - backlog.sinceMs() <= OPEN_MS;
    }

    private static long begin(EntryTx entry, Job shape, List<TaskChunk.Row> rows) {
        long number = Evaluation.idAt(entry.index(), EntryTx.IDS_MAX - entry.evaluationsLeft());
        JobKey key = new JobKey(shape.key().namespace(), BACKLOG_PREFIX + handlerOf(shape) + "/" + number);
        Job spec = shape.withGroups(List.of(shape.groups().get(0).withCount(Backlog.TASKS_MAX)))
                .instanceAsSpelled(key, key.id(), sharedSettingsOf(shape));
        JobVersion job = JobCommands.nextVersion(
                entry, spec, -1, entry.specHash(spec), rows.getFirst().submitTimeMs());
        entry.state().putJob(job);
        Backlogs.add(entry, BacklogWriter.begin(entry, job, number), rows);
        putNewest(entry, shapeKeyOf(shape, rows.getFirst().task()), spec);
        return entry.createEvaluation(job, Evaluation.Trigger.JOB_REGISTER, 0, 0);
    }

    /** The job's settings without the input and the start time, which differ between the tasks of a shape. */
    private static Meta sharedSettingsOf(Job job) {
        return job.settings().withBytes(SpecSettings.INPUT, Opaque.NONE).with(SpecSettings.START_MS, 0L);
    }

    /**
     * Evaluates a backlog again after a plan has completed its evaluation, since tasks may have arrived after the
     * plan's view.
     */
    static void afterPlan(EntryTx entry, JobVersion job, long evalId) {
        BacklogWriter backlog = BacklogWriter.of(entry, job);
        Evaluation planned = entry.state().evaluation(evalId);
        if (backlog != null
                && !backlog.removeIfEmpty()
                && planned != null
                && planned.status().isTerminal()) {
            entry.createEvaluation(job, Evaluation.Trigger.QUEUED_ALLOCS, 0, 0);
        }
    }

    /** Evaluates a backlog again if its evaluation ends in a later entry than its plan, or has no plan. */
    static void afterConclusion(EntryTx entry, JobKey key) {
        JobVersion job = key.id().startsWith(BACKLOG_PREFIX) ? entry.state().job(key) : null;
        if (job != null
                && BacklogWriter.of(entry, job) != null
                && entry.state().evaluationsOfJob(key).stream()
                        .allMatch(row -> row.status().isTerminal())) {
            entry.createEvaluation(job, Evaluation.Trigger.QUEUED_ALLOCS, 0, 0);
        }
    }

    private static CommandOutcome registered(EntryTx entry, long evalId) {
        return new CommandOutcome.JobRegistered(entry.index(), 0, evalId, entry.index());
    }

    private static @Nullable JobVersion newestOf(StateReads state, JobKey shapeKey) {
        KeyValue row = NEWEST.stored(state, shapeKey);
        return row == null
                ? null
                : state.job(new JobKey(shapeKey.namespace(), row.value().text()));
    }

    private static void putNewest(EntryTx entry, JobKey shapeKey, Job job) {
        entry.state()
                .putKeyValue(NEWEST.storedKey(shapeKey), Opaque.of(job.key().id()), entry.index());
    }

    /** The key in {@link #NEWEST}. */
    private static JobKey shapeKeyOf(Job shape, WaitingTask task) {
        String kind = task.hasStartTime() ? "timed-" : "";
        return new JobKey(shape.key().namespace(), kind + shape.priority() + "-" + handlerOf(shape));
    }

    private static String handlerOf(Job job) {
        return job.settings().valueOf(SpecSettings.HANDLER);
    }
}
