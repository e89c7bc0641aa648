package dev.steppe.sim.region;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.sim.Course;
import java.util.ArrayList;
import java.util.List;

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
 * @param group the other policies of every group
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
        boolean isOneLostForGood,
        SimJobs.Policies group) {
    private static final List<String> NAMES =
            List.of("tokyo", "bangalore", "amsterdam", "sao-paulo", "cape-town", "denver");
    private static final List<OnFailure> POLICIES =
            List.of(OnFailure.DEFAULT, OnFailure.FAIL_ALL, OnFailure.FAIL_LOCAL);
    private static final List<RolloutStrategy.Waiting> WAITING =
            List.of(RolloutStrategy.Waiting.DEFAULT, RolloutStrategy.Waiting.HOLD, RolloutStrategy.Waiting.FAIL);
    private static final List<RolloutStrategy.Approval> APPROVALS = List.of(RolloutStrategy.Approval.values());
    private static final int REGIONS_MAX = 16;
    private static final int COUNT_MAX = 3;
    /** All regions together then take longer than the stall time. */
    private static final long BAKE_MS = 5_000;

    private static final int JITTERS = 1_000;

    /** Takes ordered copies. */
    Setting {
        if (regions.isEmpty() || regions.stream().distinct().count() != regions.size()) {
            throw new IllegalArgumentException("regions must have one name or more, and none twice");
        }
        if (regions.size() > REGIONS_MAX) {
            throw new IllegalArgumentException("regions must have at most " + REGIONS_MAX + " names");
        }
        if (counts.size() != regions.size()) {
            throw new IllegalArgumentException("counts must have a number for each region");
        }
        if (isOneLostForGood && !failsUnread) {
            throw new IllegalArgumentException("isOneLostForGood needs failsUnread, or the others wait for ever");
        }
        regions = List.copyOf(regions);
        counts = List.copyOf(counts);
    }

    /** Draws the setting of a run. */
    static Setting draw(Course course) {
        return draw(course, 1 + course.roll(NAMES.size()));
    }

    private static Setting draw(Course course, int regionCount) {
        List<String> regions = NAMES.subList(0, regionCount);
        // On a calm day one region follows the other, with one allocation each.
        List<Integer> counts = new ArrayList<>();
        for (int i = 0; i < regionCount; i++) {
            counts.add((1 + course.roll(COUNT_MAX + 1)) % (COUNT_MAX + 1));
        }
        boolean isOneLostForGood = course.roll(100, 2) == 1;
        return new Setting(
                regions,
                counts,
                strategy(course, regionCount),
                course.roll(2) == 1,
                course.roll(JITTERS),
                course.roll(2) == 1 ? 0 : 20_000,
                course.roll(150, 2),
                12_000,
                isOneLostForGood || course.roll(2) == 0,
                isOneLostForGood,
                SimJobs.Policies.draw(course));
    }

    /** The setting of a calm day with {@code regionCount} regions. */
    static Setting calm(int regionCount) {
        return draw(Course.of(List.of()), regionCount);
    }

    /** The same with fewer regions. */
    Setting withFirstRegions(int count) {
        return new Setting(
                regions.subList(0, count),
                counts.subList(0, count),
                strategy,
                autoRevert,
                jitterSeed,
                progressDeadlineMs,
                canaryCount,
                stallMs,
                failsUnread,
                isOneLostForGood,
                group);
    }

    /** The same with a strategy that awaits no approval. */
    Setting withoutApproval() {
        RolloutStrategy unapproved = new RolloutStrategy(
                strategy.maxParallel(),
                strategy.onFailure(),
                strategy.onStall(),
                strategy.onUnreachable(),
                strategy.bakeMs(),
                RolloutStrategy.Approval.NONE,
                strategy.commit());
        return new Setting(
                regions,
                counts,
                unapproved,
                autoRevert,
                jitterSeed,
                progressDeadlineMs,
                canaryCount,
                stallMs,
                failsUnread,
                isOneLostForGood,
                group);
    }

    private static RolloutStrategy strategy(Course course, int regionCount) {
        int maxParallel = (1 + course.roll(regionCount + 1)) % (regionCount + 1);
        boolean isStrict = course.roll(200, 2) == 1;
        OnFailure onFailure = POLICIES.get(course.roll(POLICIES.size()));
        return new RolloutStrategy(
                maxParallel,
                isStrict ? OnFailure.FAIL_ALL : onFailure,
                WAITING.get(course.roll(WAITING.size())),
                RolloutStrategy.Waiting.DEFAULT,
                BAKE_MS * course.roll(200, 2),
                APPROVALS.get(course.roll(350, APPROVALS.size())),
                isStrict ? RolloutStrategy.Commit.STRICT : RolloutStrategy.Commit.FAST);
    }
}
