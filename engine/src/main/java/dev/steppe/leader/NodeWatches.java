package dev.steppe.leader;

import dev.steppe.gateway.AssignedSpec;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.gateway.GatewayMessage.ChangesWithSpecs;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.gateway.GatewayMessage.WatchWithSpecs;
import dev.steppe.leader.node.Assignments;
import dev.steppe.leader.node.SentJobs;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that wait until there is something else to run on their node. The first response to a client has everything
 * that should run there, each later one only what has changed since. Owned by the leader agent; empty while this server
 * does not lead.
 *
 * <p>Every view passed in must be the one that {@link #onView} was last called with.
 */
final class NodeWatches {
    /** Longest wait. */
    static final long WAIT_MAX_MS = 30_000;
    /** Changes within this interval share one response. */
    private static final long TOGETHER_MS = 10;
    /** A client with more changes than this gets a full response again; it may have left for good. */
    private static final int CHANGES_MAX = 1_000;

    private final Map<String, NodeClient> clients = new HashMap<>(); // look-up only
    private final Set<NodeClient> changed = new LinkedHashSet<>();
    /** The clients to wake when an allocation ends, on whatever node; look-up only. */
    private final Map<AllocationId, Set<NodeClient>> awaiting = new HashMap<>();

    private final ArrayDeque<Waiting> byDeadline = new ArrayDeque<>();
    /** The work of the nodes in the current view; null until it is needed. */
    private @Nullable NodeWork work;

    private long nextMs;
    private long withheldCount;
    private long forcedCollectionIndex;
    private boolean hasAcls;

    private record Waiting(Watch watch, boolean takesSpecs, Consumer<Answer> onResponse, long deadlineMs) {}

    /** The client of a node. */
    private static final class NodeClient {
        /** The index of the client's last response; 0 if it needs a full response. */
        private long toldIndex;
        /** Allocations that have changed since that response. */
        private final TreeSet<AllocationId> changes = new TreeSet<>();
        /** Allocations that were withheld from the client, because they may not start yet. */
        private final TreeSet<AllocationId> delayed = new TreeSet<>();

        /** The jobs that the client has received; null until a specification was sent after the last full response. */
        private @Nullable SentJobs sentJobs;

        private @Nullable Waiting waiting;

        private void forget() {
            toldIndex = 0;
            changes.clear();
            sentJobs = null;
        }

        private List<AssignedSpec> specsOf(List<Allocation> rows, StateView view) {
            if (sentJobs == null) {
                sentJobs = new SentJobs();
            }
            return sentJobs.specsOf(rows, view);
        }
    }

    /** Answers now if the client does not know what should run; otherwise when that changes. */
    void add(Watch watch, Consumer<Answer> onResponse, StateView view, long nowMs) {
        add(new Waiting(watch, false, onResponse, nowMs + WAIT_MAX_MS), view);
    }

    /**
     * Adds a watch whose changes come with their specifications. A full response has none, since it mostly names what
     * the client runs already.
     */
    void add(WatchWithSpecs request, Consumer<Answer> onResponse, StateView view, long nowMs) {
        add(new Waiting(request.watch(), true, onResponse, nowMs + WAIT_MAX_MS), view);
    }

    private void add(Waiting newer, StateView view) {
        NodeClient client = clients.computeIfAbsent(newer.watch().nodeId(), id -> new NodeClient());
        Waiting older = client.waiting;
        client.waiting = null;
        if (older != null) {
            response(client, older, view, true); // The client has connected again.
        }
        if (!response(client, newer, view, false)) {
            client.waiting = newer;
            byDeadline.addLast(newer);
        }
    }

    /** Notes the allocations that should start or stop between the previous view, {@code before}, and {@code view}. */
    void onView(StateView before, StateView view) {
        work = null;
        if (clients.isEmpty()) {
            return;
        }
        for (AllocationChanges change = new AllocationChanges(before, view); change.next(); ) {
            AllocationCursor row = change.now();
            AllocationCursor old = change.before();
            if (old != null && old.isShuttingDown() && !row.isShuttingDown()) {
                wakeSuccessors(row.id());
                NodeClient client = clients.get(row.nodeId());
                if (client != null && !client.delayed.isEmpty()) {
                    changed.add(client); // Memory has come free.
                }
            }
            if (isNewToClient(old, row)) {
                note(row, clients.get(row.nodeId()));
            }
        }
        view.journal().forEachNode(ordinal -> noteReturn(before, view.nodeAt(ordinal)));
        view.journal().forEachNode(ordinal -> {
            if (isSilent(view.nodeAt(ordinal))) {
                view.shuttingDownOn(ordinal).forEach(row -> wakeSuccessors(row.id()));
            }
        });
    }

    /** Whether an allocation that is withheld from a client may start when {@code row} has shut down. */
    boolean isAwaited(AllocationCursor row) {
        if (awaiting.isEmpty()) {
            return false;
        }
        NodeClient client = clients.get(row.nodeId());
        return awaiting.containsKey(row.id()) || (client != null && !client.delayed.isEmpty());
    }

    /** A number that grows whenever an allocation is withheld until another one has ended. */
    long withheldCount() {
        return withheldCount;
    }

    private void wakeSuccessors(AllocationId id) {
        Set<NodeClient> successors = awaiting.remove(id);
        if (successors != null) {
            changed.addAll(successors);
        }
    }

    /**
     * The client of a node that is back may have noticed no gap. A full response makes it repeat the reports that the
     * servers lack.
     */
    private void noteReturn(StateView before, NodeRow node) {
        if (node.modifyIndex() > before.index()
                && !isSilent(node)
                && isBack(before.node(node.node().id()), node)) {
            NodeClient client = clients.get(node.node().id());
            if (client != null) {
                client.forget();
                changed.add(client);
            }
        }
    }

    private static boolean isBack(@Nullable NodeRow before, NodeRow node) {
        return isSilent(before)
                || (before != null && before.status() != NodeStatus.READY && node.status() == NodeStatus.READY);
    }

    private static boolean isSilent(@Nullable NodeRow node) {
        return node != null && (node.status() == NodeStatus.DOWN || node.status() == NodeStatus.DISCONNECTED);
    }

    /**
     * Whether the client must be sent this change. Most changes are its own reports that an allocation runs, or is
     * healthy.
     */
    private static boolean isNewToClient(@Nullable AllocationCursor before, AllocationCursor row) {
        return (before == null || before.isTerminal())
                ? !row.isTerminal() || (before == null && !row.status().client().isTerminal())
                : row.isTerminal() || !before.origin().equals(row.origin());
    }

    private void note(AllocationCursor row, @Nullable NodeClient client) {
        if (client == null || client.toldIndex == 0) {
            return;
        }
        client.changes.add(row.id());
        if (client.changes.size() > CHANGES_MAX) {
            client.forget();
        }
        if (client.waiting != null) {
            changed.add(client);
        }
    }

    /**
     * Sends all clients a full response once a forced garbage collection has ended at {@code index}: they then query
     * which of their ended allocations are gone.
     */
    void onForcedCollection(long index) {
        if (index > forcedCollectionIndex) {
            forcedCollectionIndex = index;
            onViewAfterGap();
        }
    }

    /**
     * Sends all clients a full response when ACLs begin or end: their agents then query whether the region has ACLs.
     */
    void onAcls(boolean regionHasAcls) {
        if (hasAcls != regionHasAcls) {
            hasAcls = regionHasAcls;
            onViewAfterGap();
        }
    }

    /** Some views are missing: every node may have changed. */
    void onViewAfterGap() {
        work = null;
        awaiting.clear();
        clients.values().forEach(NodeClient::forget);
        for (Waiting waiter : byDeadline) {
            NodeClient client = clients.get(waiter.watch().nodeId());
            if (client != null) {
                changed.add(client);
            }
        }
    }

    /** Answers the clients for which something changed, or whose wait is over. Returns the number of responses. */
    int doWork(StateView view, long nowMs) {
        int answeredCount = 0;
        if (!changed.isEmpty() && nowMs >= nextMs) {
            nextMs = nowMs + TOGETHER_MS;
            for (NodeClient client : changed) {
                Waiting waiter = client.waiting;
                if (waiter != null && response(client, waiter, view, false)) {
                    client.waiting = null;
                    answeredCount++;
                }
            }
            changed.clear();
        }
        while (!byDeadline.isEmpty() && isOver(byDeadline.getFirst(), nowMs)) {
            Waiting waiter = byDeadline.removeFirst();
            NodeClient client = clients.get(waiter.watch().nodeId());
            if (client != null && waiter.equals(client.waiting)) {
                client.waiting = null;
                response(client, waiter, view, true);
                answeredCount++;
            }
        }
        return answeredCount;
    }

    private boolean isOver(Waiting waiter, long nowMs) {
        NodeClient client = clients.get(waiter.watch().nodeId());
        return waiter.deadlineMs() <= nowMs || client == null || !waiter.equals(client.waiting);
    }

    /** Passes the waiting requests to {@code again} and forgets everything, since this server no longer leads. */
    void end(Consumer<LeaderMessage.Request> again) {
        List<Waiting> all = new ArrayList<>(byDeadline);
        all.removeIf(waiter -> {
            NodeClient client = clients.get(waiter.watch().nodeId());
            return client == null || !waiter.equals(client.waiting);
        });
        clients.clear();
        changed.clear();
        awaiting.clear();
        work = null;
        byDeadline.clear();
        nextMs = 0;
        all.forEach(waiter -> again.accept(new LeaderMessage.Request(waiter.watch(), true, waiter.onResponse())));
    }

    /**
     * Responds to a watch if {@code isDue}, or if the client does not know what should run; returns whether it has
     * responded.
     */
    private boolean response(NodeClient client, Waiting waiter, StateView view, boolean isDue) {
        Watch watch = waiter.watch();
        if (watch.sinceIndex() == 0 || watch.sinceIndex() != client.toldIndex) {
            client.forget();
            client.delayed.clear();
            Answer all = Assignments.of(watch.requestId(), watch.nodeId(), view, row -> mayStart(row, client, view));
            client.toldIndex = all instanceof Assigned assigned ? assigned.index() : 0;
            waiter.onResponse().accept(all);
            return true;
        }
        if (!isDue && client.changes.isEmpty() && client.delayed.isEmpty()) {
            return false;
        }
        List<Allocation> rows = new ArrayList<>();
        List<Assignment> assignments = new ArrayList<>();
        List<AllocationId> endedIds = new ArrayList<>();
        client.changes.addAll(client.delayed);
        client.delayed.clear();
        for (AllocationId id : client.changes) {
            AllocationCursor row = view.cursorAt(id);
            if (row == null || row.isTerminal()) {
                endedIds.add(id);
            } else {
                Allocation allocation = row.record();
                if (mayStart(allocation, client, view)) {
                    rows.add(allocation);
                    assignments.add(Assignments.assignment(allocation, view));
                }
            }
        }
        client.changes.clear();
        if (!isDue && assignments.isEmpty() && endedIds.isEmpty()) {
            return false;
        }
        client.toldIndex = view.index();
        var changes = new AssignmentChanges(watch.requestId(), view.index(), watch.sinceIndex(), assignments, endedIds);
        boolean hasSpecs = waiter.takesSpecs() && !rows.isEmpty();
        waiter.onResponse().accept(hasSpecs ? new ChangesWithSpecs(changes, client.specsOf(rows, view)) : changes);
        return true;
    }

    /**
     * Whether the allocation may start. If not, the client is examined again when the first allocation in the way has
     * ended, or the node is ready.
     */
    private boolean mayStart(Allocation row, NodeClient client, StateView view) {
        if (work == null) {
            work = new NodeWork(view);
        }
        NodeWork.Verdict verdict = work.verdictOn(row);
        if (!verdict.mayRun()) {
            client.delayed.add(row.id());
        }
        if (!verdict.awaited().isEmpty()) {
            withheldCount++;
            // The end of any holder may give a limit room.
            int count = row.held().limits().isEmpty() ? 1 : verdict.awaited().size();
            for (AllocationId id : verdict.awaited().subList(0, count)) {
                awaiting.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(client);
            }
        }
        return verdict.mayRun();
    }
}
