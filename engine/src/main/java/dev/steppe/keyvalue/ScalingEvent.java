package dev.steppe.keyvalue;

/**
 * A request to scale a group, or a note of an autoscaler that changed nothing.
 *
 * @param count the new count; {@link #NO_COUNT} for a note
 * @param isError whether the note reports a failure
 * @param metaJson a JSON object of the sender; empty = none
 * @param timeNs wall clock of the request, for display only
 */
public record ScalingEvent(
        int count, int previousCount, boolean isError, String message, String metaJson, long timeNs, Effect effect) {
    /** The count of an event that scaled nothing. */
    public static final int NO_COUNT = -1;

    /** An event as a command carries it. */
    public static final RowCodec<ScalingEvent> CODEC = RowCodec.json(1, ScalingEvent::fields, ScalingEvent::of);

    /**
     * What the request did. Its evaluation is known by number if apply recorded the event, else by its public id.
     *
     * @param index the log entry
     * @param evalId 0 = none, or not known by number
     * @param publicEvalId empty = none, or known by number
     */
    public record Effect(long index, long evalId, String publicEvalId) {
        /** The effect of an event that is not stored yet. */
        public static final Effect NONE = new Effect(0, 0, "");
    }

    /** A copy of the event after it was carried out on a group whose count was {@code countBefore}. */
    public ScalingEvent applied(int countBefore, Effect newEffect) {
        return new ScalingEvent(count, countBefore, isError, message, metaJson, timeNs, newEffect);
    }

    JsonFields fields() {
        JsonFields fields =
                count == NO_COUNT ? new JsonFields().putNull("Count") : new JsonFields().put("Count", count);
        fields.put("PreviousCount", previousCount)
                .put("Error", isError)
                .put("Message", message)
                .putObjectJson("Meta", metaJson)
                .put("Time", timeNs)
                .put("EvalID", effect.publicEvalId().isEmpty() ? null : effect.publicEvalId())
                .put("CreateIndex", effect.index());
        return effect.evalId() == 0 ? fields : fields.put("Evaluation", effect.evalId());
    }

    static ScalingEvent of(JsonFields fields) {
        return new ScalingEvent(
                fields.isNumber("Count") ? fields.intNumber("Count") : NO_COUNT,
                fields.intNumber("PreviousCount"),
                fields.flag("Error"),
                fields.text("Message"),
                fields.objectJson("Meta"),
                fields.number("Time"),
                new Effect(fields.number("CreateIndex"), fields.number("Evaluation"), fields.text("EvalID")));
    }
}
