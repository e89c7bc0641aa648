package dev.steppe.rebalance;

import dev.steppe.base.InvariantBroken;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.MoveRules;
import dev.steppe.move.StoredMove;
import dev.steppe.move.UntrackedMoves;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Below apply level 4, begins the queued moves when their turns have come, and skips those that are no longer valid. It
 * is a move's turn when the earlier moves of its job, and the earlier moves from or to its target, have their
 * successors. Everything that it needs is in the state, so a new leader goes on. Time is log time. Owned by
 * {@link MoveRunner}.
 */
final class UntrackedMoveRunner {
    /** Bounds the work of a round, and the number of allocations that start at once. */
    private static final int WINDOW = 256;
    /** A proposal that no view shows after this long is repeated, and changes of nodes are noticed. */
    private static final long REPEAT_MS = 1_000;

    private final PluginChecks checks;
    private final TreeMap<Long, AllocationId> open = new TreeMap<>(); // by position
    private final Set<JobKey> jobs = new HashSet<>(); // of the last round; look-up only
    private final Set<AllocationId> proposed = new HashSet<>(); // look-up only
    /** The jobs whose disruption budget allowed no move, and that have not changed since. */
    private final Set<JobKey> jobsWithoutBudget = new HashSet<>(); // look-up only

    private @Nullable PlacementTrial trial;
    private boolean isConcerned;
    private long repeatMs;

    /** A runner with the planners' checks. */
    UntrackedMoveRunner(PluginChecks checks) {
        this.checks = checks;
    }

    /** Reads the stored moves anew, when this server has become the leader or has missed views. */
    void start(StateView view) {
        stop();
        StoredMove.TABLE.keys(view).forEach(id -> read(id, view));
    }

    /** Forgets everything. */
    void stop() {
        open.clear();
        trial = null;
        repeatMs = 0;
    }

    /** Follows the view that comes directly after the last one. */
    void published(StateView view) {
        List<String> keys = view.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            AllocationId id = StoredMove.TABLE.keyOf(keys.get(i));
            if (id != null) {
                read(id, view);
            }
        }
        if (!open.isEmpty()) {
            for (AllocationCursor row = view.journal().allocationCursor(); row.next(); ) {
                isConcerned |= jobs.contains(row.job());
                jobsWithoutBudget.remove(row.job());
            }
        }
    }

    private void read(AllocationId id, StateView view) {
        StoredMove move = StoredMove.untrackedOf(view, id);
        if (move != null) {
            open.put(move.position(), id);
        }
        proposed.remove(id);
        jobsWithoutBudget.clear();
        isConcerned = true;
    }

    /** Proposes what is due in the newest committed view. */
    void doWork(StateView view, long nowMs, Consumer<Command> proposals) {
        if (open.isEmpty() || (!isConcerned && nowMs < repeatMs)) {
            return;
        }
        if (nowMs >= repeatMs) {
            repeatMs = nowMs + REPEAT_MS;
            proposed.clear();
            jobsWithoutBudget.clear();
        }
        isConcerned = false;
        Round round = new Round(view);
        jobs.clear();
        int count = 0;
        for (var moves = open.entrySet().iterator(); moves.hasNext() && count < WINDOW; ) {
            Map.Entry<Long, AllocationId> next = moves.next();
            Allocation row = view.allocation(next.getValue());
            StoredMove move = row == null || row.isTerminal() ? null : StoredMove.untrackedOf(view, row.id());
            if (row == null || move == null || move.position() != next.getKey()) {
                moves.remove();
            } else {
                round.visit(row, move.toNodeId());
                count++;
            }
        }
        round.changes.forEach((operation, changes) -> proposals.accept(new ChangeMoves(operation, changes)));
        trial = open.isEmpty() ? null : trial;
    }

    /** One pass over the first open moves, in their order. */
    private final class Round {
        private final StateView view;
        private final Set<String> nodeIds = new HashSet<>(); // look-up only
        private final Map<ChangeMoves.Step, List<ChangeMoves.Change>> changes = new TreeMap<>();

        Round(StateView view) {
            this.view = view;
        }

        void visit(Allocation row, String toNodeId) {
            boolean isFirstOfJob = jobs.add(row.slot().job());
            boolean isFirstOfTarget = nodeIds.add(toNodeId);
            nodeIds.add(row.nodeId());
            if (isFirstOfJob
                    && isFirstOfTarget
                    && !row.history().transition().migrate()
                    && !proposed.contains(row.id())
                    && !jobsWithoutBudget.contains(row.slot().job())) {
                decide(row, toNodeId);
            }
        }

        private void decide(Allocation row, String toNodeId) {
            CodedReason obstacle = MoveRules.obstacle(view, row, true);
            if (obstacle == null && !UntrackedMoves.canSpare(view, row)) {
                jobsWithoutBudget.add(row.slot().job());
                return;
            }
            CodedReason refusal = obstacle == null ? refusal(row, toNodeId) : obstacle;
            NodeRow target = view.node(toNodeId);
            if (refusal == null) {
                propose(ChangeMoves.Step.BEGIN, new ChangeMoves.Change(row.id(), toNodeId));
            } else if (obstacle != null
                    || target == null
                    || view.shuttingDownOn(target.ordinal()).stream()
                            .noneMatch(other -> other.held().hasParts())) {
                propose(
                        ChangeMoves.Step.SKIP,
                        new ChangeMoves.Change(row.id(), refusal)); // Otherwise an earlier move may still free a port.
            }
        }

        private @Nullable CodedReason refusal(Allocation row, String toNodeId) {
            try {
                PlacementTrial own = trial == null ? new PlacementTrial(view, List.of(), checks) : trial;
                trial = own;
                own.reset(view);
                return MoveRequests.refusal(own, view, row, toNodeId);
            } catch (InvariantBroken e) {
                throw e;
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
                trial = null;
                return ReasonCode.MOVE_PLANNING_THREW.with(e); // A check of the embedder threw.
            }
        }

        private void propose(ChangeMoves.Step operation, ChangeMoves.Change change) {
            proposed.add(change.id());
            changes.computeIfAbsent(operation, _ -> new ArrayList<>()).add(change);
        }
    }
}
