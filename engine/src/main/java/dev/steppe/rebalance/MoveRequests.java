package dev.steppe.rebalance;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.fsm.MoveCommands;
import dev.steppe.keyvalue.StoredMove;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.refusal.RefusedArgument;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rank.Scorer;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns what an operator requests of moves into commands, by the scorers and checks of the planners. Any thread. */
public record MoveRequests(List<Scorer> scorers, PluginChecks checks) {
    /**
     * The command that moves one allocation now.
     *
     * @param toNodeId empty = the best other node
     * @throws IllegalArgumentException with the reason why it cannot move
     */
    public Command moveNow(StateView view, Allocation row, String toNodeId) {
        String obstacle = MoveCommands.obstacle(view, row, false);
        String target = toNodeId;
        PlacementTrial trial = new PlacementTrial(view, scorers, checks);
        if (obstacle == null && target.isEmpty()) {
            int from = Objects.requireNonNull(view.node(row.nodeId())).ordinal();
            trial.stop(row);
            int to = trial.choose(PlacementTrial.Work.of(row, view), node -> node != from);
            obstacle = to == PlacementTrial.NO_NODE ? "no other node can take it" : null;
            target = obstacle == null ? view.nodeAt(to).node().id() : "";
        } else if (obstacle == null) {
            obstacle = refusal(trial, view, row, target);
        }
        if (obstacle != null) {
            throw notMovable(row.slot(), obstacle);
        }
        return new ChangeMoves(ChangeMoves.Step.FORCE, List.of(new ChangeMoves.Change(row.id(), target)));
    }

    /** Why the node does not take the successor of {@code row}; null if it does. */
    static @Nullable String refusal(PlacementTrial trial, StateView view, Allocation row, String toNodeId) {
        NodeRow node = view.node(toNodeId);
        trial.stop(row);
        String reason =
                node == null ? "it does not exist" : trial.refusal(PlacementTrial.Work.of(row, view), node.ordinal());
        trial.keep(row);
        return reason == null ? null : "node " + toNodeId + " refuses it (" + reason + ")";
    }

    /**
     * The command that queues the moves.
     *
     * @throws IllegalArgumentException if an allocation is not where its move begins
     */
    public static Command queue(StateView view, List<Move> moves) {
        if (moves.size() > StoredMove.MOVES_MAX) {
            throw RefusedArgument.of(RefusalCode.TOO_MANY_ROWS, moves.size(), "moves", StoredMove.MOVES_MAX);
        }
        List<ChangeMoves.Change> changes = new ArrayList<>();
        for (Move move : moves) {
            NodeRow node = view.node(move.fromNodeId());
            Allocation.Slot slot = move.slot();
            AllocationCursor live = node == null ? null : view.liveCursorOn(node.ordinal());
            if (live == null
                    || !live.hasLive(row -> row.ordinal() == slot.ordinal()
                            && row.job().equals(slot.job())
                            && row.group().equals(slot.group()))) {
                throw notMovable(slot, "it is not on node " + move.fromNodeId() + "; plan again");
            }
            changes.add(new ChangeMoves.Change(live.id(), move.toNodeId()));
        }
        return new ChangeMoves(ChangeMoves.Step.QUEUE, changes);
    }

    /** The command that gives up the moves that have not begun. */
    public static Command cancel(StateView view) {
        return new ChangeMoves(
                ChangeMoves.Step.SKIP,
                StoredMove.statusIn(view).entrySet().stream()
                        .filter(move -> move.getValue().state() == MoveStatus.State.WAITING)
                        .map(move -> new ChangeMoves.Change(move.getKey(), "it was canceled"))
                        .toList());
    }

    private static IllegalArgumentException notMovable(Allocation.Slot slot, String reason) {
        return RefusedArgument.of(RefusalCode.NOT_MOVABLE, slot.name(), reason);
    }
}
