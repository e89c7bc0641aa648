package dev.steppe.fsm;

import dev.steppe.command.DecisionFields.LostParts;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.AllocationEdit;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Evicts the allocations that no longer fit on a node that has registered with less capacity
 * ({@code engine/docs/operate/nodes.md#a-node-that-shrinks}).
 */
final class ShrunkNode {
    private ShrunkNode() {}

    /**
     * Evicts from a node that was {@code before} and has just been stored anew. Its registration creates the
     * evaluations.
     *
     * @param decided what the leader has found lost; null if nothing
     */
    static void evict(EntryTx entry, Node before, @Nullable LostParts decided) {
        StateTx state = entry.state();
        NodeRow row = Objects.requireNonNull(state.node(before.id()));
        NodeLoss loss =
                state.follows(ApplyRule.SHRUNK_NODES_EVICT) ? NodeLoss.of(before, row.node(), decided, state) : null;
        if (loss == null) {
            return;
        }
        DeploymentDeltas deltas = new DeploymentDeltas();
        for (Allocation allocation : byImportance(row, state)) {
            if (!loss.keeps(allocation)) {
                AllocationEdit victim = AllocationRows.named(entry, allocation.id());
                deltas.health(victim, Allocation.Health.UNKNOWN);
                AllocationRows.evict(entry, victim, null);
            }
        }
        deltas.flush(entry);
    }

    /** The live allocations of the node by priority, and the oldest first among equals. */
    static List<Allocation> byImportance(NodeRow row, StateReads state) {
        List<Allocation> live = new ArrayList<>(state.liveAllocationsOn(row.ordinal()));
        live.sort(Comparator.comparingInt(each -> -priorityOf(each, state)));
        return live;
    }

    private static int priorityOf(Allocation allocation, StateReads state) {
        JobVersion job = state.job(allocation.slot().job());
        return job == null || job.stopped() ? 0 : job.spec().priority();
    }
}
