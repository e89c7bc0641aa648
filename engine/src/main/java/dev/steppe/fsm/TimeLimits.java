package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.feasible.StartOrder;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.StopCause;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.AllocationEdit;
import dev.steppe.state.StateReads;
import dev.steppe.worker.WorkerSessions;

/**
 * Ends the allocations that their workers have not ended at the time limit
 * ({@code engine/docs/jobs/jobs.md#time-limits}).
 *
 * <p>That takes two steps. First the allocation is stopped, and is {@linkplain AllocationCursor#isOverdue() overdue}:
 * it keeps its name and its limits, since it may still run. When its worker reports any end, or its node goes down, it
 * gets the row of an allocation that its worker has timed out: desired and failed. So planners know only one kind of
 * failed attempt, and the next attempt never runs beside this one.
 *
 * <p>If no end is reported, the allocation becomes {@linkplain AllocationCursor#isHung() hung} in between. It has then
 * failed for good, so that its run can end, and still keeps its name and its limits.
 */
public final class TimeLimits {
    /** The time in which a worker ends the tasks and reports that: after the limit, and again after the stop. */
    public static final long GRACE_MS = 60_000;

    /**
     * The grace time for a worker with a session. Such a worker leaves the limit to the servers, and needs only the
     * time to report an end.
     */
    public static final long SESSION_GRACE_MS = 1_000;

    private TimeLimits() {}

    /**
     * Whether a time limit applies to the allocation now. A disconnected allocation is exempt, as it may have finished
     * long ago.
     */
    public static boolean isRunning(AllocationCursor row) {
        return row.status().client() == ClientStatus.RUNNING && !row.isServerTerminal();
    }

    /** Whether the allocation was stopped at its limit, and its run still waits for its end. */
    public static boolean isEnding(AllocationCursor row) {
        return row.isOverdue() && !row.isHung();
    }

    /** The log time at which an allocation that {@link #isEnding} counts as hung. */
    public static long hungMs(StateReads state, AllocationCursor row) {
        return StartOrder.killedMs(row.record(), state) + GRACE_MS;
    }

    /** The limit in the version that the allocation runs; 0 = none. */
    public static long limitMs(StateReads state, AllocationCursor row) {
        Allocation.Origin origin = row.origin();
        JobVersion version = state.jobVersion(row.job(), origin.jobCreateIndex(), origin.jobVersion());
        if (version != null) {
            for (int i = 0; i < version.spec().groups().size(); i++) {
                TaskGroup group = version.spec().groups().get(i);
                if (group.name().equals(row.group())) {
                    return group.policies().maxRunDurationMs();
                }
            }
        }
        return 0;
    }

    /**
     * The log time at which a running allocation with this limit is stopped. Only a change of the client status moves
     * its modify time, which is thus that of its first report as running. After a disconnection, the earliest stored
     * time at which it is known to have run is that of the first disconnection.
     */
    public static long dueMs(StateReads state, AllocationCursor row, long limitMs) {
        History history = row.history();
        long startMs = history.states().isEmpty()
                ? history.modifyTimeMs()
                : history.states().get(0).atMs();
        return startMs + limitMs + (WorkerSessions.openIndex(state, row.nodeId()) > 0 ? SESSION_GRACE_MS : GRACE_MS);
    }

    /**
     * Whether the allocation is to be stopped, or is hung, at {@code nowMs}. A node that is away cannot have reported
     * an end.
     */
    public static boolean isDue(StateReads state, AllocationCursor row, long nowMs) {
        long limitMs = isRunning(row) ? limitMs(state, row) : 0;
        boolean isLate =
                isEnding(row) ? hungMs(state, row) <= nowMs : limitMs > 0 && dueMs(state, row, limitMs) <= nowMs;
        NodeRow node = isLate ? state.node(row.nodeId()) : null;
        return node != null && node.status() != NodeStatus.DOWN && node.status() != NodeStatus.DISCONNECTED;
    }

    /**
     * Stops the allocations that are due, or marks them as hung. Skips allocations that have ended meanwhile, or have a
     * higher limit now.
     */
    static CommandOutcome apply(EntryTx entry, Command.TimeOutAllocations command) {
        DeploymentDeltas deltas = new DeploymentDeltas();
        for (AllocationId id : command.ids()) {
            AllocationEdit row = entry.state().editAllocation(id);
            if (row == null || !isDue(entry.state(), row, entry.nowMs())) {
                continue;
            }
            if (row.isOverdue()) {
                giveUp(entry, row);
            } else {
                deltas.health(row, Health.UNKNOWN);
                row.draft(entry.index())
                        .modifyTimeMs(entry.nowMs())
                        .status(Allocation.Status.of(
                                DesiredStatus.STOP, ClientStatus.RUNNING, Health.UNKNOWN, StopCause.TIME_LIMIT));
                AllocationRows.write(entry, row);
            }
        }
        deltas.flush(entry);
        return entry.done();
    }

    /** Marks an overdue allocation as hung. A gang is evaluated, since its other members may have to stop. */
    private static void giveUp(EntryTx entry, AllocationEdit row) {
        JobVersion job = entry.state().job(row.job());
        Allocation.Status before = row.status();
        row.draft(entry.index())
                .status(Allocation.Status.of(before.desired(), before.client(), before.health(), StopCause.HUNG));
        AllocationRows.write(entry, row);
        if (job != null && job.spec().isGang()) {
            evaluate(entry, job);
        }
    }

    /** Records that an overdue allocation no longer runs. It stays stopped if its job has another version by now. */
    static void end(EntryTx entry, AllocationEdit row) {
        JobVersion job = entry.state().job(row.job());
        boolean isAttempt = job != null && row.origin().isOf(job);
        StopCause cause = row.status().cause();
        DeploymentDeltas deltas = new DeploymentDeltas();
        deltas.health(row, isAttempt ? Health.UNHEALTHY : Health.UNKNOWN);
        row.draft(entry.index())
                .modifyTimeMs(entry.nowMs())
                .status(Allocation.Status.of(
                        isAttempt ? DesiredStatus.RUN : DesiredStatus.STOP,
                        ClientStatus.FAILED,
                        Health.UNHEALTHY,
                        cause));
        AllocationRows.write(entry, row);
        deltas.flush(entry);
        // A task awaits the handler of an earlier version too.
        boolean isAwaited = isAttempt || (job != null && job.spec().hasHandler() && !job.stopped());
        if (job != null && isAwaited && !job.spec().type().isOnEveryNode()) {
            evaluate(entry, job);
        }
    }

    /** Evaluates the job, at most once in an entry. */
    private static void evaluate(EntryTx entry, JobVersion job) {
        Evaluation last = entry.state().lastEvaluationOf(job.key());
        if (last == null || last.createIndex() != entry.index() || last.waitUntilMs() != 0) {
            entry.createEvaluation(job, Evaluation.Trigger.ALLOC_FAILURE, 0, 0);
        }
    }
}
