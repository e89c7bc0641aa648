package dev.steppe.feasible;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.volume.Volume;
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
        List<Allocation> shuttingDown = view.shuttingDownOn(node.ordinal());
        if (shuttingDown.isEmpty() && view.volumes().isEmpty()) {
            return List.of();
        }
        TreeSet<AllocationId> before = new TreeSet<>();
        for (Allocation one : shuttingDown) {
            if (row.held().excludes(one.held())) {
                before.add(one.id());
            }
        }
        List<VolumeAsk> asks = VolumeContext.asksOf(row, view);
        for (VolumeAsk ask : asks == null ? List.<VolumeAsk>of() : asks) {
            if (!ask.readOnly()) {
                String source = ask.sourceOf(row.slot().ordinal());
                if (ask.kind() == VolumeAsk.Kind.CSI) {
                    addWriters(row, ask, source, view, before);
                } else if (HostVolumes.isSingleWriter(ask)) {
                    shuttingDown.stream()
                            .filter(one -> HostVolumes.mayWrite(one, source, VolumeContext.asksOf(one, view)))
                            .forEach(one -> before.add(one.id()));
                }
            }
        }
        return List.copyOf(before);
    }

    /** Adds those that still write a CSI volume, on whatever node, unless several may write it. */
    private static void addWriters(
            Allocation row, VolumeAsk ask, String source, VerifyView view, Set<AllocationId> before) {
        String namespace = row.slot().job().namespace();
        for (Volume volume : view.volumes()) {
            boolean isAsked = volume.kind() == Volume.Kind.CSI
                    && volume.id().equals(source)
                    && volume.namespace().equals(namespace);
            if (!isAsked || CsiVolumes.isShared(volume, ask)) {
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
