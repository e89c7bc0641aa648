package dev.steppe.feasible;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.VerifyView;
import dev.steppe.state.proposal.ProposedRows;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the {@link NeighbourCheck}s for one group. Immutable. */
record NeighbourRules(List<NeighbourCheck> checks, Job job, TaskGroup group) {
    /** The first reason against the node under {@code rows}; null if there is none. */
    @Nullable
    CodedReason refusal(NodeRow node, ProposedRows rows) {
        List<Assignment> neighbours = rows.liveOn(node.ordinal()).stream()
                .flatMap(live -> described(live, rows.view()))
                .toList();
        for (NeighbourCheck check : checks) {
            try {
                String reason = check.refusal(node.node(), job, group, neighbours);
                if (reason != null) {
                    return CodedReason.ofText(reason);
                }
            } catch (RuntimeException e) {
                return ReasonCode.CHECK_THREW.with(check.getClass().getName(), e);
            }
        }
        return null;
    }

    /**
     * The allocation as an {@link Assignment}; nothing if its job was purged, since it is about to be stopped. The job
     * of a dry run is not stored, and is taken from this record.
     */
    private Stream<Assignment> described(Allocation live, VerifyView view) {
        Allocation.Slot slot = live.slot();
        JobVersion version = view.jobVersion(
                slot.job(), live.origin().jobCreateIndex(), live.origin().jobVersion());
        version = version == null && !slot.job().equals(job.key()) ? view.job(slot.job()) : version;
        Job spec = version == null ? job : version.spec();
        return spec.key().equals(slot.job()) && spec.group(slot.group()).isPresent()
                ? Stream.of(Assignment.of(spec, slot.group(), slot.ordinal(), live.nodeId())
                        .withHeld(live.held()))
                : Stream.empty();
    }
}
