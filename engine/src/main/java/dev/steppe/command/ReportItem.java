package dev.steppe.command;

import dev.steppe.base.Required;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.FieldTypes;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a client reports about one allocation. Only the region sets the statuses LOST and UNKNOWN, so apply skips them.
 */
public record ReportItem(AllocationId id, ClientStatus client, Health health, History.Tasks tasks, Fields fields) {
    /** The longest message. */
    public static final int MESSAGE_MAX_CHARS = 4_096;

    /** The longest progress. */
    public static final int PROGRESS_MAX_CHARS = 256;

    /** The outcomes that a client status cannot express. Their positions are stored, so the list only grows. */
    public static final List<Outcome> ENDINGS = List.of(Outcome.TIMED_OUT, Outcome.STOPPED, Outcome.LOST);

    public static final FieldSet FIELDS = new FieldSet("the report of an allocation");

    /** See {@link #ending()}. A region below level 4 accepts an ending, and acts on the client status alone. */
    public static final Field<Optional<Outcome>> ENDING = FIELDS.declare(
            1, FieldType.oneOf(ENDINGS).map(Optional::of, Optional::orElseThrow), Optional.empty(), 0, "end work");

    /** See {@link #message()}. */
    public static final Field<String> MESSAGE =
            FIELDS.declare(2, FieldType.TEXT, "", 3, "keep the messages of reports");

    /** See {@link #taskStates()}. */
    public static final Field<Optional<PackedTaskStates>> TASK_STATES = FIELDS.declare(
            3,
            FieldType.of(
                    (states, out) -> out.bytes(states.orElseThrow().bytes()),
                    in -> Optional.of(PackedTaskStates.wrap(in.bytes()))),
            Optional.empty(),
            4,
            "take task states with reports");

    /** See {@link #isFailing()}. */
    public static final Field<Boolean> FAILING =
            FIELDS.declare(4, FieldType.FLAG, false, Field.TAGGED_LEVEL, "know which replicas are failing");

    /** The progress that a running allocation reports; empty keeps the previous progress. */
    public static final Field<String> PROGRESS =
            FIELDS.declare(5, FieldType.TEXT, "", Field.TAGGED_LEVEL, "keep the progress of an allocation");

    /** The result of a handler that has succeeded. */
    public static final Field<Opaque> RESULT =
            FIELDS.declare(6, FieldTypes.OPAQUE, Opaque.NONE, Field.TAGGED_LEVEL, "keep the result of a task");

    /** Whether the failure is permanent, so that no further attempt follows. */
    public static final Field<Boolean> PERMANENT =
            FIELDS.declare(7, FieldType.FLAG, false, Field.TAGGED_LEVEL, "let work fail for good");

    /** Refuses null. */
    public ReportItem {
        Required.value("ReportItem.id", id);
        Required.value("ReportItem.client", client);
        Required.value("ReportItem.health", health);
        Required.value("ReportItem.tasks", tasks);
        Required.value("ReportItem.fields", fields);
    }

    /** Without optional fields. */
    public ReportItem(AllocationId id, ClientStatus client, Health health, History.Tasks tasks) {
        this(id, client, health, tasks, Fields.NONE);
    }

    /** Without the summary of its tasks. */
    public ReportItem(AllocationId id, ClientStatus client, Health health) {
        this(id, client, health, History.Tasks.UNHEARD);
    }

    /** A report that the allocation has ended with this outcome. */
    public static ReportItem ended(AllocationId id, Outcome outcome) {
        ClientStatus client = outcome == Outcome.SUCCEEDED ? ClientStatus.COMPLETE : ClientStatus.FAILED;
        return new ReportItem(id, client, Health.UNKNOWN).withEnding(outcome);
    }

    /** Task states without a status. */
    public static ReportItem ofTaskStates(AllocationId id, PackedTaskStates states) {
        return new ReportItem(id, ClientStatus.UNKNOWN, Health.UNKNOWN).withTaskStates(states);
    }

    /** Whether the item reports a status; false for an item of {@link #ofTaskStates}. */
    public boolean hasStatus() {
        return client != ClientStatus.UNKNOWN || fields.size() != 1 || !fields.has(TASK_STATES);
    }

    /** The outcome, one of {@link #ENDINGS}; null if the client status alone gives the outcome, or is not terminal. */
    public @Nullable Outcome ending() {
        return client.isTerminal() ? fields.get(ENDING).orElse(null) : null;
    }

    /** The text for people, such as the cause of a failure. An empty message keeps the one before. */
    public String message() {
        return fields.get(MESSAGE);
    }

    /** The reported task states. Null keeps the stored states, and {@link PackedTaskStates#NONE} deletes them. */
    public @Nullable PackedTaskStates taskStates() {
        return fields.get(TASK_STATES).orElse(null);
    }

    /**
     * Whether the running allocation does not serve just now, because a check fails or a task awaits its restart.
     * Unlike the health, this is not a final verdict: each report of a status states it anew.
     */
    public boolean isFailing() {
        return client == ClientStatus.RUNNING && fields.get(FAILING);
    }

    public ReportItem withFailing(boolean isFailing) {
        return isFailing == fields.get(FAILING) ? this : with(fields.with(FAILING, isFailing));
    }

    /** This report of an end with {@code outcome}, if that is one of {@link #ENDINGS}. No task has succeeded then. */
    public ReportItem withEnding(@Nullable Outcome outcome) {
        if (outcome == null || !ENDINGS.contains(outcome) || !client.isTerminal()) {
            return this;
        }
        History.Tasks ended = new History.Tasks(tasks.finishedAtMs(), false, 0);
        return new ReportItem(id, client, health, ended, fields.with(ENDING, Optional.of(outcome)));
    }

    public ReportItem withMessage(String message) {
        return with(fields.with(MESSAGE, message));
    }

    public ReportItem withTaskStates(PackedTaskStates states) {
        return with(fields.with(TASK_STATES, Optional.of(states)));
    }

    /** A copy with another value of a field. */
    public <T> ReportItem with(Field<T> field, T value) {
        return with(fields.with(field, value));
    }

    private ReportItem with(Fields changed) {
        return changed.equals(fields) ? this : new ReportItem(id, client, health, tasks, changed);
    }
}
