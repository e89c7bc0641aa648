package dev.steppe.workload;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Generates nodes: three sizes in equal parts, {@link #CLASS_COUNT} node classes, two datacenters, and
 * {@link #PLATFORM_COUNT} platforms with equally many classes. Size and class are random; ids start at
 * {@code node-00000}.
 */
public final class FleetGenerator {
    /** Number of computed node classes in a large fleet. */
    public static final int CLASS_COUNT = 20;

    /** Number of values of {@link #PLATFORM}. */
    public static final int PLATFORM_COUNT = 4;

    /** The attribute that jobs have constraints on. */
    public static final String PLATFORM = "platform";

    private static final int DATACENTER_COUNT = 2;
    private static final List<Resources> CAPACITIES = List.of(
            new Resources(4_000, 8_192, 100_000),
            new Resources(8_000, 16_384, 200_000),
            new Resources(16_000, 65_536, 400_000));

    /**
     * Nodes for several hundred small allocations of a {@link BatchJobGenerator} each, so that jobs without constraints
     * leave capacity on every platform.
     */
    public static final List<Resources> DENSE = List.of(
            new Resources(12_000, 24_576, 200_000),
            new Resources(24_000, 49_152, 400_000),
            new Resources(48_000, 81_920, 800_000));

    private final SplittableRandom random;
    private final List<Resources> capacities;
    private int madeCount;

    /** Nodes depend on {@code seed} alone. */
    public FleetGenerator(long seed) {
        this(seed, CAPACITIES);
    }

    /** As above, with other sizes. */
    public FleetGenerator(long seed, List<Resources> capacities) {
        random = new SplittableRandom(seed);
        this.capacities = List.copyOf(capacities);
    }

    /** The next {@code nodeCount} nodes. */
    public List<Node> nodes(int nodeCount) {
        List<Node> nodes = new ArrayList<>(nodeCount);
        for (int i = 0; i < nodeCount; i++) {
            nodes.add(next());
        }
        return nodes;
    }

    /** The value of {@link #PLATFORM} on nodes of class {@code classNumber}; also accepts the number of a platform. */
    public static String platform(int classNumber) {
        return "platform-" + classNumber % PLATFORM_COUNT;
    }

    private Node next() {
        int classNumber = random.nextInt(CLASS_COUNT);
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put("cpu.arch", classNumber < CLASS_COUNT / 2 ? "amd64" : "arm64");
        attributes.put(PLATFORM, platform(classNumber));
        String id = String.format(Locale.ROOT, "node-%05d", madeCount++);
        return new Node(
                id,
                id,
                "dc" + (1 + classNumber % DATACENTER_COUNT),
                "class-" + classNumber,
                attributes,
                new TreeMap<>(),
                capacities.get(random.nextInt(capacities.size())));
    }
}
