package dev.steppe.server;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.ReportMessages;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** How one view differs from what a worker's request states. Reads the allocations of its node. Used by one thread. */
final class WorkerDifference {
    /** Keeps a response small, as each start has its job. The next call gets the others at once. */
    private static final int STARTS_MAX = 256;

    private final WorkerRequest request;
    private final StateView view;
    private final boolean isOpen;
    private final List<AllocationReport> news = new ArrayList<>();
    private final List<AllocationId> claimable = new ArrayList<>();
    private final List<Start> starts = new ArrayList<>();
    private final TreeSet<AllocationId> stops = new TreeSet<>();
    private boolean hasOutdatedReport;
    private boolean awaitsPredecessor;
    private boolean namesEndedWork;

    WorkerDifference(WorkerRequest request, StateView view) {
        this.request = request;
        this.view = view;
        NodeRow node = view.node(request.nodeId());
        isOpen = WorkerSessions.isOpen(view, request.nodeId(), request.session());
        if (node == null || !isOpen) {
            return;
        }
        request.reports().forEach(this::compare);
        NodeWork.stoppingOn(node, view).forEach(row -> stops.add(row.id()));
        request.stopping().forEach(stops::remove);
        if (node.status() == NodeStatus.READY) {
            findStarts(node);
        }
    }

    private void compare(AllocationReport report) {
        Allocation row = view.allocation(report.id());
        boolean isOwn = row != null && row.nodeId().equals(request.nodeId());
        if (report.client().isTerminal()) {
            if (row != null && isOwn && !row.status().client().isTerminal()) {
                boolean hasObeyed = report.ending() == Allocation.Outcome.LOST && row.isServerTerminal();
                news.add(hasObeyed ? AllocationReport.complete(row.id()).withMessage(report.message()) : report);
            }
        } else if (row == null || !isOwn || row.isTerminal()) {
            stops.add(report.id());
            namesEndedWork |= row != null && row.status().client().isTerminal();
        } else if (changes(report, row)) {
            if (row.modifyIndex() <= request.index()) {
                news.add(report);
            } else {
                hasOutdatedReport = true;
            }
        }
    }

    private boolean changes(AllocationReport running, Allocation row) {
        return row.status().client() != ClientStatus.RUNNING
                || (running.health() != Health.UNKNOWN
                        && running.health() != row.status().health())
                || (!running.message().isEmpty()
                        && !ReportMessages.isStoredAs(running.message(), view.reportMessage(row.id())));
    }

    private void findStarts(NodeRow node) {
        Set<AllocationId> named = new HashSet<>(); // look-up only
        request.reports().forEach(report -> named.add(report.id()));
        int room = Math.min(request.startsMax(), STARTS_MAX);
        List<Allocation> unknown = NodeWork.wantedOn(node, view).stream()
                .filter(row -> !named.contains(row.id()))
                .toList();
        for (Allocation row : unknown) {
            JobVersion version = NodeWork.versionOf(row, view);
            // Work that was adopted, or reported without a session, has no time of its start, and runs already.
            if (version != null && starts.size() < room && row.history().tasks().runningSinceMs() != 0) {
                starts.add(new Start(row.id(), row.slot(), row.createIndex(), version.spec(), row.held()));
            }
        }
        NodeWork work = new NodeWork(view);
        for (Allocation row : unknown) {
            if (starts.size() + claimable.size() < room && !row.isReported()) {
                NodeWork.Verdict verdict = work.verdictOn(row);
                if (verdict.mayRun()) {
                    claimable.add(row.id());
                }
                awaitsPredecessor |= !verdict.awaited().isEmpty();
            }
        }
    }

    StateView view() {
        return view;
    }

    /** Whether the session of the request is that of the node. If not, all lists are empty. */
    boolean isOpen() {
        return isOpen;
    }

    /** The reports that the view lacks. */
    List<AllocationReport> news() {
        return news;
    }

    /** The allocations that may start, and that the session has not claimed yet. */
    List<AllocationId> claimable() {
        return claimable;
    }

    /** The claimed allocations that the worker does not know. */
    List<Start> starts() {
        return starts;
    }

    /** The allocations that must end, and that the worker is not stopping yet. */
    List<AllocationId> stops() {
        return List.copyOf(stops);
    }

    /** Whether an allocation waits for the end of another, which may be on any node. */
    boolean awaitsPredecessor() {
        return awaitsPredecessor;
    }

    /**
     * Whether the request calls an allocation running whose end is stored, as it does once a newer call has followed.
     */
    boolean namesEndedWork() {
        return namesEndedWork;
    }

    /** Whether the worker has nothing to learn. An outdated report is taken once the worker has learned the index. */
    boolean isIdle() {
        return isOpen && claimable.isEmpty() && starts.isEmpty() && stops.isEmpty() && !hasOutdatedReport;
    }
}
