package dev.steppe.fsm;

import dev.steppe.backlog.Backlog;
import dev.steppe.backlog.BacklogWriter;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.pipeline.Binding;
import dev.steppe.pipeline.GateCommands;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores submitted tasks in backlogs ({@code engine/docs/internals/hand-over.md#backlogs}). A task that comes alone,
 * while no task of its shape waits, is left to {@link JobCommands}: a backlog would only add to its cost.
 */
final class TaskCommands {
    /** By namespace, priority and handler: the id of the backlog or task that was stored last, which owns the row. */
    static final KeyValueTable<JobKey, String> NEWEST = new KeyValueTable<>(
            "backlog-newest/",
            KeyCodec.JOB,
            RowCodec.TEXT,
            (state, shape, row) ->
                    state.job(new JobKey(shape.namespace(), row.value().text())) == null);

    /** A backlog has one place in the queue. So a task passes no job that was submitted more than this before it. */
    private static final long OPEN_MS = 1_000;

    /** The id of each backlog's job begins with this. */
    static final String BACKLOG_PREFIX = "tasks/";

    private TaskCommands() {}

    /** Whether the submission is a {@linkplain #isPlainTask plain task} without options or a start time. */
    static boolean mayWaitInBacklog(Submission item) {
        return item.fields().isEmpty()
                && isPlainTask(item)
                && !item.job().settings().fields().has(SpecSettings.START_MS.field());
    }

    /** Whether the job is a task that has to be new, and has no settings but its handler, input and start time. */
    static boolean isPlainTask(Submission item) {
        Job job = item.job();
        return item.checkIndex() == 0
                && job.hasHandler()
                && job.key().id().startsWith(WaitingTask.PREFIX)
                && job.name().equals(job.key().id())
                && job.settings().isEmpty()
                && job.settings()
                                .withBytes(SpecSettings.INPUT, Opaque.NONE)
                                .with(SpecSettings.START_MS, 0L)
                                .fields()
                                .size()
                        == 1;
    }

    /** Stores those of {@link Submission#TASKS} that the state does not know. */
    static CommandOutcome submitAll(EntryTx entry, Submission item) {
        String namespace = item.job().key().namespace();
        Set<String> names = new HashSet<>(); // look-up only
        List<WaitingTask> unknown = new ArrayList<>(item.tasks().size());
        for (WaitingTask task : item.tasks()) {
            if (names.add(task.name()) && Binding.isUnknown(entry.state(), task.keyIn(namespace))) {
                unknown.add(task);
            }
        }
        return unknown.isEmpty()
                ? registered(entry, 0)
                : add(entry, item, unknown, newestLike(entry.state(), item.job()));
    }

    /** Stores a task that the state does not know, if others of its shape wait; else returns null. */
    static @Nullable CommandOutcome submit(EntryTx entry, Submission item) {
        Job job = item.job();
        JobVersion newest = newestLike(entry.state(), job);
        if (newest != null && !newest.stopped() && entry.state().isUnplaced(newest.key())) {
            return add(entry, item, List.of(WaitingTask.of(job)), newest);
        }
        putNewest(entry, job);
        return null;
    }

    private static CommandOutcome add(
            EntryTx entry, Submission item, List<WaitingTask> tasks, @Nullable JobVersion newest) {
        BacklogWriter open = BacklogWriter.of(entry, newest);
        if (newest == null
                || open == null
                || entry.nowMs() - open.backlog().sinceMs() > OPEN_MS
                || open.backlog().addedCount() + tasks.size() > Backlog.TASKS_MAX
                || !WaitingTask.of(item.job()).jobLike(open.shape()).equals(item.job())) {
            return begin(entry, item, tasks);
        }
        int countBefore = open.backlog().waitingCount();
        open.add(tasks, item.submitTimeMs());
        // The queue knows the count from the last evaluation, and should grant and reserve for half of the tasks.
        boolean hasDoubled = Integer.highestOneBit(open.backlog().waitingCount()) > countBefore;
        return registered(
                entry, hasDoubled ? entry.createEvaluation(newest, Evaluation.Trigger.JOB_REGISTER, 0, 0) : 0);
    }

    private static CommandOutcome begin(EntryTx entry, Submission item, List<WaitingTask> tasks) {
        Job shape = item.job();
        long number = Evaluation.idAt(entry.index(), EntryTx.IDS_MAX - entry.evaluationsLeft());
        JobKey key = new JobKey(shape.key().namespace(), BACKLOG_PREFIX + handlerOf(shape) + "/" + number);
        Job spec = shape.withGroups(List.of(shape.groups().get(0).withCount(Backlog.TASKS_MAX)))
                .instanceAsSpelled(key, key.id(), shape.settings().withBytes(SpecSettings.INPUT, Opaque.NONE));
        JobVersion job = JobCommands.nextVersion(entry, spec, -1, entry.specHash(spec), item.submitTimeMs());
        entry.state().putJob(job);
        GateCommands.bindStartTime(entry, null, job);
        BacklogWriter.begin(entry, job, number).add(tasks, item.submitTimeMs());
        putNewest(entry, spec);
        return registered(entry, entry.createEvaluation(job, Evaluation.Trigger.JOB_REGISTER, 0, 0));
    }

    /** After a plan: tasks may have come since its view, although it has completed its evaluation. */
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

    /** The same if the evaluation ends in an entry after its plan, or has no plan. */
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

    private static @Nullable JobVersion newestLike(StateReads state, Job job) {
        KeyValue row = NEWEST.stored(state, shapeKeyOf(job));
        return row == null
                ? null
                : state.job(new JobKey(job.key().namespace(), row.value().text()));
    }

    private static void putNewest(EntryTx entry, Job job) {
        StateTx state = entry.state();
        state.putKeyValue(NEWEST.storedKey(shapeKeyOf(job)), Opaque.of(job.key().id()), entry.index());
    }

    private static JobKey shapeKeyOf(Job job) {
        return new JobKey(job.key().namespace(), job.priority() + "-" + handlerOf(job));
    }

    private static String handlerOf(Job job) {
        return job.settings().valueOf(SpecSettings.HANDLER);
    }
}
