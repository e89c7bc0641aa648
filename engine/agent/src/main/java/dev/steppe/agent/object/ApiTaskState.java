package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of a task. Clients store it as JSON with the same fields; a newer client may store more. */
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
            @Omitted @Nullable String restartReason) {
        static Derived of(Event event) {
            Map<String, String> details = event.details();
            String type = event.type();
            String text = event.displayMessage();
            boolean hasExited = details.containsKey("exit_code");
            String exitMessage = hasExited ? details.getOrDefault("exit_message", "") : null;
            return new Derived(
                    hasExited ? NumberInput.parseAsInt(details.get("exit_code"), 0) : null,
                    hasExited ? NumberInput.parseAsInt(details.get("signal"), 0) : null,
                    type.equals("Task Setup") ? text : exitMessage,
                    details.containsKey("start_delay") ? NumberInput.parseAsLong(details.get("start_delay"), 0) : null,
                    details.containsKey("fails_task") ? true : null,
                    type.equals("Setup Failure") ? text : null,
                    type.equals("Driver Failure") ? text : null,
                    type.equals("Failed Validation") ? text : null,
                    type.equals("Restart Signaled") || type.equals("Not Restarting") ? text : null);
        }
    }

    /** The states of an allocation's tasks. */
    @Schema("TaskStates")
    public record ByTask(@JsonValue Map<String, ApiTaskState> tasks) {}

    /** The states that a client has written, by task. Adds the derived fields to the events in {@code tasks}. */
    public static Map<String, JsonNode> ofClient(JsonNode tasks) {
        Map<String, JsonNode> states = new LinkedHashMap<>();
        tasks.forEachEntry(states::put);
        for (JsonNode state : tasks) {
            for (JsonNode element : state.path("Events")) {
                if (element instanceof ObjectNode event) {
                    event.setAll((ObjectNode) ApiJson.tree(Derived.of(ApiJson.read(event, Event.class))));
                }
            }
        }
        return states;
    }
}
