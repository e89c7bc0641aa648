package dev.steppe.backlog;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.WaitingTask;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateTx;
import dev.steppe.state.VerifyView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adds tasks to one {@link Backlog}, and makes jobs of them. Used within one entry, by the apply agent. */
public final class BacklogWriter {
    private final ApplyTx entry;
    private final StateTx state;
    private final JobVersion job;
    private final TaskIndex index;
    private Backlog backlog;

    /** The shapes of the backlogs, so that the jobs of their tasks share one template. */
    private static final class Shapes {
        private final JobTemplateCache<Job> byBacklog = new JobTemplateCache<>();
    }

    private BacklogWriter(ApplyTx entry, JobVersion job, Backlog backlog) {
        this.entry = entry;
        this.job = job;
        this.backlog = backlog;
        state = entry.state();
        index = new TaskIndex(state, entry.index());
    }

    /** A writer for the backlog of {@code job}; null unless the job holds tasks and has not been stopped. */
    public static @Nullable BacklogWriter of(ApplyTx entry, @Nullable JobVersion job) {
        Backlog backlog = job != null && job.spec().holdsTasks() ? Backlog.of(entry.state(), job.key()) : null;
        return job == null || backlog == null ? null : new BacklogWriter(entry, job, backlog);
    }

    /** Begins the backlog of {@code job}, which this entry has stored. */
    public static BacklogWriter begin(ApplyTx entry, JobVersion job, long number) {
        return new BacklogWriter(entry, job, new Backlog(number, entry.nowMs(), 0, 0, 0, 0));
    }

    public JobKey key() {
        return job.key();
    }

    public Backlog backlog() {
        return backlog;
    }

    /** A job like those of its tasks, apart from id, name, input and start time. */
    public Job shape() {
        Shapes cached = state.cached(Shapes.class);
        JobTemplateCache<Job> shapes = (cached == null ? state.cache(new Shapes()) : cached).byBacklog;
        Job spec = job.spec();
        TaskGroup group = spec.groups().get(0);
        Job template = shapes.get(spec, group);
        if (template == null) {
            template = spec.withGroups(List.of(group.withCount(1)));
            shapes.put(spec, group, template);
        }
        return template.instanceAsSpelled(spec.key(), spec.name(), spec.settings());
    }

    /** Appends tasks that the state does not know. */
    public void add(List<TaskChunk.Row> tasks) {
        int chunk = backlog.lastChunk();
        TaskChunk last = TaskChunk.at(state, placeOf(chunk));
        List<TaskChunk.Row> rows = new ArrayList<>(last == null ? List.of() : last.rows());
        int sizeBytes = rows.stream().mapToInt(TaskChunk.Row::sizeBytes).sum();
        for (TaskChunk.Row row : tasks) {
            if (sizeBytes >= TaskChunk.FULL_BYTES) {
                put(placeOf(chunk++), rows);
                rows.clear();
                sizeBytes = 0;
            }
            rows.add(row);
            sizeBytes += row.sizeBytes();
            index.add(row.task().keyIn(job.key().namespace()), placeOf(chunk));
        }
        put(placeOf(chunk), rows);
        Backlog grown = backlog.with(tasks.size(), 0, backlog.firstChunk(), chunk);
        put(tasks.getFirst().task().hasStartTime() ? grown.since(entry.nowMs()) : grown);
    }

    /** Makes jobs of the oldest tasks, up to {@code count}. These have neither an evaluation nor an allocation yet. */
    public List<JobVersion> take(int count) {
        List<JobVersion> taken = new ArrayList<>(Math.min(count, backlog.waitingCount()));
        Job shape = shape();
        int removedCount = 0;
        int chunk = backlog.firstChunk();
        while (taken.size() < count && chunk <= backlog.lastChunk()) {
            TaskChunk.Place place = placeOf(chunk);
            String key = TaskChunk.TABLE.storedKey(place.key());
            KeyValue stored = state.keyValue(key);
            TaskChunk.Reader rows = stored == null ? null : new TaskChunk.Reader(stored.value());
            for (; rows != null && rows.hasNext() && taken.size() < count; removedCount++) {
                JobVersion task = toJob(rows.next(), place, shape);
                if (task != null) {
                    taken.add(task);
                }
            }
            if (rows != null && rows.hasNext()) {
                state.putKeyValue(key, rows.rest(), entry.index());
            } else {
                state.dropKeyValue(key, entry.index());
                chunk++;
            }
        }
        put(backlog.with(0, removedCount, Math.min(chunk, backlog.lastChunk()), backlog.lastChunk()));
        return taken;
    }

    /** Makes jobs of all tasks, and ends the backlog. Its own job stays. */
    public List<JobVersion> dissolve() {
        List<JobVersion> tasks = take(Backlog.TASKS_MAX);
        state.dropKeyValue(Backlog.TABLE.storedKey(job.key()), entry.index());
        return tasks;
    }

    /** The backlog in which the task waits; null if it is in none. */
    public static @Nullable BacklogWriter holding(ApplyTx entry, JobKey task) {
        TaskIndex.Found found = task.id().startsWith(WaitingTask.PREFIX) ? TaskIndex.find(entry.state(), task) : null;
        return found == null ? null : of(entry, entry.state().job(found.chunk().job()));
    }

    /** Makes a job of a task that waits here; null if another job has taken its key. */
    public @Nullable JobVersion take(JobKey task) {
        TaskIndex.Found found = Objects.requireNonNull(TaskIndex.find(state, task));
        List<TaskChunk.Row> rows = new ArrayList<>(found.chunk().rows());
        JobVersion taken = toJob(rows.remove(found.position()), found.place(), shape());
        put(found.place(), rows);
        put(backlog.with(0, 1, backlog.firstChunk(), backlog.lastChunk()));
        return taken;
    }

    /**
     * The result of {@link #takeDue}.
     *
     * @param rows the tasks that it has removed, the earliest first, now without their start times
     * @param nextMs the earliest start time of the other tasks; 0 if there are none
     */
    public record Due(List<TaskChunk.Row> rows, long nextMs) {}

    /** Removes the tasks of a timetable whose start time is at most {@code reachedMs}. Reads all its tasks. */
    public Due takeDue(long reachedMs) {
        List<TaskChunk.Row> due = new ArrayList<>();
        long nextMs = 0;
        for (int number = backlog.firstChunk(); number <= backlog.lastChunk(); number++) {
            TaskChunk.Place place = placeOf(number);
            TaskChunk chunk = TaskChunk.at(state, place);
            List<TaskChunk.Row> rows = chunk == null ? List.of() : chunk.rows();
            List<TaskChunk.Row> kept = new ArrayList<>(rows.size());
            for (TaskChunk.Row row : rows) {
                long startMs = row.task().startMs();
                if (startMs <= reachedMs) {
                    due.add(row);
                    index.remove(row.task().keyIn(job.key().namespace()), place);
                } else {
                    kept.add(row);
                    nextMs = nextMs == 0 ? startMs : Math.min(nextMs, startMs);
                }
            }
            if (kept.size() < rows.size()) {
                put(place, kept);
            }
        }
        put(backlog.with(0, due.size(), backlog.firstChunk(), backlog.lastChunk()));
        due.sort(Comparator.comparingLong(row -> row.task().startMs()));
        due.replaceAll(row -> new TaskChunk.Row(row.task().withoutStartTime(), row.submitTimeMs()));
        return new Due(due, nextMs);
    }

    /** Removes the backlog's job if no task is left; returns whether it did. */
    public boolean removeIfEmpty() {
        if (backlog.waitingCount() > 0) {
            return false;
        }
        for (Evaluation row : state.evaluationsOfJob(job.key())) {
            if (!row.status().isTerminal()) {
                state.putEvaluation(
                        row.withStatus(Evaluation.Status.CANCELED, row.snapshotIndex(), List.of(), entry.index()));
            }
        }
        state.dropKeyValue(Backlog.TABLE.storedKey(job.key()), entry.index());
        state.dropKeyValue(VerifyView.GATE_PREFIX + KeyCodec.ofJob(job.key()), entry.index());
        state.purgeJob(job.key());
        return true;
    }

    /**
     * Stores the job of a task. The job is as old as the backlog, so that a retry keeps its place in the queue. Null if
     * another job has taken its key, as the child of a parent may.
     */
    private @Nullable JobVersion toJob(TaskChunk.Row row, TaskChunk.Place place, Job shape) {
        Job spec = row.task().jobLike(shape);
        index.remove(spec.key(), place);
        if (state.job(spec.key()) != null) {
            return null;
        }
        long createIndex = job.indexes().createIndex();
        JobVersion.Indexes indexes = new JobVersion.Indexes(createIndex, entry.index(), createIndex, 0);
        JobVersion task =
                new JobVersion(spec, 0, 0, entry.specHash(spec), false, false, row.submitTimeMs(), indexes, "");
        state.putJob(task);
        return task;
    }

    private TaskChunk.Place placeOf(int chunk) {
        return new TaskChunk.Place(backlog.number(), chunk);
    }

    private void put(TaskChunk.Place place, List<TaskChunk.Row> rows) {
        String key = TaskChunk.TABLE.storedKey(place.key());
        if (rows.isEmpty()) {
            state.dropKeyValue(key, entry.index());
        } else {
            state.putKeyValue(key, TaskChunk.TABLE.values().encode(new TaskChunk(job.key(), rows)), entry.index());
        }
    }

    /** Stores the backlog and flushes the index; every change ends with this call. */
    private void put(Backlog changed) {
        index.flush();
        backlog = changed;
        state.putKeyValue(
                Backlog.TABLE.storedKey(job.key()), Backlog.TABLE.values().encode(changed), entry.index());
    }
}
