package dev.steppe.bench.place;

import dev.steppe.command.Command;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.workload.FleetGenerator;
import dev.steppe.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The nodes of a benchmark. Its name is a kind and a number, with {@code k} for thousands: {@code racks10k}. */
public record Fleet(Kind kind, int nodeCount, long seed) {
    /** The named amount of {@link Kind#LINKS}. */
    static final String BANDWIDTH = "mbit";

    private static final long SEED = 20_260_102;
    private static final int NODES_MAX = 10_000_000;
    private static final int RACK_NODES = 40;
    private static final String RACK = "rack";

    /** What the nodes are like. */
    public enum Kind {
        /** 32, 64 or 96 cores with 4 GiB each, and four platforms. */
        FLEET,
        /** Three sizes for several hundred small allocations each, and four platforms. */
        DENSE,
        /** Equal nodes in one rack. */
        SAME,
        /** Racks of 40 equal nodes, in 12 sizes. */
        RACKS,
        /** {@link #RACKS} with 10, 25 or 40 Gbit of bandwidth as a named amount. */
        LINKS,
        /** Racks of 40 nodes, each with a size and a meta value of its own. */
        OWN,
        /** The nodes and settings of {@link Workload#mixed}. */
        MIXED
    }

    /** Throws {@code IllegalArgumentException} for any other name. */
    public static Fleet named(String name) {
        int unit = name.endsWith("k") ? 1_000 : 1;
        for (Kind kind : Kind.values()) {
            String prefix = kind.name().toLowerCase(Locale.ROOT);
            String digits =
                    name.startsWith(prefix) ? name.substring(prefix.length(), name.length() - unit / 1_000) : "";
            if (!digits.isEmpty() && digits.length() < 9 && digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
                long nodeCount = Long.parseLong(digits) * unit;
                if (nodeCount > 0 && nodeCount <= NODES_MAX) {
                    return new Fleet(kind, (int) nodeCount, SEED);
                }
            }
        }
        throw new IllegalArgumentException("there is no fleet " + name
                + ": write fleet, dense, same, racks, links, own or mixed, and the number of nodes, such as racks10k");
    }

    /** Each call returns equal nodes. A larger fleet of the same kind and seed begins with them. */
    public List<Node> nodes() {
        SplittableRandom random = new SplittableRandom(seed);
        return switch (kind) {
            case FLEET -> new FleetGenerator(seed, List.of(cores(32, 4), cores(64, 4), cores(96, 4))).nodes(nodeCount);
            case DENSE -> new FleetGenerator(seed, FleetGenerator.DENSE).nodes(nodeCount);
            case MIXED -> Workload.mixed(seed).nodes(nodeCount);
            case LINKS ->
                IntStream.range(0, nodeCount)
                        .mapToObj(i -> inRack(i, random).withAmount(BANDWIDTH, 10_000 + 15_000 * random.nextInt(3)))
                        .toList();
            case SAME, RACKS, OWN ->
                IntStream.range(0, nodeCount).mapToObj(i -> inRack(i, random)).toList();
        };
    }

    /** The commands that register the nodes, {@code batchCount} at once, and then make the settings. */
    public List<Command> commands(int batchCount) {
        List<Node> nodes = nodes();
        List<Command> commands = new ArrayList<>();
        for (int from = 0; from < nodeCount; from += batchCount) {
            commands.add(new Command.RegisterNodes(nodes.subList(from, Math.min(nodeCount, from + batchCount))));
        }
        if (kind == Kind.MIXED) {
            commands.addAll(Workload.mixed(seed).settings(nodeCount));
        }
        return commands;
    }

    boolean hasPlatforms() {
        return kind == Kind.FLEET || kind == Kind.DENSE;
    }

    /** What affinities and spreads refer to: the platform, or else the rack. */
    String zoneTarget() {
        return hasPlatforms() ? "${attr." + FleetGenerator.PLATFORM + "}" : "${meta." + RACK + "}";
    }

    /** The node's value of {@link #zoneTarget}. */
    String zoneOf(Node node) {
        return Objects.requireNonNull(
                hasPlatforms()
                        ? node.attributes().get(FleetGenerator.PLATFORM)
                        : node.meta().get(RACK));
    }

    private Node inRack(int ordinal, SplittableRandom random) {
        int rack = kind == Kind.SAME ? 0 : ordinal / RACK_NODES;
        TreeMap<String, String> meta = new TreeMap<>(Map.of(RACK, "r" + rack, "generation", "" + (9 - rack % 10)));
        Resources capacity = kind == Kind.SAME ? cores(32, 4) : cores(16 * (1 + rack % 4), 2 << (rack % 3));
        if (kind == Kind.OWN) {
            meta.put("serial", "s" + ordinal);
            capacity = new Resources(random.nextInt(16_000, 64_000), random.nextInt(32_768, 262_144), 1_000_000);
        }
        return Node.of("node-" + ordinal, "dc1", capacity).toBuilder()
                .meta(meta)
                .attributes(new TreeMap<>(Map.of("kernel.name", "linux", "kernel.version", "6." + rack % 7 + ".0")))
                .build();
    }

    private static Resources cores(int coreCount, int gibEach) {
        return new Resources(coreCount * 1_000, coreCount * gibEach * 1_024, coreCount * 10 * 1_024);
    }
}
