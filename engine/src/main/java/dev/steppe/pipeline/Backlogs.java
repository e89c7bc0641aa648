package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.backlog.BacklogWriter;
import dev.steppe.backlog.TaskChunk;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import java.util.List;

/**
 * The changes of a {@link dev.steppe.backlog.Backlog} that concern gates. The gate of a timetable is always closed
 * until the earliest start time of its tasks, and the timetable is removed with its last task. So a timetable is never
 * placed.
 */
public final class Backlogs {
    private Backlogs() {}

    /** Appends tasks that the state does not know. Either all tasks of a backlog have start times, or none. */
    public static void add(ApplyTx entry, BacklogWriter backlog, List<TaskChunk.Row> rows) {
        backlog.add(rows);
        if (rows.getFirst().task().hasStartTime()) {
            JobGate gate = JobGate.of(entry.state(), backlog.key());
            long earliestMs = rows.stream()
                    .mapToLong(row -> row.task().startMs())
                    .reduce(gate.awaitsTime() ? gate.startMs() : Long.MAX_VALUE, Math::min);
            GateCommands.put(entry.state(), backlog.key(), gate.startingAt(earliestMs), entry.index());
        }
    }

    /** Removes the tasks of a timetable whose start time is at most {@code reachedMs}; the earliest comes first. */
    public static List<TaskChunk.Row> takeDue(ApplyTx entry, BacklogWriter timetable, long reachedMs) {
        BacklogWriter.Due due = timetable.takeDue(reachedMs);
        if (!timetable.removeIfEmpty()) {
            GateCommands.put(entry.state(), timetable.key(), JobGate.OPEN.startingAt(due.nextMs()), entry.index());
        }
        return due.rows();
    }

    /**
     * Prepares the stop or removal of a job. If the key is that of a waiting task, the task becomes a job now. If the
     * job holds tasks, these are canceled. A canceled task keeps its start time, since it may be started again.
     */
    public static void beforeEnd(ApplyTx entry, JobKey key) {
        JobVersion job = entry.state().job(key);
        BacklogWriter backlog = job == null ? BacklogWriter.holding(entry, key) : BacklogWriter.of(entry, job);
        if (backlog == null) {
            return;
        }
        if (job != null) {
            for (JobVersion task : backlog.dissolve()) {
                GateCommands.bindStartTime(entry, null, task);
                entry.putStopped(task);
            }
            return;
        }
        JobVersion task = backlog.take(key);
        if (task != null) {
            GateCommands.bindStartTime(entry, null, task);
        }
        if (!backlog.removeIfEmpty() && JobGate.of(entry.state(), backlog.key()).awaitsTime()) {
            takeDue(entry, backlog, 0); // No task is due, but the earliest may have gone.
        }
    }
}
