package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the ends of one report will free on its node, and what may be placed there in the same entry.
 *
 * @param startsMax the most allocations
 * @param jobCountMin a job with fewer allocations is no heir
 */
public record FreedRoom(NodeRow node, NodeAmounts amounts, int startsMax, int jobCountMin) {
    /** With more dependents, one of them is taken to be released. */
    private static final int DEPENDENTS_MAX = 8;

    /**
     * Null if the report frees nothing, or if its ends change who can use the room: they also free a part of the node
     * or of an account, or may release a dependent.
     */
    public static @Nullable FreedRoom of(NodeReport report, int startsMax, int jobCountMin, StateView view) {
        NodeRow node = view.node(report.nodeId());
        if (node == null || !node.isReady()) {
            return null;
        }
        List<ReportItem> items = report.items();
        NodeAmounts sum = NodeAmounts.NONE;
        JobKey checked = null;
        for (int i = 0; i < items.size(); i++) {
            AllocationCursor row = items.get(i).client().isTerminal()
                    ? view.cursorAt(items.get(i).id())
                    : null;
            if (row == null || row.isTerminal() || !row.nodeId().equals(report.nodeId())) {
                continue;
            }
            JobKey job = row.job();
            if (!row.held().isNone()) {
                return null;
            }
            sum = sum.plus(NodeAmounts.of(row.resources(), row.held()));
            if (!job.equals(checked)
                    && (view.quotaOf(job.namespace()) != null || mayRelease(job, items.size(), view))) {
                return null;
            }
            checked = job;
        }
        return sum.isNone() ? null : new FreedRoom(node, sum, startsMax, jobCountMin);
    }

    private static boolean mayRelease(JobKey job, int endCount, StateView view) {
        if (!view.hasGates() || view.blockedEvaluationOf(job) != null) {
            return false;
        }
        List<DependencyRows.Link> links = DependencyRows.of(view, job, DependencyRows.Role.AWAITED_BY, DEPENDENTS_MAX);
        return links.size() == DEPENDENTS_MAX
                || links.stream()
                        .anyMatch(link -> JobGate.of(view, link.other()).openCount() <= endCount);
    }
}
