package dev.steppe.pipeline;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * The resumption of a pipeline that is too large for one entry ({@code engine/docs/internals/bounds.md#pipelines}). The
 * leader stores its {@link ResumptionPart}s, and this row with the last of them. From then on any leader finishes it. A
 * region has at most one at a time.
 *
 * @param seenIndex the view in which the leader has found the jobs; a job that has changed since is skipped
 * @param part the number of the part with the next job, from 0
 * @param place the position of that job in its part
 */
public record OpenResumption(long seenIndex, long submitTimeMs, int partCount, int part, int place) {
    /** One row, whose key is the empty text. Apply deletes it after the last job. */
    public static final KeyValueTable<String, OpenResumption> TABLE = new KeyValueTable<>(
            "resuming",
            KeyCodec.SINGLE,
            RowCodec.json(1, OpenResumption::toFields, OpenResumption::ofFields),
            KeyValueTable.Owner.none());

    /** The open resumption; null if there is none, or its row cannot be read. */
    public static @Nullable OpenResumption of(StateReads state) {
        KeyValue row = TABLE.stored(state, "");
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /** A copy of the resumption with another next job. */
    public OpenResumption at(int newPart, int newPlace) {
        return new OpenResumption(seenIndex, submitTimeMs, partCount, newPart, newPlace);
    }

    private JsonFields toFields() {
        return new JsonFields()
                .put("SeenIndex", seenIndex)
                .put("SubmitTime", submitTimeMs)
                .put("PartCount", partCount)
                .put("Part", part)
                .put("Place", place);
    }

    private static OpenResumption ofFields(JsonFields fields) {
        return new OpenResumption(
                fields.number("SeenIndex"),
                fields.number("SubmitTime"),
                fields.intNumber("PartCount"),
                fields.intNumber("Part"),
                fields.intNumber("Place"));
    }
}
