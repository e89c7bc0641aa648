package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.StateReads;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The file that a version of a job was parsed from.
 *
 * @param text the content of the file
 * @param format {@code hcl2} or {@code json}
 * @param variableFlags values that were given on the command line, by name
 * @param variables text of the files with further values
 */
public record JobSource(String text, String format, SortedMap<String, String> variableFlags, String variables) {
    /** The sources, keyed by version, which owns the row while it is staged or kept. */
    public static final KeyValueTable<Key, JobSource> TABLE = new KeyValueTable<>(
            "submission/",
            new KeyCodec<>(key -> KeyCodec.ofJob(key.job()) + key.version(), Key::parse),
            RowCodec.json(1, JobSource::fields, JobSource::of),
            (state, key, row) -> !isOwned(state, key, row));

    /** Takes an ordered copy. */
    public JobSource {
        variableFlags = Required.map("JobSource.variableFlags", variableFlags);
    }

    /** One version of a job. */
    public record Key(JobKey job, long version) {
        private static @Nullable Key parse(String text) {
            JobKey job = KeyCodec.jobOf(text);
            return job == null ? null : new Key(job, KeyCodec.numberOf(text.substring(text.lastIndexOf('/') + 1)));
        }
    }

    /** The row of a version that is staged or kept; null if it has none. */
    public static @Nullable KeyValue storedFor(StateReads state, JobKey job, long version) {
        Key key = new Key(job, version);
        KeyValue row = TABLE.stored(state, key);
        return row != null && isOwned(state, key, row) ? row : null;
    }

    /** The rows of all versions of a job, also of those that are gone. */
    public static List<KeyValue> allStoredFor(StateReads state, JobKey job) {
        return state.keyValues(TABLE.prefix() + KeyCodec.ofJob(job), "", Integer.MAX_VALUE);
    }

    /**
     * Whether a staged or kept version owns the row. A row that is older than its job was written for a purged job of
     * the same name.
     */
    private static boolean isOwned(StateReads state, Key key, KeyValue row) {
        for (StagedSpec staged = state.staged(key.job()); staged != null; staged = staged.covered()) {
            if (staged.version() == key.version()) {
                return row.modifyIndex() >= staged.stagedIndex();
            }
        }
        JobVersion version = state.jobVersion(key.job(), key.version());
        return version != null && row.modifyIndex() >= version.indexes().createIndex();
    }

    private JsonFields fields() {
        return new JsonFields()
                .put("Source", text)
                .put("Format", format)
                .put("VariableFlags", variableFlags)
                .put("Variables", variables);
    }

    private static JobSource of(JsonFields fields) {
        return new JobSource(
                fields.text("Source"),
                fields.text("Format"),
                fields.textMap("VariableFlags"),
                fields.text("Variables"));
    }
}
