package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the ends of one report will free on its node, and what may be placed there in the same entry.
 *
 * @param lastEnd one of the allocations that end
 * @param limits what the ends give back to the limits of the region
 * @param namespace the namespace of all ending allocations; empty if they have several, none of which has a quota
 * @param startsMax the most allocations that may be placed
 * @param jobCountMin a job with fewer allocations is no heir
 */
public record FreedRoom(
        NodeRow node,
        AllocationId lastEnd,
        NodeAmounts amounts,
        NamedAmounts limits,
        String namespace,
        int startsMax,
        int jobCountMin) {
    /** If a job has at least so many dependents, its end is assumed to release one of them. */
    private static final int DEPENDENTS_MAX = 8;

    /**
     * Returns the room that the report frees. Returns null if it frees nothing, or if its ends change who can use the
     * room: they also free a part of the node, or a quota beside the work of another namespace, may release a
     * dependent, or are failures of a job that keeps its room.
     */
    public static @Nullable FreedRoom of(NodeReport report, int startsMax, int jobCountMin, StateView view) {
        NodeRow node = view.node(report.nodeId());
        if (node == null || !node.isReady()) {
            return null;
        }
        List<ReportItem> items = report.items();
        NodeAmounts sum = NodeAmounts.NONE;
        NamedAmounts limits = NamedAmounts.NONE;
        JobKey checked = null;
        AllocationId lastEnd = null;
        boolean isMixed = false;
        boolean hasQuota = false;
        for (int i = 0; i < items.size(); i++) {
            AllocationCursor row = items.get(i).client().isTerminal()
                    ? view.cursorAt(items.get(i).id())
                    : null;
            if (row == null || row.isTerminal() || !row.nodeId().equals(report.nodeId())) {
                continue;
            }
            JobKey job = row.job();
            if (!row.held().withLimits(NamedAmounts.NONE).isNone()
                    || (items.get(i).client() != ClientStatus.COMPLETE
                            && RoomHoldTracker.mayLeaveGap(items.get(i), view.job(job)))) {
                return null;
            }
            sum = sum.plus(NodeAmounts.of(row.resources(), row.held()));
            limits = limits.plus(row.held().limits());
            if (!job.equals(checked) && mayRelease(job, items.size(), view)) {
                return null;
            }
            isMixed |= checked != null && !checked.namespace().equals(job.namespace());
            hasQuota |= view.quotaOf(job.namespace()) != null;
            checked = job;
            lastEnd = items.get(i).id();
        }
        return checked == null || lastEnd == null || sum.isNone() || (isMixed && hasQuota)
                ? null
                : new FreedRoom(node, lastEnd, sum, limits, isMixed ? "" : checked.namespace(), startsMax, jobCountMin);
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
