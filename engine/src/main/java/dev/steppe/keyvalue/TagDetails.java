package dev.steppe.keyvalue;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * The description and the time of a version's tag.
 *
 * @param name the name of the tag that the row was written for
 * @param timeMs when the version was tagged, Unix milliseconds
 */
public record TagDetails(String name, String description, long timeMs) {
    /** The details, keyed by the version, which owns the row while it is kept. */
    public static final KeyValueTable<JobSource.Key, TagDetails> TABLE = new KeyValueTable<>(
            "version-tag/",
            JobSource.TABLE.keys(),
            RowCodec.json(
                    1,
                    details -> new JsonFields()
                            .put("Name", details.name)
                            .put("Description", details.description)
                            .put("TimeMs", details.timeMs),
                    fields -> new TagDetails(fields.text("Name"), fields.text("Description"), fields.number("TimeMs"))),
            (state, key, row) -> !isOwned(state.jobVersion(key.job(), key.version()), row));

    /** The details of the tag that {@code version} has; null if it was tagged without them. */
    public static @Nullable TagDetails of(StateReads state, JobVersion version) {
        KeyValue row = TABLE.stored(state, new JobSource.Key(version.key(), version.version()));
        TagDetails details = row != null && isOwned(version, row) ? TABLE.decode(row) : null;
        return details != null && details.name.equals(version.tag()) ? details : null;
    }

    /**
     * Whether the version owns the row. A row that is older than its job was written for a purged job of the same name.
     */
    private static boolean isOwned(@Nullable JobVersion version, KeyValue row) {
        return version != null && row.modifyIndex() >= version.indexes().createIndex();
    }
}
