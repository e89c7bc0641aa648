package dev.steppe.cluster;

import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.command.Command;
import dev.steppe.command.Command.RegisterNodes;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.NodeReport;
import dev.steppe.command.NodeReport.States;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.gateway.GatewayMessage.ChangesWithSpecs;
import dev.steppe.gateway.GatewayMessage.Spec;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.gateway.GatewayMessage.WatchWithSpecs;
import dev.steppe.gateway.JobCache;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.server.ServerWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the clients on the nodes of one region: they register, send heartbeats, read the specification of each
 * allocation, store the states of its tasks with its services, and report its status and health. Only the tasks are
 * simulated; messages reach a real server. Owned by the thread of its {@link ServerRequests}.
 *
 * <p>For demos and load, where thousands of nodes share one thread and one connection with servers on real time. It
 * shows nothing about the real client, which runs in {@code sim.region}.
 */
public final class SimulatedFleet implements Agent {
    /** Nodes in one registration. */
    private static final int REGISTER_MAX = 500;
    /** Task states in one command. */
    private static final int WRITE_MAX_BYTES = 64 << 10;
    /** What the id or key of an allocation counts there. */
    private static final int KEY_BYTES = 64;
    /** After a report with task states was refused, the servers get both separately for so long. */
    private static final long SEPARATE_MS = 10_000;

    /** The nodes share one cache, since a job for each of them would not fit. */
    private static final int CACHED_JOB_COUNT = 4_096;

    private final JobCache sentJobs = new JobCache(CACHED_JOB_COUNT);
    private final ServerRequests client;
    private final SimulatedServices services;
    private final List<Node> firstNodes;
    private final Function<Assignment, Behaviour> behaviour;
    private final Pace pace;
    private final ServerWorld world;
    /** The registered nodes, by id. */
    private final Map<String, SimulatedNode> nodes = new LinkedHashMap<>();
    /** Nodes that are about to ask what they should run. */
    private final PriorityQueue<SimulatedNode> dueNodes =
            new PriorityQueue<>(Comparator.comparingLong(node -> node.nextWatchMs));
    /** Allocations whose status may have changed; an allocation may be in it several times. */
    private final ArrayDeque<SimulatedAllocation> changed = new ArrayDeque<>();
    /** Allocations whose status changes by itself. */
    private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::atMs));

    private @Nullable ToLongFunction<Job> runTimesMs;
    private volatile boolean isRegistered;
    private volatile boolean isIdle;
    private volatile boolean isReconsidering;
    private long syncMs;
    private int firstResponseCount;
    private int unansweredCount;
    private long nextBeatMs;
    private long separateUntilMs = Long.MIN_VALUE;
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
        /** Runs for a second, or {@linkplain SimulatedFleet#followingJobs as its job says}, and succeeds. */
        ENDS
    }

    /** {@code behaviour} is called when a client starts an allocation or a version, and after {@link #reconsider}. */
    public SimulatedFleet(
            ServerRequests client,
            String region,
            List<Node> nodes,
            Pace pace,
            ServerWorld world,
            Function<Assignment, Behaviour> behaviour) {
        this.client = client;
        this.services = new SimulatedServices(region);
        this.firstNodes = List.copyOf(nodes);
        this.behaviour = behaviour;
        this.pace = pace;
        this.syncMs = pace.syncMs();
        this.world = world;
    }

    /**
     * Lets specifications overrule the behaviour: batch jobs end after {@code newRunTimesMs}, and allocations of a
     * deployment become healthy. Call it before the agent runs.
     */
    public SimulatedFleet followingJobs(ToLongFunction<Job> newRunTimesMs) {
        runTimesMs = newRunTimesMs;
        return this;
    }

    @Override
    public String roleName() {
        return client.roleName() + "-fleet";
    }

    @Override
    public void onStart() {
        registerFrom(0);
    }

    @Override
    public int doWork() {
        if (!isRegistered) {
            return 0;
        }
        long nowMs = nowMs();
        int workCount = 0;
        if (nowMs >= nextBeatMs) {
            nextBeatMs = nowMs + pace.beatMs();
            List<String> nodeIds = nodes.values().stream()
                    .filter(node -> !node.hasFailed)
                    .map(node -> node.node.id())
                    .toList();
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
            nodes.values()
                    .forEach(node -> node.allocations
                            .values()
                            .forEach(allocation -> behave(allocation, behaviour.apply(allocation.assignment))));
        }
        workCount += report(nowMs);
        isIdle = unansweredCount == 0 && changed.isEmpty();
        isUpToDate = isIdle && firstResponseCount == nodes.size() && due.isEmpty();
        return workCount;
    }

    /**
     * The nodes begin to run what is placed on them. To be called once, on the thread of this agent, after the nodes
     * are registered with {@link Pace#NEVER}.
     */
    public void runAllocations(long newSyncMs) {
        syncMs = newSyncMs;
        nodes.values().forEach(this::beginWatching);
    }

    /** Registers another node, or a failed node again. For the thread of this agent. */
    public void join(Node node) {
        register(List.of(node), () -> {});
    }

    /** The node sends nothing until it {@linkplain #join joins} again. For the thread of this agent. */
    public void fail(String nodeId) {
        SimulatedNode node = nodes.get(nodeId);
        if (node != null) {
            node.hasFailed = true;
        }
    }

    /** Whether the nodes of the constructor are registered. For any thread. */
    public boolean isRegistered() {
        return isRegistered;
    }

    /** Whether the nodes have nothing to send just now. For any thread. */
    public boolean isIdle() {
        return isIdle;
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
        return TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime());
    }

    private void onRenewed(Answer response, long sentMs) {
        if (response instanceof GatewayMessage.Renewed renewed) {
            nextBeatMs = Math.max(nextBeatMs, sentMs + renewed.ttlMs() / 2);
        }
    }

    private void registerFrom(int from) {
        int to = Math.min(firstNodes.size(), from + REGISTER_MAX);
        register(firstNodes.subList(from, to), () -> {
            isRegistered = to == firstNodes.size();
            if (!isRegistered) {
                registerFrom(to);
            }
        });
    }

    private void register(List<Node> group, Runnable onAccepted) {
        propose(new RegisterNodes(group), response -> {
            if (response instanceof GatewayMessage.Accepted) {
                for (Node registered : group) {
                    SimulatedNode node = nodes.computeIfAbsent(registered.id(), id -> new SimulatedNode(registered));
                    node.hasFailed = false;
                    changed.addAll(node.allocations.values());
                    beginWatching(node);
                }
                onAccepted.run();
            } else if (response instanceof GatewayMessage.Refused refused) {
                throw new IllegalStateException("machines cannot register: " + refused.sentence());
            } else {
                register(group, onAccepted);
            }
        });
    }

    private void propose(Command command, Consumer<Answer> onResponse) {
        request(requestId -> new GatewayMessage.Propose(requestId, command), onResponse);
    }

    private void request(LongFunction<GatewayMessage.Ask> request, Consumer<Answer> onResponse) {
        unansweredCount++;
        client.request(request, response -> {
            unansweredCount--;
            onResponse.accept(response);
        });
    }

    private void beginWatching(SimulatedNode node) {
        if (!node.isWatching && syncMs != Pace.NEVER) {
            node.isWatching = true;
            dueNodes.add(node);
        }
    }

    private void watch(SimulatedNode node) {
        if (node.hasFailed) {
            node.isWatching = false;
            return;
        }
        String nodeId = node.node.id();
        client.request(requestId -> new WatchWithSpecs(new Watch(requestId, nodeId, node.seenIndex)), response -> {
            // An older response is of a server that does not know yet that it lost the leadership.
            if (response instanceof Assigned assigned && assigned.index() >= node.seenIndex) {
                onAssigned(node, assigned);
            } else if (response instanceof AssignmentChanges changes && changes.sinceIndex() == node.seenIndex) {
                onChanges(node, changes, Map.of());
            } else if (response instanceof ChangesWithSpecs whole
                    && whole.changes().sinceIndex() == node.seenIndex) {
                onChanges(node, whole.changes(), sentJobs.specsOf(whole));
            }
            node.nextWatchMs = nowMs() + syncMs;
            dueNodes.add(node);
        });
    }

    private void onAssigned(SimulatedNode node, Assigned assigned) {
        if (node.seenIndex == 0) {
            firstResponseCount++;
        } else {
            endUnknown(node);
        }
        node.seenIndex = assigned.index();
        long nowMs = nowMs();
        Set<AllocationId> wanted = new HashSet<>(); // look-up only
        for (Assignment assignment : assigned.assignments()) {
            wanted.add(assignment.id());
            run(node, assignment, null, nowMs);
        }
        for (AllocationId id : List.copyOf(node.allocations.keySet())) {
            if (!wanted.contains(id)) {
                stop(node, id);
            }
        }
    }

    private void onChanges(SimulatedNode node, AssignmentChanges changes, Map<AllocationId, Spec> specs) {
        node.seenIndex = changes.index();
        long nowMs = nowMs();
        changes.assignments().forEach(assignment -> run(node, assignment, specs.get(assignment.id()), nowMs));
        changes.endedIds().forEach(id -> stop(node, id));
        if (!node.allocations.keySet().containsAll(changes.endedIds())) {
            endUnknown(node);
        }
    }

    /** What was stopped before the node heard of it holds its limits until the node reports an end. */
    private void endUnknown(SimulatedNode node) {
        Consumer<Answer> repeatIfLost = response -> {
            if (!(response instanceof GatewayMessage.Accepted || response instanceof GatewayMessage.Refused)) {
                endUnknown(node);
            }
        };
        request(requestId -> new GatewayMessage.ReadAllocationStates(requestId, node.node.id()), response -> {
            if (!(response instanceof GatewayMessage.AllocationStates known)) {
                repeatIfLost.accept(response);
                return;
            }
            List<ReportItem> ends = known.stoppedIds().stream()
                    .filter(id -> !node.allocations.containsKey(id))
                    .map(id -> new ReportItem(id, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN))
                    .toList();
            if (!ends.isEmpty() && !node.hasFailed) {
                propose(Command.Report.of(node.node.id(), ends), repeatIfLost);
            }
        });
    }

    /** Starts an allocation that is new, or was updated in place: its health in the new version is not known yet. */
    private void run(SimulatedNode node, Assignment assignment, @Nullable Spec spec, long nowMs) {
        SimulatedAllocation running = node.allocations.get(assignment.id());
        if (running == null || running.assignment.jobVersion() != assignment.jobVersion()) {
            SimulatedAllocation started =
                    new SimulatedAllocation(assignment, nowMs, world.wallClock().time(), running);
            node.allocations.put(assignment.id(), started);
            behave(started, behaviour.apply(assignment));
            readSpec(node, started, spec);
        } else if (running.tasks != null && running.tasks.isCanary()) {
            readSpec(node, running, spec); // A promotion changes the tags of its services.
        }
    }

    /** {@code sent} is the specification that came with the assignment; without it the node requests one. */
    private void readSpec(SimulatedNode node, SimulatedAllocation allocation, @Nullable Spec sent) {
        if (sent != null) {
            onSpec(node, allocation, sent);
        } else {
            request(
                    requestId -> new GatewayMessage.ReadSpec(requestId, allocation.assignment.id()),
                    response -> onSpec(node, allocation, response));
        }
    }

    private void onSpec(SimulatedNode node, SimulatedAllocation allocation, Answer response) {
        if (response instanceof Spec spec) {
            follow(spec, allocation);
            allocation.tasks = tasks(spec, allocation, node.node);
        } else if (response instanceof GatewayMessage.Refused) {
            allocation.tasks = SimulatedAllocation.Tasks.NONE;
        } else {
            readSpec(node, allocation, null);
        }
        changed.add(allocation);
    }

    private void follow(Spec spec, SimulatedAllocation allocation) {
        if (runTimesMs != null && spec.job().type().runsToCompletion()) {
            allocation.runMs = runTimesMs.applyAsLong(spec.job());
            behave(allocation, Behaviour.ENDS);
        } else if (runTimesMs != null && spec.deploymentId() != 0) {
            behave(allocation, Behaviour.RUNS);
        }
    }

    private SimulatedAllocation.Tasks tasks(Spec spec, SimulatedAllocation allocation, Node node) {
        Assignment assignment = allocation.assignment;
        TaskGroup group = spec.job().group(assignment.slot().group()).orElse(null);
        if (group == null) {
            return SimulatedAllocation.Tasks.NONE;
        }
        AssignedAllocation assigned = new AssignedAllocation(
                assignment.id(),
                assignment.slot(),
                spec.job(),
                spec.jobVersion(),
                spec.deploymentId(),
                assignment.held(),
                List.of(),
                spec.isCanary());
        return new SimulatedAllocation.Tasks(
                group.tasks().stream().map(Task::name).toList(),
                services.of(assigned, node, allocation.behaviour != Behaviour.IS_UNHEALTHY),
                spec.isCanary());
    }

    private void behave(SimulatedAllocation allocation, Behaviour newBehaviour) {
        allocation.behaviour = newBehaviour;
        changed.add(allocation);
        if (newBehaviour != Behaviour.RUNS_UNCHECKED) {
            long changeMs =
                    newBehaviour == Behaviour.ENDS ? allocation.runMs : allocation.assignment.minHealthyTimeMs();
            due.add(new Due(allocation.startMs + changeMs, allocation));
        }
    }

    private void stop(SimulatedNode node, AllocationId id) {
        SimulatedAllocation allocation = node.allocations.get(id);
        if (allocation != null) {
            allocation.isStopped = true;
            changed.add(allocation);
        }
    }

    private int report(long nowMs) {
        Map<String, List<SimulatedAllocation>> updates = new TreeMap<>();
        while (!due.isEmpty() && due.peek().atMs() <= nowMs) {
            changed.add(due.remove().allocation());
        }
        while (!changed.isEmpty()) {
            SimulatedAllocation allocation = changed.remove();
            Assignment assignment = allocation.assignment;
            SimulatedNode node = Objects.requireNonNull(nodes.get(assignment.nodeId()));
            if (node.hasFailed || !allocation.equals(node.allocations.get(assignment.id()))) {
                continue;
            }
            if (allocation.isStopped && allocation.hasReportedItsEnd()) {
                node.allocations.remove(assignment.id());
            } else if (allocation.beginReport(nowMs)) {
                updates.computeIfAbsent(assignment.nodeId(), id -> new ArrayList<>())
                        .add(allocation);
            }
        }
        updates.forEach((nodeId, updated) -> send(nodeId, updated, statesOf(updated)));
        return updates.size();
    }

    private List<States> statesOf(List<SimulatedAllocation> updated) {
        List<States> states = new ArrayList<>();
        for (SimulatedAllocation allocation : updated) {
            States ofTasks = allocation.taskStates(world.wallClock().time());
            if (ofTasks != null) {
                states.add(ofTasks);
            }
        }
        return states;
    }

    /** As of a real client, the task states go with the reports, or before them in a region below level 4. */
    private void send(String nodeId, List<SimulatedAllocation> updated, List<States> states) {
        if (states.isEmpty()) {
            propose(
                    Command.Report.of(nodeId, itemsOf(updated)),
                    response -> onReported(updated, response instanceof GatewayMessage.Accepted));
            return;
        }
        boolean isTogether = nowMs() >= separateUntilMs;
        int count = 0;
        for (int sizeBytes = 0; sizeBytes < WRITE_MAX_BYTES && count < states.size(); count++) {
            PackedTaskStates packed = states.get(count).packed();
            sizeBytes += KEY_BYTES + (isTogether ? packed.lengthBytes() : packed.jsonBytes());
        }
        List<States> first = states.subList(0, count);
        List<States> rest = states.subList(count, states.size());
        Command command = isTogether
                ? Command.Report.of(NodeReport.of(nodeId, itemsOf(rest.isEmpty() ? updated : List.of()), first))
                : new Command.WriteKeyValues(
                        first.stream().map(SimulatedFleet::asJson).toList());
        propose(command, response -> {
            boolean isAccepted = response instanceof GatewayMessage.Accepted;
            boolean isRefused = response instanceof GatewayMessage.Refused;
            if (isTogether && isRefused) {
                separateUntilMs = nowMs() + SEPARATE_MS;
                send(nodeId, updated, states);
            } else if ((isTogether && rest.isEmpty()) || !(isAccepted || isRefused)) {
                onReported(updated, isAccepted);
            } else {
                // The JSON of a collected allocation is refused, which must not hold up the report.
                send(nodeId, updated, rest);
            }
        });
    }

    private static List<ReportItem> itemsOf(List<SimulatedAllocation> updated) {
        return updated.stream().map(SimulatedAllocation::report).toList();
    }

    private static Write asJson(States states) {
        return Write.put(TaskStateKeys.of(states.id()), states.packed().json(), Command.ANY_INDEX);
    }

    private void onReported(List<SimulatedAllocation> updated, boolean isAccepted) {
        updated.forEach(allocation -> allocation.onResponse(isAccepted));
        changed.addAll(updated); // Their status may have changed meanwhile, or the report was lost.
        reportedCount.addAndGet(isAccepted ? updated.size() : 0);
    }

    /** A node and what it runs. */
    private static final class SimulatedNode {
        private final Node node;
        private final Map<AllocationId, SimulatedAllocation> allocations = new LinkedHashMap<>();
        private long seenIndex;
        private long nextWatchMs;
        private boolean isWatching;
        private boolean hasFailed;

        private SimulatedNode(Node node) {
            this.node = node;
        }
    }

    /** Look at the allocation at this time. */
    private record Due(long atMs, SimulatedAllocation allocation) {}
}
