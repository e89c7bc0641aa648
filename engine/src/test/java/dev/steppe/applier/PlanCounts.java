package dev.steppe.applier;

/** Counts the plans of a {@link LoadRegion} and their responses. */
final class PlanCounts {
    private long planCount;
    private long refusedPlanCount;
    private long refusedRowCount;
    private long placedCount;

    void offered() {
        planCount++;
    }

    void responded(PlanAnswer response) {
        if (response instanceof PlanAnswer.Committed committed) {
            placedCount += committed.placedCount();
        } else if (response instanceof PlanAnswer.Partial partial) {
            placedCount += partial.placedCount();
            refusedRowCount += partial.refusedCount();
        } else if (response instanceof PlanAnswer.Refused) {
            refusedPlanCount++;
        }
    }

    long planCount() {
        return planCount;
    }

    long refusedPlanCount() {
        return refusedPlanCount;
    }

    /** Rows refused in plans that were accepted in part. */
    long refusedRowCount() {
        return refusedRowCount;
    }

    long placedCount() {
        return placedCount;
    }

    @Override
    public String toString() {
        return planCount + " plans, " + refusedPlanCount + " refused, " + refusedRowCount + " rows refused, "
                + placedCount + " placed";
    }
}
