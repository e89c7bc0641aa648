package dev.steppe.queue;

import dev.steppe.claim.FutureView;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one waiter reserves. {@link SlotSearch} names the nodes where it can start soonest. Unless amounts alone decide,
 * its planner then plans against a view in which the allocations in its way have ended. Used once.
 */
final class FuturePlan {
    /** The cost of an attempt of the planner, and of each node that it is shown; see {@link PlanningBudget}. */
    private static final int ATTEMPT_UNITS = 500;

    private static final int NODE_UNITS = 30;

    private final Horizon horizon;
    private final QueueParts parts;
    private final Waiter waiter;
    private final StateView view;
    private boolean isBehindOthers;
    private long units;
    /** When the last slot of the latest search is free. */
    private long lastMs;

    private boolean lacksSlots;

    /**
     * One planned allocation.
     *
     * @param usage what it takes from a quota
     * @param replaced the allocation of the waiter's own service that its placement stops; else null
     */
    record Slot(
            int ordinal,
            String group,
            NodeAmounts amounts,
            Usage usage,
            NamedAmounts limits,
            @Nullable Allocation replaced) {
        Slot on(int otherOrdinal) {
            return new Slot(otherOrdinal, group, amounts, usage, limits, replaced);
        }

        /** What it takes from the account beyond the part of the allocation that it replaces. */
        Usage growthOf(AccountId account) {
            Usage part = account.partOf(usage, limits);
            return replaced == null
                    ? part
                    : part.beyond(
                            account.partOf(Usage.of(replaced), replaced.held().limits()));
        }
    }

    FuturePlan(Horizon horizon) {
        this.horizon = horizon;
        parts = horizon.parts();
        waiter = horizon.waiter();
        view = parts.view();
    }

    /**
     * At most {@code countMax} allocations, those on the best nodes first. A job that is not all-at-once gets as many
     * as its accounts have room for now, or else the one that it waits for.
     */
    List<Slot> slots(int countMax) {
        int count = countMax;
        for (Account account : waiter.accounts) {
            count = Math.min(count, admittedCount(account, countMax));
        }
        if (count < (waiter.isAllAtOnce() ? countMax : 1)) {
            return List.of();
        }
        List<Slot> slots = waiter.topology.isNone() ? onNodes(count, null) : inOneDomain(count);
        for (Account account : waiter.accounts) {
            slots = admitted(slots, account);
        }
        return slots;
    }

    /** Whether reservations of jobs ahead have narrowed the choice. */
    boolean isBehindOthers() {
        return isBehindOthers;
    }

    /** Whether the nodes had fewer {@link #slots} than were wanted, as far as amounts tell. */
    boolean lacksSlots() {
        return lacksSlots;
    }

    /** See {@link PlanningBudget}. */
    long units() {
        return units;
    }

    /** An upper bound for {@link #admitted}. */
    private int admittedCount(Account account, int countMax) {
        Usage ahead = horizon.needAhead(account);
        isBehindOthers |= !ahead.equals(Usage.NONE);
        int nowCount = fittingCount(account, account.budgetBeside(account.used().plus(ahead)));
        if (waiter.replaces() || nowCount >= countMax) {
            return countMax;
        }
        int laterCount = fittingCount(account, account.budgetBeside(horizon.lastingWithHolders(account)));
        return takesAllLater() ? laterCount : Math.min(laterCount, Math.max(1, nowCount));
    }

    private boolean takesAllLater() {
        return waiter.isAllAtOnce() || horizon.reach() == Horizon.Reach.EVICTABLE;
    }

    private int fittingCount(Account account, QuotaBudget budget) {
        int count = 0;
        for (Demand demand : waiter.demands) {
            count += budget.fittingCount(demand.partOf(account.id, null), demand.count);
        }
        return count;
    }

    /** The slots for which the account has room now, or else the slots for which the waiter awaits the account. */
    private List<Slot> admitted(List<Slot> slots, Account account) {
        Usage ahead = horizon.needAhead(account);
        List<Slot> now = fitting(slots, account, account.used().plus(ahead));
        if (now.size() == slots.size() || (!now.isEmpty() && !takesAllLater())) {
            return now;
        }
        List<Slot> later = fitting(slots, account, horizon.lastingWithHolders(account));
        if (waiter.isAllAtOnce()) {
            return later.size() == slots.size() ? later : List.of();
        }
        return takesAllLater() ? later : later.subList(0, Math.min(1, later.size()));
    }

    private static List<Slot> fitting(List<Slot> slots, Account account, Usage inUse) {
        QuotaBudget budget = account.budgetBeside(inUse);
        List<Slot> fitting = new ArrayList<>();
        for (Slot slot : slots) {
            Usage growth = slot.growthOf(account.id);
            if (budget.fits(growth)) {
                budget.take(growth);
                fitting.add(slot);
            }
        }
        return fitting;
    }

    /** A gang that only prefers one domain starts as soon as it fits anywhere, so it reserves where that is. */
    private List<Slot> inOneDomain(int count) {
        DomainChoice choice = new DomainChoice(horizon);
        List<BitSet> options = choice.options();
        isBehindOthers |= choice.isBehindOthers();
        units += choice.units();
        List<Slot> anywhere = waiter.topology.isRequired() ? List.of() : onNodes(count, null);
        long anywhereMs = anywhere.size() == count ? lastMs : Ending.NEVER;
        for (BitSet nodes : options) {
            List<Slot> slots = onNodes(count, nodes);
            if (slots.size() == count) {
                return lastMs <= anywhereMs ? slots : anywhere;
            }
        }
        return anywhere;
    }

    /** {@code nodes}: the only ones to reserve; null = all. */
    private List<Slot> onNodes(int countMax, @Nullable BitSet nodes) {
        Map<Integer, NodeAmounts> best = new LinkedHashMap<>(); // what should come free on each node
        List<SlotSearch> searches = new ArrayList<>();
        lastMs = 0;
        for (Demand demand : waiter.demands) {
            SlotSearch search = new SlotSearch(demand, horizon, best).within(nodes);
            List<Integer> ordinals = search.slots(Math.min(countMax, demand.count));
            isBehindOthers |= search.isBehindOthers();
            units += search.units();
            lastMs = Math.max(lastMs, search.lastMs());
            Demand.Needs needs = Objects.requireNonNull(demand.needs);
            if (demand.isAllAtOnce() && ordinals.size() < demand.count && !needs.isOnePerNode() && !waiter.replaces()) {
                return List.of();
            }
            if (parts.reader().doAmountsDecide(waiter, ordinals, view)) {
                lacksSlots = nodes == null && search.lacksSlots();
                return ordinals.stream()
                        .map(ordinal -> slotOf(needs, ordinal, null))
                        .toList();
            }
            ordinals.forEach(ordinal -> best.merge(ordinal, needs.amounts().on(ordinal, view), NodeAmounts::plus));
            searches.add(search);
        }
        return best.isEmpty() ? List.of() : byPlanner(best, searches, countMax);
    }

    /** As few allocations as possible are waited for. Only the planner knows whether the job's rules allow that. */
    private List<Slot> byPlanner(Map<Integer, NodeAmounts> best, List<SlotSearch> searches, int countMax) {
        List<Plan.Place> places = plan(best);
        if (places.size() < countMax) {
            best.replaceAll((ordinal, need) -> NodeAmounts.ALL);
            places = plan(best);
        }
        if (places.size() < countMax) {
            int countBefore = best.size();
            searches.forEach(search -> search.spareNodes().forEach(ordinal -> best.put(ordinal, NodeAmounts.ALL)));
            places = best.size() == countBefore ? places : plan(best);
        }
        Map<Integer, List<Slot>> byNode =
                places.stream().flatMap(this::slotOf).collect(Collectors.groupingBy(Slot::ordinal)); // look-up only
        return best.keySet().stream()
                .flatMap(ordinal -> byNode.getOrDefault(ordinal, List.of()).stream())
                .limit(countMax)
                .toList();
    }

    private List<Plan.Place> plan(Map<Integer, NodeAmounts> needs) {
        List<Allocation> ended = new ArrayList<>();
        Map<Integer, NodeAmounts> claimed = new HashMap<>(); // look-up only
        needs.forEach((ordinal, need) -> {
            NodeAmounts reserved = horizon.opening(ordinal, need).beside();
            horizon.outlook(ordinal).endedFor(need.plus(reserved)).forEach(id -> ended.add(view.allocation(id)));
            ended.addAll(view.shuttingDownOn(ordinal));
            claimed.put(ordinal, reserved.plus(horizon.held(ordinal)));
        });
        ended.removeIf(this::endsByReplacement);
        units += ATTEMPT_UNITS + (long) NODE_UNITS * needs.size() + 5L * ended.size() + view.nodeCount();
        return parts.reader().placesIn(new FutureView(ended, claimed), waiter, view);
    }

    /** The waiter's own service or system job makes room only for the placements that stop it, not for a canary. */
    private boolean endsByReplacement(Allocation allocation) {
        return !allocation.isTerminal()
                && allocation.slot().job().equals(waiter.job)
                && !waiter.row.type().runsToCompletion();
    }

    /**
     * The slot of the placement. Empty if the job has changed since its shortfall was recorded: another evaluation is
     * on its way.
     */
    private Stream<Slot> slotOf(Plan.Place place) {
        NodeRow node = Objects.requireNonNull(view.node(place.nodeId()));
        Allocation old = waiter.replaces() && place.previous() != null ? view.allocation(place.previous()) : null;
        return waiter.demands.stream()
                .map(demand -> Objects.requireNonNull(demand.needs))
                .filter(needs -> needs.version().version() == place.jobVersion()
                        && needs.group().name().equals(place.group()))
                .map(needs -> slotOf(needs, node.ordinal(), old != null && endsByReplacement(old) ? old : null));
    }

    private Slot slotOf(Demand.Needs needs, int ordinal, @Nullable Allocation replaced) {
        return new Slot(
                ordinal,
                needs.group().name(),
                needs.amounts().on(ordinal, view),
                needs.usage().on(view.nodeAt(ordinal).node()),
                needs.parts().limits(),
                replaced);
    }
}
