package dev.steppe.feasible;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Equipment.HostVolume;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.volume.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Feasibility of host volumes, static and registered ones ({@code engine/docs/reference/feasibility.md#host-volumes}).
 */
final class HostVolumes {

    private static final String READER = "single-node-reader-only";
    private static final String WRITER = "single-node-writer";
    private static final String SINGLE_WRITER = "single-node-single-writer";
    private static final String FILE_SYSTEM = "file-system";

    private final JobKey job;
    private final String group;
    private final VolumeContext context;

    HostVolumes(JobKey job, String group, VolumeContext context) {
        this.job = job;
        this.group = group;
        this.context = context;
    }

    /**
     * Whether the node has a suitable volume for the request.
     *
     * @param source name of the requested volume, see {@link VolumeAsk#sourceOf}
     * @param reserved result of {@link #reserved}
     */
    boolean areOn(NodeRow node, VolumeAsk request, String source, Set<String> reserved) {
        HostVolume published = node.node().equipment().volumes().get(source);
        if (published == null) {
            return false;
        }
        if (published.volumeId().isEmpty()) {
            return !request.sticky() && (request.readOnly() || !published.readOnly());
        }
        Volume volume = context.find(Volume.Kind.HOST, job.namespace(), published.volumeId());
        return volume != null
                && volume.ready()
                && isCapable(volume, request)
                && (!isSingleWriter(request) || request.readOnly() || !hasWriter(node, source))
                && (reserved.isEmpty() || reserved.contains(volume.id()));
    }

    private static boolean isCapable(Volume volume, VolumeAsk request) {
        String access = accessOf(request);
        boolean fits = switch (access) {
            case READER, "single-node-reader" -> request.readOnly();
            case WRITER -> !request.readOnly();
            default -> true;
        };
        String attachment = request.attachmentMode().isEmpty() ? FILE_SYSTEM : request.attachmentMode();
        return fits
                && volume.modes().stream()
                        .anyMatch(mode -> isSame(mode.access(), access)
                                && (mode.attachment().isEmpty() ? FILE_SYSTEM : mode.attachment()).equals(attachment));
    }

    private static String accessOf(VolumeAsk request) {
        if (!request.accessMode().isEmpty()) {
            return request.accessMode();
        }
        return request.readOnly() ? READER : WRITER;
    }

    /** Whether two access modes are the same. The reader mode exists with and without the suffix {@code -only}. */
    private static boolean isSame(String left, String right) {
        return left.equals(right) || (left.startsWith("single-node-reader") && right.startsWith("single-node-reader"));
    }

    /**
     * Whether an allocation that would be live on the node, or is shutting down there, may write the volume;
     * allocations of unknown versions may.
     */
    private boolean hasWriter(NodeRow node, String source) {
        List<Allocation> present = new ArrayList<>(context.proposal().liveOn(node.ordinal()));
        present.addAll(context.proposal().shuttingDownOn(node.ordinal()));
        for (Allocation there : present) {
            if (mayWrite(there, source, context.requestsOf(there))) {
                return true;
            }
        }
        return false;
    }

    /** Whether nobody else may write the volume that the request gets. */
    static boolean isSingleWriter(VolumeAsk request) {
        return accessOf(request).equals(SINGLE_WRITER);
    }

    /** Whether an allocation may write the volume; {@code requests} are those of its group, null if unknown. */
    static boolean mayWrite(Allocation by, String source, @Nullable List<VolumeAsk> requests) {
        return requests == null || requests.stream().anyMatch(request -> isWriting(request, by, source));
    }

    private static boolean isWriting(VolumeAsk request, Allocation by, String source) {
        return request.kind() == VolumeAsk.Kind.HOST
                && !request.readOnly()
                && request.sourceOf(by.slot().ordinal()).equals(source);
    }

    /**
     * Ids of the volumes that the group has claimed and none of its allocations uses: the next sticky request must use
     * one of them. Empty = any volume.
     */
    Set<String> reserved(String source) {
        Set<String> reserved = new TreeSet<>();
        for (Volume volume : context.volumes()) {
            boolean isClaimed = volume.kind() == Volume.Kind.HOST
                    && volume.namespace().equals(job.namespace())
                    && volume.name().equals(source)
                    && volume.claims().stream().anyMatch(this::isOurs);
            if (isClaimed && !isInUse(volume, source)) {
                reserved.add(volume.id());
            }
        }
        return reserved;
    }

    private boolean isOurs(Volume.Claim claim) {
        return claim.job().equals(job)
                && claim.group().equals(group)
                && context.proposal().view().allocation(claim.allocation()) != null;
    }

    private boolean isInUse(Volume volume, String source) {
        for (Allocation sibling : context.proposal().liveOf(job)) {
            NodeRow node = context.proposal().view().node(sibling.nodeId());
            HostVolume there =
                    node == null ? null : node.node().equipment().volumes().get(source);
            if (sibling.slot().group().equals(group)
                    && there != null
                    && there.volumeId().equals(volume.id())) {
                return true;
            }
        }
        return false;
    }
}
