package dev.steppe.oracle;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node has the volumes of a group ({@code engine/docs/reference/feasibility.md#host-volumes}). The view only tells
 * rows.
 *
 * @param live what would live in the region
 * @param keepers what still runs on the node though it was stopped
 */
record SlowVolumes(
        StateView view, JobKey job, TaskGroup group, int ordinal, List<Allocation> live, List<Allocation> keepers) {
    private static final String MANY_WRITERS = "multi-node-multi-writer";

    /** The first reason why not, host volumes first; null if it has all. */
    @Nullable
    String refusal(Node node) {
        List<VolumeAsk> asks = group.needs().volumes();
        if (!asks.stream().filter(ask -> ask.kind() == VolumeAsk.Kind.HOST).allMatch(ask -> isPublished(node, ask))) {
            return "missing compatible host volumes";
        }
        return asks.stream()
                .filter(ask -> ask.kind() == VolumeAsk.Kind.CSI)
                .map(ask -> attach(node, ask))
                .filter(reason -> reason != null)
                .findFirst()
                .orElse(null);
    }

    private boolean isPublished(Node node, VolumeAsk ask) {
        Equipment.HostVolume there = node.equipment().volumes().get(ask.source());
        if (there == null) {
            return false;
        }
        if (there.volumeId().isEmpty()) {
            return !ask.sticky() && (ask.readOnly() || !there.readOnly());
        }
        Volume volume = view.volume(job.namespace(), there.volumeId());
        String mode = ask.readOnly() ? "single-node-reader-only" : "single-node-writer";
        String access = ask.accessMode().isEmpty() ? mode : ask.accessMode();
        boolean isContrary = access.equals(ask.readOnly() ? "single-node-writer" : "single-node-reader-only");
        if (volume == null
                || !volume.ready()
                || isContrary
                || volume.modes().stream().noneMatch(one -> one.access().equals(access))) {
            return false;
        }
        if (access.equals("single-node-single-writer") && !ask.readOnly() && isWritten(node, ask.source())) {
            return false;
        }
        Set<String> left = ask.sticky() ? leftBehind(ask.source()) : Set.of();
        return left.isEmpty() || left.contains(volume.id());
    }

    private boolean isWritten(Node node, String source) {
        return Stream.concat(live.stream().filter(one -> one.nodeId().equals(node.id())), keepers.stream())
                .map(this::asksOf)
                .anyMatch(asks -> asks == null
                        || asks.stream()
                                .anyMatch(ask -> ask.kind() == VolumeAsk.Kind.HOST
                                        && ask.source().equals(source)
                                        && !ask.readOnly()));
    }

    /** Volumes that the group has claimed, and uses no more. */
    private Set<String> leftBehind(String source) {
        Set<String> left = new HashSet<>();
        for (Volume volume : view.volumes()) {
            for (Volume.Claim claim : volume.claims()) {
                boolean isOurs = claim.job().equals(job) && claim.group().equals(group.name());
                if (isOurs && volume.name().equals(source) && view.allocation(claim.allocation()) != null) {
                    left.add(volume.id());
                }
            }
        }
        for (Allocation one : live) {
            boolean isSibling =
                    one.slot().job().equals(job) && one.slot().group().equals(group.name());
            var row = isSibling ? view.node(one.nodeId()) : null;
            Equipment.HostVolume used =
                    row == null ? null : row.node().equipment().volumes().get(source);
            if (used != null) {
                left.remove(used.volumeId());
            }
        }
        return left;
    }

    private @Nullable List<VolumeAsk> asksOf(Allocation one) {
        JobVersion version = view.jobVersion(
                one.slot().job(), one.origin().jobCreateIndex(), one.origin().jobVersion());
        TaskGroup theirs = version == null
                ? null
                : version.spec().group(one.slot().group()).orElse(null);
        return theirs == null ? null : theirs.needs().volumes();
    }

    private @Nullable String attach(Node node, VolumeAsk ask) {
        String id = idOf(ask, ordinal);
        Volume volume = view.volume(job.namespace(), id);
        if (volume == null || volume.kind() != Volume.Kind.CSI) {
            return "CSI volume " + id + " not found";
        }
        Equipment.Plugin plugin = node.equipment().plugins().get(volume.where());
        if (plugin == null) {
            return "CSI plugin " + volume.where() + " is missing";
        }
        if (!plugin.healthy()) {
            return "CSI plugin " + volume.where() + " is unhealthy";
        }
        if (plugin.volumesMax() > 0 && attachedTo(node, volume.where()).size() >= plugin.volumesMax()) {
            return "CSI plugin " + volume.where() + " has its most volumes, " + plugin.volumesMax();
        }
        boolean isNear = volume.topologies().stream()
                .anyMatch(place -> place.entrySet().stream()
                        .allMatch(one -> one.getValue().equals(plugin.topology().get(one.getKey()))));
        if (!volume.topologies().isEmpty() && !isNear) {
            return "CSI volume " + id + " cannot be reached from the node's topology";
        }
        if (ask.readOnly()) {
            return volume.ready() && volume.readable() ? null : "CSI volume " + id + " takes no more readers";
        }
        return volume.ready() && volume.writable()
                ? writer(volume, ask)
                : "CSI volume " + id + " takes no more writers";
    }

    private @Nullable String writer(Volume volume, VolumeAsk ask) {
        boolean isForMany = ask.accessMode().isEmpty()
                ? volume.modes().get(0).access().equals(MANY_WRITERS)
                : ask.accessMode().equals(MANY_WRITERS);
        return volume.claims().stream()
                .filter(claim -> !isForMany && claim.write() && !claim.job().equals(job))
                .map(claim -> "CSI volume " + volume.id() + " is written by job " + claim.job())
                .findFirst()
                .orElse(null);
    }

    private Set<String> attachedTo(Node node, String plugin) {
        Set<String> attached = new HashSet<>();
        for (Allocation one : live) {
            List<VolumeAsk> asks = one.nodeId().equals(node.id()) ? asksOf(one) : List.of();
            for (VolumeAsk ask : asks == null ? new ArrayList<VolumeAsk>() : asks) {
                Volume volume = view.volume(
                        one.slot().job().namespace(), idOf(ask, one.slot().ordinal()));
                boolean isAttached = ask.kind() == VolumeAsk.Kind.CSI
                        && volume != null
                        && volume.where().equals(plugin);
                if (isAttached) {
                    attached.add(volume.id());
                }
            }
        }
        return attached;
    }

    private static String idOf(VolumeAsk ask, int number) {
        return ask.perAllocation() ? ask.source() + "[" + number + "]" : ask.source();
    }
}
