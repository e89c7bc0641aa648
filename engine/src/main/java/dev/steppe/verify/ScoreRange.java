package dev.steppe.verify;

import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Plan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The valid range of scores. Most terms, and therefore most scores, are between -1 and 1. Only other allocations of the
 * group can exceed that: several on one node lower it, and spreads can lower or raise it. The fullness term always
 * counts, so at most half of the excess remains in the mean.
 *
 * <p>Apply needs this check although planners keep to the range: it depends on the number of allocations, which garbage
 * collection can lower after the plan was made, and a log may contain rows that were refused for that reason.
 */
final class ScoreRange {
    private static final long ONE = 1_000_000;
    private static final long PERCENT = 100;

    private ScoreRange() {}

    static boolean isAlwaysValid(int score) {
        return score >= -ONE && score <= ONE;
    }

    /**
     * Why the score of place {@code row} of this group is invalid, or null. Costs nothing if it is between -1 and 1.
     */
    static @Nullable String refusal(PlanContext context, int row, PlacedGroup kind) {
        int score = context.places().score(row);
        return isAlwaysValid(score)
                ? null
                : ofOutlier(context, row, kind.version().spec(), kind.group());
    }

    private static @Nullable String ofOutlier(PlanContext context, int row, Job job, TaskGroup group) {
        int score = context.places().score(row);
        long others = (long) context.view().allocationCountOf(context.plan().job())
                + context.plan().places().size();
        long count = Math.max(1, group.count());
        long below = ONE + ONE * (others + 1) / count;
        long above = ONE;
        for (List<Spread> spreads :
                List.of(group.preferences().spreads(), job.preferences().spreads())) {
            for (Spread spread : spreads) {
                boolean isEven = spread.shares().isEmpty();
                below += ONE + ONE * (others + 1) * (isEven ? 1 : PERCENT) / (isEven ? 1 : count);
                above += isEven ? ONE * others : 0;
            }
        }
        long least = Math.max(-Plan.Place.SCORE_MAX, -Math.max(ONE, below / 2 + 1));
        long most = Math.min(Plan.Place.SCORE_MAX, Math.max(ONE, above / 2 + 1));
        return score >= least && score <= most
                ? null
                : job.key().id() + "." + group.name() + "[" + context.places().ordinal(row) + "] has score " + score
                        + ", which is not between " + least + " and " + most;
    }
}
