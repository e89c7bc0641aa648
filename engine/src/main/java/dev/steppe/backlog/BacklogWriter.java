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

    /** Null unless {@code job} holds tasks, and has not been stopped. */
    public static @Nullable BacklogWriter of(ApplyTx entry, @Nullable JobVersion job) {
        Backlog backlog = job != null && job.spec().holdsTasks() ? Backlog.of(entry.state(), job.key()) : null;
        return job == null || backlog == null ? null : new BacklogWriter(entry, job, backlog);
    }

    /** Begins the backlog of {@code job}, which this entry has stored. */
    public static BacklogWriter begin(ApplyTx entry, JobVersion job, long number) {
        return new BacklogWriter(entry, job, new Backlog(number, entry.nowMs(), 0, 0, 0, 0));
    }

    public Backlog backlog() {
        return backlog;
    }

    /** A job like those of its tasks, apart from id, name and input. */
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
    public void add(List<WaitingTask> tasks, long submitTimeMs) {
        int chunk = backlog.lastChunk();
        TaskChunk last = TaskChunk.at(state, placeOf(chunk));
        List<TaskChunk.Row> rows = new ArrayList<>(last == null ? List.of() : last.rows());
        int sizeBytes = rows.stream().mapToInt(TaskChunk.Row::sizeBytes).sum();
        for (WaitingTask task : tasks) {
            if (sizeBytes >= TaskChunk.FULL_BYTES) {
                put(placeOf(chunk++), rows);
                rows.clear();
                sizeBytes = 0;
            }
            TaskChunk.Row row = new TaskChunk.Row(task, submitTimeMs);
            rows.add(row);
            sizeBytes += row.sizeBytes();
            index.add(task.keyIn(job.key().namespace()), placeOf(chunk));
        }
        put(placeOf(chunk), rows);
        put(backlog.with(tasks.size(), 0, backlog.firstChunk(), chunk));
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

    /**
     * The job is about to be stopped or removed. If it is a waiting task, it becomes a job now. If it holds tasks,
     * these are canceled.
     */
    public static void beforeEnd(ApplyTx entry, JobKey key) {
        StateTx state = entry.state();
        JobVersion job = state.job(key);
        BacklogWriter own = of(entry, job);
        if (own != null) {
            own.take(Backlog.TASKS_MAX).forEach(entry::putStopped);
            state.dropKeyValue(Backlog.TABLE.storedKey(key), entry.index());
        }
        TaskIndex.Found found =
                job == null && key.id().startsWith(WaitingTask.PREFIX) ? TaskIndex.find(state, key) : null;
        if (found != null) {
            Objects.requireNonNull(of(entry, state.job(found.chunk().job()))).take(found);
        }
    }

    private void take(TaskIndex.Found found) {
        List<TaskChunk.Row> rows = new ArrayList<>(found.chunk().rows());
        toJob(rows.remove(found.position()), found.place(), shape());
        put(found.place(), rows);
        put(backlog.with(0, 1, backlog.firstChunk(), backlog.lastChunk()));
        removeIfEmpty();
    }

    /** Removes the job with the last of its tasks; returns whether it has. */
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
        state.dropKeyValue(gateKeyOf(job.key()), entry.index());
        state.purgeJob(job.key());
        return true;
    }

    /**
     * The job is as old as the backlog, so that a retry keeps its place in the queue. Null if another job has taken its
     * key, as the child of a parent may.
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
        KeyValue gate = state.hasGates() ? state.keyValue(gateKeyOf(job.key())) : null;
        if (gate != null) { // A task that is canceled before its start time may be started again.
            state.putKeyValue(gateKeyOf(spec.key()), gate.value(), entry.index());
        }
        return task;
    }

    private static String gateKeyOf(JobKey job) {
        return VerifyView.GATE_PREFIX + KeyCodec.ofJob(job);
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

    /** Ends each change. */
    private void put(Backlog changed) {
        index.flush();
        backlog = changed;
        state.putKeyValue(
                Backlog.TABLE.storedKey(job.key()), Backlog.TABLE.values().encode(changed), entry.index());
    }
}
