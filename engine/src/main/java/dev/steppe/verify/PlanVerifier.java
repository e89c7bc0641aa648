package dev.steppe.verify;

import dev.steppe.feasible.ConditionCache;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import dev.steppe.verify.PlanVerdict.RowKind;
import dev.steppe.verify.PlanVerdict.RowRefusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies plans, one at a time. Owned by one thread. Deterministic: the same plan and the same rows give the same
 * verdict in every process, including the texts.
 *
 * <p>First come the checks that refuse the whole plan: its basis (evaluation, job, deployment), its changes to
 * deployments, and the allocations that it names. Then single rows are verified in order: stops, which free resources;
 * updates; marks; places, each against the free capacity after the plan's stops, its earlier places and its evictions.
 * An all-at-once plan is refused with its first refused row.
 *
 * <p>The quality of a plan is not verified: the score of a place within its range, which of several allocations are
 * stopped, and how much is left for later plans. See {@code engine/docs/reference/evaluations.md}, Lost races.
 *
 * <p>A plan that loses a race is in the log too. Below apply level 2, a planner also verifies its own plan, only to see
 * whether that throws: servers of earlier releases would stop at it.
 *
 * <p>The whole plan is refused if its evaluation has concluded; if the job, its active deployment or its placement
 * index has changed, so that two planners with one evaluation never both place; or if it stops, replaces or evicts an
 * allocation that it may not change, or a part of an all-at-once job; or if it splits a gang that requires a topology,
 * or stops for a move without placing the successor. A place is refused if its node is not ready, has changed or lacks
 * capacity; if a constraint, a volume or another allocation of the job excludes the node; or if its name is not wanted,
 * or its group would exceed its count or quota.
 */
public final class PlanVerifier implements Verifier {
    private final NodeFreeCapacity capacity = new NodeFreeCapacity();
    private final ConditionCache conditions = new ConditionCache();
    private final JobTemplateCache<GroupDemands> demands = new JobTemplateCache<>();
    private final LegacyChecks legacyChecks;

    /** With the installed checks for plans below level 3. */
    public PlanVerifier() {
        this(new LegacyChecks(PluginChecks::installed, (objection, isKept) -> {}));
    }

    public PlanVerifier(LegacyChecks legacyChecks) {
        this.legacyChecks = legacyChecks;
    }

    /**
     * The parts of {@code plan} that are valid in {@code view}. Costs O(rows of the plan), and O(allocations of the
     * job) if constraints depend on them.
     *
     * @param nowMs log time of the view, or of the entry with the plan
     */
    @Override
    public PlanVerdict verify(Plan plan, VerifyView view, long nowMs) {
        PlannedJob job = PlannedJob.of(view, plan.job());
        String reason = StalePlanCheck.refusal(plan, job, view);
        if (reason != null) {
            return new PlanVerdict.Refused(reason);
        }
        reason = DeploymentCheck.refusal(plan, job.current(), view);
        return reason != null
                ? new PlanVerdict.Refused(reason)
                : rows(new PlanContext(plan, view, nowMs, job, conditions, legacyChecks));
    }

    private PlanVerdict rows(PlanContext context) {
        String reason = StopCheck.refusal(context);
        if (reason == null) {
            reason = MarkCheck.refusal(context);
        }
        if (reason == null) {
            reason = FollowUpCheck.refusal(context);
        }
        if (reason == null) {
            reason = ReplacementCheck.refusal(context);
        }
        if (reason == null) {
            reason = EvictionCheck.refusal(context);
        }
        if (reason == null) {
            reason = TopologyCheck.refusal(context);
        }
        if (reason != null) {
            return new PlanVerdict.Refused(reason);
        }
        capacity.clear();
        List<RowRefusal> refusals = new ArrayList<>();
        stops(context, refusals);
        PlacementConstraintsCheck constraintsCheck = new PlacementConstraintsCheck(context);
        updates(context, constraintsCheck, refusals);
        marks(context, refusals);
        PlacementCheck places = new PlacementCheck(context, capacity, constraintsCheck, demands);
        int row = 0;
        while (row < context.places().size()) {
            note(refusals, RowKind.PLACE, row, places.ofPlace(row));
            row = places.acceptRepeats(row);
        }
        reason = MoveCheck.refusal(context);
        return reason == null
                ? verdict(context.plan(), refusals, context.placed())
                : new PlanVerdict.Refused(reason, refusals);
    }

    private void stops(PlanContext context, List<RowRefusal> refusals) {
        List<Plan.Stop> stops = context.plan().stops();
        for (int row = 0; row < stops.size(); row++) {
            AllocationCursor allocation =
                    context.allocations().known(stops.get(row).id());
            note(refusals, RowKind.STOP, row, StopCheck.ofStop(stops.get(row), allocation));
            NodeRow node = context.view().node(allocation.nodeId());
            if (node != null && !allocation.isTerminal()) {
                capacity.free(node, allocation.resources(), context.view());
            }
            QuotaBudget quota = context.quota();
            if (quota != null && !allocation.isTerminal()) {
                quota.release(Usage.of(allocation.resources(), allocation.held()));
            }
        }
    }

    private static void updates(
            PlanContext context, PlacementConstraintsCheck constraintsCheck, List<RowRefusal> refusals) {
        List<Plan.InPlace> updates = context.plan().updates();
        for (int row = 0; row < updates.size(); row++) {
            Plan.InPlace update = updates.get(row);
            AllocationCursor allocation = context.allocations().known(update.id());
            note(refusals, RowKind.UPDATE, row, StopCheck.ofUpdate(context, constraintsCheck, update, allocation));
        }
    }

    private static void marks(PlanContext context, List<RowRefusal> refusals) {
        List<Plan.Mark> marks = context.plan().marks();
        for (int row = 0; row < marks.size(); row++) {
            note(refusals, RowKind.MARK, row, MarkCheck.ofMark(context, marks.get(row)));
        }
    }

    private static PlanVerdict verdict(Plan plan, List<RowRefusal> refusals, PlacedNodes nodes) {
        if (refusals.isEmpty()) {
            return new PlanVerdict.Accepted(nodes);
        }
        int rowCount = plan.places().size()
                + plan.stops().size()
                + plan.updates().size()
                + plan.marks().size();
        boolean isNothingLeft = refusals.size() == rowCount
                && plan.deployment().isNone()
                && plan.followUps().isEmpty();
        return plan.allAtOnce() || isNothingLeft
                ? new PlanVerdict.Refused(refusals.get(0).reason(), refusals)
                : new PlanVerdict.Partial(refusals, nodes);
    }

    private static void note(List<RowRefusal> refusals, RowKind kind, int row, @Nullable String reason) {
        if (reason != null) {
            refusals.add(new RowRefusal(kind, row, reason));
        }
    }
}
