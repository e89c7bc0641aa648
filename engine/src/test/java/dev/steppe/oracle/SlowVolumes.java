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
 * Whether a node has the volumes of a group ({@code engine/docs/reference/feasibility.md#host-volumes}). The view only
 * tells rows.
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
        List<VolumeAsk> requests = group.needs().volumes();
        if (!requests.stream()
                .filter(request -> request.kind() == VolumeAsk.Kind.HOST)
                .allMatch(request -> isPublished(node, request))) {
            return "missing compatible host volumes";
        }
        return requests.stream()
                .filter(request -> request.kind() == VolumeAsk.Kind.CSI)
                .map(request -> attach(node, request))
                .filter(reason -> reason != null)
                .findFirst()
                .orElse(null);
    }

    private boolean isPublished(Node node, VolumeAsk request) {
        Equipment.HostVolume there = node.equipment().volumes().get(request.source());
        if (there == null) {
            return false;
        }
        if (there.volumeId().isEmpty()) {
            return !request.sticky() && (request.readOnly() || !there.readOnly());
        }
        Volume volume = view.volume(job.namespace(), there.volumeId());
        String mode = request.readOnly() ? "single-node-reader-only" : "single-node-writer";
        String access = request.accessMode().isEmpty() ? mode : request.accessMode();
        boolean isContrary = access.equals(request.readOnly() ? "single-node-writer" : "single-node-reader-only");
        if (volume == null
                || !volume.ready()
                || isContrary
                || volume.modes().stream()
                        .noneMatch(candidate -> candidate.access().equals(access))) {
            return false;
        }
        if (access.equals("single-node-single-writer") && !request.readOnly() && isWritten(node, request.source())) {
            return false;
        }
        Set<String> left = request.sticky() ? leftBehind(request.source()) : Set.of();
        return left.isEmpty() || left.contains(volume.id());
    }

    private boolean isWritten(Node node, String source) {
        return Stream.concat(
                        live.stream().filter(allocation -> allocation.nodeId().equals(node.id())), keepers.stream())
                .map(this::requestsOf)
                .anyMatch(requests -> requests == null
                        || requests.stream()
                                .anyMatch(request -> request.kind() == VolumeAsk.Kind.HOST
                                        && request.source().equals(source)
                                        && !request.readOnly()));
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
        for (Allocation allocation : live) {
            boolean isSibling = allocation.slot().job().equals(job)
                    && allocation.slot().group().equals(group.name());
            var row = isSibling ? view.node(allocation.nodeId()) : null;
            Equipment.HostVolume used =
                    row == null ? null : row.node().equipment().volumes().get(source);
            if (used != null) {
                left.remove(used.volumeId());
            }
        }
        return left;
    }

    private @Nullable List<VolumeAsk> requestsOf(Allocation allocation) {
        JobVersion version = view.jobVersion(
                allocation.slot().job(),
                allocation.origin().jobCreateIndex(),
                allocation.origin().jobVersion());
        TaskGroup theirs = version == null
                ? null
                : version.spec().group(allocation.slot().group()).orElse(null);
        return theirs == null ? null : theirs.needs().volumes();
    }

    private @Nullable String attach(Node node, VolumeAsk request) {
        String id = idOf(request, ordinal);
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
                        .allMatch(entry ->
                                entry.getValue().equals(plugin.topology().get(entry.getKey()))));
        if (!volume.topologies().isEmpty() && !isNear) {
            return "CSI volume " + id + " cannot be reached from the node's topology";
        }
        if (request.readOnly()) {
            return volume.ready() && volume.readable() ? null : "CSI volume " + id + " takes no more readers";
        }
        return volume.ready() && volume.writable()
                ? writer(volume, request)
                : "CSI volume " + id + " takes no more writers";
    }

    private @Nullable String writer(Volume volume, VolumeAsk request) {
        boolean isForMany = request.accessMode().isEmpty()
                ? volume.modes().get(0).access().equals(MANY_WRITERS)
                : request.accessMode().equals(MANY_WRITERS);
        return volume.claims().stream()
                .filter(claim -> !isForMany && claim.write() && !claim.job().equals(job))
                .map(claim -> "CSI volume " + volume.id() + " is written by job " + claim.job())
                .findFirst()
                .orElse(null);
    }

    private Set<String> attachedTo(Node node, String plugin) {
        Set<String> attached = new HashSet<>();
        for (Allocation allocation : live) {
            List<VolumeAsk> requests = allocation.nodeId().equals(node.id()) ? requestsOf(allocation) : List.of();
            for (VolumeAsk request : requests == null ? new ArrayList<VolumeAsk>() : requests) {
                Volume volume = view.volume(
                        allocation.slot().job().namespace(),
                        idOf(request, allocation.slot().ordinal()));
                boolean isAttached = request.kind() == VolumeAsk.Kind.CSI
                        && volume != null
                        && volume.where().equals(plugin);
                if (isAttached) {
                    attached.add(volume.id());
                }
            }
        }
        return attached;
    }

    private static String idOf(VolumeAsk request, int number) {
        return request.perAllocation() ? request.source() + "[" + number + "]" : request.source();
    }
}
