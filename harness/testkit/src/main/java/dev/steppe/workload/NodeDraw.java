package dev.steppe.workload;

import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.workload.Workload.Feature;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Draws the nodes of a {@link Workload}. What jobs depend on follows from the ordinal, so small fleets have it too. */
final class NodeDraw {
    static final String GPU_POOL = "gpu";
    static final String BATCH_POOL = "batch";
    static final String HOST_VOLUME = "scratch";
    static final String CSI_PLUGIN = "files";

    private static final int RACKS_PER_ROW = 4;
    private static final int NODES_PER_RACK = 40;
    private static final int DISK_MB_PER_MHZ = 10;
    private static final List<String> OS_VERSIONS = List.of("20.04", "22.04", "22.04", "24.04");

    private NodeDraw() {}

    static Node node(Set<Feature> features, int ordinal, SeededRandom random) {
        Distribution.Row size = Distribution.NODES.draw(random);
        String id = String.format(Locale.ROOT, "node-%05d", ordinal);
        int rack = ordinal / (RACKS_PER_ROW * NODES_PER_RACK) * RACKS_PER_ROW + ordinal % RACKS_PER_ROW;
        boolean hasGpus = features.contains(Feature.GPUS) && ordinal % 9 == 2;
        String pool = hasGpus ? GPU_POOL : ordinal % 9 == 5 ? BATCH_POOL : Job.DEFAULT_POOL;

        SortedMap<String, String> attributes = new TreeMap<>();
        attributes.put("kernel.name", "linux");
        attributes.put("cpu.arch", ordinal % 7 == 6 ? "arm64" : "amd64");
        attributes.put("os.version", random.of(OS_VERSIONS));
        attributes.put("unique.hostname", id);
        SortedMap<String, String> meta = new TreeMap<>(Map.of("rack", "r" + rack));
        if (features.contains(Feature.OWN_META)) {
            meta.put("asset", ordinal + "-" + Long.toHexString(random.nextLong()));
        }

        if (features.contains(Feature.AMOUNTS) && ordinal % 6 != 4) {
            meta.put(SpecSettings.NODE_AMOUNTS.key() + Workload.BANDWIDTH, ordinal % 4 == 3 ? "10000" : "1000");
        }
        Equipment.Builder equipment = Equipment.PLAIN.toBuilder().drivers(new TreeMap<>(Map.of(JobDraw.DRIVER, true)));
        if (hasGpus) {
            equipment.devices(List.of(gpus(size.number(2), size.values().get(3))));
        }
        if (features.contains(Feature.HOST_VOLUMES) && ordinal % 3 == 0) {
            equipment.volumes(new TreeMap<>(Map.of(HOST_VOLUME, new Equipment.HostVolume(false, ""))));
        }
        if (features.contains(Feature.CSI_VOLUMES) && ordinal % 5 != 4) {
            equipment.plugins(new TreeMap<>(Map.of(CSI_PLUGIN, new Equipment.Plugin(true, 0, new TreeMap<>()))));
        }
        return new Node(
                id,
                id,
                "dc" + (1 + rack % 2),
                "cores-" + size.number(0) / 1_000,
                attributes,
                meta,
                new Resources(size.number(0), size.number(1), DISK_MB_PER_MHZ * size.number(0)),
                features.contains(Feature.POOLS) ? pool : Job.DEFAULT_POOL,
                equipment.build());
    }

    private static DeviceGroup gpus(int count, String model) {
        List<DeviceGroup.Instance> instances = IntStream.range(0, count)
                .mapToObj(number -> new DeviceGroup.Instance("gpu-" + number, true))
                .toList();
        return new DeviceGroup("nvidia", "gpu", model, instances, new TreeMap<>());
    }
}
