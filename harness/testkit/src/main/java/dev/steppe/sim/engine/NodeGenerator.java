package dev.steppe.sim.engine;

import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.sim.Script;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Draws nodes that join, fail, change and are drained. Those of the basic workload are of three sizes, with few dynamic
 * ports, and some with cores or devices.
 *
 * @param work null for the basic workload
 */
record NodeGenerator(
        EngineRun run,
        Script script,
        SeededRandom random,
        @Nullable MixedWork work) {
    private static final List<Integer> SIZES = List.of(2_000, 4_000, 8_000);
    private static final Equipment.Ports FEW_PORTS = new Equipment.Ports(20_000, 20_015, List.of());
    private static final Equipment.Cores CORES = new Equipment.Cores(List.of(0, 1, 2, 3), 500);
    private static final long SILENCE_MAX_MS = 40_000;
    private static final long CLOSED_MS = 200;
    private static final int CHANGED_MAX = 8;

    void act() {
        List<String> single = List.of(random.of(run.fleet().clients()).nodeId());
        int dice = random.below(100);
        if (dice < 35) {
            fail(single);
        } else if (dice < 42) {
            run.world().findings().met(EngineMark.MASS_LOSS);
            fail(some((int) random.between(300, 900)));
        } else if (dice < 65) {
            drain(random.hits(700) ? single : some(250));
        } else if (dice < 85) {
            script.act(random.hits(750) ? new Action.Open(some(300)) : new Action.Close(some(300), 0));
        } else if (dice < 93) {
            join();
        } else {
            script.act(new Action.MoveToRack(single, rack()));
        }
    }

    void join() {
        int ordinal = run.fleet().clients().size();
        Node node = work == null ? basicNode(ordinal) : work.node(ordinal);
        SortedMap<String, String> meta = new TreeMap<>(node.meta());
        meta.putIfAbsent("rack", rack());
        script.act(new Action.Join(node.toBuilder().meta(meta).build()));
    }

    /** Changes many nodes without harm to their allocations, so that plans in flight no longer hold. */
    void invalidatePlans() {
        List<String> nodes =
                some(Math.min(500, 1_000 * CHANGED_MAX / run.fleet().clients().size()));
        script.act(random.hits(500) ? new Action.MoveToRack(nodes, rack()) : new Action.Close(nodes, CLOSED_MS));
    }

    private String rack() {
        return "r" + random.below(RandomJobs.RACK_COUNT);
    }

    /** At least this share of the nodes. */
    private List<String> some(int permille) {
        List<String> chosen = new ArrayList<>(SimFleet.ids(run.fleet().clients()));
        int count = (chosen.size() * permille + 999) / 1_000;
        while (chosen.size() > count) {
            chosen.remove(random.below(chosen.size()));
        }
        return chosen;
    }

    private void fail(List<String> nodes) {
        long durationMs = random.hits(150) ? 0 : 500 + random.skewed(SILENCE_MAX_MS);
        script.act(new Action.Silence(nodes, durationMs, random.hits(400), random.hits(250)));
    }

    private void drain(List<String> nodes) {
        DrainSpec spec = random.hits(150)
                ? DrainSpec.atOnce()
                : DrainSpec.within(Duration.ofMillis(random.between(2_000, 30_000)));
        script.act(new Action.Drain(nodes, random.hits(300) ? spec.ignoringSystemJobs() : spec));
    }

    private Node basicNode(int ordinal) {
        int size = random.of(SIZES);
        String datacenter = RandomJobs.DATACENTERS.get(random.hits(700) ? 0 : 1);
        Equipment equipment = Equipment.PLAIN.toBuilder()
                .ports(random.hits(700) ? FEW_PORTS : Equipment.Ports.DEFAULT)
                .cores(random.hits(400) ? CORES : Equipment.Cores.NONE)
                .devices(random.hits(300) ? List.of(gpus(1 + random.below(4))) : List.of())
                .build();
        return Node.of("node-" + ordinal, datacenter, new Resources(size, size, 2 * size)).toBuilder()
                .equipment(equipment)
                .build();
    }

    private static DeviceGroup gpus(int count) {
        List<DeviceGroup.Instance> instances = IntStream.range(0, count)
                .mapToObj(number -> new DeviceGroup.Instance("gpu-" + number, true))
                .toList();
        return new DeviceGroup("acme", "gpu", "g1", instances, new TreeMap<>());
    }
}
