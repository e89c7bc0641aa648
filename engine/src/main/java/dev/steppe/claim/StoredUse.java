package dev.steppe.claim;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a namespace has used of each node pool, as the leader last stored it for its successors
 * ({@code engine/docs/jobs/queue.md#past-use}).
 *
 * @param atMs log time of the values
 */
public record StoredUse(long atMs, SortedMap<String, OfPool> pools) {
    /** The whole of a pool. */
    public static final long WHOLE = 1_000_000_000_000L;

    /** The stored use, by the name of the namespace. The leader deletes a row that has faded or no longer counts. */
    public static final KeyValueTable<String, StoredUse> TABLE = new KeyValueTable<>(
            "queue-use/",
            KeyCodec.NAME,
            RowCodec.json(1, StoredUse::toFields, StoredUse::ofFields),
            KeyValueTable.Owner.none());

    /**
     * The use of one pool, in fractions of {@link #WHOLE}.
     *
     * @param present what the namespace's live allocations use
     * @param past the mean use over time, weighted by the half-life
     */
    public record OfPool(long present, long past) {}

    /** Takes an ordered copy. */
    public StoredUse {
        pools = OrderedCopy.of(pools);
    }

    /** The row of the namespace; null if there is none, or none that can be read. */
    public static @Nullable StoredUse of(StateReads state, String namespace) {
        KeyValue row = TABLE.stored(state, namespace);
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    private JsonFields toFields() {
        JsonFields byPool = new JsonFields();
        pools.forEach((name, pool) ->
                byPool.put(name, new JsonFields().put("Present", pool.present).put("Past", pool.past)));
        return new JsonFields().put("AtMs", atMs).put("Pools", byPool);
    }

    private static StoredUse ofFields(JsonFields fields) {
        JsonFields byPool = fields.object("Pools");
        SortedMap<String, OfPool> pools = new TreeMap<>();
        for (String name : byPool.names()) {
            JsonFields pool = byPool.object(name);
            pools.put(name, new OfPool(pool.number("Present"), pool.number("Past")));
        }
        return new StoredUse(fields.number("AtMs"), pools);
    }
}
