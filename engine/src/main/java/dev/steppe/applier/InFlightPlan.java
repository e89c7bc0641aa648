package dev.steppe.applier;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.verify.PlanVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A verified plan that the base view does not contain yet, with its effects on nodes. */
final class InFlightPlan {
    private final long ticket;
    private final long sequence;
    private final Plan plan;
    private final int refusedCount;
    private final String reason;
    private final List<StoppedAllocation> endings;
    private final Placed placed;
    private final Set<JobKey> jobs;
    private boolean isInOverlay = true;
    private @Nullable List<PlacedAllocation> placements; // created on demand

    /** The node of each of the plan's places, and the resources that it takes there. */
    static final class Placed {
        private final int[] nodeOrdinals;
        private final Resources[] amounts;

        Placed(int[] nodeOrdinals, Resources[] amounts) {
            this.nodeOrdinals = nodeOrdinals;
            this.amounts = amounts;
        }
    }

    /**
     * A plan without its refused rows.
     *
     * @param refusals the refused rows
     * @param endings allocations that the plan stops or evicts
     */
    InFlightPlan(
            long ticket,
            long sequence,
            Plan plan,
            List<PlanVerdict.RowRefusal> refusals,
            List<StoppedAllocation> endings,
            Placed placed) {
        this.ticket = ticket;
        this.sequence = sequence;
        this.plan = plan;
        this.endings = endings;
        this.placed = placed;
        refusedCount = refusals.size();
        reason = refusals.isEmpty() ? "" : refusals.get(0).reason();
        jobs = plan.evictions().isEmpty() ? Set.of(plan.job()) : jobsOf(plan, endings);
    }

    private static Set<JobKey> jobsOf(Plan plan, List<StoppedAllocation> endings) {
        Set<JobKey> concerned = new TreeSet<>();
        concerned.add(plan.job());
        endings.forEach(stoppedAllocation ->
                concerned.add(stoppedAllocation.row().slot().job()));
        return concerned;
    }

    long ticket() {
        return ticket;
    }

    long sequence() {
        return sequence;
    }

    /** The accepted rows. */
    Plan plan() {
        return plan;
    }

    /** The plan's own job, and the jobs whose allocations it evicts. */
    Set<JobKey> jobs() {
        return jobs;
    }

    /** Number of refused rows. */
    int refusedCount() {
        return refusedCount;
    }

    /** Why the first refused row was refused; empty if there is none. */
    String reason() {
        return reason;
    }

    List<StoppedAllocation> endings() {
        return endings;
    }

    int placeCount() {
        return placed.nodeOrdinals.length;
    }

    int nodeOrdinal(int row) {
        return placed.nodeOrdinals[row];
    }

    Resources amount(int row) {
        return placed.amounts[row];
    }

    /** An object for each place; the same in every call. */
    List<PlacedAllocation> placements() {
        if (placements == null) {
            placements = new ArrayList<>(placeCount());
            for (int row = 0; row < placeCount(); row++) {
                placements.add(new PlacedAllocation(this, row));
            }
        }
        return placements;
    }

    /** What the plan adds to the usage of its own namespace; negative where it stops more than it places. */
    Usage usage() {
        Usage sum = Usage.NONE;
        for (int row = 0; row < placeCount(); row++) {
            sum = sum.plus(Usage.of(amount(row), plan.places().get(row).held()));
        }
        for (StoppedAllocation stopped : endings) {
            Allocation row = stopped.row();
            sum = row.slot().job().namespace().equals(plan.job().namespace()) ? sum.minus(Usage.of(row)) : sum;
        }
        return sum;
    }

    /** Marks the effects as removed from the overlay; false if they were removed before. */
    boolean leaveOverlay() {
        boolean wasInOverlay = isInOverlay;
        isInOverlay = false;
        return wasInOverlay;
    }

    int rowCount() {
        return plan.places().size()
                + plan.stops().size()
                + plan.updates().size()
                + plan.marks().size()
                + plan.evictions().size();
    }
}
