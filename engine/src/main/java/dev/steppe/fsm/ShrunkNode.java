package dev.steppe.fsm;

import dev.steppe.capacity.NodeLoad;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Equipment;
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

/**
 * Evicts what no longer fits on a node that has registered with less
 * ({@code engine/docs/operate/nodes.md#a-node-that-shrinks}).
 */
final class ShrunkNode {
    private static final String DESCRIPTION = "its node no longer has room for it";

    private ShrunkNode() {}

    /** The node was {@code before}, and is stored anew. Its registration creates the evaluations. */
    static void evict(EntryTx entry, Node before) {
        StateTx state = entry.state();
        NodeRow row = Objects.requireNonNull(state.node(before.id()));
        if (!state.follows(ApplyRule.SHRUNK_NODES_EVICT) || !mayHaveLess(row.node(), before)) {
            return;
        }
        List<Allocation> live = new ArrayList<>(state.liveAllocationsOn(row.ordinal()));
        live.sort(Comparator.comparingInt(each -> -priorityOf(each, state))); // stable: the oldest first among equals
        NodeLoad kept = new NodeLoad(row.node());
        DeploymentDeltas deltas = new DeploymentDeltas();
        for (Allocation allocation : live) {
            if (kept.take(allocation.resources(), allocation.held()) != null) {
                AllocationEdit victim = AllocationRows.named(entry, allocation.id());
                deltas.health(victim, Allocation.Health.UNKNOWN);
                AllocationRows.evict(entry, victim, null, DESCRIPTION);
            }
        }
        deltas.flush(entry);
    }

    /** An earlier release may have left the node overcommitted, and its mere restart evicts nothing. */
    private static boolean mayHaveLess(Node now, Node before) {
        Equipment has = now.equipment();
        Equipment had = before.equipment();
        return !now.capacity().covers(before.capacity())
                || !now.amounts().covers(before.amounts())
                || has.allocationsMax() != had.allocationsMax()
                || !has.cores().equals(had.cores())
                || !has.devices().equals(had.devices());
    }

    private static int priorityOf(Allocation allocation, StateReads state) {
        JobVersion job = state.job(allocation.slot().job());
        return job == null || job.stopped() ? 0 : job.spec().priority();
    }
}
