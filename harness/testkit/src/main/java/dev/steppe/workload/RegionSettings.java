package dev.steppe.workload;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.node.Node;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.volume.Volume;
import dev.steppe.workload.Workload.Feature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/** What the operators of a {@link Workload} have configured. */
final class RegionSettings {
    /** The namespace of each tenth of the jobs. */
    static final List<String> NAMESPACE_BY_TENTH =
            List.of("default", "default", "default", "default", "shop", "shop", "shop", "data", "data", "research");

    /** In each namespace. */
    static final List<String> CSI_VOLUMES = List.of("files-0", "files-1", "files-2", "files-3");

    static final Volume.Mode SHARED = new Volume.Mode("multi-node-multi-writer", "file-system");

    private static final int QUOTA_PERCENT = 35;

    private RegionSettings() {}

    static List<Command> commands(Set<Feature> features, List<Node> nodes) {
        List<Command> commands = new ArrayList<>();
        if (features.contains(Feature.PREEMPTION)) {
            SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
            commands.add(new Command.SetSchedulerConfig(
                    new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
        }
        if (features.contains(Feature.RESERVATIONS)) {
            ReservationConfig timed = ReservationConfig.after(Duration.ofMinutes(1));
            commands.add(write(QueueSettings.OF_REGION.put("", timed, Command.ANY_INDEX)));
        }
        if (features.contains(Feature.POOLS)) {
            commands.add(new Command.PutNodePool(
                    new NodePool(NodeDraw.BATCH_POOL, "", SchedulerConfig.Algorithm.SPREAD, null)));
            commands.add(new Command.PutNodePool(NodePool.of(NodeDraw.GPU_POOL)));
        }
        List<String> namespaces = features.contains(Feature.NAMESPACES)
                ? NAMESPACE_BY_TENTH.stream().distinct().toList()
                : List.of(Namespace.DEFAULT);
        for (String namespace : namespaces.subList(1, namespaces.size())) {
            commands.add(write(Namespace.TABLE.put(namespace, Namespace.UNRESTRICTED, Command.ANY_INDEX)));
        }
        if (features.contains(Feature.WEIGHTS)) {
            commands.add(write(QueueSettings.WEIGHTS.put("shop", 4, Command.ANY_INDEX)));
            commands.add(write(QueueSettings.WEIGHTS.put("data", 2, Command.ANY_INDEX)));
        }
        if (features.contains(Feature.QUOTAS)) {
            commands.addAll(quotas(nodes));
        }
        if (features.contains(Feature.LIMITS)) {
            commands.add(RegionLimits.put(Workload.LICENCES, nodes.size()));
        }
        if (features.contains(Feature.CSI_VOLUMES)) {
            namespaces.forEach(namespace -> CSI_VOLUMES.forEach(id -> commands.add(volume(namespace, id))));
        }
        return List.copyOf(commands);
    }

    /** One namespace has a quota of its own, and two share another. */
    private static List<Command> quotas(List<Node> nodes) {
        QuotaLimit limit = QuotaLimit.of(
                limit(nodes, node -> node.capacity().cpuMhz()),
                limit(nodes, node -> node.capacity().memoryMb()));
        int gpuCount = limit(
                nodes,
                node -> node.equipment().devices().stream()
                        .mapToLong(gpus -> gpus.instances().size())
                        .sum());
        Quota withGpus = Quota.of(gpuCount == 0 ? limit : limit.withDevices("gpu", gpuCount));
        return List.of(
                write(Quota.TABLE.put("shop", Quota.of(limit), Command.ANY_INDEX)),
                write(Quota.TABLE.put("analytics", withGpus, Command.ANY_INDEX)),
                write(Quota.ASSIGNMENTS.put("shop", "shop", Command.ANY_INDEX)),
                write(Quota.ASSIGNMENTS.put("data", "analytics", Command.ANY_INDEX)),
                write(Quota.ASSIGNMENTS.put("research", "analytics", Command.ANY_INDEX)));
    }

    /** Rounded up; unlimited if the fleet has more than a quota can state. */
    private static int limit(List<Node> nodes, ToLongFunction<Node> amount) {
        long share = (nodes.stream().mapToLong(amount).sum() * QUOTA_PERCENT + 99) / 100;
        return share > Integer.MAX_VALUE ? QuotaLimit.UNLIMITED : (int) share;
    }

    private static Command volume(String namespace, String id) {
        return new Command.PutVolume(new Volume(
                namespace,
                id,
                Volume.Kind.CSI,
                id,
                NodeDraw.CSI_PLUGIN,
                true,
                true,
                true,
                List.of(SHARED),
                List.of(),
                List.of()));
    }

    private static Command write(Write row) {
        return new Command.WriteKeyValues(List.of(row));
    }
}
