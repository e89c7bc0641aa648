package dev.steppe.demo;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The simulated nodes of the demo, in three alternating sizes. */
public final class DemoNodes {
    private static final List<Resources> SIZES = List.of(
            new Resources(8_000, 16_384, 100_000),
            new Resources(16_000, 32_768, 200_000),
            new Resources(32_000, 65_536, 400_000));

    private DemoNodes() {}

    /** {@code count} nodes for {@code region}, in the datacenters that {@code job} names for it. */
    public static List<Node> of(Job job, String region, int count) {
        List<String> datacenters = DemoJob.datacenters(job, region);
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(node(region, i, datacenters.get(i % datacenters.size())));
        }
        return nodes;
    }

    /** The same for each region of the job's {@code multiregion} block. */
    public static SortedMap<String, List<Node>> byRegion(Job job, int count) {
        SortedMap<String, List<Node>> nodes = new TreeMap<>();
        Objects.requireNonNull(job.multiregion())
                .regionNames()
                .forEach(region -> nodes.put(region, of(job, region, count)));
        return nodes;
    }

    /** Node {@code i} of {@code region}. */
    static Node node(String region, int i, String datacenter) {
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put("kernel.name", "linux");
        attributes.put("cpu.arch", "amd64");
        attributes.put("unique.hostname", region + "-" + i);
        String id = String.format(Locale.ROOT, "%s-node-%03d", region, i);
        return new Node(id, id, datacenter, "general", attributes, new TreeMap<>(), SIZES.get(i % SIZES.size()));
    }
}
