package dev.steppe.feasible;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link StartOrder} that keeps running work within the limits of the region, although preemption
 * places allocations beside holders that are still shutting down. For one view and one thread.
 *
 * <p>An <em>heir</em> is the allocation that has evicted or replaced a holder. It always waits for that holder, so only
 * the larger of the two counts. If all holders then fit the limit, nothing else waits. Otherwise a new allocation waits
 * for every holder whose end its plan may have counted on: those that are shutting down, are older, and were not
 * evicted for a later allocation.
 *
 * <p>Example: V holds all 4 of a limit, and is evicted for A, B and C, of 1 each. A is its heir. V, B and C have 6, so
 * B and C wait for V too. If V held 1 beside other work of 3, and were evicted for A alone, the sum would be 4.
 */
final class LimitOrder {
    /**
     * The most holders of a limit that one result names. With all holders, a gang that evicts a gang would cost the
     * product of their sizes.
     */
    private static final int NAMED_MAX = 16;

    private final StateView view;
    /** By limit, its holders that are shutting down, by {@link Holder#awaitedFrom}. Look-up only. */
    private final Map<String, List<Holder>> holders = new HashMap<>();

    private final Map<AllocationId, List<Allocation>> victimsByHeir = new HashMap<>(); // look-up only
    /** The most that could run at once if only heirs waited. */
    private NamedAmounts concurrent;

    /** A holder of a limit; {@code awaitedFrom} is the first allocation that may have been placed in its room. */
    private record Holder(AllocationId id, AllocationId awaitedFrom) {}

    /** Reads all allocations that are shutting down. */
    LimitOrder(StateView view) {
        this.view = view;
        Map<AllocationId, NamedAmounts> inherited = new LinkedHashMap<>();
        view.forEachShuttingDown(row -> {
            while (row.next()) {
                if (!row.held().limits().isEmpty()) {
                    add(row.record(), inherited);
                }
            }
        });
        holders.values().forEach(list -> list.sort(Comparator.comparing(Holder::awaitedFrom)));
        concurrent = view.limitUsage();
        for (Map.Entry<AllocationId, NamedAmounts> entry : inherited.entrySet()) {
            AllocationCursor heir = view.cursorAt(entry.getKey());
            if (heir != null && !heir.isTerminal() && !heir.record().isReported()) {
                concurrent = concurrent.minus(heir.held().limits().min(entry.getValue()));
            }
        }
    }

    private void add(Allocation row, Map<AllocationId, NamedAmounts> inherited) {
        NamedAmounts held = row.held().limits();
        AllocationId winner = row.history().preemptedBy();
        Holder holder = new Holder(row.id(), Objects.requireNonNullElse(winner, row.id()));
        for (int i = 0; i < held.size(); i++) {
            holders.computeIfAbsent(held.nameAt(i), _ -> new ArrayList<>()).add(holder);
        }
        if (winner != null) {
            victimsByHeir.computeIfAbsent(winner, _ -> new ArrayList<>()).add(row);
        }
        AllocationId heir = heirOf(row.history());
        if (heir != null) {
            inherited.merge(heir, held, NamedAmounts::plus);
        }
    }

    /**
     * The heir of a holder; null if it has none. The replacement of a disconnected allocation is no heir, since it may
     * have started beside that allocation.
     */
    private static @Nullable AllocationId heirOf(History history) {
        return history.preemptedBy() != null || !history.states().isEmpty() ? history.preemptedBy() : history.next();
    }

    /** Adds the holders that a new allocation waits for. */
    void addHolders(Allocation row, Set<AllocationId> before) {
        NamedAmounts need = row.held().limits();
        for (Allocation victim : victimsByHeir.getOrDefault(row.id(), List.of())) {
            if (victim.held().limits().overlaps(need)) {
                before.add(victim.id());
            }
        }
        for (int i = 0; i < need.size(); i++) {
            String name = need.nameAt(i);
            List<Holder> all = holders.getOrDefault(name, List.of());
            if (!all.isEmpty() && concurrent.get(name) > RegionLimits.amountOf(view, name)) {
                all.stream()
                        .limit(NAMED_MAX)
                        .filter(holder -> holder.awaitedFrom().compareTo(row.id()) <= 0)
                        .forEach(holder -> before.add(holder.id()));
            }
        }
    }
}
