package dev.steppe.sim.region;

import dev.steppe.base.Api;
import dev.steppe.region.spi.RolloutWatcherProvider;
import dev.steppe.sim.Course;
import dev.steppe.sim.SeedOutcome.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * Tests whether a rollout watcher keeps what the engine and its operators rely on, for authors of plugins: in simulated
 * regions with real servers, where messages are lost, late and repeated, leaders change, and regions go away.
 */
@Api
public final class RolloutWatcherContract {
    private static final long FAULTS_MS = 20_000;

    private RolloutWatcherContract() {}

    /**
     * The violations that the watcher shows in the runs of {@code seedCount} seeds, each with the steps that lead to
     * it. A run takes some tenths of a second. Broken are:
     *
     * <ul>
     *   <li>the rules of {@code RolloutChecker} that do not depend on the order of regions: S4 to S6, S8 to S10, S12
     *       and S14
     *   <li>L1 and L2: once all faults have ended, every rollout ends, and a version that works gets into all of its
     *       regions, after no more than a few submissions
     *   <li>the same calls with the same times lead to the same intents
     * </ul>
     *
     * @param settings for {@link RolloutWatcherProvider#create}
     */
    public static List<String> breaches(
            RolloutWatcherProvider provider, SortedMap<String, String> settings, long firstSeed, int seedCount) {
        SimPlugin plugin = new SimPlugin(provider, settings);
        List<String> violations = new ArrayList<>();
        for (long seed = firstSeed; seed < firstSeed + seedCount; seed++) {
            RegionRun run = run(plugin, seed);
            Failure failure = run.play().failure();
            if (failure != null) {
                violations.add("seed " + seed + ": " + failure.invariant() + ", " + failure.detail() + "\n"
                        + String.join("\n", run.world().steps()));
                continue;
            }
            RegionRun again = run(plugin, seed);
            again.play();
            if (run.trace().hash() != again.trace().hash()) {
                violations.add("seed " + seed + ": the same run went another way");
            }
        }
        return violations;
    }

    private static RegionRun run(SimPlugin plugin, long seed) {
        Course course = Course.random(seed);
        return new RegionRun(Setting.draw(course), course, FAULTS_MS, null, plugin);
    }
}
