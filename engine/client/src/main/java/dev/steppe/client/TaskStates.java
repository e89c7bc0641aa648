package dev.steppe.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.Internal;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.jobspec.Times;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStatesPacker;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The states and events of tasks in the form of the API, and packed for the servers. */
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
        return packed(tasks, registrations, network, maxBytes).text();
    }

    /** The compact form of that text; {@link PackedTaskStates#NONE} if the text is empty. */
    @Internal
    public static PackedTaskStates packed(
            Map<String, TaskState> tasks, List<Registration> registrations, NetworkStatus network, int maxBytes) {
        String networkJson = StoredNetworkStatus.text(network);
        String registrationsJson = StoredRegistrations.text(registrations);
        int eventCount = 0;
        for (TaskState task : tasks.values()) {
            eventCount = Math.max(eventCount, task.events().size());
        }
        for (int keptCount = eventCount; keptCount >= 0; keptCount--) {
            TaskStatesPacker packer =
                    new TaskStatesPacker().network(networkJson).registrations(registrationsJson);
            for (Map.Entry<String, TaskState> task : tasks.entrySet()) {
                pack(task.getKey(), task.getValue(), keptCount, packer);
            }
            PackedTaskStates packed = packer.pack();
            if (packed.jsonBytes() <= maxBytes) {
                return packed;
            }
        }
        return PackedTaskStates.NONE;
    }

    private static void pack(String name, TaskState task, int keptCount, TaskStatesPacker packer) {
        TaskStatesPacker.Phase phase = switch (task.phase()) {
            case PENDING -> TaskStatesPacker.Phase.PENDING;
            case RUNNING -> TaskStatesPacker.Phase.RUNNING;
            case DEAD -> TaskStatesPacker.Phase.DEAD;
        };
        packer.task(name, phase, task.failed(), task.restarts())
                .times(task.lastRestartMs(), task.startedAtMs(), task.finishedAtMs());
        List<TaskEvent> events = task.events();
        for (TaskEvent event : events.subList(Math.max(0, events.size() - keptCount), events.size())) {
            packer.event(event.type(), event.timeMs(), event.message(), event.details());
        }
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
