package dev.steppe.fsm;

import dev.steppe.command.PlanColumns;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.NewJobs;
import dev.steppe.state.StateTx;
import dev.steppe.state.table.AllocationDraft;
import dev.steppe.verify.LegacyChecks;
import dev.steppe.verify.SinglePlacementCheck;

/**
 * The shortcut for the first plan of a job with one allocation, where the fixed cost of a plan is all of its cost.
 * Verifies and writes it in one pass over its columns, with the result of {@code PlanVerifier} and {@link PlanEffect}.
 * Owned by the apply agent.
 *
 * <p>It leaves every plan that is not certain to be accepted to {@code PlanVerifier}.
 * {@code EngineFsm.withoutShortcuts} gives the results to compare with.
 */
final class SinglePlacements {
    private final SinglePlacementCheck check = new SinglePlacementCheck();
    private final LegacyChecks legacyChecks;
    private long committedCount;

    SinglePlacements(LegacyChecks legacyChecks) {
        this.legacyChecks = legacyChecks;
    }

    /**
     * Commits the single plan at {@code position} and completes its evaluation; or returns false, and writes nothing.
     */
    boolean commit(EntryTx entry, PlanColumns plans, int position) {
        StateTx state = entry.state();
        if (legacyChecks.runIn(state)) {
            return false;
        }
        NewJobs newJobs = state.newJobs();
        long createIndex = plans.jobCreateIndex(position);
        long version = plans.jobVersion(position);
        long concludesAt = plans.concludesAt(position);
        Job job = newJobs.unplaced(plans.job(position), createIndex, version, plans.placementIndex(position));
        if (job == null
                || job.holdsTasks()
                || !newJobs.mayConclude(plans.evalId(position), concludesAt, plans.placementIndex(position))) {
            return false;
        }
        PlaceColumns places = plans.places();
        int row = plans.placeRow(position);
        NodeRow node = state.node(places.nodeId(row));
        Resources amount = node == null ? null : check.amountOf(job, places, row, node, state);
        if (node == null || amount == null) {
            return false;
        }
        String group = job.groups().get(0).name(); // The row keeps no string of the entry.
        AllocationDraft draft = state.allocationDraft()
                .begin(job.key(), group, entry.index(), entry.nowMs())
                .origin(createIndex, version)
                .id(
                        entry.term(),
                        AllocationId.of(entry.term(), plans.sequence(position), 0)
                                .sequence())
                .resources(amount);
        state.placeAllocations(draft, places, row, row + 1, node);
        state.putPlacementIndex(job.key(), entry.index());
        newJobs.completeEvaluation(PlanCommands.snapshotIndexOf(concludesAt, entry), entry.index());
        committedCount++;
        return true;
    }

    long committedCount() {
        return committedCount;
    }
}
