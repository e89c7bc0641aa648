package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanCommitter;
import dev.steppe.command.Command;
import dev.steppe.effort.Effort;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Planner against applier and state machine: where nothing happened since the view that a plan was made on, all of it
 * holds, and is what {@link SlowSearch} would have said. Each region lives through {@value #STEPS} steps of its own
 * log, and is planned for after each.
 */
final class PlansHoldTest {
    private static final int STEPS = 50;

    @Test
    @Tag("effort")
    void acceptsEveryPlanOnTheViewThatItWasMadeOn() {
        run(1, Effort.times(60));
    }

    /** Regions in which somebody was wrong once: the planner, the verifier or the oracle. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                501_912, 205_067, 301_230, 1_026_341, 1_037_960, 1_054_398, 1_073_127, 1_076_266, 1_010_081, 1_013_790,
                1_018_984, 1_019_115, 1_063_425, 1_066_950, 1_003_894, 1_025_488, 1_005_657, 1_015_796, 1_012_931,
                1_009_429, 1_003_888, 1_002_383, 1_005_245, 1_000_077, 1_026_855, 1_045_182, 1_059_561, 1_077_022,
                1_065_664
            })
    void acceptsThoseOfRegionsThatWereTrouble(long seed) {
        run(seed, 1);
    }

    private static void run(long firstSeed, int count) {
        TreeMap<String, List<Long>> trouble = new TreeMap<>();
        long plans = 0;
        for (int i = 0; i < count; i++) {
            plans += live(firstSeed + i, trouble);
            if ((i + 1) % 5_000 == 0) {
                System.out.println(plans + " plans in " + (i + 1) + " regions\n" + words(trouble));
            }
        }
        assertTrue(plans > count, () -> "nothing is planned from " + firstSeed);
        assertTrue(trouble.isEmpty(), () -> words(trouble));
    }

    private static String words(SortedMap<String, List<Long>> trouble) {
        StringBuilder all = new StringBuilder();
        trouble.forEach((what, seeds) -> all.append(seeds.size())
                .append("x ")
                .append(what)
                .append(" seeds ")
                .append(seeds.subList(0, Math.min(4, seeds.size())))
                .append('\n'));
        return all.toString();
    }

    /** A plan that has taken evictions back is followed as it was before, and its result is judged as a whole. */
    private static void judge(PlanAttempt attempt, Evaluation evaluation, StateView view, Consumer<String> complaints) {
        List<String> found = new ArrayList<>();
        new ReplayedPlan(view, found::add).check(attempt, view.job(evaluation.job()));
        if (!found.isEmpty() && fitsOnlyPacked(attempt, evaluation, view)) {
            found.removeAll(List.of(ReplayedPlan.BETTER_NODE, ReplayedPlan.BETTER_SAMPLE));
        }
        if (!found.isEmpty()) {
            PlanAttempt unspared = EngineWorld.attemptWithoutSparing(evaluation, view);
            Plan plan = attempt.plan();
            if (plan == null
                    || plan.evictions().size() >= unspared.plan().evictions().size()) {
                found.forEach(complaints);
            } else {
                new ReplayedPlan(view, complaints).check(unspared, view.job(evaluation.job()));
                new ReplayedPlan(view, complaints).checkSpared(plan, unspared.plan());
            }
        }
    }

    /** Whether the attempt has placed a gang that does not fit on the nodes with the best scores. */
    private static boolean fitsOnlyPacked(PlanAttempt attempt, Evaluation evaluation, StateView view) {
        return attempt.failures().isEmpty()
                && !EngineWorld.attemptWithoutPacking(evaluation, view)
                        .failures()
                        .isEmpty();
    }

    static long live(long seed, SortedMap<String, List<Long>> trouble) {
        SplittableRandom random = new SplittableRandom(seed);
        RegionHistory region = new RegionHistory(random);
        PlanCommitter queue = region.newCommitter();
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        long plans = 0;
        for (int step = 0; step < STEPS; step++) {
            if (step % 2 == 0 || random.nextBoolean()) {
                region.disturb();
            }
            Evaluation evaluation = region.due();
            StateView view = region.view();
            try {
                PlanAttempt attempt = planner.attempt(evaluation, view);
                Plan plan = attempt.plan();
                long where = seed * 1000 + step;
                judge(attempt, evaluation, view, what -> note(trouble, "oracle: " + what, where));
                if (plan != null) {
                    plans++;
                    PlanAnswer response = queue.commit(plan, region::apply);
                    if (!(response instanceof PlanAnswer.Committed)) {
                        String kind = view.job(plan.job()) == null
                                ? "purged"
                                : view.job(plan.job()).spec().type().text();
                        note(trouble, kind + ": " + response, seed * 1000 + step);
                    }
                }
                region.apply(new Command.ConcludeEvaluations(
                        RegionHistory.TERM,
                        List.of(new Command.ConcludeEvaluations.Conclusion(
                                evaluation.id(), attempt.conclusion(), attempt.snapshotIndex(), attempt.failures()))));
            } catch (RuntimeException | Error broken) {
                note(
                        trouble,
                        broken + " at "
                                + List.of(broken.getStackTrace())
                                        .subList(0, Math.min(5, broken.getStackTrace().length)),
                        seed * 1000 + step);
                return plans;
            }
        }
        return plans;
    }

    private static void note(SortedMap<String, List<Long>> trouble, String what, long where) {
        String kind = what.replaceAll("[0-9]+", "#").replaceAll("\\b[0-9a-f#]{8,}[-0-9a-f#]*", "ID");
        trouble.computeIfAbsent(kind, unused -> new ArrayList<>()).add(where);
    }
}
