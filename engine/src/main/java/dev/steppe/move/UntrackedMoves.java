package dev.steppe.move;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.BitSet;
import java.util.Objects;

/** Begins and skips moves below apply level 4, where a move is a mark to migrate with a preferred node. */
public final class UntrackedMoves {
    private static final History.Transition MIGRATE = new History.Transition(true, false, false, false);

    private UntrackedMoves() {}

    static void change(ApplyTx entry, ChangeMoves.Step step, ChangeMoves.Change change) {
        StateReads state = entry.state();
        StoredMove move = StoredMove.untrackedOf(state, change.id());
        if (move == null || !move.isWaiting(state.cursorAt(change.id()))) {
            return;
        }
        Allocation row = Objects.requireNonNull(state.allocation(change.id()));
        if (step == ChangeMoves.Step.SKIP) {
            MoveCommands.put(entry, row.id(), StoredMove.untracked(move.position(), move.toNodeId(), change.reason()));
        } else if (step == ChangeMoves.Step.BEGIN
                && move.toNodeId().equals(change.toNodeId())
                && canSpare(state, row)) {
            begin(entry, row);
        }
    }

    static void begin(ApplyTx entry, Allocation row) {
        entry.request(row.id(), MIGRATE);
        entry.createEvaluation(
                Objects.requireNonNull(entry.state().job(row.slot().job())), Evaluation.Trigger.ALLOC_STOP, 0, 0);
    }

    /**
     * Whether enough other allocations of its group are healthy and stay. Deployments and drains have their own counts,
     * so a job that is in a deployment or a drain can spare no allocation.
     */
    public static boolean canSpare(StateReads state, Allocation leaving) {
        JobVersion job = state.job(leaving.slot().job());
        if (job == null || MoveRules.obstacle(state, leaving, true) != null || state.activeDeployment(job) != null) {
            return false;
        }
        TaskGroup group = job.spec().group(leaving.slot().group()).orElseThrow();
        BitSet serving = new BitSet();
        for (AllocationCursor row = state.cursorOfJob(job.key());
                row.hasLive(live -> live.group().equals(group.name())); ) {
            NodeRow node = Objects.requireNonNull(state.node(row.nodeId()));
            if (node.eligibility() == NodeRow.Eligibility.DRAINING) {
                return false;
            }
            if (row.status().health() == Allocation.Health.HEALTHY
                    && row.status().client() == Allocation.ClientStatus.RUNNING
                    && node.status() == NodeStatus.READY
                    && !row.transition().migrate()
                    && !row.id().equals(leaving.id())) {
                serving.set(row.ordinal());
            }
        }
        return serving.cardinality()
                >= group.count() - group.policies().migrate().maxParallel();
    }
}
