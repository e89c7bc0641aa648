package dev.steppe.offline;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Shard;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Places many jobs at once; see {@code engine/docs/embed/planning.md}. The planner places them one by one, the most
 * important and the largest first. A {@link Repacking} then looks for a better arrangement, which the planner checks
 * allocation by allocation and completes. The better of the two results counts. Immutable, any thread.
 *
 * @param steps the most that the search for a better arrangement may take
 */
public record BatchPlanner(List<Scorer> scorers, PluginChecks checks, long seed, long steps) {
    private static final PlannerConfig WHOLE =
            new PlannerConfig(Shard.WHOLE, Integer.MAX_VALUE, PlannerConfig.DEFAULT.conditionSetsMax());

    /** Changes the region. Throws IllegalArgumentException for a job that it cannot take. */
    public PlannedWork place(OfflineRegion region, List<Job> jobs) {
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
        if (steps == 0 || (first.isComplete() && !packs)) {
            return first;
        }
        OfflineRegion other = new OfflineRegion(before);
        new Repacking(other, scarcity, checks, first, ordered).improve(seed, steps, packs);
        PlannedWork second = complete(other, ordered, jobs, before);
        int order = Arrays.compare(countsByPriority(second), countsByPriority(first));
        return order > 0 || (order == 0 && packs && second.usedNodeCount() < first.usedNodeCount()) ? second : first;
    }

    /** The highest priority first. */
    private static int[] countsByPriority(PlannedWork work) {
        int[] counts = new int[JobRules.PRIORITY_MAX + 1];
        work.assignments()
                .forEach(each -> counts[JobRules.PRIORITY_MAX - each.job().priority()]++);
        return counts;
    }

    private PlannedWork complete(OfflineRegion region, List<Job> ordered, List<Job> jobs, StateView before) {
        Planner planner = new Planner(WHOLE, scorers, checks);
        SortedMap<JobKey, List<GroupFailure>> failures = new TreeMap<>();
        for (Job job : ordered) {
            boolean isWhole =
                    !job.type().isOnEveryNode() && region.view().allocationCountOf(job.key()) == job.totalCount();
            List<GroupFailure> own = isWhole ? List.of() : region.plan(job, planner);
            if (!own.isEmpty()) {
                failures.put(job.key(), own);
            }
        }
        StateView view = region.view();
        List<Assignment> assignments = new ArrayList<>();
        for (Job job : jobs) {
            view.cursorOfJob(job.key()).records(row -> row.createIndex() > before.index()).stream()
                    .sorted(Comparator.comparing((Allocation row) -> row.slot().group())
                            .thenComparingInt(row -> row.slot().ordinal()))
                    .forEach(row -> assignments.add(
                            Assignment.of(job, row.slot().group(), row.slot().ordinal(), row.nodeId())
                                    .withHeld(row.held())));
        }
        return new PlannedWork(assignments, failures, (int) IntStream.range(0, view.nodeCount())
                .filter(node -> isUsed(node, view))
                .count());
    }

    static boolean isUsed(int node, StateView view) {
        return view.liveCursorOn(node)
                .hasLive(row -> !Objects.requireNonNull(view.job(row.job()))
                        .spec()
                        .type()
                        .isOnEveryNode());
    }
}
