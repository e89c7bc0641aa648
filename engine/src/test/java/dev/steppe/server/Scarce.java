package dev.steppe.server;

import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.quota.QuotaLimit;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The kinds of things that jobs compete for. A region has four units of one kind, and plenty of the others. */
enum Scarce {
    CPU,
    MEMORY,
    DEVICE,
    AMOUNT,
    QUOTA,
    QUOTA_DEVICE,
    QUOTA_AMOUNT,
    LIMIT;

    /** Registers the nodes, which have equal parts of the units. */
    void provide(ManualEngine manual, String... nodeIds) {
        int each = 4 / nodeIds.length;
        for (String id : nodeIds) {
            Resources capacity =
                    new Resources(this == CPU ? 100 * each : 8_000, this == MEMORY ? 100 * each : 8_000, 100_000);
            manual.register(Node.of(id, "dc1", capacity).toBuilder()
                    .equipment(withGpus(this == DEVICE ? each : this == QUOTA_DEVICE ? 8 : 0))
                    .build()
                    .withAmount("mbit", this == AMOUNT ? each : 100));
        }
        switch (this) {
            case LIMIT -> manual.must(manual.engine.putLimit("nuke", 4));
            case QUOTA -> assign(manual, QuotaLimit.of(400, 0));
            case QUOTA_DEVICE -> assign(manual, QuotaLimit.NONE.withDevices("gpu", 4));
            case QUOTA_AMOUNT -> assign(manual, QuotaLimit.NONE.withAmount("mbit", 4));
            default -> {}
        }
    }

    private static Equipment withGpus(int count) {
        List<DeviceGroup.Instance> gpus = IntStream.range(0, count)
                .mapToObj(i -> new DeviceGroup.Instance("gpu" + i, true))
                .toList();
        DeviceGroup group = new DeviceGroup("acme", "gpu", "g1", gpus, new TreeMap<>());
        return Equipment.PLAIN.toBuilder()
                .devices(count == 0 ? List.of() : List.of(group))
                .build();
    }

    private static void assign(ManualEngine manual, QuotaLimit limit) {
        manual.must(manual.engine.putQuota("q", limit));
        manual.must(manual.engine.assignQuota("default", "q"));
    }

    Task needing(int units) {
        return switch (this) {
            case CPU, QUOTA -> Task.of("run", "exec", 100 * units, 100);
            case MEMORY -> Task.of("run", "exec", 100, 100 * units);
            case DEVICE, QUOTA_DEVICE -> {
                DeviceAsk gpus = new DeviceAsk("gpu", units, 0, List.of(), List.of());
                yield ManualEngine.task()
                        .with(
                                new TaskNeeds(0, 0, 0, List.of(gpus)),
                                ManualEngine.task().life());
            }
            case AMOUNT, QUOTA_AMOUNT -> ManualEngine.task().withAmount("mbit", units);
            case LIMIT -> ManualEngine.task().withLimit("nuke", units);
        };
    }
}
