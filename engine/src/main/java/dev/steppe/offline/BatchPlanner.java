package dev.steppe.offline;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Shard;
import dev.steppe.search.fleet.EmbedderTerms;
import dev.steppe.search.fleet.FleetSearch;
import dev.steppe.search.fleet.FleetSearch.Mode;
import dev.steppe.search.fleet.Wanted;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Places many jobs at once; see {@code engine/docs/embed/planning.md}. The planner places them one by one, the most
 * important and the largest first. A {@link FleetSearch} then improves on that, and the planner completes its result.
 * Immutable, any thread.
 *
 * @param heap gets the least number of bytes that the next stage needs, and throws if they cannot fit
 */
public record BatchPlanner(
        List<Scorer> scorers,
        PluginChecks checks,
        EmbedderTerms own,
        FleetSearch.Defaults defaults,
        LongConsumer heap) {
    private static final PlannerConfig WHOLE =
            new PlannerConfig(Shard.WHOLE, Integer.MAX_VALUE, PlannerConfig.DEFAULT.conditionSetsMax());

    /**
     * Changes the region. Throws IllegalArgumentException for a job that it cannot take.
     *
     * @param goal null = the fewest nodes, unless the algorithm or a scorer chooses otherwise
     */
    public PlannedWork place(OfflineRegion region, List<Job> jobs, @Nullable RebalanceGoal goal) {
        region.submit(jobs);
        StateView before = region.view();
        Scarcity scarcity = new Scarcity(before, jobs);
        Map<JobKey, Double> sizes =
                jobs.stream().collect(Collectors.toMap(Job::key, scarcity::largestOf)); // look-up only
        List<Job> ordered = jobs.stream()
                .sorted(Comparator.comparingInt((Job job) -> -job.priority())
                        .thenComparing(job -> !job.type().isOnEveryNode())
                        .thenComparing(job -> !job.isGang())
                        .thenComparing(job -> Objects.requireNonNull(sizes.get(job.key())), Comparator.reverseOrder()))
                .toList();
        PlannedWork first = complete(region, ordered, jobs, before);
        boolean packs = before.config().algorithm() != SchedulerConfig.Algorithm.SPREAD && scorers.isEmpty();
        boolean hasTerms = goal != null || own.hasCosts();
        if (own.rules().isEmpty() && ((first.isComplete() && !packs && !hasTerms) || effortOf(goal) == 0)) {
            return first;
        }
        OfflineRegion other = new OfflineRegion(before);
        GoalTerms terms = (goal != null
                        ? goal
                        : packs
                                ? RebalanceGoal.compact()
                                : RebalanceGoal.builder().build())
                .terms();
        List<Wanted> wanted = Repacking.prepare(other, first, ordered, heap);
        Mode mode = goal == null ? Mode.PACKING : Mode.PLACEMENT;
        FleetSearch.Request request =
                new FleetSearch.Request(other.view(), mode, terms, wanted, checks, List.of(), own, node -> false, null);
        // Only the search knows the embedder's rules, so with rules it runs even at effort 0.
        FleetSearch.Defaults atLeastOne = new FleetSearch.Defaults(defaults.seed(), Math.max(1, defaults.effort()));
        Repacking.store(other, new FleetSearch(request, Integer.MAX_VALUE, atLeastOne).placements());
        if (!own.rules().isEmpty()) {
            return resultOf(other, jobs, before, failuresUnderRules(other, ordered));
        }
        PlannedWork second = complete(other, ordered, jobs, before);
        return Arrays.compare(countsByPriority(second), countsByPriority(first)) >= 0 ? second : first;
    }

    private int effortOf(@Nullable RebalanceGoal goal) {
        return Objects.requireNonNullElse(goal == null ? null : goal.terms().effort(), defaults.effort());
    }

    /** The number of assignments of each priority, the highest priority first. */
    private static int[] countsByPriority(PlannedWork work) {
        int[] counts = new int[JobRules.PRIORITY_MAX + 1];
        work.assignments()
                .forEach(each -> counts[JobRules.PRIORITY_MAX - each.job().priority()]++);
        return counts;
    }

    /** The planner does not know the embedder's rules, so it places nothing more, and only explains what is left. */
    private SortedMap<JobKey, List<GroupFailure>> failuresUnderRules(OfflineRegion region, List<Job> jobs) {
        Planner planner = new Planner(WHOLE, scorers, checks);
        String reason =
                own.rules().stream().map(EmbedderTerms.Term::name).collect(Collectors.joining(" or ", "rule ", ""));
        int nodeCount = region.view().nodeCount();
        SortedMap<JobKey, List<GroupFailure>> failures = new TreeMap<>();
        for (Job job : jobs) {
            PlanAttempt attempt = region.attempt(job, planner);
            Plan plan = attempt.plan();
            SortedMap<String, Integer> counts = new TreeMap<>();
            (plan == null ? List.<Plan.Place>of() : plan.places())
                    .forEach(place -> counts.merge(place.group(), 1, Integer::sum));
            List<GroupFailure> all = new ArrayList<>();
            for (GroupFailure failure : attempt.failures()) {
                if (counts.computeIfPresent(failure.group(), (group, count) -> count + failure.unplacedCount())
                        == null) {
                    all.add(failure);
                }
            }
            SortedMap<String, Integer> filtered = new TreeMap<>(Map.of(reason, nodeCount));
            counts.forEach((group, count) -> all.add(new GroupFailure(
                    group, count, nodeCount, nodeCount, 0, filtered, new TreeMap<>(), GroupFailure.Detail.NONE)));
            if (!all.isEmpty()) {
                failures.put(job.key(), all);
            }
        }
        return failures;
    }

    private PlannedWork complete(OfflineRegion region, List<Job> ordered, List<Job> jobs, StateView before) {
        Planner planner = new Planner(WHOLE, scorers, checks);
        SortedMap<JobKey, List<GroupFailure>> failures = new TreeMap<>();
        for (Job job : ordered) {
            boolean isWhole =
                    !job.type().isOnEveryNode() && region.view().allocationCountOf(job.key()) == job.totalCount();
            List<GroupFailure> ofJob = isWhole ? List.of() : region.plan(job, planner);
            if (!ofJob.isEmpty()) {
                failures.put(job.key(), ofJob);
            }
            heap.accept(0);
        }
        return resultOf(region, jobs, before, failures);
    }

    private static PlannedWork resultOf(
            OfflineRegion region, List<Job> jobs, StateView before, SortedMap<JobKey, List<GroupFailure>> failures) {
        StateView view = region.view();
        List<Assignment> assignments = new ArrayList<>();
        for (Job job : jobs) {
            List<Allocation> placed =
                    new ArrayList<>(view.cursorOfJob(job.key()).records(row -> row.createIndex() > before.index()));
            placed.sort(Comparator.comparing((Allocation row) -> row.slot().group())
                    .thenComparingInt(row -> row.slot().ordinal()));
            for (Allocation row : placed) {
                assignments.add(
                        Assignment.of(job, row.slot().group(), row.slot().ordinal(), row.nodeId())
                                .withHeld(row.held()));
            }
        }
        return new PlannedWork(assignments, failures, (int) IntStream.range(0, view.nodeCount())
                .filter(node -> isUsed(node, view))
                .count());
    }

    private static boolean isUsed(int node, StateView view) {
        return view.liveCursorOn(node)
                .hasLive(row -> !Objects.requireNonNull(view.job(row.job()))
                        .spec()
                        .type()
                        .isOnEveryNode());
    }
}
