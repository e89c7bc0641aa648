package dev.steppe.queue;

import dev.steppe.claim.LostHandlers;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.RoomHolds;
import dev.steppe.feasible.StartOrder;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that were stopped, and whose handlers have not returned ({@code engine/docs/embed/tasks.md#threads}). Owned
 * by {@link RoomHoldTracker}, which publishes their holds.
 *
 * <p>The state frees the processors, memory, disk and named amounts of an allocation with its stop. But nothing can
 * kill a handler, so work that was placed in that room might never start. Each such task therefore holds its room
 * against every job.
 *
 * <p>A task that is preempted or moved has left its room to other work on purpose, so its hold begins only after
 * {@link StartOrder#HANDLER_WAIT_MS}. Until then, reservations count on any handler to return at once. Afterwards they
 * do not count on its return at all, or they might keep the rest of its node idle for ever.
 *
 * <p>The {@link LostHandlers} of each node hold their room too.
 */
final class StoppingTasks {
    private static final QueuePosition FIRST = new QueuePosition(Integer.MAX_VALUE, 0);

    /** The holder of the room of lost handlers. No namespace has this name, so the hold binds their next runs too. */
    private static final JobKey LOST = new JobKey("/", "lost handlers");

    private final Map<AllocationId, StoppingTask> tasks = new TreeMap<>();
    private final Map<String, NodeAmounts> lostByNodeId = new TreeMap<>();
    private boolean hasChanged;
    private long nextChangeMs = Long.MAX_VALUE;

    private record StoppingTask(JobKey job, String nodeId, NodeAmounts amounts, long stoppedMs, boolean holdsAtOnce) {}

    /** Forgets all tasks, and reads the lost handlers; null = this server does not lead. */
    void reset(@Nullable StateView view) {
        tasks.clear();
        lostByNodeId.clear();
        hasChanged = false;
        nextChangeMs = Long.MAX_VALUE;
        if (view != null) {
            LostHandlers.TABLE.keys(view).forEach(nodeId -> readLost(nodeId, view));
        }
    }

    /** Follows the lost handlers in the view that comes directly after the last one. */
    void onView(StateView view) {
        List<String> keys = view.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            String nodeId = LostHandlers.TABLE.keyOf(keys.get(i));
            if (nodeId != null) {
                readLost(nodeId, view);
            }
        }
    }

    private void readLost(String nodeId, StateView view) {
        LostHandlers lost = LostHandlers.on(view, nodeId);
        lostByNodeId.compute(nodeId, (_, _) -> lost.isEmpty() ? null : lost.sum());
        hasChanged = true;
    }

    /** Follows an allocation that has changed. Allocates nothing while no task is stopping. */
    void update(AllocationCursor row, StateView view) {
        JobVersion job = row.isShuttingDown() ? view.job(row.job()) : null;
        if (job != null && job.spec().hasHandler()) {
            NodeAmounts amounts = NodeAmounts.freedByStopOf(row.record());
            long stoppedMs = row.history().modifyTimeMs();
            boolean holdsAtOnce = job.stopped() || row.isOverdue();
            tasks.put(row.id(), new StoppingTask(row.job(), row.nodeId(), amounts, stoppedMs, holdsAtOnce));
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

    /** Adds the hold of each task to the list of its node. */
    void addHolds(Map<String, List<RoomHolds.OfNode>> byNodeId, long nowMs) {
        hasChanged = false;
        nextChangeMs = Long.MAX_VALUE;
        lostByNodeId.forEach((nodeId, amounts) -> byNodeId.computeIfAbsent(nodeId, _ -> new ArrayList<>(1))
                .add(new RoomHolds.OfNode(LOST, FIRST, amounts, Ending.NEVER)));
        for (StoppingTask task : tasks.values()) {
            long lateMs = task.stoppedMs + StartOrder.HANDLER_WAIT_MS;
            nextChangeMs = nowMs < lateMs ? Math.min(nextChangeMs, lateMs) : nextChangeMs;
            long endMs = nowMs < lateMs ? task.stoppedMs : Ending.NEVER;
            if (task.holdsAtOnce || nowMs >= lateMs) {
                byNodeId.computeIfAbsent(task.nodeId, _ -> new ArrayList<>(1))
                        .add(new RoomHolds.OfNode(task.job, FIRST, task.amounts, endMs));
            }
        }
    }
}
