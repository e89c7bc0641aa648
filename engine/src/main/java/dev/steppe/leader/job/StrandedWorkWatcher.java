package dev.steppe.leader.job;

import dev.steppe.claim.LostHandlers;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.RoomHolds;
import dev.steppe.command.Command;
import dev.steppe.feasible.StartOrder;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Sends work back to the queue if it cannot start on its node because a task's handler does not return
 * ({@code engine/docs/embed/tasks.md#threads}). The queue holds the room of such a handler, so the work is not placed
 * there again. Time is log time. Owned by the leader agent.
 *
 * <p>The work is marked for migration and not as lost. If its worker starts it meanwhile, its successor still waits for
 * its end.
 */
public final class StrandedWorkWatcher {
    private static final int IDS_MAX = 256;
    /** The checks repeat, because a plan that was made before a hold may be applied after a check. */
    private static final long PERIOD_MS = 2_000;

    private static final Transition MIGRATE = new Transition(true, false, false, false);

    /** The nodes on which a handler may be stopping, or is lost. */
    private final Set<String> nodeIds = new TreeSet<>();

    private long dueMs;

    /** This server leads, or has missed views. */
    public void start(StateView view) {
        stop();
        view.forEachShuttingDown(rows -> read(rows, view));
        nodeIds.addAll(LostHandlers.TABLE.keys(view));
    }

    public void stop() {
        nodeIds.clear();
        dueMs = 0;
    }

    /** Follows the view that comes directly after the last one. */
    public void published(StateView view) {
        if (view.shuttingDownCount() > 0) {
            read(view.journal().allocationCursor(), view);
        }
        List<String> keys = view.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            String nodeId = LostHandlers.TABLE.keyOf(keys.get(i));
            if (nodeId != null) {
                nodeIds.add(nodeId);
            }
        }
    }

    private void read(AllocationCursor row, StateView view) {
        while (row.next()) {
            if (row.isShuttingDown() && hasHandler(row.job(), view)) {
                nodeIds.add(row.nodeId());
            }
        }
    }

    private static boolean hasHandler(JobKey key, StateView view) {
        JobVersion job = view.job(key);
        return job != null && job.spec().hasHandler();
    }

    /** Proposes what is due in the newest committed view. */
    public void doWork(StateView view, long nowMs, Consumer<Command> proposals) {
        if (nowMs < nextDeadlineMs()) {
            return;
        }
        dueMs = nowMs + PERIOD_MS;
        for (String nodeId : List.copyOf(nodeIds)) {
            NodeRow node = view.node(nodeId);
            if (node == null || !check(node, view, nowMs, proposals)) {
                nodeIds.remove(nodeId);
            }
        }
    }

    /** Marks the stranded work of the node, and returns whether a handler is still stopping or lost there. */
    private static boolean check(NodeRow node, StateView view, long nowMs, Consumer<Command> proposals) {
        List<Allocation> stopping = view.shuttingDownOn(node.ordinal()).stream()
                .filter(row -> hasHandler(row.slot().job(), view))
                .toList();
        List<Allocation> late = stopping.stream()
                .filter(row -> row.history().modifyTimeMs() + StartOrder.HANDLER_WAIT_MS <= nowMs)
                .toList();
        LostHandlers lost = LostHandlers.on(view, node.node().id());
        if (!late.isEmpty() || !lost.isEmpty()) {
            List<AllocationId> ids = strandedOn(node, late, lost, view);
            for (int from = 0; from < ids.size(); from += IDS_MAX) {
                List<AllocationId> part = ids.subList(from, Math.min(ids.size(), from + IDS_MAX));
                proposals.accept(new Command.MarkAllocations(part, MIGRATE, Trigger.ALLOC_STOP));
            }
        }
        return !stopping.isEmpty() || !lost.isEmpty();
    }

    /** The new allocations that do not fit beside the late and lost handlers, or that await a late handler by name. */
    private static List<AllocationId> strandedOn(
            NodeRow node, List<Allocation> late, LostHandlers lost, StateView view) {
        NodeAmounts used = late.stream().map(NodeAmounts::freedByStopOf).reduce(lost.sum(), NodeAmounts::plus);
        Set<AllocationId> stranded = new TreeSet<>();
        used.displacedOn(node.ordinal(), view).forEach(row -> stranded.add(row.id()));
        return view.liveAllocationsOn(node.ordinal()).stream()
                .filter(row -> !row.isReported() && mayMove(row, view))
                .filter(row -> stranded.contains(row.id()) || late.stream().anyMatch(task -> inherits(row, task)))
                .map(Allocation::id)
                .toList();
    }

    private static boolean inherits(Allocation row, Allocation task) {
        return row.id().equals(task.history().preemptedBy()) || row.held().excludes(task.held());
    }

    /** A job that runs on every node has no other place. */
    private static boolean mayMove(Allocation row, StateView view) {
        JobVersion job = view.job(row.slot().job());
        return job != null
                && RoomHolds.bind(job.spec().type())
                && !row.history().transition().migrate();
    }

    /** Log time of the next check; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        return nodeIds.isEmpty() ? Long.MAX_VALUE : dueMs;
    }
}
