package dev.steppe.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Makes a failing run short: leaves out deviations, in ever smaller parts, as long as the run still fails (Zeller and
 * Hildebrandt, Simplifying and Isolating Failure-Inducing Input). Then tries smaller choices where they are a size.
 */
public final class Shrinker {
    private final int runsMax;
    private final Predicate<SortedMap<String, Integer>> fails;
    private SortedMap<String, Integer> shortest;
    private int runCount;

    private Shrinker(SortedMap<String, Integer> deviations, int runsMax, Predicate<SortedMap<String, Integer>> fails) {
        this.shortest = deviations;
        this.runsMax = runsMax;
        this.fails = fails;
    }

    /**
     * The fewest deviations that were found to fail in {@code runsMax} runs.
     *
     * @param sizePoints names of the points whose choice is a size, such as the number of regions
     * @param fails whether the run with these deviations breaks the same rule
     */
    public static SortedMap<String, Integer> shrink(
            SortedMap<String, Integer> deviations,
            List<String> sizePoints,
            int runsMax,
            Predicate<SortedMap<String, Integer>> fails) {
        Shrinker shrinker = new Shrinker(deviations, runsMax, fails);
        int sizeBefore;
        do {
            sizeBefore = shrinker.shortest.size();
            for (int partSize = Math.max(1, sizeBefore / 2); partSize > 0; partSize /= 2) {
                shrinker.leaveOut(partSize);
            }
            sizePoints.forEach(shrinker::reduce);
        } while (shrinker.shortest.size() < sizeBefore && shrinker.runCount < runsMax);
        return shrinker.shortest;
    }

    private boolean isShorter(SortedMap<String, Integer> candidate) {
        if (runCount >= runsMax) {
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

    private void reduce(String point) {
        int mostCount = shortest.getOrDefault(point, 0);
        for (int count = 1; count < mostCount; count++) {
            TreeMap<String, Integer> candidate = new TreeMap<>(shortest);
            candidate.put(point, count);
            if (isShorter(candidate)) {
                return;
            }
        }
    }
}
