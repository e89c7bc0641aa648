package dev.steppe.planner;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.rank.AccountScope;
import dev.steppe.rank.Charge;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What one plan may still take from its accounts: the quota of its namespace, and the limits of the region. Each
 * account is a {@link QuotaBudget}. Used for one attempt.
 *
 * <p>A limit differs from a quota in one way: an allocation holds it until its end is reported. What the plan stops is
 * therefore <em>withheld</em> from all placements but its successor, which starts after that end. A plan that may evict
 * a holder <em>takes the limit over</em>: it counts only live allocations from then on, exactly as a quota does, and
 * {@link dev.steppe.feasible.StartOrder} keeps its placements from starting too early.
 *
 * <p>Example: a limit of 8 has a holder of 4 that is shutting down, and four live holders of 1. An ordinary plan has no
 * room. One that takes over has room for 4, and evicts one holder to place an allocation of 5.
 */
final class AccountBudget {
    private final StateView view;
    private final @Nullable QuotaBudget quota;
    private final Function<String, QuotaBudget> opening;
    private final Map<String, QuotaBudget> limits = new HashMap<>(); // look-up only
    private final Set<String> takenOver = new HashSet<>(); // look-up only
    private final Set<AllocationId> stopped = new HashSet<>(); // look-up only
    private NamedAmounts withheld = NamedAmounts.NONE;
    private @Nullable NamedAmounts comingFree; // null until a limit is taken over

    /**
     * Why the accounts do not allow an allocation.
     *
     * @param quota null if the quota has room
     * @param limits the names of those without room
     * @param isClaimed whether one of these accounts would have room without the claims of jobs ahead in the queue
     * @param excess by how much the allocation is too large; null if less CPU, memory and amounts would not help
     */
    record Shortage(
            @Nullable CodedReason quota,
            List<String> limits,
            boolean isClaimed,
            @Nullable Charge excess) {}

    /** {@code opening} returns the budget of a limit at the beginning of the plan. */
    AccountBudget(StateView view, @Nullable QuotaBudget quota, Function<String, QuotaBudget> opening) {
        this.view = view;
        this.quota = quota;
        this.opening = opening;
    }

    /** The budget of the namespace's quota; null if the namespace has no quota. */
    @Nullable
    QuotaBudget quota() {
        return quota;
    }

    /** Whether an allocation of the job takes anything from an account. */
    boolean counts(Allocation own) {
        return !own.isTerminal() && (quota != null || !own.held().limits().isEmpty());
    }

    /** The plan stops a live allocation of its job. */
    void stop(Allocation live, boolean isLost) {
        forEach(Charge.of(live.resources(), live.held()), isLost ? QuotaBudget::releaseLost : QuotaBudget::release);
        withheld = withheld.plus(live.held().limits());
        stopped.add(live.id());
    }

    boolean hasStopped(Allocation own) {
        return stopped.contains(own.id());
    }

    /** Reverts the {@link #stop} of an allocation that is not lost. */
    void keep(Allocation live) {
        take(Charge.of(live.resources(), live.held()));
        withheld = withheld.minus(live.held().limits());
        stopped.remove(live.id());
    }

    /** Passes these amounts of a stopped allocation's limits on to its successor; negative amounts revert that. */
    void inherit(NamedAmounts amounts) {
        withheld = withheld.minus(amounts);
    }

    /** The plan places an allocation, or spares a victim. */
    void take(Charge charge) {
        forEach(charge, QuotaBudget::take);
    }

    /** The plan withdraws a placement. */
    void release(Charge charge) {
        forEach(charge, QuotaBudget::release);
    }

    /** What the eviction of these allocations gives back. */
    Charge freedBy(List<Allocation> victims) {
        return Charge.freedBy(victims, quota == null ? null : quota.quota(), view);
    }

    /** Releases what the plan's victims free, and takes over each limit that they hold. */
    void evict(Charge freed) {
        for (int i = 0; i < freed.ofLimits().size(); i++) {
            takeOver(freed.ofLimits().nameAt(i));
        }
        release(freed);
    }

    /** From now on the holders of the limit that are shutting down count as gone. */
    void takeOver(String name) {
        if (takenOver.add(name)) {
            limit(name).forget(RegionLimits.usageOf(name, comingFree().get(name)));
        }
    }

    /**
     * The amounts of the limits that allocations will free as they finish shutting down. Hung allocations do not count.
     */
    private NamedAmounts comingFree() {
        if (comingFree == null) {
            List<NamedAmounts> parts = new ArrayList<>();
            view.forEachShuttingDown(row -> {
                while (row.next()) {
                    if (!row.held().limits().isEmpty() && !row.isHung()) {
                        parts.add(Charge.limitsFreedBy(row.held(), row.nodeId(), view));
                    }
                }
            });
            comingFree = parts.stream().reduce(NamedAmounts.NONE, NamedAmounts::plus);
        }
        return comingFree;
    }

    boolean allows(Charge need) {
        return allowsWithout(Charge.NONE, need);
    }

    /** Whether all accounts would have room for {@code need} if the plan also gave back {@code freed}. */
    boolean allowsWithout(Charge freed, Charge need) {
        boolean allows = quota == null || quota.fitsWithout(freed.ofQuota(), need.ofQuota());
        for (int i = 0; allows && i < need.ofLimits().size(); i++) {
            String name = need.ofLimits().nameAt(i);
            Usage back = RegionLimits.usageOf(name, freed.ofLimits().get(name));
            allows = limit(name).fitsWithout(back, asked(name, need));
        }
        return allows;
    }

    /** How many new allocations with this need fit, up to {@code countMax}. For a plan that has stopped nothing. */
    int fittingCount(Charge need, int countMax) {
        int count = quota == null ? countMax : quota.fittingCount(need.ofQuota(), countMax);
        for (int i = 0; i < need.ofLimits().size(); i++) {
            String name = need.ofLimits().nameAt(i);
            count = limit(name).fittingCount(asked(name, need), count);
        }
        return count;
    }

    /** The accounts that have no room for {@code need}. */
    AccountScope lacking(Charge need) {
        List<String> names = need.ofLimits().toMap().keySet().stream()
                .filter(name -> !limit(name).fits(asked(name, need)))
                .toList();
        if (quota == null || quota.fits(need.ofQuota())) {
            return new AccountScope(null, List.of(), names);
        }
        NamedAmounts amounts = quota.excess(need.ofQuota()).amounts();
        return new AccountScope(quota.quota(), List.copyOf(amounts.toMap().keySet()), names);
    }

    /** Whether the plan may evict to get {@code need} of these accounts; see {@link QuotaBudget#mayEvictFor}. */
    boolean mayEvictFor(AccountScope lacking, Charge need) {
        boolean mayEvict = quota == null
                || lacking.quota() == null
                || (view.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE) && quota.mayEvictFor(need.ofQuota()));
        return mayEvict
                && lacking.limits().stream()
                        .allMatch(
                                name -> takenOver.contains(name) && limit(name).mayEvictFor(asked(name, need)));
    }

    /** Describes why the accounts do not {@linkplain #allows allow} {@code need}. */
    Shortage shortage(Charge need) {
        List<String> names = lacking(need).limits();
        boolean isClaimed = quota != null && quota.isShortByClaims(need.ofQuota());
        NamedAmounts ofLimits = NamedAmounts.NONE;
        for (String name : names) {
            isClaimed |= limit(name).isShortByClaims(asked(name, need));
            ofLimits = ofLimits.plus(limit(name).excess(asked(name, need)).amounts());
        }
        Usage ofQuota = quota == null ? Usage.NONE : quota.excess(need.ofQuota());
        boolean helps = quota == null || quota.fits(need.ofQuota().minus(ofQuota));
        return new Shortage(
                quota == null ? null : quota.shortage(need.ofQuota()),
                names,
                isClaimed,
                helps ? new Charge(ofQuota, ofLimits) : null);
    }

    /** The room that a limit must have for {@code need}. */
    private Usage asked(String name, Charge need) {
        return RegionLimits.usageOf(
                name, need.ofLimits().get(name) + (takenOver.contains(name) ? 0 : withheld.get(name)));
    }

    private void forEach(Charge charge, BiConsumer<QuotaBudget, Usage> change) {
        if (quota != null) {
            change.accept(quota, charge.ofQuota());
        }
        for (int i = 0; i < charge.ofLimits().size(); i++) {
            String name = charge.ofLimits().nameAt(i);
            change.accept(
                    limit(name), RegionLimits.usageOf(name, charge.ofLimits().amountAt(i)));
        }
    }

    private QuotaBudget limit(String name) {
        return limits.computeIfAbsent(name, opening);
    }
}
