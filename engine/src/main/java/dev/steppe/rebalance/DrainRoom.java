package dev.steppe.rebalance;

import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.move.FailedSuccessors;
import dev.steppe.move.MoveRules;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.rank.Scorer;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link DrainSearch} runs, and checks its result against the newest view. At most one search is under
 * way. Time is log time. Owned by {@link DrainPlanner}.
 */
final class DrainRoom {
    private static final int WANTED_MAX = 32;
    /** The first pause after a search. It doubles up to {@link #PAUSE_MAX_MS} while searches find nothing. */
    private static final long PAUSE_MIN_MS = 10_000;

    private static final long PAUSE_MAX_MS = 300_000;

    private final PluginChecks checks;
    private final List<Scorer> scorers;
    private final DrainSearch.Runner runner;
    private @Nullable DrainSearch running;
    private DrainSearch.Result found = DrainSearch.Result.NO_ROOM;
    private long pauseMs = PAUSE_MIN_MS;
    private long nextSearchMs;
    /**
     * The position among the allocations at which the next search begins, so that hopeless allocations do not starve
     * the others.
     */
    private int offset;

    DrainRoom(PluginChecks checks, List<Scorer> scorers, DrainSearch.Runner runner) {
        this.checks = checks;
        this.scorers = scorers;
        this.runner = runner;
    }

    void clear() {
        if (running != null) {
            runner.cancel();
        }
        running = null;
        found = DrainSearch.Result.NO_ROOM;
        pauseMs = PAUSE_MIN_MS;
        nextSearchMs = 0;
        offset = 0;
    }

    boolean isSearchDue(long nowMs) {
        return running == null && !hasFound() && nowMs >= nextSearchMs;
    }

    /**
     * Begins a search.
     *
     * @param placeless movable allocations that no node takes, grouped by job
     * @param isClaimed accepts the ordinals of the nodes that must not be targets
     */
    void search(StateView view, List<Allocation> placeless, IntPredicate isClaimed, long nowMs) {
        offset = offset < placeless.size() ? offset : 0;
        List<Allocation> rows = placeless.stream()
                .skip(offset)
                .limit(WANTED_MAX)
                // The search knows one version of a group.
                .filter(row -> row.origin()
                        .isOf(Objects.requireNonNull(view.job(row.slot().job()))))
                .toList();
        offset += WANTED_MAX;
        if (rows.isEmpty()) {
            pause(nowMs);
            return;
        }
        BitSet claimedNodes = new BitSet();
        IntStream.range(0, view.nodeCount()).filter(isClaimed).forEach(claimedNodes::set);
        running = new DrainSearch(view, rows, claimedNodes, checks, scorers);
        runner.run(running);
    }

    /** See {@link MoveRunner#onSearched}. */
    boolean onSearched(DrainSearch search, DrainSearch.Result result, long nowMs) {
        if (!search.equals(running)) {
            return false;
        }
        runner.cancel();
        running = null;
        found = result;
        pauseMs = hasFound() ? PAUSE_MIN_MS : pauseMs;
        pause(nowMs);
        return hasFound();
    }

    private void pause(long nowMs) {
        nextSearchMs = nowMs + pauseMs;
        pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS);
    }

    boolean hasFound() {
        return !found.ofDrained().isEmpty();
    }

    /**
     * Removes the result of the last search, and returns the part that is still valid and of use: the moves of other
     * services in their order, and then the moves of the allocations that get room by them. Reads only the nodes and
     * jobs of these moves, and throws what a plugin throws.
     *
     * @param waiting the allocations whose turn has come, and which have no target
     */
    List<Change> takeMoves(StateView view, Set<AllocationId> waiting, IntPredicate isClaimed) {
        DrainSearch.Result result = found;
        found = DrainSearch.Result.NO_ROOM;
        Replay replay = new Replay(view, isClaimed, result.awaitsBatchWork());
        List<Change> ofOthers = replay.valid(result.ofOthers());
        ArrayDeque<Change> moves = new ArrayDeque<>(replay.valid(result.ofDrained().stream()
                .filter(move -> waiting.contains(move.id()))
                .toList()));
        Set<String> targetIds = new HashSet<>(); // look-up only
        moves.forEach(move -> targetIds.add(move.toNodeId()));
        for (int i = ofOthers.size() - 1; i >= 0; i--) {
            Change move = ofOthers.get(i);
            if (targetIds.contains(
                    Objects.requireNonNull(view.allocation(move.id())).nodeId())) {
                moves.addFirst(move);
                targetIds.add(move.toNodeId());
            }
        }
        return List.copyOf(moves);
    }

    /** Makes moves one after the other on a view, by the planner's rules. */
    private final class Replay {
        private final StateView view;
        private final IntPredicate isClaimed;
        private final boolean awaitsBatchWork;
        private final PlacementTrial trial;
        private final Function<Allocation, @Nullable CodedReason> refusals;
        private final Set<AllocationId> awaited = new HashSet<>(); // look-up only

        Replay(StateView view, IntPredicate isClaimed, boolean awaitsBatchWork) {
            this.view = view;
            this.isClaimed = isClaimed;
            this.awaitsBatchWork = awaitsBatchWork;
            trial = new PlacementTrial(view, List.of(), checks);
            refusals = Rebalancer.refusalsIn(view, true);
        }

        List<Change> valid(List<Change> moves) {
            List<Change> made = new ArrayList<>();
            for (Change move : moves) {
                Allocation row = view.allocation(move.id());
                NodeRow target = view.node(move.toNodeId());
                if (row != null && target != null && mayMove(row, target) && moves(row, target)) {
                    made.add(move);
                }
            }
            return made;
        }

        private boolean mayMove(Allocation row, NodeRow target) {
            return MoveRules.obstacle(view, row, true) == null
                    && (MoveRules.isDraining(view, row) || refusals.apply(row) == null)
                    && !isClaimed.test(target.ordinal())
                    && !FailedSuccessors.on(view, target.node().id())
                            .refuses(row.slot().job());
        }

        private boolean moves(Allocation row, NodeRow target) {
            if (awaitsBatchWork) {
                // More batch work may have started since the search, and the move would wait for it as well.
                for (Allocation ending : EndingWork.on(
                                view, target.node().id(), row.slot().job())
                        .all()) {
                    if (awaited.add(ending.id())) {
                        trial.stop(ending);
                    }
                }
            }
            trial.stop(row);
            boolean isPlaced = trial.place(Work.of(row, view), target.ordinal()) != null;
            if (!isPlaced) {
                trial.keep(row);
            }
            return isPlaced;
        }
    }
}
