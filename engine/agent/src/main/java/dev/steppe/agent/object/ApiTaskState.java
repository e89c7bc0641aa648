package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.text.DurationText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of a task. Clients store it as JSON with the same fields; a newer client may store more. */
@Schema("TaskState")
@ConstantFields("'Paused': ''")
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
    @ConstantFields("""
            'DiskLimit': 0, 'GenericSource': '', 'KillError': '', 'TaskSignal': '', 'TaskSignalReason': '',
            'VaultError': ''
            """)
    public record Derived(
            int exitCode,
            int signal,
            String message,
            long startDelay,
            long killTimeout,
            boolean failsTask,
            String failedSibling,
            String setupError,
            String downloadError,
            String driverError,
            String driverMessage,
            String validationError,
            String killReason,
            String restartReason) {
        static Derived of(Event event) {
            Map<String, String> details = event.details();
            boolean failsTask = details.containsKey("fails_task");
            return new Derived(
                    NumberInput.parseAsInt(details.get("exit_code"), 0),
                    details.containsKey("exit_code") ? NumberInput.parseAsInt(details.get("signal"), 0) : 0,
                    details.getOrDefault("exit_message", messageOf(event, "Task Setup")),
                    NumberInput.parseAsLong(details.get("start_delay"), 0),
                    Math.max(0, DurationText.nanosOf(details.getOrDefault("kill_timeout", "0s"))),
                    failsTask,
                    details.getOrDefault("failed_sibling", ""),
                    messageOf(event, "Setup Failure"),
                    messageOf(event, "Failed Artifact Download"),
                    messageOf(event, "Driver Failure"),
                    messageOf(event, "Driver"),
                    messageOf(event, "Failed Validation"),
                    failsTask ? messageOf(event, "Killing") : "",
                    messageOf(event, "Restart Signaled", "Not Restarting"));
        }

        /** Empty unless the event has one of these types. */
        private static String messageOf(Event event, String... types) {
            return List.of(types).contains(event.type()) ? event.displayMessage() : "";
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
            if (state instanceof ObjectNode task) {
                ConstantFieldsWriter.of(ApiTaskState.class).forEachEntry(task::putIfAbsent);
            }
            for (JsonNode element : state.path("Events")) {
                if (element instanceof ObjectNode event) {
                    ApiJson.tree(Derived.of(ApiJson.read(event, Event.class))).forEachEntry(event::putIfAbsent);
                }
            }
        }
        return states;
    }
}
