package dev.steppe.applier;

import dev.steppe.leader.broker.Lease;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A planner in a case: takes each step on demand, and returns the result as text. */
final class CasePlanner {
    private final Planner planner;
    private final LoadRegion region;
    private @Nullable Lease lease;
    private @Nullable EvaluationRun run;
    private @Nullable Step step;
    private @Nullable StateView view;
    private @Nullable PlanAnswer response;

    CasePlanner(Planner planner, LoadRegion region) {
        this.planner = planner;
        this.region = region;
    }

    /** Leases an evaluation; returns its job, or {@code nothing}. */
    String lease() {
        Lease taken = region.lease();
        if (taken == null) {
            return "nothing";
        }
        lease = taken;
        run = new EvaluationRun(planner, taken.evaluation(), taken.waitIndex());
        step = new Step.Await(taken.waitIndex());
        response = null;
        return taken.evaluation().job().id();
    }

    /** Plans on the newest view or on its last one; returns the plan. */
    String plan(boolean isOnOldView) {
        StateView seen = isOnOldView && view != null ? view : region.view();
        view = seen;
        if (run == null || isConcluding()) {
            return "has its answer";
        }
        step = run.plan(seen);
        return step instanceof Step.Submit submit
                ? words(submit.plan(), seen)
                : step instanceof Step.Await ? "waits for a newer view" : "nothing to do";
    }

    boolean isSubmitting() {
        return step instanceof Step.Submit && region.hasCapacity();
    }

    boolean isAwaiting() {
        return step instanceof Step.Await;
    }

    boolean isConcluding() {
        return step instanceof Step.Conclude;
    }

    /** Submits the plan; {@link #takeResponse} returns the response. */
    void submit() {
        if (!(step instanceof Step.Submit submit) || lease == null) {
            throw new IllegalStateException("there is no plan");
        }
        step = null;
        Lease mine = lease;
        region.listen();
        region.offer(submit.plan(), said -> {
            response = said;
            step = run == null ? null : LoadRegion.step(run, said);
            if (step == null) {
                region.broker().nack(mine.evaluation().id(), mine.token(), region.nowMs());
            }
        });
        region.flush();
    }

    /** The response to its plan since the last call; empty if there is none. */
    String takeResponse() {
        PlanAnswer said = response;
        response = null;
        if (said instanceof PlanAnswer.Committed committed) {
            return "whole " + committed.placedCount();
        }
        if (said instanceof PlanAnswer.Partial partial) {
            return "part " + partial.placedCount() + " of " + (partial.placedCount() + partial.refusedCount()) + ": "
                    + partial.reason();
        }
        return said instanceof PlanAnswer.Refused refused
                ? "refused: " + refused.reason()
                : said == null ? "" : "unknown";
    }

    /** Writes its conclusion to the log, unless the lease has expired. */
    String conclude() {
        if (!(step instanceof Step.Conclude end) || lease == null) {
            return "not yet";
        }
        if (!region.broker().extend(lease.evaluation().id(), lease.token(), region.nowMs())) {
            return "too late";
        }
        region.conclude(lease.evaluation(), end);
        region.applyUpToPlans();
        step = null;
        return end.status().name().toLowerCase(Locale.ROOT)
                + (end.waiting().trigger() == null
                        ? ""
                        : ", then " + end.waiting().trigger().text());
    }

    private static String words(Plan plan, StateView view) {
        List<String> parts = new ArrayList<>();
        add(parts, "places", plan.places().stream().map(Plan.Place::nodeId).toList());
        add(parts, "stops", on(plan.stops().stream().map(Plan.Stop::id).toList(), view));
        add(parts, "updates", on(plan.updates().stream().map(Plan.InPlace::id).toList(), view));
        add(
                parts,
                "marks",
                plan.marks().stream()
                        .map(mark -> mark.kind().name().toLowerCase(Locale.ROOT))
                        .toList());
        add(parts, "evicts", on(plan.evictions().stream().map(Plan.Eviction::id).toList(), view));
        if (!plan.deployment().create().isEmpty()) {
            parts.add("new deployment");
        } else if (plan.basis().deploymentId() != 0) {
            parts.add("same deployment");
        }
        return String.join(", ", parts);
    }

    private static List<String> on(List<AllocationId> ids, StateView view) {
        List<String> nodes = new ArrayList<>();
        for (AllocationId id : ids) {
            Allocation row = view.allocation(id);
            nodes.add(row == null ? "?" : row.nodeId());
        }
        return nodes;
    }

    private static void add(List<String> parts, String what, List<String> nodeIds) {
        if (!nodeIds.isEmpty()) {
            parts.add(what + " " + String.join(" ", nodeIds.stream().sorted().toList()));
        }
    }
}
