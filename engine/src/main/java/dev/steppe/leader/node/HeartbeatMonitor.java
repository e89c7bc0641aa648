package dev.steppe.leader.node;

import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Marks nodes as down that send no heartbeat, or as disconnected while an allocation on them may still reconnect, and
 * as ready when heartbeats return ({@code engine/docs/operate/nodes.md#heartbeats}). Time is log time. Owned by the
 * leader agent.
 *
 * <p>No node goes down without a lease that ended under this leader: a heartbeat, the first registration, the
 * registration by a worker and the beginning of the leadership each start one.
 *
 * <p>Each response sets the next interval between the minimum and twice the minimum, which spreads the heartbeats out;
 * embedders and senders of {@code Beat} use the minimum. Queued heartbeats are honoured, and a pause of the leader
 * extends every lease. A new leader does not know which nodes were held or lost before. A silent node without
 * allocations is ready with its next heartbeat.
 *
 * <p>A node with a worker's session always has the configured interval and the grace: also on a large fleet, under a
 * new leader, and when many nodes fall silent together. Its tasks have stopped by then, so waiting would save none.
 */
public final class HeartbeatMonitor {
    /** The most nodes in one proposal. */
    private static final int BATCH_MAX_COUNT = 256;
    /**
     * The most live allocations on the nodes of one proposal: apply refuses to evaluate more than 65,536 jobs at once.
     */
    public static final int LIVE_MAX_COUNT = 32_768;
    /** A proposed change that no view shows after this long is proposed again. */
    private static final long REPEAT_MS = 5_000;
    /** The golden ratio as a fraction of 2^64: its multiples spread evenly, however many there are. */
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final HeartbeatConfig config;
    private final ZoneSilence silence = new ZoneSilence();
    /** The leases by node ordinal. */
    private final List<NodeLease> leases = new ArrayList<>();
    /** The leases by node id; never iterated. */
    private final Map<String, NodeLease> byId = new HashMap<>();

    private final Map<NodeStatus, List<NodeLease>> changes = new EnumMap<>(NodeStatus.class);
    private @Nullable StateView view;
    private long ttlMs;
    private long sessionTtlMs;
    /** A lower bound of the time at which a node needs attention; exact after {@link #onTime}. */
    private long nextMs = NodeLease.NEVER;

    private long startedMs;
    private long ranMs;
    private long spreadCount;

    /** A monitor that does not lead yet. */
    public HeartbeatMonitor(HeartbeatConfig config) {
        this.config = config;
    }

    /** Begins a leadership, in which every node has the failover time to send its first heartbeat. */
    public void start(StateView newView, long nowMs) {
        stop();
        view = newView;
        startedMs = nowMs;
        ranMs = nowMs;
        int nodeCount = newView.nodes().nodeCount();
        ttlMs = config.ttlMs(newView);
        sessionTtlMs = config.sessionTtlMs(newView);
        for (int ordinal = 0; ordinal < nodeCount; ordinal++) {
            follow(newView.nodeAt(ordinal), nowMs, failoverTtlMs(nodeCount));
        }
    }

    private long failoverTtlMs(int nodeCount) {
        return config.failoverMs(nodeCount) - config.graceMs();
    }

    /** This server no longer leads: forgets everything. */
    public void stop() {
        leases.clear();
        byId.clear();
        silence.clear();
        nextMs = NodeLease.NEVER;
        view = null;
    }

    /** A new view was published; views come in order, some may be missing. */
    public void published(StateView newView, long nowMs) {
        StateView before = view;
        if (before == null || newView.index() <= before.index()) {
            return;
        }
        view = newView;
        int nodeCount = newView.nodes().nodeCount();
        ttlMs = config.ttlMs(newView);
        sessionTtlMs = config.sessionTtlMs(newView);
        while (leases.size() > nodeCount) {
            forgetRemoved(leases.remove(leases.size() - 1), newView);
        }
        // The log accepts registrations before this agent leads; nobody has answered the heartbeats of those nodes.
        long newTtlMs = newView.logTimeMs() < startedMs ? failoverTtlMs(nodeCount) : ttlMs;
        if (newView.journal().sinceIndex() > before.index()) {
            for (int ordinal = 0; ordinal < nodeCount; ordinal++) {
                follow(newView.nodeAt(ordinal), nowMs, newTtlMs);
            }
        } else {
            for (int ordinal : newView.journal().nodeOrdinals()) {
                follow(newView.nodeAt(ordinal), nowMs, newTtlMs);
            }
        }
    }

    private void forgetRemoved(NodeLease lease, StateView newView) {
        if (newView.node(lease.nodeId) == null) {
            byId.remove(lease.nodeId);
            silence.leave(lease.zone);
        }
    }

    /** Starts the lease of a new node, and notes a changed status. Most calls are about a node that is only fuller. */
    private void follow(NodeRow row, long nowMs, long newTtlMs) {
        int ordinal = row.ordinal();
        NodeLease lease = ordinal < leases.size() ? leases.get(ordinal) : null;
        if (lease == null || !lease.nodeId.equals(row.node().id())) {
            NodeLease replaced = lease;
            lease = byId.computeIfAbsent(
                    row.node().id(),
                    id -> new NodeLease(id, silence.enter(row.node().datacenter()), row.status(), nowMs, newTtlMs));
            place(lease, ordinal);
            if (!lease.hasSession && hasSession(lease)) {
                lease.hasSession = true;
                lease.ttlMs = sessionTtlMs;
            }
            if (replaced != null && view != null) {
                forgetRemoved(replaced, view);
            }
        }
        if (lease.status != row.status()) {
            change(lease, row.status(), nowMs);
        }
        if (!lease.zone.name.equals(row.node().datacenter())) {
            silence.leave(lease.zone);
            lease.zone = silence.enter(row.node().datacenter());
        }
        nextMs = Math.min(nextMs, dueMs(lease));
    }

    private boolean hasSession(NodeLease lease) {
        return view != null && WorkerSessions.openIndex(view, lease.nodeId) > 0;
    }

    private void place(NodeLease lease, int ordinal) {
        lease.ordinal = ordinal;
        while (leases.size() <= ordinal) {
            leases.add(lease); // Ordinals have no gaps: the others of this view follow.
        }
        leases.set(ordinal, lease);
    }

    private void change(NodeLease lease, NodeStatus status, long nowMs) {
        if (lease.isCounted() && lease.declaredMs != NodeLease.NEVER) {
            lease.lost(nowMs, config.forgivingMs());
        }
        // A node that was heard of while the log decided that it is lost comes back at once.
        boolean isBack = status == NodeStatus.INITIALIZING
                ? lease.backMs != NodeLease.NEVER
                : status != NodeStatus.READY && lease.heardMs >= lease.declaredMs;
        lease.status = status;
        lease.heldUntilMs = 0;
        lease.declaredMs = NodeLease.NEVER;
        if (!isBack) {
            lease.silent();
        } else {
            lease.backMs = Math.min(lease.backMs, nowMs);
            lease.returnMs = nowMs;
        }
        if (lease.isCounted()) {
            lease.heardMs = nowMs; // It registered or came back, and has its full time.
        } else {
            lease.hasReported = false;
            lease.heldUntilMs = nowMs + ttlMs + config.graceMs();
        }
    }

    /**
     * Records heartbeats of clients that send one in each interval, however many nodes there are. Proposes nodes as
     * ready that are not; unregistered nodes are ignored.
     */
    public void onHeartbeats(List<String> nodeIds, long nowMs, Consumer<Command> proposals) {
        onHeartbeats(nodeIds, nowMs, ttlMs, false, proposals);
    }

    /**
     * Records heartbeats; returns within which time the client is to send the next ones. Every client gets another time
     * between the shortest and twice that, so that heartbeats which once came together do not stay together.
     */
    public long onRenewal(List<String> nodeIds, long nowMs, Consumer<Command> proposals) {
        long grantedMs = ttlMs + spread(ttlMs);
        onHeartbeats(nodeIds, nowMs, grantedMs, true, proposals);
        return grantedMs;
    }

    private void onHeartbeats(
            List<String> nodeIds, long nowMs, long grantedMs, boolean isClient, Consumer<Command> proposals) {
        for (String nodeId : nodeIds) {
            NodeLease lease = byId.get(nodeId);
            if (lease == null) {
                continue;
            }
            lease.heardMs = nowMs;
            lease.hasSession = !isClient && (lease.hasSession || hasSession(lease));
            lease.ttlMs = lease.hasSession ? sessionTtlMs : grantedMs;
            lease.heldUntilMs = 0;
            if (lease.declaredMs != NodeLease.NEVER && lease.declaredMs + REPEAT_MS < nowMs) {
                lease.declaredMs = NodeLease.NEVER; // That proposal was lost: the next loss is another one.
            }
            if (lease.status != NodeStatus.READY) {
                if (lease.backMs == NodeLease.NEVER) {
                    lease.backMs = nowMs;
                    lease.returnMs = nowMs;
                }
                if (lease.returnMs <= nowMs) {
                    bringBack(lease, nowMs);
                }
            }
            nextMs = Math.min(nextMs, dueMs(lease)); // A first heartbeat ends the long time after a failover.
        }
        propose(proposals);
    }

    /**
     * A worker is about to register its node, to open a session. Its first heartbeat follows two commits later, and the
     * lease of its predecessor may end before that.
     */
    public void onWorkerRegistration(String nodeId, long nowMs) {
        NodeLease lease = byId.get(nodeId);
        if (lease != null && lease.isCounted() && lease.declaredMs == NodeLease.NEVER) {
            lease.heardMs = nowMs;
        }
    }

    /** Whether one of the nodes was proposed as down or disconnected, and no view has shown that yet. */
    public boolean isLosingAny(List<String> nodeIds) {
        for (String nodeId : nodeIds) {
            NodeLease lease = byId.get(nodeId);
            if (lease != null && lease.declaredMs != NodeLease.NEVER) {
                return true;
            }
        }
        return false;
    }

    /**
     * The client of a node is about to propose a report on its allocations. If some run, the node is back, and must not
     * be disconnected when the report is applied.
     */
    public void beforeReport(NodeReport report, long nowMs, Consumer<Command> proposals) {
        NodeLease lease = byId.get(report.nodeId());
        if (lease != null
                && lease.status == NodeStatus.DISCONNECTED
                && report.items().stream().anyMatch(row -> row.client() == ClientStatus.RUNNING)) {
            // The response to a report grants no new time, so the client still has what was left of the old one.
            long leftMs = lease.heardMs + lease.ttlMs - nowMs;
            onHeartbeats(List.of(report.nodeId()), nowMs, Math.max(ttlMs, leftMs), !lease.hasSession, proposals);
        }
    }

    /** The report was proposed: what is proposed from now on is applied after it. */
    public void afterReport(String nodeId, long nowMs, Consumer<Command> proposals) {
        NodeLease lease = byId.get(nodeId);
        if (lease != null && lease.status != NodeStatus.READY) {
            lease.hasReported = true;
            if (lease.backMs != NodeLease.NEVER) {
                bringBack(lease, nowMs);
                nextMs = Math.min(nextMs, dueMs(lease));
                propose(proposals);
            }
        }
    }

    /**
     * Proposes the next status of a node that sends heartbeats again. The node is ready once it has sent them for long
     * enough, and its client has reported on the allocations that count there. Until then its allocations keep running,
     * but it gets no new allocations.
     *
     * <p>A worker with handlers may still run work that was lost, so its node does not stay down meanwhile either. A
     * collection might remove a node that is down, and with the node the sizes of its lost handlers.
     */
    private void bringBack(NodeLease lease, long nowMs) {
        boolean isUsed = view != null && view.liveCountOn(lease.ordinal) > 0;
        long syncMs = isUsed && !lease.hasReported ? config.syncMs() : 0;
        long readyMs = lease.backMs + Math.max(config.steadyMs(lease.lossCount), syncMs);
        boolean isClosed = view != null && WorkerSessions.isClosed(view, lease.nodeId);
        boolean isReady = readyMs <= nowMs && !isClosed;
        if (isReady || (!lease.isCounted() && (isUsed || (!isClosed && handlesTasks(lease))))) {
            propose(isReady ? NodeStatus.READY : NodeStatus.INITIALIZING, lease);
            lease.returnMs = nowMs + REPEAT_MS;
        } else {
            lease.returnMs = isClosed ? nowMs + REPEAT_MS : readyMs;
        }
    }

    private boolean handlesTasks(NodeLease lease) {
        return view != null && lease.hasSession && WorkerSessions.handlesTasks(view, view.nodeAt(lease.ordinal));
    }

    /** See {@link HeartbeatConfig#pauseMs}. */
    public long pauseMs() {
        return config.pauseMs();
    }

    /** Called in each duty cycle: a long pause of the leader agent is not held against the nodes. */
    public void onCycle(long nowMs) {
        long pauseMs = nowMs - ranMs - config.pauseMs();
        ranMs = nowMs;
        if (pauseMs > 0) {
            leases.forEach(lease -> lease.postpone(pauseMs));
        }
    }

    /**
     * Called when the time of {@link #nextDeadlineMs()} has come: nodes without a heartbeat go down or become
     * disconnected, and disconnected nodes go down once no allocation on them may reconnect. All heartbeats that came
     * until {@code nowMs} must have been recorded.
     */
    public void onTime(long nowMs, Consumer<Command> proposals) {
        if (view == null || nowMs < nextMs) {
            return;
        }
        boolean isCounted = false;
        nextMs = NodeLease.NEVER;
        for (NodeLease lease : leases) {
            if (dueMs(lease) <= nowMs) {
                if (endMs(lease) > nowMs) {
                    bringBack(lease, nowMs);
                } else {
                    if (!isCounted) {
                        silence.count(leases, nowMs, ttlMs, config);
                        isCounted = true;
                    }
                    expire(lease, nowMs, view);
                }
            }
            nextMs = Math.min(nextMs, dueMs(lease));
        }
        propose(proposals);
    }

    /** Log time of the next call to {@link #onTime}; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        return nextMs;
    }

    private long dueMs(NodeLease lease) {
        boolean isGone = lease.status == NodeStatus.DOWN && lease.returnMs == NodeLease.NEVER;
        return isGone ? NodeLease.NEVER : Math.min(endMs(lease), lease.returnMs);
    }

    /**
     * The time at which the node's silence has a consequence. The interval may have grown with nodes that were
     * registered since the last heartbeat.
     */
    private long endMs(NodeLease lease) {
        long allowedMs = Math.max(lease.ttlMs, lease.hasSession ? sessionTtlMs : ttlMs);
        return Math.max(lease.heardMs + allowedMs + config.graceMs(), lease.heldUntilMs);
    }

    private void expire(NodeLease lease, long nowMs, StateView current) {
        lease.silent();
        if (lease.status == NodeStatus.DOWN) {
            return; // It was heard of, and fell silent again before it was back.
        }
        boolean mayReconnect = mayReconnect(current, lease, nowMs);
        if (lease.status == NodeStatus.DISCONNECTED) {
            lease.heldUntilMs = nowMs + ttlMs + config.graceMs();
            if (!mayReconnect) {
                lease.declaredMs = nowMs;
                propose(NodeStatus.DOWN, lease);
            }
        } else if (lease.heldUntilMs == 0 && !lease.hasSession && silence.isLarge(lease.zone, nowMs)) {
            hold(lease, nowMs);
        } else {
            lease.heldUntilMs = nowMs + REPEAT_MS;
            lease.declaredMs = nowMs;
            propose(mayReconnect ? NodeStatus.DISCONNECTED : NodeStatus.DOWN, lease);
        }
    }

    /**
     * Holds a node that fell silent together with many others. Their deadlines are spread out, and rounded so that the
     * nodes of one interval go down in one entry.
     */
    private void hold(NodeLease lease, long nowMs) {
        long intervalMs = config.intervalMs();
        long untilMs = nowMs + config.holdMs() + spread(config.holdMaxMs() - config.holdMs() - intervalMs);
        lease.heldUntilMs = (untilMs + intervalMs - 1) / intervalMs * intervalMs;
        if (nowMs >= lease.zone.announcedUntilMs) {
            lease.zone.announcedUntilMs = nowMs + config.holdMaxMs();
            NodesHeld.note(lease.zone, config);
        }
    }

    /** A time from 0 to {@code rangeMs} that differs with each call. */
    private long spread(long rangeMs) {
        spreadCount++;
        return Math.multiplyHigh(rangeMs << 1, (spreadCount * GOLDEN) >>> 1);
    }

    /**
     * Whether some allocation on the node may still reconnect; see {@code engine/docs/operate/nodes.md}, Heartbeats.
     */
    private static boolean mayReconnect(StateView view, NodeLease lease, long nowMs) {
        for (AllocationCursor row = view.liveCursorOn(lease.ordinal); row.next(); ) {
            if (lease.status == NodeStatus.DISCONNECTED && row.status().client() == ClientStatus.PENDING) {
                continue; // It never becomes unknown, so its timeout never starts.
            }
            Allocation.Origin origin = row.origin();
            JobVersion version = view.jobVersion(row.job(), origin.jobCreateIndex(), origin.jobVersion());
            Disconnect policy = version == null
                    ? Disconnect.DEFAULT
                    : version.spec()
                            .group(row.group())
                            .map(group -> group.policies().disconnect())
                            .orElse(Disconnect.DEFAULT);
            if (policy.lostAfterMs() > 0 && !DisconnectTimeouts.isOver(row.record(), policy, nowMs)) {
                return true;
            }
        }
        return false;
    }

    private void propose(NodeStatus status, NodeLease lease) {
        changes.computeIfAbsent(status, _ -> new ArrayList<>()).add(lease);
    }

    private void propose(Consumer<Command> proposals) {
        StateView current = view;
        if (changes.isEmpty() || current == null) {
            return;
        }
        changes.forEach((status, changed) -> {
            List<String> nodeIds = new ArrayList<>();
            int liveCount = 0;
            for (NodeLease lease : changed) {
                int addedCount = current.liveCountOn(lease.ordinal);
                if (nodeIds.size() == BATCH_MAX_COUNT || (liveCount > 0 && liveCount + addedCount > LIVE_MAX_COUNT)) {
                    proposals.accept(new Command.SetNodeStatus(nodeIds, status));
                    nodeIds.clear();
                    liveCount = 0;
                }
                nodeIds.add(lease.nodeId);
                liveCount += addedCount;
            }
            proposals.accept(new Command.SetNodeStatus(nodeIds, status));
        });
        changes.clear();
    }
}
