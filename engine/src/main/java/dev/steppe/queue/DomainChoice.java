package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.Domains;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Chooses the domains, such as racks, in which a gang with a topology may reserve: those where its last slot is free
 * soonest. Each domain gets a {@link SlotSearch} of its own nodes, so all together cost one search of the fleet. Used
 * once.
 *
 * <p>Without time limits all starts are equally unknown. The gang then stays in the domain that it holds, or it would
 * start over whenever another one looks emptier. A gang that holds none takes the domain that lacks least, and among
 * equals the smallest.
 */
final class DomainChoice {
    /** The planner is asked about no more domains, as each costs it a pass over the fleet. */
    private static final int OPTIONS_MAX = 8;

    private static final Comparator<Option> SOONEST = Comparator.comparing((Option option) -> !option.isHome)
            .thenComparingInt(Option::missingCount)
            .thenComparingLong(Option::startMs)
            .thenComparing(option -> !option.isHeld)
            .thenComparingLong(Option::lack)
            .thenComparingInt(option -> option.nodes.cardinality())
            .thenComparingInt(option -> option.nodes.nextSetBit(0));

    private final Horizon horizon;
    private final QueueParts parts;
    private final Waiter waiter;
    private boolean isBehindOthers;
    private long units;

    /** {@code isHome}: live members are there. {@code missingCount}: members for which no slot was found. */
    private record Option(BitSet nodes, boolean isHome, int missingCount, long startMs, boolean isHeld, long lack) {}

    DomainChoice(Horizon horizon) {
        this.horizon = horizon;
        parts = horizon.parts();
        waiter = horizon.waiter();
    }

    /** The nodes of each domain that is worth a plan, the best first. */
    List<BitSet> options() {
        Domains domains = parts.reader().domainsOf(waiter, parts.view());
        int home = DemandReader.homeOf(waiter, domains, parts.view());
        // Only the planner knows whether an update leaves any member in place.
        boolean isBound = home != Domains.NONE && !waiter.replaces();
        // It may also find more places than the search: by packing groups, or by a lenient rule about siblings.
        boolean isExact = waiter.demands.size() == 1
                && !Objects.requireNonNull(waiter.demands.get(0).needs).isOnePerNode();
        List<Option> options = new ArrayList<>();
        for (int domain = 0; domain < domains.count(); domain++) {
            int[] nodes = isBound && domain != home ? new int[0] : domains.nodesOf(domain);
            if (nodes.length > 0 && domains.ofNode(nodes[0]) != Domains.NONE) {
                options.add(optionOf(nodes, domain == home));
            }
        }
        return options.stream()
                .filter(option -> option.missingCount < (isExact ? 1 : waiter.allocationCount()))
                .sorted(SOONEST)
                .limit(OPTIONS_MAX)
                .map(Option::nodes)
                .toList();
    }

    private Option optionOf(int[] ordinals, boolean isHome) {
        BitSet nodes = new BitSet();
        for (int ordinal : ordinals) {
            nodes.set(ordinal);
        }
        Map<Integer, NodeAmounts> taken = new HashMap<>();
        int missingCount = 0;
        long startMs = 0;
        long lack = 0;
        for (Demand demand : waiter.demands) {
            NodeAmounts need = Objects.requireNonNull(demand.needs).amounts();
            SlotSearch search = new SlotSearch(demand, horizon, taken).within(nodes);
            List<Integer> slots = search.slots(demand.count);
            for (int ordinal : slots) {
                taken.merge(ordinal, need.on(ordinal, parts.view()), NodeAmounts::plus);
            }
            missingCount += demand.count - slots.size();
            startMs = Math.max(startMs, search.lastMs());
            isBehindOthers |= search.isBehindOthers();
            units += search.units();
        }
        for (Map.Entry<Integer, NodeAmounts> node : taken.entrySet()) { // the order does not matter
            lack += parts.calendar().lackOn(node.getKey(), node.getValue());
        }
        boolean isHeld =
                Arrays.stream(ordinals).anyMatch(ordinal -> horizon.previous().held(ordinal) != null);
        return new Option(nodes, isHome, missingCount, startMs, isHeld, lack);
    }

    /** Whether reservations of jobs ahead have narrowed the choice. */
    boolean isBehindOthers() {
        return isBehindOthers;
    }

    /** See {@link PlanningBudget}. */
    long units() {
        return units;
    }
}
