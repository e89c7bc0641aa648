package dev.steppe.server;

import dev.steppe.api.DryRun;
import dev.steppe.api.DryRun.Amounts;
import dev.steppe.api.DryRun.Change;
import dev.steppe.api.DryRun.GroupPlan;
import dev.steppe.api.DryRun.Placement;
import dev.steppe.api.EngineEnvironment;
import dev.steppe.claim.Claims;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.fsm.SubmissionPreview;
import dev.steppe.leader.LargeGangs;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.planner.Explanation;
import dev.steppe.planner.KeptTimeLimits;
import dev.steppe.planner.NodeVerdict;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.planner.Remedy;
import dev.steppe.queue.QueueReport;
import dev.steppe.queue.QueueView;
import dev.steppe.rank.Shard;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plans the submission of one job on one view with the planner of the engine, as a single plan, and changes nothing.
 * Used once, by one thread.
 */
final class DryRunPlanner {
    private static final PlannerConfig WHOLE =
            new PlannerConfig(Shard.WHOLE, AllocationId.ROWS_MAX - 1, PlannerConfig.DEFAULT.conditionSetsMax());

    private final StateView view;
    private final Explanation explanation;

    private DryRunPlanner(StateView view, Explanation explanation) {
        this.view = view;
        this.explanation = explanation;
    }

    /**
     * What a job is planned on.
     *
     * @param queue the claims of waiting jobs; null if there are none, or this server does not lead
     * @param environment has the checks and scorers of the engine's planners
     * @param entryMaxBytes the longest entry of the log
     */
    record Basis(StateView view, @Nullable QueueView queue, EngineEnvironment environment, int entryMaxBytes) {
        /**
         * The claims of waiting jobs; none if a node has changed since, because claims name nodes by their ordinals.
         */
        Claims claims() {
            return queue != null && queue.view().nodeHash() == view.nodeHash() ? queue.claims() : Claims.NONE;
        }
    }

    static DryRun plan(Job job, Basis basis) {
        if (job.multiregion() != null) {
            return DryRun.refused(Refusal.of(RefusalCode.DRY_RUN_OF_SEVERAL_REGIONS));
        }
        return planHere(job, basis, false);
    }

    /**
     * What {@code region} would do with a job, or with its copy of a job of several regions as soon as it is its turn.
     * Unlike {@link #plan}, it plans one child of a periodic or parameterized job, as Nomad's API does.
     */
    static DryRun planIn(String region, Job job, Basis basis) {
        Multiregion multiregion = job.multiregion();
        if (multiregion == null) {
            return planHere(job, basis, true);
        }
        for (Multiregion.RegionSpec spec : multiregion.regions()) {
            if (spec.name().equals(region)) {
                return planHere(Interpolation.copyFor(job, spec), basis, true);
            }
        }
        return DryRun.refused(
                Refusal.of(RefusalCode.REGION_NOT_IN_JOB, region, String.join(", ", multiregion.regionNames())));
    }

    private static DryRun planHere(Job job, Basis basis, boolean plansChild) {
        StateView view = basis.view();
        JobVersion stored = view.job(job.key());
        String violation = SubmissionRules.refusal(job, stored == null ? null : stored.spec());
        Refusal refusal = violation.isEmpty()
                ? SubmissionPreview.check(view, job)
                : Refusal.of(RefusalCode.JOB_INVALID, violation);
        refusal = refusal == null ? LargeGangs.refusal(job, view, basis.entryMaxBytes()) : refusal;
        if (refusal != null) {
            return DryRun.refused(refusal);
        }
        JobVersion row = SubmissionPreview.version(view, job);
        if (job.lineage().isParent()) {
            if (!plansChild) {
                return new DryRun("", view.index(), row.version(), List.of());
            }
            Job child = SubmissionPreview.withDefaults(view, row.spec().withLineage(Lineage.NONE));
            row = row.toBuilder().spec(child).build();
        }
        // No further plan places the rest of an all-at-once job.
        PlannerConfig config = job.allAtOnce() ? WHOLE.withEntryBytes(basis.entryMaxBytes()) : WHOLE;
        try {
            Explanation explanation = new Planner(
                            config, ServerWiring.scorers(basis.environment()), ServerWiring.checks(basis.environment()))
                    .explain(
                            evaluation(row, view.index() + 1),
                            view,
                            row,
                            basis.claims(),
                            QueueReport.positionOf(job, view, basis.claims()));
            return new DryRunPlanner(view, explanation).of(row);
        } catch (RuntimeException e) {
            // A scorer of the embedder threw.
            return DryRun.refused(Refusal.of(RefusalCode.PLANNING_FAILED, "the job cannot be planned: " + e));
        }
    }

    private static Evaluation evaluation(JobVersion row, long index) {
        return new Evaluation(
                Evaluation.idAt(index, 0),
                row.key(),
                row.spec().priority(),
                Evaluation.Trigger.JOB_REGISTER,
                Evaluation.Status.PENDING,
                0,
                0,
                0,
                List.of(),
                index,
                index,
                row.spec().type(),
                "",
                Blockage.NONE);
    }

    private DryRun of(JobVersion row) {
        List<GroupPlan> groups = new ArrayList<>();
        for (TaskGroup group : row.spec().groups()) {
            String name = group.name();
            List<NodeVerdict> verdicts = explanation.nodes().getOrDefault(name, List.of());
            groups.add(new GroupPlan(
                    name,
                    changes(name),
                    placements(name),
                    failure(name),
                    verdicts.stream()
                            .map(verdict ->
                                    new DryRun.NodeVerdict(verdict.nodeId(), verdict.reasons(), amounts(verdict)))
                            .toList(),
                    remedy(name, verdicts)));
        }
        for (String name : explanation.counts().desiredUpdates().keySet()) {
            SortedMap<Change, Integer> changes = changes(name);
            if (row.spec().group(name).isEmpty() && changes.containsKey(Change.STOP)) {
                groups.add(new GroupPlan(name, changes, List.of(), null, List.of(), null));
            }
        }
        List<GroupFailure> failures = explanation.attempt().failures();
        boolean lacksNothing = !failures.isEmpty() && failures.stream().allMatch(KeptTimeLimits::isOnlyReasonOf);
        boolean waits = !lacksNothing && !explanation.attempt().waiting().equals(Waiting.NONE);
        return new DryRun(
                "", view.index(), row.version(), groups, waits ? QueueReport.placeOf(row.spec(), view) : null);
    }

    private SortedMap<Change, Integer> changes(String group) {
        SortedMap<Change, Integer> changes = new TreeMap<>();
        explanation
                .counts()
                .desiredUpdates()
                .getOrDefault(group, Map.of())
                .forEach((change, count) -> changes.put(Change.valueOf(change.name()), count));
        changes.put(Change.PREEMPT, explanation.counts().preemptions().getOrDefault(group, 0));
        changes.values().removeIf(count -> count == 0);
        return changes;
    }

    private List<Placement> placements(String group) {
        List<Placement> placements = new ArrayList<>();
        Plan plan = explanation.attempt().plan();
        for (int row = 0; plan != null && row < plan.places().size(); row++) {
            Plan.Place place = plan.places().get(row);
            if (place.group().equals(group)) {
                int position = row;
                List<AllocationId> preempted = plan.evictions().stream()
                        .filter(eviction -> eviction.place() == position)
                        .map(Plan.Eviction::id)
                        .toList();
                placements.add(new Placement(place.ordinal(), place.nodeId(), place.canary(), preempted));
            }
        }
        return placements;
    }

    private @Nullable GroupFailure failure(String group) {
        for (GroupFailure failure : explanation.attempt().failures()) {
            if (failure.group().equals(group)) {
                return failure;
            }
        }
        return null;
    }

    private DryRun.@Nullable Remedy remedy(String group, List<NodeVerdict> verdicts) {
        Remedy remedy = explanation.remedies().get(group);
        for (NodeVerdict verdict : verdicts) {
            if (remedy != null && verdict.nodeId().equals(remedy.nodeId())) {
                return new DryRun.Remedy(
                        group,
                        verdict.nodeId(),
                        remedy.less(),
                        remedy.conditions(),
                        amounts(verdict),
                        remedy.message(),
                        remedy.lessNamed(),
                        remedy.lessLimits(),
                        remedy.lessParts().coreCount(),
                        remedy.lessParts().deviceThousandths());
            }
        }
        return null;
    }

    private Amounts amounts(NodeVerdict verdict) {
        Resources capacity =
                Objects.requireNonNull(view.node(verdict.nodeId())).node().capacity();
        Resources free = verdict.free();
        Resources used = new Resources(
                Math.max(0, capacity.cpuMhz() - free.cpuMhz()),
                Math.max(0, capacity.memoryMb() - free.memoryMb()),
                Math.max(0, capacity.diskMb() - free.diskMb()));
        return new Amounts(verdict.requested(), used, free);
    }
}
