package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The nodes of the region. */
final class SimFleet {
    private final EngineWorld world;
    private final List<SimClient> clients = new ArrayList<>();
    private final Map<String, SimClient> byNodeId = new HashMap<>(); // look-up only
    private long cpuMhz;

    SimFleet(EngineWorld world) {
        this.world = world;
    }

    static List<String> ids(List<SimClient> clients) {
        return clients.stream().map(SimClient::nodeId).toList();
    }

    /** Runs until the nodes of all clients are registered. */
    void awaitRegistration() {
        world.await(() -> world.view().nodeCount() == clients.size(), "the new region does not register its nodes");
    }

    /** Starts the client of a new node. Its delays do not depend on which other nodes there are. */
    void add(Node node) {
        long seed = world.setup().seed() * 31 + node.id().hashCode();
        SimClient client = new SimClient(world, node, new SeededRandom(seed).split());
        clients.add(client);
        byNodeId.put(node.id(), client);
        cpuMhz += node.capacity().cpuMhz();
        client.start();
    }

    List<SimClient> clients() {
        return clients;
    }

    /** The clients of those nodes that exist. */
    List<SimClient> clients(List<String> nodeIds) {
        return nodeIds.stream().filter(byNodeId::containsKey).map(this::client).toList();
    }

    SimClient client(String nodeId) {
        return Objects.requireNonNull(byNodeId.get(nodeId), nodeId);
    }

    /** Proposes a command for those nodes that exist, if there are any. */
    void proposeFor(List<String> nodeIds, Function<List<String>, Command> command) {
        List<String> known = ids(clients(nodeIds));
        if (!known.isEmpty()) {
            world.propose(command.apply(known));
        }
    }

    /** The capacity of all nodes. */
    long cpuMhz() {
        return cpuMhz;
    }
}
