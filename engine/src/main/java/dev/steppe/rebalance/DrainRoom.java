package dev.steppe.rebalance;

import dev.steppe.base.InvariantBroken;
import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.rank.Scorer;
import dev.steppe.search.fleet.FleetSearch;
import dev.steppe.search.fleet.OwnTerms;
import dev.steppe.search.fleet.Wanted;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Searches the moves of other services that make room for allocations on draining nodes, if need be after the end of
 * batch work. A search reads the whole fleet on the leader's thread, so it has little effort, and is rare. Time is log
 * time. Owned by {@link DrainPlanner}.
 */
final class DrainRoom {
    private static final int WANTED_MAX = 32;
    private static final int MOVES_MAX = 128;
    /** Bounds the live allocations that the searches of one round read together: about a second of work. */
    private static final int READS_MAX = 250_000;
    /** A million steps, where a plan that an operator requests has 30. */
    private static final FleetSearch.Defaults EFFORT = new FleetSearch.Defaults(0, 1);
    /** The pause after a search doubles up to the second time while searches find nothing. */
    private static final long PAUSE_MIN_MS = 10_000;

    private static final long PAUSE_MAX_MS = 300_000;

    private final PluginChecks checks;
    private final List<Scorer> scorers;
    private long pauseMs = PAUSE_MIN_MS;
    private long nextSearchMs;
    /** Where the next search begins among the allocations, so that hopeless ones keep no other from its turn. */
    private int offset;

    DrainRoom(PluginChecks checks, List<Scorer> scorers) {
        this.checks = checks;
        this.scorers = scorers;
    }

    void clear() {
        pauseMs = PAUSE_MIN_MS;
        nextSearchMs = 0;
        offset = 0;
    }

    long nextSearchMs() {
        return nextSearchMs;
    }

    /**
     * The moves of others in their order, and then those of the allocations that get room by them. Empty if there are
     * none, or no search is due.
     *
     * @param placeless movable allocations that no node takes, those of one job together
     * @param isClaimed accepts the ordinals of the nodes that take nothing
     */
    List<Change> plan(StateView view, List<Allocation> placeless, IntPredicate isClaimed, long nowMs) {
        if (placeless.isEmpty() || nowMs < nextSearchMs) {
            return List.of();
        }
        offset = offset < placeless.size() ? offset : 0;
        List<Allocation> rows = placeless.stream()
                .skip(offset)
                .limit(WANTED_MAX)
                .filter(row -> row.origin().isOf(jobOf(row, view))) // The search knows one version of a group.
                .toList();
        offset += WANTED_MAX;
        List<Change> changes = rows.isEmpty() ? List.of() : tried(view, rows, isClaimed);
        pauseMs = changes.isEmpty() ? pauseMs : PAUSE_MIN_MS;
        nextSearchMs = nowMs + pauseMs;
        pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS);
        return changes;
    }

    private static JobVersion jobOf(Allocation row, StateView view) {
        return Objects.requireNonNull(view.job(row.slot().job()));
    }

    private List<Change> tried(StateView view, List<Allocation> rows, IntPredicate isClaimed) {
        try {
            int liveCount =
                    IntStream.range(0, view.nodeCount()).map(view::liveCountOn).sum();
            int searchCount = READS_MAX / liveCount;
            List<Change> changes = searchCount == 0 ? List.of() : search(view, rows, List.of(), isClaimed);
            if (changes.isEmpty() && searchCount > 1) {
                List<List<Allocation>> horizons =
                        EndingWork.of(view, rows.get(0).slot().job()).byHorizon();
                // If not all can be tried, the latest ones promise the most room.
                for (int i = Math.max(0, horizons.size() - searchCount + 1);
                        changes.isEmpty() && i < horizons.size();
                        i++) {
                    changes = search(view, rows, horizons.get(i), isClaimed);
                }
            }
            return changes;
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            return List.of(); // A plugin of the embedder threw. The drain still says that the allocations lack a place.
        }
    }

    private List<Change> search(
            StateView view, List<Allocation> rows, List<Allocation> awaited, IntPredicate isClaimed) {
        FleetSearch.Request request = new FleetSearch.Request(
                view,
                FleetSearch.Mode.MOVES,
                RebalanceGoal.roomFor(jobOf(rows.get(0), view).spec()).terms(),
                rows.stream()
                        .map(row -> new Wanted(Work.of(row, view), PlacementTrial.NO_NODE, row))
                        .toList(),
                checks,
                scorers,
                OwnTerms.NONE,
                isClaimed,
                new FleetSearch.Execution(Rebalancer.refusalsIn(view, true), awaited));
        FleetSearch search = new FleetSearch(request, MOVES_MAX, EFFORT);
        List<Change> changes = new ArrayList<>();
        if (!search.placements().isEmpty()) {
            search.moves().forEach(move -> changes.add(new Change(idOf(move, view), move.toNodeId())));
        }
        for (Allocation successor : search.placements()) {
            rows.stream()
                    .filter(row -> row.slot().equals(successor.slot()))
                    .limit(1)
                    .forEach(row -> changes.add(new Change(row.id(), successor.nodeId())));
        }
        return changes;
    }

    private static AllocationId idOf(Move move, StateView view) {
        NodeRow node = Objects.requireNonNull(view.node(move.fromNodeId()));
        return view.liveAllocationsOn(node.ordinal()).stream()
                .filter(row -> row.slot().equals(move.slot()))
                .findFirst()
                .orElseThrow()
                .id();
    }
}
