package dev.steppe.sim.region;

import dev.steppe.sim.Course;
import dev.steppe.sim.Scene;
import dev.steppe.sim.SeedOutcome.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs everything that differs from a calm rollout in at most a given number of steps: each message delivered late,
 * lost or twice, each entry slow or the last of its leader, each allocation unhealthy, each event at each moment. Those
 * with fewer steps come first, so that the first failure is one of the shortest.
 */
final class BoundedSearch {
    /** Stands for the points at which any {@link SimEvent} may happen in any region. */
    static final String EVENTS = "event";

    private static final long EVENT_GAP_MS = 900;

    /** A run that breaks a rule. */
    record Found(List<Scene.Step> steps, Failure failure) {}

    /** A run, and the first of its points at which it may deviate further. */
    private record Branch(List<Scene.Step> steps, int nextPoint) {}

    private final Setting setting;
    private final long faultsMs;
    private final Predicate<String> isTried;
    private long runCount;

    /** {@code isTried}: whether the search deviates at the point of this name. */
    BoundedSearch(Setting setting, long faultsMs, Predicate<String> isTried) {
        this.setting = setting;
        this.faultsMs = faultsMs;
        this.isTried = isTried;
    }

    /** Number of runs so far. */
    long runCount() {
        return runCount;
    }

    /** The first run that fails, with at most {@code stepsMax} steps besides the submission; null if none does. */
    @Nullable
    Found search(int stepsMax) {
        Scene.Step submission = event(0, setting.regions().get(0), SimEvent.SUBMIT);
        List<Branch> branches = List.of(new Branch(List.of(submission), 0));
        for (int depth = 0; depth <= stepsMax; depth++) {
            List<Branch> next = new ArrayList<>();
            for (Branch branch : branches) {
                Course course = Course.of(branch.steps());
                runCount++;
                Failure failure = RegionSimulation.ROLLOUTS
                        .play(setting, course, faultsMs, null)
                        .failure();
                if (failure != null) {
                    return new Found(branch.steps(), failure);
                }
                if (depth < stepsMax) {
                    addBranches(branch, alternatives(course.reached()), next);
                }
            }
            branches = next;
        }
        return null;
    }

    private static Scene.Step event(long atMs, String region, SimEvent event) {
        return new Scene.Timed(atMs, new RegionRun.Action.InRegion(region, event));
    }

    /** For each point that is tried, the steps that deviate there. */
    private List<List<Scene.Step>> alternatives(List<Course.Point> reached) {
        List<List<Scene.Step>> points = new ArrayList<>();
        for (long atMs = 0; atMs <= faultsMs && isTried.test(EVENTS); atMs += EVENT_GAP_MS) {
            List<Scene.Step> events = new ArrayList<>();
            for (String region : setting.regions()) {
                for (SimEvent event : SimEvent.ALL) {
                    events.add(event(atMs, region, event));
                }
            }
            points.add(events);
        }
        for (Course.Point point : reached) {
            if (isTried.test(point.name())) {
                points.add(point.choices().stream()
                        .skip(1)
                        .<Scene.Step>map(choice -> new Scene.Reaction(point.name(), choice))
                        .toList());
            }
        }
        return points;
    }

    private static void addBranches(Branch branch, List<List<Scene.Step>> points, List<Branch> next) {
        for (int i = branch.nextPoint(); i < points.size(); i++) {
            for (Scene.Step step : points.get(i)) {
                List<Scene.Step> steps = new ArrayList<>(branch.steps());
                steps.add(step);
                next.add(new Branch(steps, i + 1));
            }
        }
    }
}
