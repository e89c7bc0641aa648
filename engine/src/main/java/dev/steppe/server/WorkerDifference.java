package dev.steppe.server;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.WorkReport;
import dev.steppe.claim.LostHandlers;
import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.ReportMessages;
import dev.steppe.model.placement.StopCause;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How one view differs from what a worker's request states. It does not change once it is made, and it keeps its view
 * on the heap, so a call that waits does not keep it.
 *
 * <p>A request names all work that runs, and little of it has changed. So the reports are compared with a cursor over
 * the live allocations of the node, and only an allocation that differs gets a record. Reports in the order of their
 * starts need no search either.
 */
public final class WorkerDifference {
    /**
     * The most starts in one response, which keeps the entry of the claims small. The next call gets the remaining
     * starts at once.
     */
    private static final int STARTS_MAX = 256;

    private static final String RETURNED = "the service has returned";
    private static final String NEVER_STARTED = "its worker left before it started";

    private final SessionRequest request;
    private final StateView view;
    private final boolean isOpen;
    private final List<WorkReport> news = new ArrayList<>();
    private final List<AllocationId> claimable = new ArrayList<>();
    private final List<Allocation> starts = new ArrayList<>();
    private final TreeSet<AllocationId> stops = new TreeSet<>();
    private final List<AllocationId> unknown = new ArrayList<>();
    /** The positions of the node's live allocations that the request names. */
    private final BitSet named = new BitSet();

    /** The work that the request names as running although the region has given it up; null if there is none. */
    private @Nullable List<AllocationId> lostIds;

    private LostHandlers lost = LostHandlers.NONE;
    private boolean reportsLoss;
    private boolean closes;
    private boolean hasOutdatedReport;
    private boolean awaitsPredecessor;
    private boolean namesEndedWork;
    private boolean endsUnstartedWork;
    /** How many allocations the response may start; 0 unless the node may start work, and has no lost handler. */
    private int startsMax;

    WorkerDifference(SessionRequest request, StateView view) {
        this.request = request;
        this.view = view;
        NodeRow node = view.node(request.nodeId());
        isOpen = node != null && WorkerSessions.isOpen(view, node, request.session());
        if (node == null || !isOpen) {
            return;
        }
        NodeWork.stoppingOn(node, view).forEach(row -> stops.add(row.id()));
        compareReports(view.liveCursorOn(node.ordinal()));
        if (lostIds != null && WorkerSessions.handlesTasks(view, node)) {
            lost = LostHandlers.of(lostIds, node.node(), view);
        }
        if (request.isLeaving()) {
            findReturned(node);
        } else if (node.status() == NodeStatus.READY) {
            findStarts(node);
        }
    }

    private void compareReports(AllocationCursor live) {
        List<WorkReport> reports = request.reports();
        for (int i = 0; i < reports.size(); i++) {
            AllocationId id = request.idAt(i);
            if (moveTo(id, live)) {
                named.set(live.position());
                if (!isKnown(i, live)) {
                    compare(reports.get(i), live);
                }
            } else {
                AllocationCursor row = view.cursorAt(id);
                compare(reports.get(i), row != null && row.nodeId().equals(request.nodeId()) ? row : null);
            }
        }
    }

    /** Whether the report at {@code position} is plain, and its live allocation already shows all that it reports. */
    private boolean isKnown(int position, AllocationCursor live) {
        Health health = request.plainHealthAt(position);
        return (health == Health.UNKNOWN || health == live.status().health())
                && live.status().client() == ClientStatus.RUNNING
                && !(view.hasAllocationFields() && view.isFailing(request.idAt(position)));
    }

    /** Tries the next allocation before it searches; returns false if the cursor does not have the id. */
    private static boolean moveTo(AllocationId id, AllocationCursor live) {
        if (live.next() && live.hasId(id)) {
            return true;
        }
        int position = live.count() == 0 ? -1 : live.positionOf(id);
        if (position >= 0) {
            live.moveTo(position);
        }
        return position >= 0;
    }

    /** Compares a report with its allocation; {@code row} is null if the node has no such allocation. */
    private void compare(WorkReport report, @Nullable AllocationCursor row) {
        if (row == null) {
            unknown.add(report.id());
        }
        if (report.hasEnded()) {
            reportsLoss |= report.outcome() == Outcome.LOST;
            if (row != null && !row.status().client().isTerminal()) {
                Allocation ended = row.record();
                news.add(toStore(TaskJobs.bounded(report, ended), ended));
            }
        } else if (row == null || row.isTerminal()) {
            stops.add(report.id());
            namesEndedWork |= row != null && row.status().client().isTerminal();
            if (row == null || isGivenUp(row.status())) {
                lostIds = lostIds == null ? new ArrayList<>() : lostIds;
                lostIds.add(report.id());
            }
        } else if (changes(report, row)) {
            if (row.modifyIndex() <= request.index()) {
                news.add(report);
            } else {
                hasOutdatedReport = true;
            }
        }
        if (report.isStopping()) {
            stops.remove(report.id());
        }
    }

    /**
     * Whether the region has ended the allocation without a report of its worker. An overdue allocation fails when its
     * node goes down. After any other end, a request that names the allocation as running is merely outdated.
     */
    private static boolean isGivenUp(Allocation.Status status) {
        return status.client() == ClientStatus.LOST
                ? status.cause() != StopCause.ABANDONED
                : status.client() == ClientStatus.FAILED && status.endedAs(Outcome.TIMED_OUT);
    }

    /**
     * The end as it is stored. A service that has returned is stored as failed, so that it is replaced after a growing
     * delay.
     */
    private WorkReport toStore(WorkReport end, Allocation row) {
        if (row.isServerTerminal()) {
            boolean hasObeyed = end.outcome() == Outcome.LOST;
            return hasObeyed ? WorkReport.ended(row.id(), Outcome.SUCCEEDED, end.message()) : end;
        }
        JobVersion version = end.outcome() == Outcome.SUCCEEDED ? NodeWork.versionOf(row, view) : null;
        return version == null || version.spec().type().runsToCompletion()
                ? end
                : WorkReport.ended(row.id(), Outcome.FAILED, end.message().isEmpty() ? RETURNED : end.message());
    }

    private boolean changes(WorkReport running, AllocationCursor row) {
        return row.status().client() != ClientStatus.RUNNING
                || (running.health() != Health.UNKNOWN
                        && running.health() != row.status().health())
                || (view.follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)
                        && running.isFailing() != (view.hasAllocationFields() && view.isFailing(running.id())))
                || hasProgressed(running)
                || (!running.message().isEmpty() && !isStored(running.message(), view.reportMessage(running.id())));
    }

    private boolean hasProgressed(WorkReport running) {
        if (running.progress().isEmpty() || !view.follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)) {
            return false;
        }
        String stored = view.allocationFields(running.id()).get(AllocationFields.PROGRESS);
        return !running.progress().equals(stored)
                && !Reports.progressOf(running).equals(stored);
    }

    /**
     * Whether the message counts as stored. A message for which the state had no room counts too, so that it is not
     * sent to the log again and again.
     */
    private static boolean isStored(String message, String stored) {
        return stored.equals(ReportMessages.DROPPED) || ReportMessages.isStoredAs(Reports.cut(message), stored);
    }

    private List<Allocation> unnamedOn(NodeRow node) {
        AllocationCursor live = view.liveCursorOn(node.ordinal());
        List<Allocation> unnamed = new ArrayList<>();
        for (int position = named.nextClearBit(0);
                position < live.count();
                position = named.nextClearBit(position + 1)) {
            live.moveTo(position);
            unnamed.add(live.record());
        }
        return unnamed;
    }

    /**
     * Whether a session has claimed the allocation. Work that was adopted, or reported without a session, has no start
     * time, and runs already.
     */
    private static boolean isClaimed(Allocation row) {
        return row.history().tasks().runningSinceMs() != 0;
    }

    private void findStarts(NodeRow node) {
        int room = Math.min(request.startsMax(), STARTS_MAX);
        startsMax = lost.isEmpty() ? room : 0;
        List<Allocation> unnamed = unnamedOn(node);
        if (unnamed.isEmpty()) {
            return;
        }
        for (Allocation row : unnamed) {
            if (starts.size() < room
                    && isClaimed(row)
                    && NodeWork.versionOf(row, view) != null
                    && !endsInstead(row, node)) {
                starts.add(row);
            }
        }
        if (!lost.isEmpty()) {
            unnamed.removeAll(lost.sum().displacedOn(node.ordinal(), view));
        }
        NodeWork work = new NodeWork(view);
        for (Allocation row : unnamed) {
            if (starts.size() + claimable.size() < room && !row.isReported()) {
                NodeWork.Verdict verdict = work.verdictOn(row);
                if (verdict.mayRun() && !endsInstead(row, node)) {
                    claimable.add(row.id());
                }
                awaitsPredecessor |= !verdict.awaited().isEmpty();
            }
        }
    }

    /**
     * Whether the allocation must not start; its end is then added to the new reports. A hand-over may have claimed it
     * already.
     */
    private boolean endsInstead(Allocation row, NodeRow node) {
        WorkReport end = TaskJobs.endInsteadOfStart(row, node.node(), view);
        if (end != null) {
            news.add(end);
            endsUnstartedWork = true;
        }
        return end != null;
    }

    /** A leaving worker starts nothing more, so it returns the claims whose response it has never used. */
    private void findReturned(NodeRow node) {
        closes = view.follows(ApplyRule.SESSIONS_CLOSE) && !WorkerSessions.isClosed(view, request.nodeId());
        for (Allocation row : unnamedOn(node)) {
            if (isClaimed(row)) {
                news.add(WorkReport.ended(row.id(), Outcome.LOST, NEVER_STARTED));
            }
        }
    }

    /** The difference of the same request from {@code other}. The steps of a call often meet the same view. */
    @SuppressWarnings("ReferenceEquality") // Each view is published once.
    public WorkerDifference at(StateView other) {
        return other == view ? this : new WorkerDifference(request, other);
    }

    SessionRequest request() {
        return request;
    }

    StateView view() {
        return view;
    }

    /** Whether the session of the request is that of the node. If not, all lists are empty. */
    boolean isOpen() {
        return isOpen;
    }

    /** Whether the worker leaves, and the view lacks that. */
    boolean closes() {
        return closes;
    }

    /** The reports that the view lacks. */
    List<WorkReport> news() {
        return news;
    }

    /** Whether the view has all that the worker would otherwise have to send again. */
    boolean isStored() {
        return !closes && (news.isEmpty() || news.stream().noneMatch(WorkReport::hasEnded));
    }

    /** Whether an entry would change anything. */
    boolean needsEntry() {
        return closes || !news.isEmpty() || !claimable.isEmpty();
    }

    /**
     * The write that makes the node's {@link LostHandlers} agree with the request; null if they do. A call that starts
     * work is spared the look-up, unless it names lost work.
     */
    Command.@Nullable WriteKeyValues lostHandlersUpdate() {
        boolean mayDiffer = starts.isEmpty() || reportsLoss || !lost.isEmpty();
        String nodeId = request.nodeId();
        if (!isOpen || !mayDiffer || lost.equals(LostHandlers.on(view, nodeId))) {
            return null;
        }
        return new Command.WriteKeyValues(List.of(
                lost.isEmpty()
                        ? LostHandlers.TABLE.delete(nodeId, Command.ANY_INDEX)
                        : LostHandlers.TABLE.put(nodeId, lost, Command.ANY_INDEX)));
    }

    /** The allocations that may start, and that the session has not claimed yet. */
    List<AllocationId> claimable() {
        return claimable;
    }

    /** How many more allocations a response could start, if the entry hands room on to them. */
    int spareStartCount() {
        return view.follows(ApplyRule.LEADERS_DECIDE) ? Math.max(0, startsMax - starts.size() - claimable.size()) : 0;
    }

    /** The claimed allocations that the worker does not know. */
    List<Allocation> starts() {
        return starts;
    }

    /** The allocations that must end, and that the worker is not stopping yet. */
    List<AllocationId> stops() {
        return stops.isEmpty() ? List.of() : List.copyOf(stops);
    }

    /** The ids of the request that no allocation of the node has. */
    List<AllocationId> unknown() {
        return unknown;
    }

    /** Whether an allocation waits for the end of another, which may be on any node. */
    boolean awaitsPredecessor() {
        return awaitsPredecessor;
    }

    /**
     * Whether the request reports an allocation as running although its end is stored, which happens once a newer call
     * has followed.
     */
    boolean namesEndedWork() {
        return namesEndedWork;
    }

    /**
     * Whether the worker has nothing to learn. An outdated report is stored only once the worker has learned the newer
     * index.
     */
    public boolean isIdle() {
        return isOpen
                && claimable.isEmpty()
                && starts.isEmpty()
                && stops.isEmpty()
                && !hasOutdatedReport
                && !endsUnstartedWork;
    }
}
