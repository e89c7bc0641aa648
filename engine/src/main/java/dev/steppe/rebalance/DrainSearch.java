package dev.steppe.rebalance;

import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.rank.Scorer;
import dev.steppe.search.fleet.EmbedderTerms;
import dev.steppe.search.fleet.FleetSearch;
import dev.steppe.search.fleet.Wanted;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches one view for the moves of other services that make room for allocations on draining nodes, if need be after
 * the end of batch work. The search reads the whole fleet, so the leader agent only creates it, and a {@link Runner}
 * owns it from then on.
 */
public final class DrainSearch {
    private static final int MOVES_MAX = 128;
    /** The effort of a search: a million steps, where a plan that an operator requests has 30 million. */
    private static final FleetSearch.Defaults EFFORT = new FleetSearch.Defaults(0, 1);

    private final StateView view;
    private final List<Allocation> wanted;
    private final BitSet claimedNodes;
    private final PluginChecks checks;
    private final List<Scorer> scorers;
    /** The batch work that each further attempt counts on; null before the first attempt, which counts on none. */
    private @Nullable ArrayDeque<List<Allocation>> horizons;

    /** Runs one search at a time, off the leader agent, and passes its result to {@link MoveRunner#onSearched}. */
    public interface Runner {
        /** Begins the search, and gives up an earlier one. */
        void run(DrainSearch search);

        /** Gives up the last search, and lets go of its view. Its result may still arrive. */
        void cancel();
    }

    /**
     * What a search has found.
     *
     * @param ofOthers the moves that make the room, in their order
     * @param ofDrained the moves of the allocations that get the room
     */
    public record Result(List<Change> ofOthers, List<Change> ofDrained, boolean awaitsBatchWork) {
        public static final Result NO_ROOM = new Result(List.of(), List.of(), false);
    }

    /** A search for {@code wanted}, which is not empty and is grouped by job. No claimed node becomes a target. */
    DrainSearch(
            StateView view, List<Allocation> wanted, BitSet claimedNodes, PluginChecks checks, List<Scorer> scorers) {
        this.view = view;
        this.wanted = wanted;
        this.claimedNodes = claimedNodes;
        this.checks = checks;
        this.scorers = scorers;
    }

    public StateView view() {
        return view;
    }

    /** Reads the fleet once more. Returns null if another attempt is to follow, and throws what a plugin throws. */
    public @Nullable Result attempt() {
        Result result = search(horizons == null ? List.of() : horizons.removeFirst());
        if (!result.ofDrained.isEmpty()) {
            return result;
        } else if (horizons == null) {
            horizons = new ArrayDeque<>(
                    EndingWork.of(view, wanted.get(0).slot().job()).byHorizon());
        }
        return horizons.isEmpty() ? Result.NO_ROOM : null;
    }

    private Result search(List<Allocation> awaited) {
        FleetSearch.Request request = new FleetSearch.Request(
                view,
                FleetSearch.Mode.MOVES,
                RebalanceGoal.roomFor(Work.of(wanted.get(0), view).version().spec())
                        .terms(),
                wanted.stream()
                        .map(row -> new Wanted(Work.of(row, view), PlacementTrial.NO_NODE, row))
                        .toList(),
                checks,
                scorers,
                EmbedderTerms.NONE,
                claimedNodes::get,
                new FleetSearch.Execution(Rebalancer.refusalsIn(view, true), awaited));
        FleetSearch search = new FleetSearch(request, MOVES_MAX, EFFORT);
        return new Result(
                search.moves().stream().map(this::changeOf).toList(),
                search.placements().stream().map(this::changeOf).toList(),
                !awaited.isEmpty());
    }

    private Change changeOf(Move move) {
        NodeRow node = Objects.requireNonNull(view.node(move.fromNodeId()));
        return new Change(idOf(move.slot(), view.liveAllocationsOn(node.ordinal())), move.toNodeId());
    }

    private Change changeOf(Allocation successor) {
        return new Change(idOf(successor.slot(), wanted), successor.nodeId());
    }

    private static AllocationId idOf(Allocation.Slot slot, List<Allocation> rows) {
        return rows.stream()
                .filter(row -> row.slot().equals(slot))
                .findFirst()
                .orElseThrow()
                .id();
    }
}
