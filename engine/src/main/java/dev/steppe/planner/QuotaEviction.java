package dev.steppe.planner;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.rank.PlacementChoice;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Places an allocation that exceeds its quota, by preempting less important allocations under that quota; see
 * {@code engine/docs/reference/preemption.md}, Quotas. Stateless.
 *
 * <p>Victims that make room on the node count first. Under a large quota, some hundred allocations of the lowest
 * priorities are compared, and more only if these do not suffice.
 */
final class QuotaEviction {
    private QuotaEviction() {}

    /**
     * A choice whose victims make room on its node and in the quota; null if there is none. Changes no budget.
     *
     * @param nodes chooses a node for the request under the given terms, with victims if it must
     */
    static @Nullable PlacementChoice choose(
            PlacementSearch search,
            QuotaFilter quota,
            Wish request,
            GroupContext terms,
            Function<GroupContext, @Nullable PlacementChoice> nodes) {
        QuotaBudget budget = quota.budget();
        if (!terms.allowPreemption()
                || !quota.view().follows(ApplyRule.EVICTIONS_FREE_AT_ONCE)
                || !budget.mayEvictFor(quota.usage().least())
                || search.victimsUnder(budget, quota.usage().least(), request, List.of()) == null) {
            return null;
        }
        search.forgetRefusals();
        PlacementChoice anywhere = nodes.apply(terms.withoutQuota());
        PlacementChoice choice = withVictims(anywhere, search, budget, request);
        if (anywhere == null || choice != null || !quota.usage().dependsOnNode()) {
            return choice;
        }
        // The quota does not allow the cores or devices of that node, whatever is evicted.
        Usage evictable =
                search.evictableUsage(budget.quota(), request.version().spec().priority());
        budget.release(evictable);
        search.forgetRefusals();
        PlacementChoice allowed = nodes.apply(terms);
        budget.take(evictable);
        return withVictims(allowed, search, budget, request);
    }

    private static @Nullable PlacementChoice withVictims(
            @Nullable PlacementChoice choice, PlacementSearch search, QuotaBudget budget, Wish request) {
        if (choice == null) {
            return null;
        }
        Usage need = Usage.of(choice.resources(), choice.held());
        List<Allocation> more = search.victimsUnder(budget, need, request, choice.victims());
        return more == null ? null : choice.alsoEvicting(more);
    }
}
