package dev.steppe.sim.engine;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The allocations that hold something in one view. It reads them once, since checkers suppose many outlooks. */
final class Census {
    private final StateView view;
    private @Nullable Rows rows;
    private @Nullable Accounts accounts;
    private @Nullable Tally capacity;

    private record Rows(
            List<List<Allocation>> liveByNode, List<List<Allocation>> shuttingDownByNode, List<Allocation> all) {}

    Census(StateView view) {
        this.view = view;
    }

    StateView view() {
        return view;
    }

    List<Allocation> liveOn(int ordinal) {
        return rows().liveByNode().get(ordinal);
    }

    List<Allocation> shuttingDownOn(int ordinal) {
        return rows().shuttingDownByNode().get(ordinal);
    }

    /** Live or shutting down. */
    List<Allocation> all() {
        return rows().all();
    }

    Accounts accounts() {
        if (accounts == null) {
            accounts = new Accounts(view);
        }
        return accounts;
    }

    /** Of all nodes, whatever their status, and of all limits. Read-only. */
    Tally capacity() {
        if (capacity == null) {
            capacity = limitsIn(view);
            for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
                capacity.add(view.nodeAt(ordinal).node());
            }
        }
        return capacity;
    }

    /** The amounts of the region's limits, in a new tally. */
    static Tally limitsIn(StateView view) {
        Tally limits = new Tally();
        for (String name : RegionLimits.TABLE.keys(view)) {
            limits.add(Tally.limit(name), RegionLimits.TABLE.valueOr(view, name, 0L));
        }
        return limits;
    }

    private Rows rows() {
        if (rows == null) {
            List<List<Allocation>> live = IntStream.range(0, view.nodeCount())
                    .mapToObj(view::liveAllocationsOn)
                    .toList();
            List<List<Allocation>> shuttingDown = IntStream.range(0, view.nodeCount())
                    .mapToObj(view::shuttingDownOn)
                    .toList();
            rows = new Rows(
                    live,
                    shuttingDown,
                    Stream.concat(live.stream(), shuttingDown.stream())
                            .flatMap(List::stream)
                            .toList());
        }
        return rows;
    }
}
