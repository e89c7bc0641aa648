package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.RetryHolds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The tasks that were canceled or have timed out, and whose handlers have not returned
 * ({@code engine/docs/embed/tasks.md#threads}). Owned by {@link RetryHoldTracker}, which publishes their holds.
 *
 * <p>The state frees the processors, memory and disk of an allocation with its stop. But nothing can kill a handler, so
 * work that was placed in that room might never start. Each such task therefore holds its room against every job.
 */
final class StoppingTasks {
    /** For so long, reservations count on the handler to return at once. Then its end is unknown. */
    private static final long PROMPT_MS = 60_000;

    private static final QueuePosition FIRST = new QueuePosition(Integer.MAX_VALUE, 0);

    private final Map<AllocationId, StoppingTask> tasks = new TreeMap<>();
    private boolean hasChanged;
    private long nextChangeMs = Long.MAX_VALUE;

    private record StoppingTask(JobKey job, String nodeId, NodeAmounts amounts, long stoppedMs) {}

    void clear() {
        tasks.clear();
        hasChanged = false;
        nextChangeMs = Long.MAX_VALUE;
    }

    /** Follows an allocation that has changed. Allocates nothing while no task is stopping. */
    void update(AllocationCursor row, StateView view) {
        JobVersion job = row.isShuttingDown() ? view.job(row.job()) : null;
        if (job != null && job.spec().hasHandler() && (job.stopped() || row.isOverdue())) {
            NodeAmounts amounts = NodeAmounts.of(row.resources(), Held.NONE);
            long stoppedMs = row.history().modifyTimeMs();
            tasks.put(row.id(), new StoppingTask(row.job(), row.nodeId(), amounts, stoppedMs));
            hasChanged = true;
        } else if (!tasks.isEmpty() && !row.isShuttingDown()) {
            hasChanged |= tasks.remove(row.id()) != null;
        }
    }

    /** Whether {@link #addHolds} may add other holds than the last time. */
    boolean isOutdated(long nowMs) {
        return hasChanged || nowMs >= nextChangeMs;
    }

    /** The first log time at which a hold changes by itself; Long.MAX_VALUE = never. */
    long nextChangeMs() {
        return nextChangeMs;
    }

    /** Adds a hold for each task to the list of its node. */
    void addHolds(Map<String, List<RetryHolds.OfNode>> byNodeId, long nowMs) {
        hasChanged = false;
        nextChangeMs = Long.MAX_VALUE;
        for (StoppingTask task : tasks.values()) {
            long lateMs = task.stoppedMs + PROMPT_MS;
            nextChangeMs = nowMs < lateMs ? Math.min(nextChangeMs, lateMs) : nextChangeMs;
            long endMs = nowMs < lateMs ? task.stoppedMs : Ending.SOME_TIME;
            byNodeId.computeIfAbsent(task.nodeId, _ -> new ArrayList<>(1))
                    .add(new RetryHolds.OfNode(task.job, FIRST, task.amounts, endMs));
        }
    }
}
