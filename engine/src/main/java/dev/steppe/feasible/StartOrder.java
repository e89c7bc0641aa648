package dev.steppe.feasible;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which allocations must have ended before a new one may start, because they are shutting down and hold a port, core,
 * device or volume that it takes over ({@code engine/docs/reference/capacity.md#allocations-that-are-shutting-down}).
 */
public final class StartOrder {
    private StartOrder() {}

    /**
     * The allocations, ordered by id, that {@code row} waits for; empty if it may start now, or its client has reported
     * it already.
     */
    public static List<AllocationId> before(Allocation row, VerifyView view) {
        NodeRow node = row.isTerminal() || row.isReported() ? null : view.node(row.nodeId());
        if (node == null) {
            return List.of();
        }
        AllocationCursor shuttingDown = view.shuttingDownCursorOn(node.ordinal());
        if (shuttingDown.count() == 0 && view.volumes().isEmpty()) {
            return List.of();
        }
        TreeSet<AllocationId> before = new TreeSet<>();
        while (!row.held().isNone() && shuttingDown.next()) {
            if (row.held().excludes(shuttingDown.held())) {
                before.add(shuttingDown.id());
            }
        }
        List<VolumeAsk> requests = VolumeContext.requestsOf(row, view);
        for (VolumeAsk request : requests == null ? List.<VolumeAsk>of() : requests) {
            if (!request.readOnly()) {
                String source = request.sourceOf(row.slot().ordinal());
                if (request.kind() == VolumeAsk.Kind.CSI) {
                    addWriters(row, request, source, view, before);
                } else if (HostVolumes.isSingleWriter(request)) {
                    view.shuttingDownOn(node.ordinal()).stream()
                            .filter(allocation -> HostVolumes.mayWrite(
                                    allocation, source, VolumeContext.requestsOf(allocation, view)))
                            .forEach(allocation -> before.add(allocation.id()));
                }
            }
        }
        return List.copyOf(before);
    }

    /** Adds those that still write a CSI volume, on whatever node, unless several may write it. */
    private static void addWriters(
            Allocation row, VolumeAsk request, String source, VerifyView view, Set<AllocationId> before) {
        String namespace = row.slot().job().namespace();
        for (Volume volume : view.volumes()) {
            boolean isRequested = volume.kind() == Volume.Kind.CSI
                    && volume.id().equals(source)
                    && volume.namespace().equals(namespace);
            if (!isRequested || CsiVolumes.isShared(volume, request)) {
                continue;
            }
            for (Volume.Claim claim : volume.claims()) {
                Allocation writer = claim.write() ? view.allocation(claim.allocation()) : null;
                if (writer != null && writer.isShuttingDown() && view.follows(ApplyRule.HELD_UNTIL_ENDED)) {
                    before.add(writer.id());
                }
            }
        }
    }
}
