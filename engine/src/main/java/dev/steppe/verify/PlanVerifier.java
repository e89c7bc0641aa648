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
 * Decides which parts of a plan are still valid ({@code engine/docs/reference/evaluations.md#lost-races}). Verifies one
 * plan at a time. Owned by one thread.
 *
 * <p><b>Goal.</b> Planners work in parallel, without locks, on views that are slightly old. Still, no node, count or
 * quota may be exceeded, and no allocation may be stopped on outdated grounds. This is optimistic concurrency, as in
 * Omega: conflicts are found at the commit. Every server verifies the plan when it applies the entry, so the same plan
 * and the same rows must give the same verdict in every process, including the texts. A plan that loses a race is in
 * the log too.
 *
 * <p><b>Method.</b> First come the checks that refuse the whole plan:
 *
 * <ul>
 *   <li>Its evaluation has concluded; or the job, its active deployment or its placement index has changed, so that two
 *       planners with one evaluation never both place ({@link StalePlanCheck}).
 *   <li>Its changes to deployments, its marks or its follow-ups do not match the job.
 *   <li>It stops a serving replica that its group can no longer spare ({@link BudgetCheck}).
 *   <li>It stops, replaces or evicts an allocation that it may not change, or a part of an all-at-once job; or it
 *       splits a gang that requires a topology.
 * </ul>
 *
 * <p>Then single rows are verified in order: stops, which free resources; updates; marks; and places, each against the
 * free capacity after the plan's stops, its earlier places and its evictions. A place is refused if its node is not
 * ready, has changed or lacks capacity; if a constraint, a volume or another allocation of the job excludes the node;
 * or if its name is not wanted, or its group would exceed its count or quota ({@link PlacementCheck}). The other rows
 * are committed, unless the plan is all-at-once, or would stop for a move without placing the successor.
 *
 * <p>The quality of a plan is not verified: the score of a place within its range, which of several allocations are
 * stopped, and how much is left for later plans. Below apply level 2, a planner also verifies its own plan, only to see
 * whether that throws: servers of earlier releases would stop at it.
 *
 * <p><b>Example.</b> Nodes n1 and n2 have 1,000 MHz each. A planner sees both empty, and places {@code web[0]} on n1
 * and {@code web[1]} on n2, with 600 MHz each. The plan of another job comes first in the log, and takes 500 MHz of n2.
 * The verdict is {@link PlanVerdict.Partial}: {@code web[0]} is committed, and {@code web[1]} gets {@code n2 refused:
 * cpu 500+600 > 1000}. The planner tries again for {@code web[1]} alone. If the job is all-at-once, the verdict is
 * {@link PlanVerdict.Refused}, and n1 stays empty.
 *
 * <p><b>Constants.</b> There is nothing to tune. The few numbers repeat rules of the planner: the lead of 10 in
 * priority that an eviction needs ({@link EvictionCheck}), the five seconds within which follow-ups are combined
 * ({@link FollowUpCheck}), and the {@link ScoreRange}. They decide what a stored log replays to, so a change of one
 * needs an apply level.
 */
public final class PlanVerifier implements Verifier {
    /**
     * How long a gang waits for a member before it yields to another gang. Yielding loses work, so the wait gives a
     * node time to return.
     */
    public static final long GANG_YIELDS_AFTER_MS = 3_600_000;

    private final NodeFreeCapacity capacity = new NodeFreeCapacity();
    private final ConditionCache conditions = new ConditionCache();
    private final JobTemplateCache<GroupDemands> demands = new JobTemplateCache<>();
    private final LegacyChecks legacyChecks;

    /** A verifier that uses the installed checks for plans below level 3. */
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
            reason = BudgetCheck.refusal(context);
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

    private static PlanVerdict verdict(Plan plan, List<RowRefusal> refusals, AcceptedPlacements nodes) {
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
