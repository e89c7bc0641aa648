package dev.steppe.model.placement;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The events and words that {@link PackedTaskStates} spell as numbers. Both lists are part of the stored format: they
 * may only grow at the end, and only with a new apply level. No text here needs an escape in JSON.
 */
final class TaskEventCodes {
    /** Follows the last event of a task. */
    static final int END = 0;
    /** An event whose type, message and details follow. */
    static final int SPELLED = 1;
    /** The code of the first of {@link #EVENTS}. */
    static final int FIRST_EVENT = 2;

    static final List<Event> EVENTS = List.of(
            new Event("Received", "Task received by client", Map.of()),
            new Event("Task Setup", "Building Task Directory", Map.of()),
            new Event("Started", "Task started by client", Map.of()),
            new Event("Terminated", "Exit Code: 0", exit("0", "0")),
            new Event("Killed", "Task successfully killed", Map.of()),
            new Event("Killing", "Sent interrupt. Waiting 5s before force killing", Map.of("kill_timeout", "5s")),
            new Event("Killing", "Sent interrupt", Map.of()),
            new Event("Terminated", "Exit Code: 1", exit("1", "0")),
            new Event("Terminated", "Exit Code: 130, Signal: 2", exit("130", "2")),
            new Event("Terminated", "Exit Code: 137, Signal: 9", exit("137", "9")),
            new Event("Terminated", "Exit Code: 143, Signal: 15", exit("143", "15")),
            new Event("Downloading Artifacts", "Client is downloading artifacts", Map.of()),
            new Event("Leader Task Dead", "Leader Task in Group dead", Map.of()),
            new Event("Main Tasks Dead", "Main tasks in the group died", Map.of()));

    /** Types, keys and values of the events that are spelled. */
    static final List<String> WORDS = List.of(
            "Terminated",
            "Killing",
            "Restarting",
            "Not Restarting",
            "Restart Signaled",
            "Signaling",
            "Driver",
            "Driver Failure",
            "Setup Failure",
            "Sibling Task Failed",
            "Template",
            "Alloc Unhealthy",
            "Alloc Stopped",
            "exit_code",
            "exit_message",
            "signal",
            "oom_killed",
            "kill_timeout",
            "start_delay",
            "fails_task",
            "failed_sibling",
            "true",
            "false");

    private TaskEventCodes() {}

    private static Map<String, String> exit(String exitCode, String signal) {
        return Map.of("exit_code", exitCode, "oom_killed", "false", "signal", signal);
    }

    /** The code of an event. */
    static int codeOf(String type, String message, Map<String, String> details) {
        for (int i = 0; i < EVENTS.size(); i++) {
            Event event = EVENTS.get(i);
            if (event.message.equals(message) && event.type.equals(type) && event.details.equals(details)) {
                return FIRST_EVENT + i;
            }
        }
        return SPELLED;
    }

    /** A whole event but its time, with its JSON before and after the time. */
    static final class Event {
        final byte[] beforeTime;
        final byte[] afterTime;
        private final String type;
        private final String message;
        private final Map<String, String> details;

        private Event(String type, String message, Map<String, String> details) {
            this.type = type;
            this.message = message;
            this.details = new TreeMap<>(details);
            String fields = this.details.entrySet().stream()
                    .map(field -> "\"" + field.getKey() + "\":\"" + field.getValue() + "\"")
                    .collect(Collectors.joining(","));
            beforeTime = ("{\"Type\":\"" + type + "\",\"Time\":").getBytes(StandardCharsets.UTF_8);
            afterTime = (",\"DisplayMessage\":\"" + message + "\",\"Details\":{" + fields + "}}")
                    .getBytes(StandardCharsets.UTF_8);
        }
    }
}
