package dev.steppe.verify;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the named amounts of placements are free on their nodes, and within the region's limits. Used for one
 * plan.
 *
 * <p>A plan that may preempt is held to the rule of quotas: it may not raise what live allocations hold above a limit.
 * For any other plan, allocations that are shutting down count too, except for their successors.
 */
final class NamedAmountsCheck {
    private final PlanContext context;
    private final Set<AllocationId> evicted; // never iterated
    private final Map<Integer, NamedAmounts> takenOn = new HashMap<>(); // look-up only
    private final Set<AllocationId> succeeded = new HashSet<>(); // look-up only
    private final boolean countsOnlyLive;
    /**
     * What the accepted placements take of the limits. If only live allocations count, the plan's stops and evictions
     * are subtracted.
     */
    private NamedAmounts takenOfLimits = NamedAmounts.NONE;

    private @Nullable NamedAmounts shuttingDown; // null until a limit lacks room if they are counted

    /** Creates the check. {@code evicted} has the allocations evicted so far; the caller keeps it up to date. */
    NamedAmountsCheck(PlanContext context, Set<AllocationId> evicted) {
        this.context = context;
        this.evicted = evicted;
        countsOnlyLive = context.view().follows(ApplyRule.EVICTS_FOR_LIMITS) && EvictionCheck.mayTakeOver(context);
        for (int i = 0; countsOnlyLive && i < context.plan().stops().size(); i++) {
            AllocationCursor stopped =
                    context.allocations().known(context.plan().stops().get(i).id());
            if (!stopped.isTerminal()) {
                takenOfLimits = takenOfLimits.minus(stopped.held().limits());
            }
        }
    }

    /** Releases the amounts of the limits that a victim holds; negative amounts revert that. */
    void evict(NamedAmounts ofLimits) {
        takenOfLimits = countsOnlyLive ? takenOfLimits.minus(ofLimits) : takenOfLimits;
    }

    /** Why place {@code row} is refused on {@code node}, or null. */
    @Nullable
    String ofPlace(int row, NodeRow node) {
        NamedAmounts need = context.places().held(row).amounts();
        NamedAmounts free = context.view()
                .freeAmounts(node.ordinal())
                .minus(takenOn.getOrDefault(node.ordinal(), NamedAmounts.NONE));
        for (AllocationCursor live = context.view().liveCursorOn(node.ordinal()); !free.covers(need) && live.next(); ) {
            if (context.isStopped(live.id()) || evicted.contains(live.id())) {
                free = free.plus(live.held().amounts());
            }
        }
        String name = free.firstShortOf(need);
        if (name != null) {
            return "it has " + free.get(name) + " " + name + " free, " + need.get(name) + " are needed";
        }
        NamedAmounts ofLimits = needOfLimits(row);
        name = countsOnlyLive
                ? exceededByLive(ofLimits)
                : RegionLimits.freeFor(ofLimits, context.view())
                        .minus(takenOfLimits)
                        .firstShortOf(ofLimits);
        return name == null ? null : RegionLimits.reasonOf(name) + " is exhausted";
    }

    /** The first limit that the live allocations would exceed with {@code need}; null if there is none. */
    private @Nullable String exceededByLive(NamedAmounts need) {
        NamedAmounts free = RegionLimits.freeFor(need, context.view());
        for (int i = 0; i < need.size(); i++) {
            String name = need.nameAt(i);
            long growth = takenOfLimits.get(name) + need.amountAt(i);
            if (growth > Math.max(0, free.get(name))
                    && growth > free.get(name) + shuttingDown().get(name)) {
                return name;
            }
        }
        return null;
    }

    private NamedAmounts shuttingDown() {
        if (shuttingDown == null) {
            List<NamedAmounts> parts = new ArrayList<>();
            context.view().forEachShuttingDown(row -> {
                while (row.next()) {
                    parts.add(row.held().limits());
                }
            });
            shuttingDown = parts.stream().reduce(NamedAmounts.NONE, NamedAmounts::plus);
        }
        return shuttingDown;
    }

    /** Records an accepted place. */
    void add(int row, NodeRow node) {
        takenOn.merge(node.ordinal(), context.places().held(row).amounts(), NamedAmounts::plus);
        takenOfLimits = takenOfLimits.plus(needOfLimits(row));
        Optional.ofNullable(context.places().previous(row)).ifPresent(succeeded::add);
    }

    /**
     * The amounts of the limits that place {@code row} needs. A successor inherits the amounts of the allocation that
     * the plan stops for it, and starts after that allocation has ended.
     */
    private NamedAmounts needOfLimits(int row) {
        NamedAmounts need = context.places().held(row).limits();
        AllocationId id = context.places().previous(row);
        if (countsOnlyLive || id == null || !context.isStopped(id) || succeeded.contains(id)) {
            return need;
        }
        AllocationCursor previous = context.allocations().known(id);
        return previous.isTerminal() ? need : need.beyond(previous.held().limits());
    }
}
