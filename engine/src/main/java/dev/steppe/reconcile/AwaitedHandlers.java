package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.state.AllocationCursor;
import org.jspecify.annotations.Nullable;

/**
 * The next run of a task is placed only after the handler of its earlier run has returned, or is given up
 * ({@code engine/docs/internals/task-states.md#the-next-run}). Nothing can kill a handler, so a run that was placed
 * sooner might occupy its room and its share of a limit for ever.
 */
public final class AwaitedHandlers {
    private AwaitedHandlers() {}

    /**
     * Whether the allocation is a stopped run of a task that will run again. Its end must then evaluate {@code job},
     * the current version. False for an overdue allocation, whose end evaluates any job.
     */
    public static boolean isAwaited(AllocationCursor row, @Nullable JobVersion job) {
        return job != null && job.spec().hasHandler() && !job.stopped() && row.isShuttingDown() && !row.isOverdue();
    }

    /**
     * Whether the job is a task whose handler may be running on a connected node. Every live allocation counts, since
     * its worker may claim it before the plan is applied.
     */
    static boolean mayRun(ReconcileInput input, JobVersion job) {
        if (!job.spec().hasHandler()) {
            return false;
        }
        AllocationColumns allocations = input.allocations();
        for (int position = 0; position < allocations.count(); position++) {
            if (!allocations.isTerminal(position) || allocations.row(position).isShuttingDown()) {
                NodeRow node = input.nodes().node(allocations.nodeId(position));
                if (node != null && node.status() != NodeStatus.DOWN && node.status() != NodeStatus.DISCONNECTED) {
                    return true;
                }
            }
        }
        return false;
    }
}
