package dev.steppe.cluster;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.command.Command.RegisterNodes;
import dev.steppe.command.Command.ReportAllocations;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Simulates the clients on the nodes of one region: they register, send heartbeats, start their allocations, and report
 * each as healthy or unhealthy after its minimum healthy time. Only the workloads are simulated; messages use a real
 * link. Owned by the thread that also runs its {@link GatewayClient}.
 *
 * <p>For demos and load, where thousands of nodes share one thread and one connection with servers on real time. It
 * shows nothing about the real client, which runs in {@code sim.region}.
 */
public final class SimulatedFleet implements Agent {
    /** Nodes in one registration. */
    private static final int REGISTER_MAX = 500;
    /** How long allocations run that end by themselves. */
    private static final long RUN_MS = 1_000;

    private final GatewayClient client;
    private final List<Node> nodes;
    private final List<String> nodeIds;
    private final Function<Assignment, Behaviour> behaviour;
    private final Pace pace;
    private final NanoClock clock;
    private final Runnable onRegistered;
    /** Nodes that are about to ask what they should run. */
    private final PriorityQueue<SimulatedNode> dueNodes =
            new PriorityQueue<>(Comparator.comparingLong(node -> node.nextWatchMs));
    /** Workloads whose status may have changed; a workload may be in it several times. */
    private final ArrayDeque<Workload> changed = new ArrayDeque<>();
    /** Workloads whose status changes by itself. */
    private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::atMs));

    private final List<SimulatedNode> simulatedNodes = new ArrayList<>();
    private Consumer<Assignment> assignmentListener = assignment -> {};
    private volatile boolean isReconsidering;
    private long syncMs;
    private int registeredCount;
    private int firstResponseCount;
    private int unansweredCount;
    private long nextBeatMs;
    private volatile boolean isUpToDate;
    private final AtomicLong reportedCount = new AtomicLong();

    /**
     * How often nodes send messages.
     *
     * @param syncMs shortest time from one response about what a node should run to its next request
     * @param beatMs shortest interval between heartbeats; it grows to half of what the server allows
     */
    public record Pace(long syncMs, long beatMs) {
        /** As {@code syncMs}: the nodes run nothing until {@link SimulatedFleet#runAllocations}. */
        public static final long NEVER = Long.MAX_VALUE;
    }

    /** What a simulated allocation does. */
    public enum Behaviour {
        /** Runs until it is stopped, and becomes healthy. */
        RUNS,
        /** Runs until it is stopped, and reports no change of its health, which only deployments need. */
        RUNS_UNCHECKED,
        /** Runs until it is stopped, and is unhealthy. */
        IS_UNHEALTHY,
        /** Runs for a second and succeeds. */
        ENDS
    }

    /**
     * {@code failing} selects the allocations that never become healthy; {@code onRegistered} is called once, when all
     * nodes are registered.
     */
    public SimulatedFleet(
            GatewayClient client,
            List<Node> nodes,
            Predicate<Assignment> failing,
            Pace pace,
            NanoClock clock,
            Runnable onRegistered) {
        this(
                client,
                nodes,
                pace,
                clock,
                onRegistered,
                assignment -> failing.test(assignment) ? Behaviour.IS_UNHEALTHY : Behaviour.RUNS);
    }

    /** {@code behaviour} is called when a client starts an allocation or a version, and after {@link #reconsider}. */
    public SimulatedFleet(
            GatewayClient client,
            List<Node> nodes,
            Pace pace,
            NanoClock clock,
            Runnable onRegistered,
            Function<Assignment, Behaviour> behaviour) {
        this.client = client;
        this.nodes = List.copyOf(nodes);
        this.nodeIds = this.nodes.stream().map(Node::id).toList();
        this.behaviour = behaviour;
        this.pace = pace;
        this.syncMs = pace.syncMs();
        this.clock = clock;
        this.onRegistered = onRegistered;
    }

    /** Passes on each assignment that the servers name, also a known one. Call it before the agent runs. */
    public SimulatedFleet onAssignments(Consumer<Assignment> listener) {
        assignmentListener = listener;
        return this;
    }

    @Override
    public String roleName() {
        return client.roleName() + "-fleet";
    }

    @Override
    public void onStart() {
        register();
    }

    @Override
    public int doWork() {
        if (registeredCount < nodes.size()) {
            return 0;
        }
        long nowMs = nowMs();
        int workCount = 0;
        if (nowMs >= nextBeatMs) {
            nextBeatMs = nowMs + pace.beatMs();
            client.request(
                    requestId -> new GatewayMessage.Renew(requestId, nodeIds), response -> onRenewed(response, nowMs));
            workCount++;
        }
        while (!dueNodes.isEmpty() && dueNodes.peek().nextWatchMs <= nowMs) {
            watch(dueNodes.remove());
            workCount++;
        }
        if (isReconsidering) {
            isReconsidering = false;
            simulatedNodes.forEach(node -> node.workloads.values().forEach(this::decideBehaviour));
        }
        workCount += report(nowMs);
        isUpToDate = firstResponseCount == nodes.size() && unansweredCount == 0 && changed.isEmpty() && due.isEmpty();
        return workCount;
    }

    /**
     * The nodes begin to run what is placed on them. To be called once, on the thread of this agent, after the nodes
     * are registered with {@link Pace#NEVER}.
     */
    public void runAllocations(long newSyncMs) {
        syncMs = newSyncMs;
        nodeIds.forEach(id -> simulatedNodes.add(new SimulatedNode(id)));
        dueNodes.addAll(simulatedNodes);
    }

    /** Determines the behaviour of the running allocations anew, before the next report. For any thread. */
    public void reconsider() {
        isReconsidering = true;
    }

    /** Whether the servers know the status of all allocations that the nodes have been told to run. For any thread. */
    public boolean isUpToDate() {
        return isUpToDate;
    }

    /** How often the servers have taken the status of an allocation. For any thread. */
    public long reportedCount() {
        return reportedCount.get();
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    private void onRenewed(Answer response, long sentMs) {
        if (response instanceof GatewayMessage.Renewed renewed) {
            nextBeatMs = Math.max(nextBeatMs, sentMs + renewed.ttlMs() / 2);
        }
    }

    private void register() {
        int to = Math.min(nodes.size(), registeredCount + REGISTER_MAX);
        RegisterNodes next = new RegisterNodes(nodes.subList(registeredCount, to));
        client.request(requestId -> new GatewayMessage.Propose(requestId, next), response -> {
            if (response instanceof GatewayMessage.Accepted) {
                registeredCount = to;
                if (to == nodes.size()) {
                    if (syncMs != Pace.NEVER) {
                        runAllocations(syncMs);
                    }
                    onRegistered.run();
                } else {
                    register();
                }
            } else if (response instanceof GatewayMessage.Refused refused) {
                throw new IllegalStateException("machines cannot register: " + refused.sentence());
            } else {
                register();
            }
        });
    }

    private void watch(SimulatedNode node) {
        client.request(requestId -> new GatewayMessage.Watch(requestId, node.id, node.seenIndex), response -> {
            // An older response is of a server that does not know yet that it lost the leadership.
            if (response instanceof Assigned assigned && assigned.index() >= node.seenIndex) {
                onAssigned(node, assigned);
            } else if (response instanceof AssignmentChanges changes && changes.sinceIndex() == node.seenIndex) {
                onChanges(node, changes);
            }
            node.nextWatchMs = nowMs() + syncMs;
            dueNodes.add(node);
        });
    }

    private void onAssigned(SimulatedNode node, Assigned assigned) {
        firstResponseCount += node.seenIndex == 0 ? 1 : 0;
        node.seenIndex = assigned.index();
        long nowMs = nowMs();
        Set<AllocationId> wanted = new HashSet<>(); // look-up only
        for (Assignment assignment : assigned.assignments()) {
            wanted.add(assignment.id());
            run(node, assignment, nowMs);
        }
        for (Workload workload : List.copyOf(node.workloads.values())) {
            if (!wanted.contains(workload.assignment.id())) {
                stop(workload);
            }
        }
    }

    private void onChanges(SimulatedNode node, AssignmentChanges changes) {
        node.seenIndex = changes.index();
        long nowMs = nowMs();
        changes.assignments().forEach(assignment -> run(node, assignment, nowMs));
        for (AllocationId id : changes.endedIds()) {
            Workload workload = node.workloads.get(id);
            if (workload != null) {
                stop(workload);
            }
        }
    }

    /** Starts a workload that is new, or was updated in place: its health in the new version is not known yet. */
    private void run(SimulatedNode node, Assignment assignment, long nowMs) {
        assignmentListener.accept(assignment);
        Workload running = node.workloads.get(assignment.id());
        if (running == null || running.assignment.jobVersion() != assignment.jobVersion()) {
            Workload started = new Workload(node, assignment, nowMs);
            node.workloads.put(assignment.id(), started);
            decideBehaviour(started);
        }
    }

    private void decideBehaviour(Workload workload) {
        workload.behaviour = behaviour.apply(workload.assignment);
        changed.add(workload);
        if (workload.behaviour != Behaviour.RUNS_UNCHECKED) {
            long changeMs = workload.behaviour == Behaviour.ENDS ? RUN_MS : workload.assignment.minHealthyTimeMs();
            due.add(new Due(workload.startMs + changeMs, workload));
        }
    }

    private void stop(Workload workload) {
        if (!workload.stopped) {
            workload.stopped = true;
            changed.add(workload);
        }
        if (workload.hasReportedItsEnd()) {
            workload.node.workloads.remove(workload.assignment.id());
        }
    }

    private int report(long nowMs) {
        Map<String, List<Workload>> updates = new TreeMap<>();
        while (!due.isEmpty() && due.peek().atMs() <= nowMs) {
            changed.add(due.remove().workload());
        }
        for (Workload workload = changed.poll(); workload != null; workload = changed.poll()) {
            if (workload.hasUpdate(nowMs)) {
                updates.computeIfAbsent(workload.assignment.nodeId(), node -> new ArrayList<>())
                        .add(workload);
            }
        }
        updates.forEach((nodeId, updated) -> {
            unansweredCount++;
            List<Report> reports =
                    updated.stream().map(workload -> workload.next).toList();
            client.request(
                    requestId -> new GatewayMessage.Propose(requestId, new ReportAllocations(nodeId, reports)),
                    response -> {
                        unansweredCount--;
                        updated.forEach(workload -> onReported(workload, response));
                        if (response instanceof GatewayMessage.Accepted) {
                            reportedCount.addAndGet(updated.size());
                        }
                    });
        });
        return updates.size();
    }

    private void onReported(Workload workload, Answer response) {
        workload.isReporting = false;
        changed.add(workload); // Its status may have changed meanwhile, or the report was lost.
        if (response instanceof GatewayMessage.Accepted) {
            workload.reported = workload.next;
            if (workload.stopped && workload.reported.client() == ClientStatus.COMPLETE) {
                workload.node.workloads.remove(workload.assignment.id(), workload);
            }
        }
    }

    /** A node and what it runs. */
    private static final class SimulatedNode {
        private final String id;
        private final Map<AllocationId, Workload> workloads = new LinkedHashMap<>();
        private long seenIndex;
        private long nextWatchMs;

        private SimulatedNode(String id) {
            this.id = id;
        }
    }

    /** Look at the workload at this time. */
    private record Due(long atMs, Workload workload) {}

    /** An allocation running on a node. */
    private static final class Workload {
        private final SimulatedNode node;
        private final Assignment assignment;
        private final long startMs;
        private Behaviour behaviour = Behaviour.RUNS;
        private boolean stopped;
        private boolean isReporting;
        private Report reported;
        private Report next;

        private Workload(SimulatedNode node, Assignment assignment, long startMs) {
            this.node = node;
            this.assignment = assignment;
            this.startMs = startMs;
            this.reported = new Report(assignment.id(), ClientStatus.PENDING, Health.UNKNOWN);
            this.next = reported;
        }

        /** Whether there is a new status to report; if so, it counts as being sent. */
        private boolean hasUpdate(long nowMs) {
            if (isReporting) {
                return false;
            }
            next = now(nowMs);
            isReporting = !next.equals(reported);
            return isReporting;
        }

        private boolean hasReportedItsEnd() {
            return behaviour == Behaviour.ENDS && !isReporting && reported.client() == ClientStatus.COMPLETE;
        }

        private Report now(long nowMs) {
            if (behaviour == Behaviour.ENDS && !stopped && nowMs - startMs >= RUN_MS) {
                return new Report(
                        assignment.id(), ClientStatus.COMPLETE, Health.HEALTHY, new History.Tasks(0, true, 0));
            }
            if (behaviour == Behaviour.ENDS && reported.client() == ClientStatus.COMPLETE) {
                return reported;
            }
            if (stopped) {
                return new Report(assignment.id(), ClientStatus.COMPLETE, reported.health());
            }
            if (behaviour == Behaviour.RUNS_UNCHECKED || nowMs - startMs < assignment.minHealthyTimeMs()) {
                return new Report(assignment.id(), ClientStatus.RUNNING, reported.health());
            }
            boolean isHealthy = behaviour != Behaviour.IS_UNHEALTHY;
            return new Report(assignment.id(), ClientStatus.RUNNING, isHealthy ? Health.HEALTHY : Health.UNHEALTHY);
        }
    }
}
