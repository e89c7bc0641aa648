package dev.steppe.claim;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The room that the latest plan keeps for a job until batch work has ended
 * ({@code engine/docs/internals/moves.md#room}). The request for the moves writes the row, and the leader deletes it;
 * apply does not read it.
 *
 * @param nodeIds the nodes whose free room is the job's, beside those that moves keep for it
 * @param keptMs how long a leader keeps the room at most
 */
public record KeptRoom(JobKey job, List<String> nodeIds, long keptMs) {
    /** Bounds the row. A job that needs more nodes gets the others by its reservation. */
    public static final int NODES_MAX = 1_024;

    /** The table of the kept room: one row, whose key is the empty text. */
    public static final KeyValueTable<String, KeptRoom> TABLE = new KeyValueTable<>(
            QueueSettings.PREFIX + "kept-room",
            KeyCodec.SINGLE,
            RowCodec.json(1, KeptRoom::toFields, KeptRoom::ofFields),
            KeyValueTable.Owner.none());

    /** Takes an ordered copy. */
    public KeptRoom {
        nodeIds = List.copyOf(nodeIds);
    }

    /** The stored row; null if no room is kept, or the row cannot be read. */
    public static @Nullable KeptRoom of(StateReads state) {
        KeyValue row = TABLE.stored(state, "");
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    private JsonFields toFields() {
        return new JsonFields()
                .put("Job", KeyCodec.ofJob(job))
                .putUnlessEmpty("Nodes", nodeIds)
                .put("KeptMs", keptMs);
    }

    private static KeptRoom ofFields(JsonFields fields) {
        JobKey job = KeyCodec.jobOf(fields.text("Job"));
        if (job == null) {
            throw new IllegalArgumentException("\"" + fields.text("Job") + "\" is no key of a job");
        }
        return new KeptRoom(job, fields.texts("Nodes"), fields.number("KeptMs"));
    }
}
