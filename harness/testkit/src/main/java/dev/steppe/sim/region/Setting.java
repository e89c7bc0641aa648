package dev.steppe.sim.region;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.sim.Course;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What stays the same during a run.
 *
 * @param regions names of all regions; their alphabetical order is not that of the list
 * @param counts allocations of a region, by position
 * @param strategy of every release
 * @param jitterSeed varies the latency of each message; 0 = every message takes as long as its link
 * @param progressDeadlineMs of every group; 0 = the first unhealthy allocation fails the region
 * @param canaryCount canaries of each group, which are promoted automatically
 * @param stallMs stall time of jobs without a progress deadline
 * @param failsUnread whether a waiting region fails although it cannot read the others
 * @param isOneLostForGood whether a region never returns
 */
record Setting(
        List<String> regions,
        List<Integer> counts,
        RolloutStrategy strategy,
        boolean autoRevert,
        int jitterSeed,
        long progressDeadlineMs,
        int canaryCount,
        long stallMs,
        boolean failsUnread,
        boolean isOneLostForGood) {
    /** The point at which the number of regions is decided. */
    static final String REGIONS = "regions 1";

    private static final List<String> NAMES =
            List.of("tokyo", "bangalore", "amsterdam", "sao-paulo", "cape-town", "denver");
    private static final List<OnFailure> POLICIES =
            List.of(OnFailure.DEFAULT, OnFailure.FAIL_ALL, OnFailure.FAIL_LOCAL);
    private static final List<RolloutStrategy.Waiting> WAITING =
            List.of(RolloutStrategy.Waiting.DEFAULT, RolloutStrategy.Waiting.HOLD, RolloutStrategy.Waiting.FAIL);
    private static final int COUNT_MAX = 3;
    /** All regions together then take longer than the stall time. */
    private static final long BAKE_MS = 5_000;

    private static final int JITTERS = 1_000;

    /** Takes ordered copies. */
    Setting {
        regions = List.copyOf(regions);
        counts = List.copyOf(counts);
    }

    /** The setting of a run. */
    static Setting of(Course course) {
        int regionCount = 1 + course.draw("regions", NAMES.size());
        List<String> regions = NAMES.subList(0, regionCount);
        // On a calm day one region follows the other, with one allocation each.
        List<Integer> counts = new ArrayList<>();
        for (String region : regions) {
            counts.add((1 + course.draw("count in " + region, COUNT_MAX + 1)) % (COUNT_MAX + 1));
        }
        boolean isOneLostForGood = course.choose("lost for good", 100, 2) == 1;
        return new Setting(
                regions,
                counts,
                strategy(course, regionCount),
                course.draw("auto_revert", 2) == 1,
                course.draw("jitter", JITTERS),
                course.draw("progress deadline", 2) == 1 ? 0 : 20_000,
                course.choose("canaries", 150, 2),
                12_000,
                isOneLostForGood || course.draw("unread regions", 2) == 0,
                isOneLostForGood);
    }

    /** The setting of a calm day with {@code regionCount} regions. */
    static Setting calm(int regionCount) {
        Course course = Course.of(new TreeMap<>(Map.of(REGIONS, regionCount - 1)));
        course.calm(false);
        return of(course);
    }

    private static RolloutStrategy strategy(Course course, int regionCount) {
        int maxParallel = (1 + course.draw("max_parallel", regionCount + 1)) % (regionCount + 1);
        boolean isStrict = course.choose("commit", 200, 2) == 1;
        OnFailure onFailure = POLICIES.get(course.draw("on_failure", POLICIES.size()));
        return new RolloutStrategy(
                maxParallel,
                isStrict ? OnFailure.FAIL_ALL : onFailure,
                WAITING.get(course.draw("on_stall", WAITING.size())),
                RolloutStrategy.Waiting.DEFAULT,
                BAKE_MS * course.choose("bake", 200, 2),
                RolloutStrategy.Approval.NONE,
                isStrict ? RolloutStrategy.Commit.STRICT : RolloutStrategy.Commit.FAST);
    }
}
