package dev.steppe.applier;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.verify.PlanVerdict;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A verified plan that the base view does not contain yet, with its effects on nodes. */
final class InFlightPlan {
    private final long ticket;
    private final long sequence;
    private final Plan plan;
    private final int refusedCount;
    private final String reason;
    private final List<StoppedAllocation> endings;
    private final List<PlacedAllocation> placements;
    private final Set<JobKey> jobs;
    private boolean isInOverlay = true;

    /**
     * A plan without its refused rows.
     *
     * @param refusals the refused rows
     * @param endings allocations that the plan stops or evicts
     * @param placements allocations that the plan places
     */
    InFlightPlan(
            long ticket,
            long sequence,
            Plan plan,
            List<PlanVerdict.RowRefusal> refusals,
            List<StoppedAllocation> endings,
            List<PlacedAllocation> placements) {
        this.ticket = ticket;
        this.sequence = sequence;
        this.plan = plan;
        this.endings = endings;
        this.placements = placements;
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

    List<PlacedAllocation> placements() {
        return placements;
    }

    /** What the plan adds to the usage of its own namespace; negative where it stops more than it places. */
    Usage usage() {
        Usage sum = Usage.NONE;
        for (PlacedAllocation placed : placements) {
            sum = sum.plus(placed.usage());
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
