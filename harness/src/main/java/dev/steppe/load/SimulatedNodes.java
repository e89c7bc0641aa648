package dev.steppe.load;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.cluster.SimulatedFleet;
import dev.steppe.command.Command.RegisterNodes;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.node.Node;
import dev.steppe.server.ServerWorld;
import dev.steppe.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * The nodes of a load run. After registration they are either silent, or simulated clients run their allocations. Their
 * agents share one thread; {@link #areRegistered} is thread-safe.
 */
final class SimulatedNodes {
    /** Nodes in one registration, and of one simulated client. */
    private static final int GROUP_MAX = 250;

    /** Shortest time between two requests of a node for what it should run. */
    private static final long SYNC_MS = 500;

    private static final SimulatedFleet.Pace BEATING = new SimulatedFleet.Pace(SimulatedFleet.Pace.NEVER, 5_000);

    private final GatewayClient client;
    private final AtomicInteger missingCount = new AtomicInteger();
    private final List<Agent> agents = new ArrayList<>();
    private final List<SimulatedFleet> fleets = new ArrayList<>();

    private SimulatedNodes(GatewayClient client) {
        this.client = client;
        agents.add(client);
    }

    /** Nodes that register when their agents run, and then stay silent. */
    static SimulatedNodes silent(GatewayClient client, List<Node> nodes) {
        SimulatedNodes machines = new SimulatedNodes(client);
        for (List<Node> group : groups(nodes)) {
            machines.missingCount.incrementAndGet();
            client.post(() -> machines.register(group));
        }
        return machines;
    }

    /** Nodes whose simulated clients send heartbeats. */
    static SimulatedNodes live(
            GatewayClient client, String region, List<Node> nodes, ServerWorld world, LoadProfile profile) {
        SimulatedNodes machines = new SimulatedNodes(client);
        for (List<Node> group : groups(nodes)) {
            SimulatedFleet fleet = new SimulatedFleet(
                    client, region, group, BEATING, world, assignment -> SimulatedFleet.Behaviour.RUNS_UNCHECKED);
            machines.fleets.add(profile == LoadProfile.MIXED ? fleet.followingJobs(Workload::runMs) : fleet);
        }
        machines.agents.addAll(machines.fleets);
        return machines;
    }

    private static List<List<Node>> groups(List<Node> nodes) {
        List<List<Node>> groups = new ArrayList<>();
        for (int from = 0; from < nodes.size(); from += GROUP_MAX) {
            groups.add(nodes.subList(from, Math.min(nodes.size(), from + GROUP_MAX)));
        }
        return groups;
    }

    private void register(List<Node> group) {
        client.request(requestId -> new GatewayMessage.Propose(requestId, new RegisterNodes(group)), response -> {
            if (response instanceof GatewayMessage.Accepted) {
                missingCount.decrementAndGet();
            } else if (response instanceof GatewayMessage.Refused refused) {
                throw new IllegalStateException("machines cannot register: " + refused.sentence());
            } else {
                register(group); // Registration is idempotent.
            }
        });
    }

    /** To be run by one thread. */
    List<Agent> agents() {
        return List.copyOf(agents);
    }

    /** From now on, live nodes run the allocations that are placed on them. */
    void runAllocations() {
        client.post(() -> fleets.forEach(fleet -> fleet.runAllocations(SYNC_MS)));
    }

    /** Registers one more live node. */
    void join(Node node) {
        recover(node, 0);
    }

    /** The live node at position {@code ordinal} of the first nodes falls silent. */
    void fail(Node node, int ordinal) {
        client.post(() -> fleets.get(ordinal / GROUP_MAX).fail(node.id()));
    }

    /** The failed node registers again. */
    void recover(Node node, int ordinal) {
        client.post(() -> fleets.get(ordinal / GROUP_MAX).join(node));
    }

    /**
     * Holds once the nodes have had the time to learn of what is placed by now, and have nothing to send. For runs in
     * which reports cannot be counted, as nodes fail and allocations are replaced.
     */
    BooleanSupplier catchingUp(NanoClock clock) {
        long learnedNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2 * SYNC_MS);
        return () -> clock.nanoTime() - learnedNs > 0 && fleets.stream().allMatch(SimulatedFleet::isIdle);
    }

    /** Whether the servers know that all allocations run that the nodes have been told to run. */
    boolean areUpToDate() {
        return fleets.stream().allMatch(SimulatedFleet::isUpToDate);
    }

    /** How often the servers have taken the status of an allocation. */
    long reportedCount() {
        return fleets.stream().mapToLong(SimulatedFleet::reportedCount).sum();
    }

    boolean areRegistered() {
        return missingCount.get() == 0 && fleets.stream().allMatch(SimulatedFleet::isRegistered);
    }
}
