package dev.steppe.feasible;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Equipment.Plugin;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.volume.Volume;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Feasibility of CSI volumes ({@code engine/docs/reference/feasibility.md#csi-volumes}). Each failure has its own
 * reason.
 */
final class CsiVolumes {
    private static final String MULTI_WRITER = "multi-node-multi-writer";

    private final JobKey job;
    private final VolumeContext context;
    /** Volumes claimed by live allocations, by node. */
    private @Nullable Map<String, List<Use>> claimed;

    /** A volume and the allocation that uses it. */
    private record Use(AllocationId by, Volume volume) {}

    CsiVolumes(JobKey job, VolumeContext context) {
        this.job = job;
        this.context = context;
    }

    boolean exists(String source) {
        return context.find(Volume.Kind.CSI, job.namespace(), source) != null;
    }

    /** Why the volume cannot be used on the node, or null. */
    @Nullable
    CodedReason refusal(NodeRow node, VolumeAsk request, String source) {
        Volume volume = context.find(Volume.Kind.CSI, job.namespace(), source);
        if (volume == null) {
            return ReasonCode.CSI_VOLUME_UNKNOWN.with(source);
        }
        Plugin plugin = node.node().equipment().plugins().get(volume.where());
        if (plugin == null) {
            return ReasonCode.CSI_PLUGIN_MISSING.with(volume.where());
        }
        if (!plugin.healthy()) {
            return ReasonCode.CSI_PLUGIN_UNHEALTHY.with(volume.where());
        }
        if (plugin.volumesMax() > 0 && volumesOn(node, volume.where()) >= plugin.volumesMax()) {
            return ReasonCode.CSI_PLUGIN_FULL.with(volume.where(), plugin.volumesMax());
        }
        if (!isReachable(volume, plugin)) {
            return ReasonCode.CSI_VOLUME_UNREACHABLE.with(source);
        }
        return request.readOnly() ? ofReader(volume, source) : ofWriter(volume, request, source);
    }

    private static boolean isReachable(Volume volume, Plugin plugin) {
        return volume.topologies().isEmpty()
                || volume.topologies().stream().anyMatch(segments -> isPartOf(segments, plugin.topology()));
    }

    private static boolean isPartOf(SortedMap<String, String> segments, SortedMap<String, String> topology) {
        return topology.entrySet().containsAll(segments.entrySet());
    }

    private static @Nullable CodedReason ofReader(Volume volume, String source) {
        return volume.ready() && volume.readable() ? null : ReasonCode.CSI_READERS_USED_UP.with(source);
    }

    private @Nullable CodedReason ofWriter(Volume volume, VolumeAsk request, String source) {
        if (!volume.ready() || !volume.writable()) {
            return ReasonCode.CSI_WRITERS_USED_UP.with(source);
        }
        if (isShared(volume, request)) {
            return null;
        }
        for (Volume.Claim claim : volume.claims()) {
            if (claim.write() && context.proposal().view().allocation(claim.allocation()) == null) {
                return ReasonCode.CSI_CLAIM_STALE.with(source);
            }
            if (claim.write() && !claim.job().equals(job)) {
                return ReasonCode.CSI_OTHER_WRITER.with(source, claim.job());
            }
        }
        return null;
    }

    /**
     * Whether several allocations may write the volume. The requested access mode decides, or the modes of the volume
     * if none is requested.
     */
    static boolean isShared(Volume volume, VolumeAsk request) {
        if (!request.accessMode().isEmpty()) {
            return request.accessMode().equals(MULTI_WRITER);
        }
        return !volume.modes().isEmpty()
                && volume.modes().stream().allMatch(mode -> mode.access().equals(MULTI_WRITER));
    }

    /** Number of the plugin's volumes that would be in use on the node. */
    private int volumesOn(NodeRow node, String plugin) {
        Set<String> there = new TreeSet<>();
        for (Use use : claimed().getOrDefault(node.node().id(), List.of())) {
            if (!context.proposal().isStopped(use.by())) {
                addIfOf(plugin, use.volume(), there);
            }
        }
        for (Allocation allocation : context.proposal().liveOn(node.ordinal())) {
            List<VolumeAsk> requests = context.requestsOf(allocation);
            for (VolumeAsk request : requests == null ? List.<VolumeAsk>of() : requests) {
                String source = request.sourceOf(allocation.slot().ordinal());
                addIfOf(
                        plugin,
                        context.find(Volume.Kind.CSI, allocation.slot().job().namespace(), source),
                        there);
            }
        }
        return there.size();
    }

    private static void addIfOf(String plugin, @Nullable Volume volume, Set<String> there) {
        if (volume != null && volume.where().equals(plugin)) {
            there.add(volume.namespace() + "/" + volume.id());
        }
    }

    private Map<String, List<Use>> claimed() {
        Map<String, List<Use>> known = claimed;
        if (known != null) {
            return known;
        }
        Map<String, List<Use>> byNode = new HashMap<>(); // look-up only, never iterated
        for (Volume volume : context.volumes()) {
            for (Volume.Claim claim : volume.claims()) {
                Allocation by = context.proposal().view().allocation(claim.allocation());
                if (volume.kind() == Volume.Kind.CSI && by != null && !by.isTerminal()) {
                    byNode.computeIfAbsent(by.nodeId(), _ -> new ArrayList<>()).add(new Use(by.id(), volume));
                }
            }
        }
        claimed = byNode;
        return byNode;
    }
}
