package dev.steppe.move;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.move.StoredMove.Terms;
import dev.steppe.state.StateReads;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores moves, and applies what the leader decides about them ({@code engine/docs/internals/moves.md}). The leader
 * decides on an earlier state, so a change that no longer suits its move is ignored. Below apply level 4,
 * {@link UntrackedMoves} begins and skips moves.
 */
public final class MoveCommands {
    private MoveCommands() {}

    /** Whether all servers of a region of this apply level know the step. */
    public static boolean isKnownAt(Command.ChangeMoves.Step step, int level) {
        return switch (step) {
            case QUEUE, FORCE, BEGIN, SKIP -> true;
            case HOLD, RELEASE, WAIT, FAIL -> ApplyRule.MOVES_SECURE_SUCCESSORS.holdsAt(level);
            case BEGIN_INSTEAD, FINISH, WITHDRAW, DRAIN, BLOCK -> ApplyRule.REPLICAS_SHARE_ONE_BUDGET.holdsAt(level);
        };
    }

    public static CommandOutcome apply(ApplyTx entry, Command.ChangeMoves command) {
        List<Change> changes = command.changes();
        if (changes.size() > StoredMove.MOVES_MAX) {
            return tooMany(entry, changes);
        } else if (command.operation() == Command.ChangeMoves.Step.QUEUE) {
            return queue(entry, changes, id -> Terms.PLAIN);
        } else if (command.operation() == Command.ChangeMoves.Step.FORCE) {
            return force(entry, changes);
        } else if (command.operation() == Command.ChangeMoves.Step.DRAIN
                || command.operation() == Command.ChangeMoves.Step.BLOCK) {
            return addForDrain(entry, changes);
        }
        for (Change change : changes) {
            if (isTracking(entry.state())) {
                change(entry, command.operation(), change);
            } else {
                UntrackedMoves.change(entry, command.operation(), change);
            }
        }
        return entry.done();
    }

    public static CommandOutcome apply(ApplyTx entry, Command.QueueMoves command) {
        if (!isTracking(entry.state())) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "move allocations");
        }
        Set<AllocationId> outages = Set.copyOf(command.outages()); // look-up only
        return command.moves().size() > StoredMove.MOVES_MAX
                ? tooMany(entry, command.moves())
                : queue(entry, command.moves(), id -> new Terms(outages.contains(id), false, command.roomFor(), false));
    }

    private static boolean isTracking(StateReads state) {
        return state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS);
    }

    private static CommandOutcome tooMany(ApplyTx entry, List<Change> changes) {
        return entry.refused(RefusalCode.TOO_MANY_ROWS, changes.size(), "moves", StoredMove.MOVES_MAX);
    }

    private static CommandOutcome queue(ApplyTx entry, List<Change> moves, Function<AllocationId, Terms> terms) {
        Map<AllocationId, MoveStatus> earlier = MoveReport.of(entry.state());
        long waitingCount = earlier.values().stream()
                .filter(move -> move.state() == MoveStatus.State.WAITING)
                .count();
        Refusal refusal = waitingCount > 0
                ? Refusal.of(RefusalCode.MOVES_WAITING, waitingCount)
                : check(entry.state(), moves, true);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        earlier.forEach((id, move) -> {
            if (move.isOver()) {
                entry.state().dropKeyValue(StoredMove.TABLE.storedKey(id), entry.index());
            }
        });
        dropEndedOfDrains(entry);
        store(entry, moves, terms);
        return entry.done();
    }

    /**
     * Drops the finished moves of drains. The capacity that they freed would otherwise count as freed by the new moves.
     */
    private static void dropEndedOfDrains(ApplyTx entry) {
        for (AllocationId id : StoredMove.TABLE.keys(entry.state())) {
            StoredMove move = StoredMove.of(entry.state(), id);
            if (move != null && move.terms().isOfDrain() && move.phase() == Phase.DONE) {
                entry.state().dropKeyValue(StoredMove.TABLE.storedKey(id), entry.index());
            }
        }
    }

    private static CommandOutcome force(ApplyTx entry, List<Change> moves) {
        Refusal refusal = check(entry.state(), moves, false);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        store(entry, moves, id -> Terms.FORCED);
        for (Change move : moves) {
            Allocation row = Objects.requireNonNull(entry.state().allocation(move.id()));
            if (isTracking(entry.state())) {
                StoredMove stored = Objects.requireNonNull(StoredMove.of(entry.state(), row.id()));
                new MoveProgress(entry, row.slot().job()).put(row.id(), forced(entry.state(), row, stored));
            } else {
                UntrackedMoves.begin(entry, row);
            }
        }
        return entry.done();
    }

    /** A forced move begins at once, and must not mistake the replacement of a silent allocation for its successor. */
    private static StoredMove forced(StateReads state, Allocation row, StoredMove move) {
        Allocation replacement = state.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET) ? Successor.of(state, row) : null;
        return replacement == null || replacement.isTerminal()
                ? move.in(Phase.PLACING_INSTEAD)
                : move.in(Phase.SKIPPED, ReasonCode.NOT_RECONNECTED.reason());
    }

    /**
     * Stores the moves of a drain. A move that has begun since the leader's view stays. A waiting move is replaced only
     * by a move that has a target and leaves a draining node.
     */
    private static CommandOutcome addForDrain(ApplyTx entry, List<Change> changes) {
        StateReads state = entry.state();
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            Allocation row = state.allocation(change.id());
            if (row == null || row.isTerminal() || MovesUnderWay.of(state, row.id()) != null) {
                continue;
            }
            StoredMove stored = StoredMove.of(state, row.id());
            boolean hasTarget = !change.toNodeId().isEmpty();
            if (stored == null || stored.phase().isOver() || (hasTarget && MoveRules.isDraining(state, row))) {
                long position = entry.index() * StoredMove.MOVES_MAX + i;
                Phase phase = hasTarget ? Phase.WAITING : Phase.SKIPPED;
                Terms terms = MoveRules.isDraining(state, row) ? Terms.OF_DRAIN : Terms.BESIDE_DRAIN;
                put(entry, row.id(), new StoredMove(position, change.toNodeId(), terms, phase, change.reason(), false));
            }
        }
        return entry.done();
    }

    private static @Nullable Refusal check(StateReads state, List<Change> moves, boolean isPaced) {
        Set<AllocationId> ids = new HashSet<>(); // look-up only
        for (Change move : moves) {
            Allocation row = state.allocation(move.id());
            if (row == null) {
                return Refusal.of(RefusalCode.ALLOCATION_UNKNOWN, move.id());
            } else if (state.node(move.toNodeId()) == null) {
                return Refusal.of(RefusalCode.NODE_UNKNOWN, move.toNodeId());
            }
            CodedReason obstacle = !ids.add(row.id())
                    ? CodedReason.ofText("it is listed twice")
                    : row.nodeId().equals(move.toNodeId())
                            ? CodedReason.ofText("it is on that node already")
                            : obstacle(state, row, isPaced);
            if (obstacle != null) {
                return Refusal.of(RefusalCode.NOT_MOVABLE, row.slot().name(), obstacle.text());
            }
        }
        return null;
    }

    /**
     * Why the allocation cannot be moved; null if it can. From level 5 on, the rules of its job are checked elsewhere:
     * before the request is proposed, and again before each move begins.
     */
    private static @Nullable CodedReason obstacle(StateReads state, Allocation row, boolean isPaced) {
        if (!state.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            return MoveRules.obstacle(state, row, isPaced);
        } else if (row.isTerminal()) {
            return ReasonCode.ALLOCATION_ENDING.reason();
        }
        return MoveRules.isMoving(state, row) ? ReasonCode.ALREADY_MOVING.reason() : null;
    }

    private static void store(ApplyTx entry, List<Change> moves, Function<AllocationId, Terms> terms) {
        for (int i = 0; i < moves.size(); i++) {
            Change move = moves.get(i);
            long position = entry.index() * StoredMove.MOVES_MAX + i;
            put(
                    entry,
                    move.id(),
                    isTracking(entry.state())
                            ? new StoredMove(
                                    position,
                                    move.toNodeId(),
                                    terms.apply(move.id()),
                                    Phase.WAITING,
                                    ReasonCode.NONE.reason(),
                                    false)
                            : StoredMove.untracked(position, move.toNodeId(), ReasonCode.NONE.reason()));
        }
    }

    private static void change(ApplyTx entry, Command.ChangeMoves.Step step, Change change) {
        StateReads state = entry.state();
        StoredMove stored = StoredMove.of(state, change.id());
        Allocation row = state.allocation(change.id());
        if (stored == null) {
            return;
        } else if (row == null) {
            entry.state().dropKeyValue(StoredMove.TABLE.storedKey(change.id()), entry.index());
            return;
        }
        boolean isWaiting = stored.isWaiting(state.cursorAt(row.id()));
        StoredMove move = isWaiting ? stored.in(Phase.WAITING, stored.reason()) : stored;
        boolean isUnplaced = isWaiting || move.phase().isPlacing();
        boolean mayBegin = isWaiting && move.toNodeId().equals(change.toNodeId());
        MoveProgress progress = new MoveProgress(entry, row.slot().job());
        StoredMove after = switch (step) {
            case BEGIN -> mayBegin ? progress.begun(row, move, Phase.PLACING_BESIDE) : stored;
            case BEGIN_INSTEAD -> mayBegin ? progress.begun(row, move, Phase.PLACING_INSTEAD) : stored;
            // A cancellation also ends the wait for the job that was to get the room.
            case SKIP -> isUnplaced ? move.in(Phase.SKIPPED, change.reason()) : withoutRoom(stored, false);
            case HOLD -> isWaiting ? move.holdingRoom(true) : stored;
            case RELEASE -> withoutRoom(move, isWaiting);
            case WAIT -> isUnplaced && !move.terms().isForced() ? move.in(Phase.WAITING, change.reason()) : stored;
            case FAIL, FINISH, WITHDRAW, QUEUE, FORCE, DRAIN, BLOCK -> stored;
        };
        if (step == Command.ChangeMoves.Step.FAIL && stored.phase().isUnderWay()) {
            progress.fail(row.id(), change.reason());
        } else if (step == Command.ChangeMoves.Step.FINISH) {
            progress.finish(row, stored);
        } else if (step == Command.ChangeMoves.Step.WITHDRAW) {
            progress.withdraw(row, stored, change.reason());
        } else if (!after.equals(stored)) {
            progress.put(row.id(), after);
        }
    }

    private static StoredMove withoutRoom(StoredMove move, boolean isWaiting) {
        return isWaiting || move.phase().isOver() ? move.holdingRoom(false) : move;
    }

    static void put(ApplyTx entry, AllocationId id, StoredMove move) {
        entry.state()
                .putKeyValue(
                        StoredMove.TABLE.storedKey(id),
                        move.encodeAt(entry.state().level()),
                        entry.index());
    }
}
