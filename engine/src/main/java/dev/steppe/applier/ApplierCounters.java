package dev.steppe.applier;

import dev.steppe.command.CommandOutcome.PlanOutcome;

/** Counts the work of an applier since it was created. Owned by the applier agent; read on its thread only. */
public final class ApplierCounters {
    long planCount;
    long refusedPlanCount;
    long refusedRowCount;
    private long placedCount;
    private long refusedAtApplyCount;

    ApplierCounters() {}

    void count(PlanOutcome outcome) {
        placedCount += outcome.placedCount();
        refusedAtApplyCount += outcome.isFull() ? 0 : 1;
    }

    /** Plans offered. */
    long planCount() {
        return planCount;
    }

    /** Plans refused before they were proposed, or together with their entry. */
    long refusedPlanCount() {
        return refusedPlanCount;
    }

    /** Rows refused in plans that were accepted in part. */
    long refusedRowCount() {
        return refusedRowCount;
    }

    /** Allocations placed by applied entries. */
    long placedCount() {
        return placedCount;
    }

    @Override
    public String toString() {
        return planCount + " plans, " + refusedPlanCount + " refused, " + refusedRowCount + " rows refused, "
                + placedCount + " placed, " + refusedAtApplyCount + " refused at apply";
    }
}
