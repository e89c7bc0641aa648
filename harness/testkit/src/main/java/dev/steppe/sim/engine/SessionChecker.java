package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.StopCause;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the promises about sessions, by what workers were told and what their tasks did.
 *
 * <ul>
 *   <li>W10: Once a worker has learned that its leaving is stored, its node has and gets no work that has yet to start,
 *       until the next worker starts.
 *   <li>W11: A leaving repeats no task that ended in time. No call gives such a task up, and the worker goes without
 *       having reported it only after all its time.
 *   <li>W12: A task is interrupted only if the region has stopped it, the time to leave is over, or the lease has
 *       ended. No lease ends while a leader hears the worker, whatever becomes of its entries.
 *   <li>W13: See {@link FailoverProbe}.
 * </ul>
 */
final class SessionChecker {
    private final EngineWorld world;
    private final Findings findings;
    private final Set<String> closedNodeIds = new HashSet<>(); // look-up only
    private final Set<AllocationId> completed = new HashSet<>(); // look-up only

    SessionChecker(EngineWorld world) {
        this.world = world;
        findings = world.findings();
        world.reference().listen((entry, bytes) -> check(entry));
    }

    void workerStarted(String nodeId) {
        closedNodeIds.remove(nodeId);
    }

    void closed(String nodeId) {
        closedNodeIds.add(nodeId);
        NodeRow node = world.view().node(nodeId);
        for (Allocation row :
                node == null ? List.<Allocation>of() : world.view().liveAllocationsOn(node.ordinal())) {
            findings.check(row.isReported(), "W10", "waits on a closed node", row);
        }
    }

    void completed(AllocationId id) {
        completed.add(id);
    }

    /** A worker has left in order, before its time was over. */
    void leftEarly(List<AllocationId> ownIds) {
        for (AllocationId id : ownIds) {
            Allocation row = world.view().allocation(id);
            findings.check(row == null || row.isTerminal(), "W11", "is left behind without its end", row);
        }
    }

    /** A worker that has time left interrupts a task. */
    void interrupted(TaskRecord task, boolean isHeard) {
        Allocation row = world.view().allocation(task.work().id());
        if (row != null && !row.isTerminal()) {
            findings.check(task.hasLostLease(world.nowMs()), "W12", "is interrupted without a reason", task);
            findings.check(!isHeard, "W12", "has lost its lease although a leader hears its worker", task);
        }
    }

    private void check(AppliedEntry entry) {
        StateView before = entry.before();
        for (Allocation row : entry.after().journal().allocationRows()) {
            Allocation old = before.allocation(row.id());
            if (old == null) {
                findings.check(!closedNodeIds.contains(row.nodeId()), "W10", "is placed on a closed node", row);
            } else if (!old.isTerminal() && entry.command() instanceof Command.SyncSession) {
                boolean isGivenUp = row.status().cause() == StopCause.ABANDONED;
                findings.check(!isGivenUp || !completed.contains(row.id()), "W11", "is done, and given up", row);
            }
        }
    }
}
