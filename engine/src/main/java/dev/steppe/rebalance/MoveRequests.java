package dev.steppe.rebalance;

import dev.steppe.claim.KeptRoom;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.refusal.RefusedArgument;
import dev.steppe.move.MoveReport;
import dev.steppe.move.MoveRules;
import dev.steppe.move.StoredMove;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rank.Scorer;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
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
        CodedReason obstacle = MoveRules.obstacle(view, row, false);
        String target = toNodeId;
        PlacementTrial trial = new PlacementTrial(view, scorers, checks);
        if (obstacle == null && target.isEmpty()) {
            int from = Objects.requireNonNull(view.node(row.nodeId())).ordinal();
            trial.stop(row);
            int to = trial.choose(PlacementTrial.Work.of(row, view), node -> node != from);
            obstacle = to == PlacementTrial.NO_NODE ? CodedReason.ofText("no other node can take it") : null;
            target = obstacle == null ? view.nodeAt(to).node().id() : "";
        } else if (obstacle == null) {
            obstacle = refusal(trial, view, row, target);
        }
        if (obstacle != null) {
            throw notMovable(row.slot(), obstacle.text());
        }
        return new ChangeMoves(ChangeMoves.Step.FORCE, List.of(new ChangeMoves.Change(row.id(), target)));
    }

    /** Why the node does not take the successor of {@code row}; null if it does. */
    static @Nullable CodedReason refusal(PlacementTrial trial, StateView view, Allocation row, String toNodeId) {
        NodeRow node = view.node(toNodeId);
        trial.stop(row);
        CodedReason reason = node == null
                ? ReasonCode.TARGET_UNKNOWN.reason()
                : trial.refusal(PlacementTrial.Work.of(row, view), node.ordinal());
        trial.keep(row);
        return reason == null ? null : ReasonCode.TARGET_REFUSES.with(toNodeId, reason);
    }

    /**
     * The commands that carry out a plan, each to be proposed once the one before is accepted.
     *
     * @throws IllegalArgumentException like {@link #queue}, or if the plan keeps room that cannot be kept
     */
    public static List<Command> carryOut(StateView view, MovePlan plan) {
        JobKey roomFor = plan.roomFor().orElse(null);
        KeptRoom kept = plan.keptFor().isZero() ? null : keptRoomOf(plan, view);
        List<Command> commands = new ArrayList<>();
        if (kept == null || !plan.moves().isEmpty()) {
            Command queue = queue(view, plan.moves(), plan.outages(), roomFor);
            Command skip = skipStalled(view, roomFor);
            commands.addAll(skip == null ? List.of(queue) : List.of(skip, queue));
        }
        commands.addAll(kept == null ? release(view) : write(KeptRoom.TABLE.put("", kept, Command.ANY_INDEX)));
        return commands;
    }

    private static KeptRoom keptRoomOf(MovePlan plan, StateView view) {
        if (!view.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            throw RefusedArgument.of(RefusalCode.LEVEL_TOO_LOW, "keep room for a job");
        } else if (plan.keptNodeIds().size() > KeptRoom.NODES_MAX) {
            throw RefusedArgument.of(
                    RefusalCode.TOO_MANY_ROWS, plan.keptNodeIds().size(), "nodes", KeptRoom.NODES_MAX);
        }
        for (String nodeId : plan.keptNodeIds()) {
            if (view.node(nodeId) == null) {
                throw RefusedArgument.of(RefusalCode.NODE_UNKNOWN, nodeId);
            }
        }
        JobKey job = plan.roomFor()
                .orElseThrow(
                        () -> new IllegalArgumentException("the plan keeps room for no job; send it as it was shown"));
        return new KeptRoom(job, plan.keptNodeIds(), plan.keptFor().toMillis());
    }

    private static List<Command> release(StateView view) {
        return KeptRoom.TABLE.stored(view, "") == null
                ? List.of()
                : write(KeptRoom.TABLE.delete("", Command.ANY_INDEX));
    }

    private static List<Command> write(Command.WriteKeyValues.Write write) {
        return List.of(new Command.WriteKeyValues(List.of(write)));
    }

    /**
     * The command that queues the moves.
     *
     * @param outages the moves that may leave a group without a serving allocation
     * @param roomFor the job that gets the room which they free; null if none
     * @throws IllegalArgumentException if an allocation is not where its move begins, or cannot move
     */
    public static Command queue(StateView view, List<Move> moves, List<Move> outages, @Nullable JobKey roomFor) {
        if (moves.size() > StoredMove.MOVES_MAX) {
            throw RefusedArgument.of(RefusalCode.TOO_MANY_ROWS, moves.size(), "moves", StoredMove.MOVES_MAX);
        }
        List<ChangeMoves.Change> changes = new ArrayList<>();
        Set<Move> allowed = Set.copyOf(outages); // look-up only
        List<AllocationId> outageIds = new ArrayList<>();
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
            CodedReason obstacle = MoveRules.obstacle(view, live.record(), true);
            if (obstacle != null) {
                throw notMovable(slot, obstacle.text());
            }
            changes.add(new ChangeMoves.Change(live.id(), move.toNodeId()));
            if (allowed.contains(move)) {
                outageIds.add(live.id());
            }
        }
        // Below that level every move may be an outage, and none holds room.
        return view.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)
                ? new Command.QueueMoves(changes, outageIds, roomFor)
                : new ChangeMoves(ChangeMoves.Step.QUEUE, changes);
    }

    /**
     * The command that must precede {@link #queue} if the moves that wait have stalled: it gives them up. Null if none
     * waits, or if one of them will get its turn, so that the new request is refused.
     *
     * @param roomFor the job for which the new request makes room. A repeated request must not undo the room that the
     *     first one is collecting.
     */
    public static @Nullable Command skipStalled(StateView view, @Nullable JobKey roomFor) {
        Map<AllocationId, MoveStatus> all = MoveReport.of(view);
        Set<JobKey> activeJobs = new HashSet<>(); // look-up only
        Set<String> activeNodeIds = new HashSet<>(); // look-up only
        for (MoveStatus status : all.values()) {
            if (status.state() == MoveStatus.State.MOVING) {
                activeJobs.add(status.move().slot().job());
                activeNodeIds.add(status.move().fromNodeId());
                activeNodeIds.add(status.move().toNodeId());
            }
        }
        List<ChangeMoves.Change> changes = new ArrayList<>();
        for (Map.Entry<AllocationId, MoveStatus> entry : all.entrySet()) {
            MoveStatus status = entry.getValue();
            if (status.state() != MoveStatus.State.WAITING) {
                continue;
            }
            StoredMove stored = Objects.requireNonNull(StoredMove.of(view, entry.getKey()));
            if (activeJobs.contains(status.move().slot().job())
                    || activeNodeIds.contains(status.move().toNodeId())
                    || status.codedReason().code().equals(ReasonCode.EARLIER_MOVES_FIRST)
                    || (roomFor != null
                            && stored.holdsRoom()
                            && roomFor.equals(stored.terms().roomFor()))) {
                return null;
            }
            changes.add(new ChangeMoves.Change(entry.getKey(), ReasonCode.MOVE_STALLED.with(status.codedReason())));
        }
        return changes.isEmpty() ? null : new ChangeMoves(ChangeMoves.Step.SKIP, changes);
    }

    /** The commands that give up the moves that have not begun, and all room that is kept for a job. */
    public static List<Command> giveUp(StateView view) {
        return Stream.concat(Stream.of(cancel(view)), release(view).stream()).toList();
    }

    /** The command that gives up the moves that have not begun, and the room that moves have made for a job. */
    public static Command cancel(StateView view) {
        return new ChangeMoves(
                ChangeMoves.Step.SKIP,
                StoredMove.TABLE.keys(view).stream()
                        .filter(id -> isCancelable(view, id))
                        .limit(StoredMove.MOVES_MAX)
                        .map(id -> new ChangeMoves.Change(id, ReasonCode.MOVE_CANCELED.reason()))
                        .toList());
    }

    private static boolean isCancelable(StateView view, AllocationId id) {
        StoredMove move = StoredMove.of(view, id);
        return move != null
                && !move.terms().isOfDrain()
                && (move.isWaiting(view.cursorAt(id)) || (move.phase().isOver() && move.holdsRoom()));
    }

    private static IllegalArgumentException notMovable(Allocation.Slot slot, String reason) {
        return RefusedArgument.of(RefusalCode.NOT_MOVABLE, slot.name(), reason);
    }
}
