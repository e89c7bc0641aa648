package dev.steppe.sim.region;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Makes a failing run short: leaves out deviations, in ever smaller parts, as long as the run still fails (Zeller and
 * Hildebrandt, Simplifying and Isolating Failure-Inducing Input). Then tries it with fewer regions.
 */
final class Shrinker {
    private static final int RUNS_MAX = 200;

    private final Predicate<SortedMap<String, Integer>> fails;
    private SortedMap<String, Integer> shortest;
    private int runCount;

    /** {@code fails}: whether the run with these deviations breaks the same rule. */
    private Shrinker(SortedMap<String, Integer> deviations, Predicate<SortedMap<String, Integer>> fails) {
        this.shortest = deviations;
        this.fails = fails;
    }

    static SortedMap<String, Integer> shrink(
            SortedMap<String, Integer> deviations, Predicate<SortedMap<String, Integer>> fails) {
        Shrinker shrinker = new Shrinker(deviations, fails);
        int sizeBefore;
        do {
            sizeBefore = shrinker.shortest.size();
            for (int partSize = Math.max(1, sizeBefore / 2); partSize > 0; partSize /= 2) {
                shrinker.leaveOut(partSize);
            }
            shrinker.leaveOutRegions();
        } while (shrinker.shortest.size() < sizeBefore && shrinker.runCount < RUNS_MAX);
        return shrinker.shortest;
    }

    private boolean isShorter(SortedMap<String, Integer> candidate) {
        if (runCount >= RUNS_MAX) {
            return false;
        }
        runCount++;
        boolean isFailing = fails.test(candidate);
        if (isFailing) {
            shortest = candidate;
        }
        return isFailing;
    }

    private void leaveOut(int partSize) {
        List<String> names = new ArrayList<>(shortest.keySet());
        for (int from = 0; from < names.size(); from += partSize) {
            TreeMap<String, Integer> candidate = new TreeMap<>(shortest);
            names.subList(from, Math.min(names.size(), from + partSize)).forEach(candidate::remove);
            if (candidate.size() < shortest.size()) {
                isShorter(candidate);
            }
        }
    }

    private void leaveOutRegions() {
        int mostCount = shortest.getOrDefault(Setting.REGIONS, 0);
        for (int count = 1; count < mostCount; count++) {
            TreeMap<String, Integer> candidate = new TreeMap<>(shortest);
            candidate.put(Setting.REGIONS, count);
            if (isShorter(candidate)) {
                return;
            }
        }
    }
}
