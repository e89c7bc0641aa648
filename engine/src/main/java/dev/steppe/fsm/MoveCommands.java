package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.JobGate;
import dev.steppe.keyvalue.StoredMove;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Queues, begins and skips moves ({@code engine/docs/operate/rebalancing.md}). A move begins with a mark to migrate.
 *
 * <p>A move begins when the earlier moves of its job, and those from or to its target, have their successors; all but
 * {@code migrate.max_parallel} allocations of its group would stay healthy; its job has no open deployment; and none of
 * its group is on a draining node.
 */
public final class MoveCommands {
    private static final History.Transition MIGRATE = new History.Transition(true, false, false, false);

    private MoveCommands() {}

    static CommandOutcome apply(EntryTx entry, Command.ChangeMoves command) {
        List<Change> changes = command.changes();
        if (changes.size() > StoredMove.MOVES_MAX) {
            return entry.refused(RefusalCode.TOO_MANY_ROWS, changes.size(), "moves", StoredMove.MOVES_MAX);
        }
        return switch (command.operation()) {
            case QUEUE -> queue(entry, changes);
            case FORCE -> force(entry, changes);
            case BEGIN -> begin(entry, changes, row -> canSpare(entry.state(), row));
            case SKIP -> skip(entry, changes);
        };
    }

    private static CommandOutcome queue(EntryTx entry, List<Change> moves) {
        Map<AllocationId, MoveStatus> earlier = StoredMove.statusIn(entry.state());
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
        store(entry, moves);
        return entry.done();
    }

    private static CommandOutcome force(EntryTx entry, List<Change> moves) {
        Refusal refusal = check(entry.state(), moves, false);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        store(entry, moves);
        return begin(entry, moves, row -> true);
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

    /**
     * Whether enough other allocations of its group are healthy and stay. Deployments and drains have their own counts,
     * so a job that is in either spares nothing.
     */
    public static boolean canSpare(StateReads state, Allocation leaving) {
        JobVersion job = state.job(leaving.slot().job());
        if (job == null || obstacle(state, leaving, true) != null || state.activeDeployment(job) != null) {
            return false;
        }
        TaskGroup group = job.spec().group(leaving.slot().group()).orElseThrow();
        BitSet serving = new BitSet();
        for (AllocationCursor row = state.cursorOfJob(job.key());
                row.hasLive(live -> live.group().equals(group.name())); ) {
            NodeRow node = Objects.requireNonNull(state.node(row.nodeId()));
            if (node.eligibility() == NodeRow.Eligibility.DRAINING) {
                return false;
            }
            if (row.status().health() == Allocation.Health.HEALTHY
                    && row.status().client() == Allocation.ClientStatus.RUNNING
                    && node.status() == NodeStatus.READY
                    && !row.transition().migrate()
                    && !row.id().equals(leaving.id())) {
                serving.set(row.ordinal());
            }
        }
        return serving.cardinality()
                >= group.count() - group.policies().migrate().maxParallel();
    }

    private static void store(EntryTx entry, List<Change> moves) {
        for (int i = 0; i < moves.size(); i++) {
            put(
                    entry,
                    moves.get(i).id(),
                    new StoredMove(
                            entry.index() * StoredMove.MOVES_MAX + i,
                            moves.get(i).toNodeId(),
                            ""));
        }
    }

    private static CommandOutcome begin(EntryTx entry, List<Change> moves, Predicate<Allocation> mayLeave) {
        for (Change move : moves) {
            Allocation row = entry.state().allocation(move.id());
            StoredMove stored = waiting(entry.state(), move.id());
            if (row != null && stored != null && stored.toNodeId().equals(move.toNodeId()) && mayLeave.test(row)) {
                AllocationRows.request(entry, AllocationRows.named(entry, row.id()), MIGRATE);
                entry.createEvaluation(
                        Objects.requireNonNull(entry.state().job(row.slot().job())),
                        Evaluation.Trigger.ALLOC_STOP,
                        0,
                        0);
            }
        }
        return entry.done();
    }

    private static CommandOutcome skip(EntryTx entry, List<Change> moves) {
        for (Change move : moves) {
            StoredMove stored = waiting(entry.state(), move.id());
            if (stored != null) {
                put(entry, move.id(), new StoredMove(stored.position(), stored.toNodeId(), move.skipReason()));
            }
        }
        return entry.done();
    }

    /** The move of the allocation if it has not begun; otherwise null. */
    private static @Nullable StoredMove waiting(StateReads state, AllocationId id) {
        AllocationCursor row = state.cursorAt(id);
        return row == null || row.isTerminal() || row.transition().migrate() ? null : StoredMove.of(state, id);
    }

    private static void put(EntryTx entry, AllocationId id, StoredMove move) {
        entry.state()
                .putKeyValue(
                        StoredMove.TABLE.storedKey(id),
                        StoredMove.TABLE.values().encode(move),
                        entry.index());
    }
}
