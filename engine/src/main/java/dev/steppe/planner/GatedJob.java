package dev.steppe.planner;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pipeline.JobGate;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plans a job that is held, or awaits other jobs. Its blocked evaluation shows the wait and keeps its age, but competes
 * for nothing; the entry that opens the gate creates the next evaluation. Stateless.
 */
public final class GatedJob {
    private static final Blockage BLOCKAGE = new Blockage(new TreeMap<>(), false, List.of(Blockage.GATE));

    private GatedJob() {}

    /** Whether the blocked evaluation waits for a gate, and not for capacity. */
    public static boolean isWaitOf(Evaluation blocked) {
        return blocked.blockage().awaitsGate();
    }

    /** Whether the blocked evaluation waits for a gate that is open in {@code view}. */
    public static boolean isWaitOver(Evaluation blocked, StateView view) {
        return isWaitOf(blocked) && !JobGate.of(view, blocked.job()).isClosed();
    }

    /**
     * Whether running work is updated in place, so that it gets a changed time limit. A service would need a deployment
     * for that, and a job that awaits others must not take work into its run that began before their end.
     */
    static boolean updatesInPlace(@Nullable JobVersion job, JobGate gate, StateView view) {
        return job != null
                && job.spec().type().runsToCompletion()
                && !gate.awaitsJobs()
                && view.follows(ApplyRule.SERVERS_ENFORCE_TIME_LIMITS);
    }

    /** The changes that start nothing. */
    static ReconcileResult withoutStarts(ReconcileResult wanted, boolean updatesInPlace) {
        Plan.DeploymentChange change =
                new Plan.DeploymentChange(List.of(), wanted.deployment().cancelId(), false);
        return new ReconcileResult(
                List.of(),
                wanted.stops(),
                updatesInPlace ? wanted.updates() : List.of(),
                wanted.marks(),
                wanted.followUps(),
                change,
                wanted.active(),
                wanted.desiredUpdates());
    }

    /** Adds the placements that are put off to the attempt for {@link #withoutStarts}. */
    static PlanAttempt waiting(
            PlanAttempt rest, ReconcileResult wanted, List<CodedReason> awaited, Evaluation evaluation) {
        if (wanted.placements().isEmpty()) {
            return rest;
        }
        SortedMap<String, Integer> counts = new TreeMap<>();
        wanted.placements().forEach(placement -> counts.merge(placement.group(), placement.count(), Integer::sum));
        SortedMap<CodedReason, Integer> reasons = new TreeMap<>();
        awaited.forEach(reason -> reasons.put(ReasonCode.GATED.with(reason), 0));
        List<GroupFailure> failures = new ArrayList<>();
        counts.forEach((group, count) ->
                failures.add(GroupFailure.of(group, count, 0, Map.of(), reasons, GroupFailure.Detail.NONE)));
        Waiting waiting = BlockedReasons.waiting(BLOCKAGE, "", evaluation);
        Evaluation.Status end = waiting.trigger() == null ? Evaluation.Status.BLOCKED : Evaluation.Status.COMPLETE;
        return new PlanAttempt(
                rest.snapshotIndex(), true, rest.plan(), rest.hasMore(), failures, waiting, end, Shortfall.NONE);
    }
}
