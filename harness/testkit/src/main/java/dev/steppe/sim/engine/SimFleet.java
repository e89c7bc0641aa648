package dev.steppe.sim.engine;

import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The nodes of the region. In the basic workload they are of three sizes, with few dynamic ports, and some with cores
 * or devices.
 */
final class SimFleet {
    private static final List<Integer> SIZES = List.of(2_000, 4_000, 8_000);
    private static final Equipment.Ports FEW_PORTS = new Equipment.Ports(20_000, 20_015, List.of());
    private static final Equipment.Cores CORES = new Equipment.Cores(List.of(0, 1, 2, 3), 500);

    private final EngineWorld world;
    private final SeededRandom random;
    private final List<SimClient> clients = new ArrayList<>();
    private final Map<String, SimClient> byNodeId = new HashMap<>(); // look-up only
    private long cpuMhz;

    SimFleet(EngineWorld world) {
        this.world = world;
        random = new SeededRandom(~world.setup().seed());
    }

    /** Starts the first clients, and runs until their nodes are registered. */
    void start() {
        int nodeCount = world.setup().nodeCount();
        for (int i = 0; i < nodeCount; i++) {
            add();
        }
        if (!world.run(
                600 * world.setup().swarm().pace().heartbeatMs(),
                () -> world.view().nodeCount() == nodeCount)) {
            throw new InvariantViolated("LIVENESS", "the new region does not register its nodes");
        }
    }

    /** Starts the client of a new node. */
    SimClient add() {
        MixedWork mixed = world.mixed();
        return add(mixed == null ? basicNode() : mixed.node(clients.size()));
    }

    SimClient add(Node node) {
        SimClient client = new SimClient(world, node, random.split());
        clients.add(client);
        byNodeId.put(node.id(), client);
        cpuMhz += node.capacity().cpuMhz();
        String rack = node.meta().get("rack");
        client.moveTo(rack == null ? "r" + random.below(RandomJobs.RACK_COUNT) : rack);
        client.start();
        return client;
    }

    private Node basicNode() {
        int size = random.of(SIZES);
        String datacenter = RandomJobs.DATACENTERS.get(random.hits(700) ? 0 : 1);
        Equipment equipment = Equipment.PLAIN.toBuilder()
                .ports(random.hits(700) ? FEW_PORTS : Equipment.Ports.DEFAULT)
                .cores(random.hits(400) ? CORES : Equipment.Cores.NONE)
                .devices(random.hits(300) ? List.of(gpus(1 + random.below(4))) : List.of())
                .build();
        return Node.of("node-" + clients.size(), datacenter, new Resources(size, size, 2 * size)).toBuilder()
                .equipment(equipment)
                .build();
    }

    private static DeviceGroup gpus(int count) {
        List<DeviceGroup.Instance> instances = IntStream.range(0, count)
                .mapToObj(number -> new DeviceGroup.Instance("gpu-" + number, true))
                .toList();
        return new DeviceGroup("acme", "gpu", "g1", instances, new TreeMap<>());
    }

    List<SimClient> clients() {
        return clients;
    }

    SimClient client(String nodeId) {
        return Objects.requireNonNull(byNodeId.get(nodeId), nodeId);
    }

    /** The capacity of all nodes. */
    long cpuMhz() {
        return cpuMhz;
    }
}
