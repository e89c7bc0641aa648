package dev.steppe.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.jobspec.Times;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The states and events of tasks in the form of the API, which is also how servers store them. */
public final class TaskStates {
    private TaskStates() {}

    /** One object with a field for each task. */
    public static ObjectNode of(Map<String, TaskState> tasks) {
        ObjectNode states = JsonNodeFactory.instance.objectNode();
        tasks.forEach((name, task) -> {
            ObjectNode state = states.putObject(name);
            state.put("State", task.phase().name().toLowerCase(Locale.ROOT));
            state.put("Failed", task.failed());
            state.put("Restarts", task.restarts());
            state.put("LastRestart", moment(task.lastRestartMs()));
            state.put("StartedAt", moment(task.startedAtMs()));
            state.put("FinishedAt", moment(task.finishedAtMs()));
            ArrayNode events = state.putArray("Events");
            task.events().forEach(event -> events.add(json(event)));
        });
        return states;
    }

    /**
     * The same as a text with the registrations. It lacks the oldest events if it would be longer than {@code maxBytes}
     * with them, and is empty if it is too long without any.
     */
    public static String text(Map<String, TaskState> tasks, List<Registration> registrations, int maxBytes) {
        return text(tasks, registrations, NetworkStatus.NONE, maxBytes);
    }

    /** The same with the address of the allocation. */
    public static String text(
            Map<String, TaskState> tasks, List<Registration> registrations, NetworkStatus network, int maxBytes) {
        int eventCount = tasks.values().stream()
                .mapToInt(task -> task.events().size())
                .max()
                .orElse(0);
        for (int kept = eventCount; kept >= 0; kept--) {
            ObjectNode states = of(tasks);
            for (JsonNode state : states) {
                if (state.path("Events") instanceof ArrayNode events) {
                    while (events.size() > kept) {
                        events.remove(0);
                    }
                }
            }
            StoredNetworkStatus.put(network, states);
            StoredRegistrations.put(registrations, states);
            String text = states.toString();
            if (text.getBytes(StandardCharsets.UTF_8).length <= maxBytes) {
                return text;
            }
        }
        return "";
    }

    private static ObjectNode json(TaskEvent event) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("Type", event.type());
        node.put("Time", event.timeMs() * Times.NANOS_PER_MILLI);
        node.put("DisplayMessage", event.message());
        ObjectNode details = node.putObject("Details");
        event.details().forEach(details::put);
        return node;
    }

    private static @Nullable String moment(long wallMs) {
        return wallMs == 0 ? null : Instant.ofEpochMilli(wallMs).toString();
    }
}
