package dev.steppe.move;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * A healthy successor whose failure still counts against its node
 * ({@code engine/docs/internals/moves.md#failed-successors}). The row outlives the row of the move, which the next plan
 * drops. The leader writes and deletes it; apply does not read it.
 *
 * @param jobVersion the version as which the successor has become healthy
 * @param endMs the log time until which a failure counts
 */
public record WatchedSuccessor(long jobVersion, long endMs) {
    /** The watches, keyed by the successor, which owns the row. */
    public static final KeyValueTable<AllocationId, WatchedSuccessor> TABLE = new KeyValueTable<>(
            "watched-successor/",
            StoredMove.TABLE.keys(),
            RowCodec.json(
                    1,
                    watch ->
                            new JsonFields().put("JobVersion", watch.jobVersion).put("EndMs", watch.endMs),
                    fields -> new WatchedSuccessor(fields.number("JobVersion"), fields.number("EndMs"))),
            (state, id, row) -> state.allocation(id) == null);

    /** The row of the successor; null if it has none, or the row cannot be read. */
    public static @Nullable WatchedSuccessor of(StateReads state, AllocationId id) {
        KeyValue row = TABLE.stored(state, id);
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }
}
