package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of a task. Clients store it as JSON with the same fields. */
@Schema("TaskState")
public record ApiTaskState(
        String state,
        boolean failed,
        long restarts,
        @Nullable String lastRestart,
        @Nullable String startedAt,
        @Nullable String finishedAt,
        List<Event> events) {
    /** {@code time} is in Unix nanoseconds. */
    @Schema("TaskEvent")
    public record Event(
            String type,
            long time,
            String displayMessage,
            Map<String, String> details,
            @JsonUnwrapped Derived derived) {}

    /** The typed fields in which programs look for the details and the message of an event; they are not stored. */
    public record Derived(
            @Omitted @Nullable Integer exitCode,
            @Omitted @Nullable Integer signal,
            @Omitted @Nullable String message,
            @Omitted @Nullable Long startDelay,
            @Omitted @Nullable Boolean failsTask,
            @Omitted @Nullable String setupError,
            @Omitted @Nullable String driverError,
            @Omitted @Nullable String validationError,
            @Omitted @Nullable String restartReason) {}

    /** The states of an allocation's tasks. */
    @Schema("TaskStates")
    public record ByTask(@JsonValue Map<String, ApiTaskState> tasks) {}

    /** Reads the states that a client has written, by task. */
    public static Map<String, ApiTaskState> ofClient(JsonNode tasks) {
        Map<String, ApiTaskState> states = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> task : tasks.properties()) {
            states.put(
                    task.getKey(),
                    ApiJson.read(task.getValue(), ApiTaskState.class).withDerivedFields());
        }
        return states;
    }

    private ApiTaskState withDerivedFields() {
        List<Event> whole =
                events.stream().map(event -> withDerivedFields(event)).toList();
        return new ApiTaskState(state, failed, restarts, lastRestart, startedAt, finishedAt, whole);
    }

    private static Event withDerivedFields(Event event) {
        Map<String, String> details = event.details();
        String type = event.type();
        String text = event.displayMessage();
        boolean hasExited = details.containsKey("exit_code");
        String exitMessage = hasExited ? details.getOrDefault("exit_message", "") : null;
        Derived derived = new Derived(
                hasExited ? NumberInput.parseAsInt(details.get("exit_code"), 0) : null,
                hasExited ? NumberInput.parseAsInt(details.get("signal"), 0) : null,
                type.equals("Task Setup") ? text : exitMessage,
                details.containsKey("start_delay") ? NumberInput.parseAsLong(details.get("start_delay"), 0) : null,
                details.containsKey("fails_task") ? true : null,
                type.equals("Setup Failure") ? text : null,
                type.equals("Driver Failure") ? text : null,
                type.equals("Failed Validation") ? text : null,
                type.equals("Restart Signaled") || type.equals("Not Restarting") ? text : null);
        return new Event(type, event.time(), text, details, derived);
    }
}
