package dev.steppe.keyvalue;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;

/**
 * The receipts of forwarded writes, by which the servers of a region carry out a repeated write once. A key is
 * {@code TIME/HASH}: the wall clock of a server when the write was first sent, and a hash of the write's id. The value
 * is the agent's own.
 */
public final class Receipts {
    public static final KeyValueTable<String, Opaque> TABLE =
            new KeyValueTable<>("receipt/", KeyCodec.NAME, RowCodec.BYTES, KeyValueTable.Owner.none());

    /** A write is refused if its time differs from a server's clock by more than this. */
    public static final long VALID_MS = 5 * 60_000;

    /**
     * How long a receipt is kept. The margin beyond {@link #VALID_MS} allows for clocks that differ within the region.
     */
    public static final long KEPT_MS = 2 * VALID_MS;

    private Receipts() {}

    /** The time with which a key or the id of a write begins; -1 if it has none. */
    public static long timeMsOf(String text) {
        return KeyCodec.numberOf(text.substring(0, Math.max(0, text.indexOf('/'))));
    }

    /** Whether the row is a receipt whose write no server accepts any more. */
    public static boolean isExpired(KeyValue row, long wallTimeMs) {
        String key = TABLE.keyOf(row.key());
        return key != null && timeMsOf(key) < wallTimeMs - KEPT_MS;
    }
}
