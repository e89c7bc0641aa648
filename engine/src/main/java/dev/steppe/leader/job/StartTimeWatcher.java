package dev.steppe.leader.job;

import dev.steppe.command.Command;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.model.job.JobKey;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * Opens the gates of jobs whose start time has come. It follows the wall clock, which unlike log time goes on while no
 * server runs. Owned by the leader agent.
 */
public final class StartTimeWatcher {
    private static final int JOBS_MAX = 256;
    /** A proposal that no view shows after this long is repeated. */
    private static final long REPEAT_MS = 2_000;

    private final EpochClock wallClock;
    private final DeadlineQueue<JobKey> starts = new DeadlineQueue<>();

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

    private void read(JobKey job, StateView view) {
        JobGate gate = JobGate.of(view, job);
        starts.set(job, gate.awaitsTime() ? gate.startMs() : DeadlineQueue.NEVER);
    }

    /** Proposes one entry for the jobs that are due; the next duty cycle takes further ones. */
    public void doWork(Consumer<Command> proposals) {
        if (starts.nextMs() == DeadlineQueue.NEVER) {
            return;
        }
        long nowMs = wallClock.time();
        List<JobKey> due = starts.takeDue(nowMs, JOBS_MAX);
        if (!due.isEmpty()) {
            due.forEach(job -> starts.set(job, nowMs + REPEAT_MS));
            proposals.accept(new Command.SettleDependencies(due).reaching(nowMs));
        }
    }

    /** The time until the next start; {@code Long.MAX_VALUE} = none. */
    public long untilDueMs() {
        return starts.nextMs() == DeadlineQueue.NEVER ? Long.MAX_VALUE : starts.nextMs() - wallClock.time();
    }
}
