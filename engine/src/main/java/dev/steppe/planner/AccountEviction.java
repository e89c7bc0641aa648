package dev.steppe.planner;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.rank.AccountScope;
import dev.steppe.rank.Charge;
import dev.steppe.rank.PlacementChoice;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Places an allocation that exceeds its quota or a limit of the region, by preempting less important holders of those
 * accounts; see {@code engine/docs/reference/preemption.md#quotas-and-limits}. Used for one allocation.
 *
 * <p>Victims that make room on the node count first. One search then serves all accounts that still lack room, so it
 * finds a victim that frees several. In a large account, some hundred allocations of the lowest priorities are
 * compared, and more only if these do not suffice.
 */
final class AccountEviction {
    private final PlacementSearch search;
    private final AccountFilter filter;
    private final AccountBudget budget;
    private final Wish request;

    AccountEviction(PlacementSearch search, AccountFilter filter, Wish request) {
        this.search = search;
        this.filter = filter;
        this.request = request;
        budget = filter.budget();
    }

    /**
     * A choice whose victims make room on its node and in the accounts; null if there is none. Charges nothing, but
     * takes over the lacking limits of which the job could evict a holder.
     *
     * @param nodes chooses a node for the request under the given terms, with victims if it must
     */
    @Nullable
    PlacementChoice choose(GroupContext terms, Function<GroupContext, @Nullable PlacementChoice> nodes) {
        for (String name : budget.lacking(filter.least()).limits()) {
            Predicate<Charge> isAny = freed -> freed.ofLimits().get(name) > 0;
            if (search.victimsUnder(AccountScope.ofLimit(name), isAny, request, List.of()) != null) {
                budget.takeOver(name);
            }
        }
        if (victimsFor(filter.least(), List.of()) == null) {
            return null;
        }
        search.forgetRefusals();
        PlacementChoice anywhere = nodes.apply(terms.withoutAccounts());
        PlacementChoice choice = withVictims(anywhere);
        QuotaBudget quota = budget.quota();
        if (anywhere == null || choice != null || quota == null || !filter.dependsOnNode()) {
            return choice;
        }
        // The quota does not allow the cores or devices of that node, whatever is evicted.
        Usage evictable =
                search.evictableUsage(quota.quota(), request.version().spec().priority());
        quota.release(evictable);
        search.forgetRefusals();
        PlacementChoice allowed = nodes.apply(terms);
        quota.take(evictable);
        return withVictims(allowed);
    }

    private @Nullable PlacementChoice withVictims(@Nullable PlacementChoice choice) {
        if (choice == null) {
            return null;
        }
        List<Allocation> more = victimsFor(Charge.of(choice.resources(), choice.held()), choice.victims());
        return more == null ? null : choice.alsoEvicting(more);
    }

    /** The victims that make room for {@code need} together with {@code gone}; null if there are none. */
    private @Nullable List<Allocation> victimsFor(Charge need, List<Allocation> gone) {
        AccountScope lacking = budget.lacking(need);
        if (lacking.isEmpty()) {
            return List.of();
        }
        Charge freedAnyway = budget.freedBy(gone);
        return budget.mayEvictFor(lacking, filter.least())
                ? search.victimsUnder(
                        lacking, freed -> budget.allowsWithout(freedAnyway.plus(freed), need), request, gone)
                : null;
    }
}
