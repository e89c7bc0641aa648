package dev.steppe.oracle;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.volume.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Registered volumes, drawn from a seed: directories that clients made on their nodes, and storage behind a plugin. */
final class VolumeDraw {
    /** The plugin of all of them. */
    static final String PLUGIN = "ebs";

    /** Those that are asked for by the same name by every allocation. */
    static final String[] SHARED = {"logs", "books"};

    /** Ways in which a directory is shared. */
    static final String[] HOST_MODES = {
        "single-node-writer", "single-node-reader-only", "single-node-single-writer", "single-node-multi-writer"
    };

    private static final int EACH_COUNT = 3;

    private final SplittableRandom random;

    VolumeDraw(SplittableRandom random) {
        this.random = random;
    }

    /** The directory called {@code data} of node {@code number}. */
    static String hostId(int number) {
        return "dir" + number;
    }

    /** One of them as it is this time. */
    Volume volume(int nodeCount) {
        int number = random.nextInt(nodeCount + SHARED.length + EACH_COUNT);
        if (number < nodeCount) {
            return directory(number);
        }
        int storage = number - nodeCount;
        return behindPlugin(storage < SHARED.length ? SHARED[storage] : "each[" + (storage - SHARED.length) + "]");
    }

    /** The same, if it is a directory claimed by those of {@code rows} that are where it is. */
    static Volume claimed(Volume volume, List<Allocation> rows) {
        List<Volume.Claim> claims = rows.stream()
                .filter(row -> volume.kind() == Volume.Kind.HOST && row.nodeId().equals(volume.where()))
                .map(row ->
                        new Volume.Claim(row.id(), row.slot().job(), row.slot().group(), true))
                .toList();
        return new Volume(
                volume.namespace(),
                volume.id(),
                volume.kind(),
                volume.name(),
                volume.where(),
                volume.ready(),
                volume.readable(),
                volume.writable(),
                volume.modes(),
                volume.topologies(),
                claims);
    }

    private Volume directory(int number) {
        List<Volume.Mode> modes = new ArrayList<>();
        for (String access : HOST_MODES) {
            if (random.nextInt(3) > 0) {
                modes.add(new Volume.Mode(access, "file-system"));
            }
        }
        return new Volume(
                "default",
                hostId(number),
                Volume.Kind.HOST,
                "data",
                "n" + number,
                random.nextInt(5) > 0,
                true,
                true,
                modes,
                List.of(),
                List.of());
    }

    private Volume behindPlugin(String id) {
        String access = random.nextInt(3) == 0 ? "multi-node-multi-writer" : "single-node-writer";
        List<SortedMap<String, String>> topologies = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            TreeMap<String, String> segments = new TreeMap<>();
            segments.put(random.nextInt(3) > 0 ? "zone" : "shelf", (random.nextInt(3) > 0 ? "z" : "s") + i % 2);
            topologies.add(segments);
        }
        return new Volume(
                "default",
                id,
                Volume.Kind.CSI,
                id,
                PLUGIN,
                random.nextInt(8) > 0,
                random.nextInt(8) > 0,
                random.nextInt(8) > 0,
                List.of(new Volume.Mode(access, "file-system")),
                topologies,
                List.of());
    }
}
