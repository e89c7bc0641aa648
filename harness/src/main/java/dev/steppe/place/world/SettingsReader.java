package dev.steppe.place.world;

import dev.steppe.jobspec.ObjectReader;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.config.SchedulerConfig.Preemption;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.volume.Volume;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Reads a region's scheduler configuration, node pools and volumes. */
final class SettingsReader {
    private SettingsReader() {}

    /** Absent fields get their defaults; see {@code engine/docs/reference/scheduler-configuration.md}. */
    static SchedulerConfig config(ObjectReader world) {
        ObjectReader config = world.part("SchedulerConfig");
        ObjectReader preemption = config.part("PreemptionConfig");
        Preemption defaults = SchedulerConfig.DEFAULT.preemption();
        return new SchedulerConfig(
                config.word("SchedulerAlgorithm", Algorithm.class, Algorithm.BINPACK),
                new Preemption(
                        preemption.flag("SystemSchedulerEnabled", defaults.system()),
                        preemption.flag("SysBatchSchedulerEnabled", defaults.sysbatch()),
                        preemption.flag("BatchSchedulerEnabled", defaults.batch()),
                        preemption.flag("ServiceSchedulerEnabled", defaults.service())),
                config.flag("MemoryOversubscriptionEnabled", false),
                config.flag("RejectJobRegistration", false),
                config.flag("PauseEvalBroker", false));
    }

    static List<NodePool> pools(ObjectReader world) {
        List<NodePool> pools = new ArrayList<>();
        for (ObjectReader pool : world.objects("NodePools")) {
            ObjectReader config = pool.part("SchedulerConfiguration");
            boolean saysAlgorithm = !config.text("SchedulerAlgorithm", "").isEmpty();
            pools.add(new NodePool(
                    pool.text("Name", ""),
                    pool.text("Description", ""),
                    saysAlgorithm ? config.word("SchedulerAlgorithm", Algorithm.class, Algorithm.BINPACK) : null,
                    config.has("MemoryOversubscriptionEnabled")
                            ? config.flag("MemoryOversubscriptionEnabled", false)
                            : null));
        }
        return pools;
    }

    /** Host and CSI volumes. A volume without a type is a host volume if it names a node. */
    static List<Volume> volumes(ObjectReader world, WorldIds ids, Collection<Allocation> allocations) {
        Map<String, Allocation> known = new HashMap<>(); // Looked up, never iterated.
        allocations.forEach(allocation -> known.put(ids.text(allocation.id()), allocation));
        List<Volume> volumes = new ArrayList<>();
        for (ObjectReader volume : world.objects("Volumes")) {
            String nodeId = volume.text("NodeID", "");
            Volume.Kind kind =
                    volume.word("Type", Volume.Kind.class, nodeId.isEmpty() ? Volume.Kind.CSI : Volume.Kind.HOST);
            String id = volume.text("ID", "");
            String namespace = volume.text("Namespace", "");
            boolean isSchedulable = volume.flag("Schedulable", true);
            volumes.add(new Volume(
                    namespace.isEmpty() ? "default" : namespace,
                    id,
                    kind,
                    volume.text("Name", id),
                    kind == Volume.Kind.HOST ? nodeId : volume.text("PluginID", ""),
                    isSchedulable && volume.keyword("State", "ready").equals("ready"),
                    volume.flag("ReadSchedulable", isSchedulable),
                    volume.flag("WriteSchedulable", isSchedulable),
                    modes(volume),
                    topologies(volume),
                    claims(volume, ids, known)));
        }
        return volumes;
    }

    private static List<Volume.Mode> modes(ObjectReader volume) {
        List<Volume.Mode> modes = new ArrayList<>();
        for (ObjectReader mode : volume.objects("RequestedCapabilities")) {
            modes.add(new Volume.Mode(mode.keyword("AccessMode", ""), mode.keyword("AttachmentMode", "")));
        }
        String access = volume.keyword("AccessMode", "");
        String attachment = volume.keyword("AttachmentMode", "");
        if (modes.isEmpty() && !(access + attachment).isEmpty()) {
            modes.add(new Volume.Mode(access, attachment));
        }
        return modes;
    }

    private static List<SortedMap<String, String>> topologies(ObjectReader volume) {
        return volume.objects("Topologies").stream()
                .map(topology -> topology.textMap("Segments"))
                .toList();
    }

    /** Claims are either a list, or two objects with allocation ids as field names. */
    private static List<Volume.Claim> claims(ObjectReader volume, WorldIds ids, Map<String, Allocation> known) {
        List<Volume.Claim> claims = new ArrayList<>();
        for (ObjectReader claim : volume.objects("Claims")) {
            String id = claim.text("AllocID", "");
            claims.add(claim(id, claim.keyword("Mode", "read").startsWith("write"), claim, ids, known.get(id)));
        }
        for (String id : volume.part("ReadAllocs").object().fields().keySet()) {
            claims.add(claim(id, false, volume, ids, known.get(id)));
        }
        for (String id : volume.part("WriteAllocs").object().fields().keySet()) {
            claims.add(claim(id, true, volume, ids, known.get(id)));
        }
        return claims;
    }

    private static Volume.Claim claim(
            String id, boolean isWrite, ObjectReader said, WorldIds ids, @Nullable Allocation allocation) {
        if (allocation != null) {
            return new Volume.Claim(
                    allocation.id(), allocation.slot().job(), allocation.slot().group(), isWrite);
        }
        // The allocation is gone, but its claim is held until it is released.
        String jobId = said.text("JobID", "");
        return new Volume.Claim(
                ids.known(id.isEmpty() ? "?" : id),
                JobKey.of(jobId.isEmpty() ? "?" : jobId),
                said.text("TaskGroup", ""),
                isWrite);
    }
}
