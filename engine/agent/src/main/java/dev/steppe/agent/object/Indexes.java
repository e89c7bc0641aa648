package dev.steppe.agent.object;

import dev.steppe.model.keyvalue.KeyValue;
import org.jspecify.annotations.Nullable;

/** The log entries that created an object and last changed it. */
public record Indexes(long createIndex, long modifyIndex) {
    /** An object without a row exists from the first entry on. */
    public static Indexes of(@Nullable KeyValue row) {
        return row == null ? new Indexes(1, 1) : new Indexes(row.createIndex(), row.modifyIndex());
    }
}
