package dev.steppe.keyvalue;

import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.StateReads;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A move that was asked for. Whether it has begun or ended, the allocation shows.
 *
 * @param position in the order of all moves
 * @param skipReason empty unless the move was given up before it began
 */
public record StoredMove(long position, String toNodeId, String skipReason) {
    /** The most moves of one request, which is one entry of the log. */
    public static final int MOVES_MAX = 10_000;

    /** By the allocation that moves, which owns the row. */
    public static final KeyValueTable<AllocationId, StoredMove> TABLE = new KeyValueTable<>(
            "move/",
            new KeyCodec<>(AllocationId::toString, text -> TaskStateKeys.allocationOf(TaskStateKeys.PREFIX + text)),
            RowCodec.json(
                    1,
                    move -> new JsonFields()
                            .put("Position", move.position)
                            .put("To", move.toNodeId)
                            .put("Skipped", move.skipReason),
                    fields -> new StoredMove(fields.number("Position"), fields.text("To"), fields.text("Skipped"))),
            (state, id, row) -> state.allocation(id) == null);

    /** The move of the allocation, unless it was skipped; null also if its row cannot be read. */
    public static @Nullable StoredMove of(StateReads state, AllocationId id) {
        StoredMove move = read(state, id);
        return move == null || !move.skipReason.isEmpty() ? null : move;
    }

    private static @Nullable StoredMove read(StateReads state, AllocationId id) {
        KeyValue row = TABLE.stored(state, id);
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /** All moves whose allocations exist, in their order. */
    public static Map<AllocationId, MoveStatus> statusIn(StateReads state) {
        SortedMap<Long, Map.Entry<AllocationId, MoveStatus>> ordered = new TreeMap<>();
        for (AllocationId id : TABLE.keys(state)) {
            StoredMove move = read(state, id);
            Allocation row = state.allocation(id);
            if (move != null && row != null) {
                ordered.put(move.position, Map.entry(id, move.statusOf(row, state)));
            }
        }
        Map<AllocationId, MoveStatus> all = new LinkedHashMap<>();
        ordered.values().forEach(entry -> all.put(entry.getKey(), entry.getValue()));
        return all;
    }

    private MoveStatus statusOf(Allocation row, StateReads state) {
        Move move = new Move(row.slot(), row.nodeId(), toNodeId);
        boolean hasBegun = row.history().transition().migrate();
        if (!skipReason.isEmpty()) {
            return new MoveStatus(move, MoveStatus.State.SKIPPED, skipReason);
        } else if (!row.isTerminal()) {
            return new MoveStatus(move, hasBegun ? MoveStatus.State.MOVING : MoveStatus.State.WAITING, "");
        }
        AllocationId nextId = hasBegun ? row.history().next() : null;
        Allocation next = nextId == null ? null : state.allocation(nextId);
        if (next == null) {
            return new MoveStatus(move, MoveStatus.State.SKIPPED, "the allocation has ended");
        }
        boolean isStarting = !next.isTerminal() && next.status().client() == Allocation.ClientStatus.PENDING;
        return new MoveStatus(
                move,
                isStarting ? MoveStatus.State.MOVING : MoveStatus.State.DONE,
                next.nodeId().equals(toNodeId) ? "" : "it went to node " + next.nodeId() + " instead");
    }
}
