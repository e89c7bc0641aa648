package dev.steppe.leader.job;

import dev.steppe.backlog.Backlog;
import dev.steppe.command.Command;
import dev.steppe.command.WaitingTask;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * Proposes to release the jobs and timetables whose start time has come. It follows the wall clock, which unlike log
 * time goes on while no server runs. Owned by the leader agent.
 */
public final class StartTimeWatcher {
    /**
     * The most jobs in one entry. Each job may be a timetable, and an entry must not move more tasks than one backlog
     * holds.
     */
    private static final int JOBS_MAX = Backlog.TASKS_MAX / WaitingTask.TIMED_MAX;
    /** A proposal that no view shows after this long is repeated. */
    private static final long REPEAT_MS = 2_000;

    private final EpochClock wallClock;
    private final DeadlineQueue<TimedJob> starts = new DeadlineQueue<>();
    private final Map<JobKey, TimedJob> known = new HashMap<>(); // look-up only

    /**
     * A job with a start time. The oldest job sorts first, so that tasks with the same start time keep their order
     * across timetables.
     */
    private record TimedJob(long createIndex, JobKey key) implements Comparable<TimedJob> {
        @Override
        public int compareTo(TimedJob other) {
            return createIndex == other.createIndex
                    ? key.compareTo(other.key)
                    : Long.compare(createIndex, other.createIndex);
        }
    }

    /** Reads the time from {@code wallClock}. */
    public StartTimeWatcher(EpochClock wallClock) {
        this.wallClock = wallClock;
    }

    /** This server leads, or has missed views. */
    public void start(StateView view) {
        stop();
        JobGate.TABLE.keys(view).forEach(job -> read(job, view));
    }

    public void stop() {
        starts.clear();
        known.clear();
    }

    /** Follows the view that comes directly after the last one. */
    public void published(StateView view) {
        if (!view.hasGates() && starts.nextMs() == DeadlineQueue.NEVER) {
            return;
        }
        for (String key : view.journal().keys()) {
            JobKey job = JobGate.TABLE.keyOf(key);
            if (job != null) {
                read(job, view);
            }
        }
    }

    private void read(JobKey key, StateView view) {
        TimedJob before = known.remove(key);
        if (before != null) {
            starts.remove(before);
        }
        JobGate gate = JobGate.of(view, key);
        JobVersion job = gate.awaitsTime() ? view.job(key) : null;
        if (job != null) {
            TimedJob timed = new TimedJob(job.indexes().createIndex(), key);
            known.put(key, timed);
            starts.set(timed, gate.startMs());
        }
    }

    /** Proposes one entry for the jobs that are due; the next duty cycle takes further ones. */
    public void doWork(Consumer<Command> proposals) {
        if (starts.nextMs() == DeadlineQueue.NEVER) {
            return;
        }
        long nowMs = wallClock.time();
        List<TimedJob> due = starts.takeDue(nowMs, JOBS_MAX);
        if (!due.isEmpty()) {
            due.forEach(job -> starts.set(job, nowMs + REPEAT_MS));
            proposals.accept(new Command.SettleDependencies(
                            due.stream().map(TimedJob::key).toList())
                    .reaching(nowMs));
        }
    }

    /** The time until the next start; {@code Long.MAX_VALUE} = none. */
    public long untilDueMs() {
        return starts.nextMs() == DeadlineQueue.NEVER ? Long.MAX_VALUE : starts.nextMs() - wallClock.time();
    }
}
