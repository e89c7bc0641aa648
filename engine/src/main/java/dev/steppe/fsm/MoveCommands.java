package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.JobGate;
import dev.steppe.keyvalue.MoveReport;
import dev.steppe.keyvalue.MovesUnderWay;
import dev.steppe.keyvalue.StoredMove;
import dev.steppe.keyvalue.StoredMove.Phase;
import dev.steppe.keyvalue.StoredMove.Terms;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.reconcile.DisruptionBudget;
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

    /** Whether the servers of releases before apply level 4 do not know the step. */
    static boolean isOfTrackedMoves(Command.ChangeMoves command) {
        return switch (command.operation()) {
            case QUEUE, FORCE, BEGIN, SKIP -> false;
            case HOLD, RELEASE, WAIT, FAIL -> true;
        };
    }

    static CommandOutcome apply(EntryTx entry, Command.ChangeMoves command) {
        List<Change> changes = command.changes();
        if (changes.size() > StoredMove.MOVES_MAX) {
            return tooMany(entry, changes);
        } else if (command.operation() == Command.ChangeMoves.Step.QUEUE) {
            return queue(entry, changes, id -> Terms.PLAIN);
        } else if (command.operation() == Command.ChangeMoves.Step.FORCE) {
            return force(entry, changes);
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

    static CommandOutcome apply(EntryTx entry, Command.QueueMoves command) {
        if (!isTracking(entry.state())) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "move allocations");
        }
        Set<AllocationId> outages = Set.copyOf(command.outages()); // look-up only
        return command.moves().size() > StoredMove.MOVES_MAX
                ? tooMany(entry, command.moves())
                : queue(entry, command.moves(), id -> new Terms(outages.contains(id), false, command.roomFor()));
    }

    private static boolean isTracking(StateReads state) {
        return state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS);
    }

    private static CommandOutcome tooMany(EntryTx entry, List<Change> changes) {
        return entry.refused(RefusalCode.TOO_MANY_ROWS, changes.size(), "moves", StoredMove.MOVES_MAX);
    }

    private static CommandOutcome queue(EntryTx entry, List<Change> moves, Function<AllocationId, Terms> terms) {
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
        store(entry, moves, terms);
        return entry.done();
    }

    private static CommandOutcome force(EntryTx entry, List<Change> moves) {
        Refusal refusal = check(entry.state(), moves, false);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        store(entry, moves, id -> Terms.FORCED);
        for (Change move : moves) {
            Allocation row = Objects.requireNonNull(entry.state().allocation(move.id()));
            if (isTracking(entry.state())) {
                StoredMove stored = Objects.requireNonNull(StoredMove.of(entry.state(), row.id()));
                new MoveProgress(entry, row.slot().job()).put(row.id(), stored.in(Phase.PLACING_INSTEAD, ""));
            } else {
                UntrackedMoves.begin(entry, row);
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
            String obstacle = !ids.add(row.id())
                    ? "it is listed twice"
                    : row.nodeId().equals(move.toNodeId())
                            ? "it is on that node already"
                            : obstacle(state, row, isPaced);
            if (obstacle != null) {
                return Refusal.of(RefusalCode.NOT_MOVABLE, row.slot().name(), obstacle);
            }
        }
        return null;
    }

    /**
     * Why the allocation cannot move to any node; null if it can. {@code isPaced}: within its group's {@code migrate}
     * limits.
     */
    public static @Nullable String obstacle(StateReads state, Allocation row, boolean isPaced) {
        boolean isMoving =
                MovesUnderWay.of(state, row.id()) != null || MovesUnderWay.isIn(Phase.PAIRED, state, row.previous());
        return isMoving && !row.isTerminal() ? "it is being moved" : obstacleOfJob(state, row, isPaced);
    }

    /** The same, whatever moves are under way. */
    static @Nullable String obstacleOfJob(StateReads state, Allocation row, boolean isPaced) {
        JobVersion job = state.job(row.slot().job());
        if (row.isTerminal()
                || job == null
                || job.stopped()
                || row.history().transition().migrate()) {
            return "it has ended, or is about to";
        } else if (job.spec().type().isOnEveryNode()) {
            return "its job runs on every node";
        } else if (!row.origin().isOf(job) || row.origin().canary()) {
            return "an update of its job is not finished";
        } else if (JobGate.of(state, job.key()).isClosed()) {
            return "its job is held, and would start no successor";
        }
        boolean isPinned = job.spec().type() != JobType.SERVICE
                || job.spec()
                                .group(row.slot().group())
                                .orElseThrow()
                                .policies()
                                .migrate()
                                .maxParallel()
                        < 1;
        return isPaced && isPinned ? "only services whose migrate limits allow it are rebalanced" : null;
    }

    /** Whether the job can spare the movable allocation now, and no outage follows that the request does not allow. */
    static boolean mayBegin(StateReads state, Allocation row, StoredMove move, boolean startsFirst) {
        JobVersion job = Objects.requireNonNull(state.job(row.slot().job()));
        DisruptionBudget budget = new DisruptionBudget(state, job, MovesUnderWay.ofJob(state, job.key()));
        return budget.refusalOfMove(row) == null
                && (startsFirst || move.terms().allowsOutage() || budget.servingCountBeside(row) > 0);
    }

    private static void store(EntryTx entry, List<Change> moves, Function<AllocationId, Terms> terms) {
        for (int i = 0; i < moves.size(); i++) {
            Change move = moves.get(i);
            long position = entry.index() * StoredMove.MOVES_MAX + i;
            put(
                    entry,
                    move.id(),
                    isTracking(entry.state())
                            ? new StoredMove(
                                    position, move.toNodeId(), terms.apply(move.id()), Phase.WAITING, "", false)
                            : StoredMove.untracked(position, move.toNodeId(), ""));
        }
    }

    private static void change(EntryTx entry, Command.ChangeMoves.Step step, Change change) {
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
        MoveProgress progress = new MoveProgress(entry, row.slot().job());
        StoredMove after = switch (step) {
            case BEGIN -> isWaiting && move.toNodeId().equals(change.toNodeId()) ? begun(state, row, move) : stored;
            // A cancellation also ends the wait for the job that was to get the room.
            case SKIP -> isUnplaced ? move.in(Phase.SKIPPED, change.text()) : withoutRoom(stored, false);
            case HOLD -> isWaiting ? move.holdingRoom(true) : stored;
            case RELEASE -> withoutRoom(move, isWaiting);
            case WAIT -> isUnplaced && !move.terms().isForced() ? move.in(Phase.WAITING, change.text()) : stored;
            case FAIL, QUEUE, FORCE -> stored;
        };
        if (step == Command.ChangeMoves.Step.FAIL && stored.phase().isUnderWay()) {
            progress.fail(row.id(), change.text());
        } else if (!after.equals(stored)) {
            progress.put(row.id(), after);
        }
    }

    private static StoredMove withoutRoom(StoredMove move, boolean isWaiting) {
        return isWaiting || move.phase().isOver() ? move.holdingRoom(false) : move;
    }

    /** The waiting move after its begin, or as it is if it cannot begin. */
    private static StoredMove begun(StateReads state, Allocation row, StoredMove move) {
        if (obstacle(state, row, true) != null) {
            return move;
        }
        boolean startsFirst = Disruption.startsFirst(state, row);
        return mayBegin(state, row, move, startsFirst)
                ? move.in(startsFirst ? Phase.PLACING_BESIDE : Phase.PLACING_INSTEAD, "")
                        .holdingRoom(true)
                : move;
    }

    static void put(EntryTx entry, AllocationId id, StoredMove move) {
        entry.state()
                .putKeyValue(
                        StoredMove.TABLE.storedKey(id),
                        StoredMove.TABLE.values().encode(move),
                        entry.index());
    }
}
