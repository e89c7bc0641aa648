package dev.steppe.sim.region;

import dev.steppe.sim.Course;
import dev.steppe.sim.SeedOutcome.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs everything that differs from one course in at most a given number of points: each message delivered late, lost
 * or twice, each entry slow or the last of its leader, each allocation unhealthy, each event at each moment. Those with
 * fewer deviations come first, so that the first failure is one of the shortest.
 */
final class BoundedSearch {
    /** A run that breaks a rule. */
    record Found(SortedMap<String, Integer> deviations, Failure failure) {}

    /** A run, and where its next deviation may be. */
    private record Branch(SortedMap<String, Integer> deviations, int nextPoint) {}

    private final long faultsMs;
    private final Predicate<String> isTried;
    private long runCount;

    /** {@code isTried}: whether the search deviates at the point of this name. */
    BoundedSearch(long faultsMs, Predicate<String> isTried) {
        this.faultsMs = faultsMs;
        this.isTried = isTried;
    }

    /** Number of runs so far. */
    long runCount() {
        return runCount;
    }

    /**
     * The first run that fails, with at most {@code deviationsMax} deviations besides {@code base}; null if none does.
     */
    @Nullable
    Found search(SortedMap<String, Integer> base, int deviationsMax) {
        List<Branch> branches = List.of(new Branch(base, 0));
        for (int depth = 0; depth <= deviationsMax; depth++) {
            List<Branch> next = new ArrayList<>();
            for (Branch branch : branches) {
                Course course = Course.of(branch.deviations());
                RegionRun run = new RegionRun(course, Rates.NONE, faultsMs, null);
                runCount++;
                Failure failure = run.play();
                if (failure != null) {
                    return new Found(branch.deviations(), failure);
                }
                if (depth < deviationsMax) {
                    addBranches(branch, course.reached(), next);
                }
            }
            branches = next;
        }
        return null;
    }

    private void addBranches(Branch branch, List<Course.Point> reached, List<Branch> next) {
        for (int i = branch.nextPoint(); i < reached.size(); i++) {
            Course.Point point = reached.get(i);
            if (!isTried.test(point.name()) || branch.deviations().containsKey(point.name())) {
                continue;
            }
            for (int choice = 1; choice < point.choiceCount(); choice++) {
                SortedMap<String, Integer> deviations = new TreeMap<>(branch.deviations());
                deviations.put(point.name(), choice);
                next.add(new Branch(deviations, i + 1));
            }
        }
    }
}
