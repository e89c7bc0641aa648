package dev.steppe.applier;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateView;
import dev.steppe.verify.PlanVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** Builds the accepted part of a verified plan, with its effects on nodes. */
final class AcceptedPlan {
    private AcceptedPlan() {}

    /** The plan without its refused rows. */
    private static Plan remainder(Plan plan, PlanVerdict verdict) {
        if (verdict instanceof PlanVerdict.Accepted) {
            return plan;
        }
        return plan.toBuilder()
                .places(held(plan.places(), verdict::holdsPlace))
                .stops(held(plan.stops(), verdict::holdsStop))
                .updates(held(plan.updates(), verdict::holdsUpdate))
                .marks(held(plan.marks(), verdict::holdsMark))
                .evictions(evictions(plan, verdict))
                .concludesAt(0)
                .build();
    }

    /** Evictions whose placement was accepted; the index of that placement may have changed. */
    private static List<Plan.Eviction> evictions(Plan plan, PlanVerdict verdict) {
        List<Plan.Eviction> held = new ArrayList<>();
        int next = 0;
        int row = 0;
        for (Plan.Eviction eviction : plan.evictions()) {
            for (; row < eviction.place(); row++) {
                next += verdict.holdsPlace(row) ? 1 : 0;
            }
            if (verdict.holdsPlace(row)) {
                held.add(new Plan.Eviction(eviction.id(), next));
            }
        }
        return held;
    }

    /** The accepted part of a verified plan, with its effects on the nodes of {@code base}. */
    static InFlightPlan inFlight(long ticket, long sequence, Plan plan, PlanVerdict verdict, StateView base) {
        Plan remainder = remainder(plan, verdict);
        List<StoppedAllocation> endings =
                new ArrayList<>(remainder.stops().size() + remainder.evictions().size());
        for (Plan.Stop stop : remainder.stops()) {
            end(base, stop.id(), endings);
        }
        for (Plan.Eviction eviction : remainder.evictions()) {
            end(base, eviction.id(), endings);
        }
        int[] nodeOrdinals = new int[remainder.places().size()];
        Resources[] amounts = new Resources[nodeOrdinals.length];
        int acceptedCount = 0;
        for (int row = 0; row < plan.places().size(); row++) {
            if (verdict.holdsPlace(row)) {
                nodeOrdinals[acceptedCount] = verdict.nodeOf(row).ordinal();
                amounts[acceptedCount++] = verdict.amountOf(row);
            }
        }
        return new InFlightPlan(
                ticket,
                sequence,
                remainder,
                verdict.refusals(),
                endings,
                new InFlightPlan.Placed(nodeOrdinals, amounts));
    }

    private static void end(StateView base, AllocationId id, List<StoppedAllocation> endings) {
        Allocation row = base.allocation(id);
        NodeRow node = row == null || row.isTerminal() ? null : base.node(row.nodeId());
        if (row != null && node != null) {
            Allocation.Status status = row.status();
            Allocation ended = row.withStatus(
                    new Allocation.Status(
                            Allocation.DesiredStatus.STOP, status.client(), status.health(), status.description()),
                    row.modifyIndex());
            endings.add(new StoppedAllocation(node.ordinal(), ended));
        }
    }

    private static <T> List<T> held(List<T> rows, IntPredicate holds) {
        List<T> held = new ArrayList<>(rows.size());
        for (int i = 0; i < rows.size(); i++) {
            if (holds.test(i)) {
                held.add(rows.get(i));
            }
        }
        return held;
    }
}
