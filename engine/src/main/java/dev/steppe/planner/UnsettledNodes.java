package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Narrows the reconciliation of a system job if it is not known which nodes have changed, as while the job waits for
 * one. A node is settled if it is ready and runs all of the current version, and nothing has happened to either since
 * the placement. Takes one pass over the job's rows, without records. Stateless.
 */
final class UnsettledNodes {
    private static final int REMOVED = -1;

    private UnsettledNodes() {}

    /** The nodes that are not settled, and one that is; null if an allocation may take part in an update. */
    static @Nullable ChangedNodes of(JobVersion job, StateView view) {
        AllocationCursor row = view.cursorOfJob(job.key());
        int wantedCount = job.spec().totalCount();
        int[] ordinals = new int[row.count()]; // by position
        int[] settledCounts = new int[view.nodeCount()]; // negative once a row is not settled
        while (row.next()) {
            NodeRow node = view.node(row.nodeId());
            ordinals[row.position()] = node == null ? REMOVED : node.ordinal();
            if (node != null && !row.isTerminal()) {
                int count = settledCounts[node.ordinal()];
                settledCounts[node.ordinal()] = isSettled(row, node, job) ? count + 1 : Integer.MIN_VALUE;
            }
        }
        List<NodeRow> nodes = new ArrayList<>();
        boolean hasSettled = false;
        for (int ordinal = 0; ordinal < settledCounts.length; ordinal++) {
            if (settledCounts[ordinal] != wantedCount || !hasSettled) {
                hasSettled |= settledCounts[ordinal] == wantedCount;
                settledCounts[ordinal] = 0;
                nodes.add(view.nodeAt(ordinal));
            }
        }
        List<Allocation> rows = view.cursorOfJob(job.key())
                .records(each -> ordinals[each.position()] == REMOVED || settledCounts[ordinals[each.position()]] == 0);
        return hasSettled && wantedCount > 0 && rows.stream().noneMatch(each -> mayBeUpdated(each, job))
                ? new ChangedNodes(nodes, rows, view.evaluationsOfJob(job.key()))
                : null;
    }

    private static boolean isSettled(AllocationCursor row, NodeRow node, JobVersion job) {
        return node.isReady()
                && node.specIndex() < row.createIndex()
                && row.origin().isOf(job)
                && row.status().client() == Allocation.ClientStatus.RUNNING
                && (row.hasPlainHistory()
                        || (!row.transition().migrate()
                                && row.history().states().isEmpty()));
    }

    private static boolean mayBeUpdated(Allocation row, JobVersion job) {
        return !row.origin().isOf(job) && (!row.isTerminal() || row.history().next() == null);
    }
}
