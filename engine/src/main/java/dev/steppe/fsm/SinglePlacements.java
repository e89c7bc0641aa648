package dev.steppe.fsm;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateTx;
import dev.steppe.state.table.AllocationDraft;
import dev.steppe.verify.SinglePlacementCheck;
import org.jspecify.annotations.Nullable;

/**
 * The shortcut for the first plan of a job with one allocation, where the fixed cost of a plan is all of its cost.
 * Verifies and writes it in one pass, with the result of {@code PlanVerifier} and {@link PlanEffect}. Owned by the
 * apply agent.
 */
final class SinglePlacements {
    private final SinglePlacementCheck check = new SinglePlacementCheck();
    private long committedCount;

    /** Commits the whole plan and completes its evaluation; or returns false, and has written nothing. */
    boolean commit(EntryTx entry, long sequence, Plan plan) {
        StateTx state = entry.state();
        Job job = SinglePlacementCheck.isSingle(plan) ? state.newJobs().awaiting(plan) : null;
        if (job == null) {
            return false;
        }
        PlaceColumns places = PlaceColumns.of(plan.places());
        NodeRow node = state.node(places.nodeId(0));
        Resources amount = node == null ? null : amountOf(plan, job, node, state);
        if (node == null || amount == null) {
            return false;
        }
        AllocationDraft draft = state.allocationDraft()
                .begin(job.key(), places.group(0), entry.index(), entry.nowMs())
                .origin(plan.basis().jobCreateIndex(), plan.basis().jobVersion())
                .id(entry.term(), AllocationId.of(entry.term(), sequence, 0).sequence())
                .resources(amount);
        state.placeAllocations(draft, places, 0, 1, node);
        state.putPlacementIndex(job.key(), entry.index());
        state.newJobs().completeEvaluation(PlanCommands.snapshotIndexOf(plan, entry), entry.index());
        committedCount++;
        return true;
    }

    long committedCount() {
        return committedCount;
    }

    private @Nullable Resources amountOf(Plan plan, Job job, NodeRow node, StateTx state) {
        try {
            return check.amountOf(plan, job, node, state);
        } catch (RuntimeException e) {
            return null; // The verifier meets the same exception, and reports it.
        }
    }
}
