package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiTaskState;
import dev.steppe.client.StoredNetworkStatus;
import dev.steppe.client.StoredRegistrations;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the task states that clients store beside their allocations. The API shows both rows as one object, whose
 * status and index depend on both.
 */
public final class ReportedTasks {
    private static final int ROW_BYTES = 40;

    private ReportedTasks() {}

    /** The states of the allocation's tasks as its client stored them; null if it has not. */
    static @Nullable KeyValue stored(StateView view, AllocationId id) {
        return view.keyValue(TaskStateKeys.of(id));
    }

    /** An estimate of the heap of what is {@link #stored}, in bytes. */
    public static long heapBytes(@Nullable KeyValue stored) {
        return stored == null ? 0 : ROW_BYTES + HeapSize.of(stored.key()) + HeapSize.of(stored.value());
    }

    /** Whether any client has stored states; simulated nodes and those of embedders may store none. */
    static boolean anyExist(StateView view) {
        return !view.keyValues(TaskStateKeys.PREFIX, "", 1).isEmpty();
    }

    /** Whether the client of the allocation has stored the states of its tasks. */
    public static boolean exist(StateView view, Allocation row) {
        return stored(view, row.id()) != null;
    }

    /** The last entry that changed the allocation or its tasks. */
    public static long modifyIndex(StateView view, Allocation row) {
        return modifyIndex(row, stored(view, row.id()));
    }

    static long modifyIndex(Allocation row, @Nullable KeyValue stored) {
        return Math.max(row.modifyIndex(), stored == null ? 0 : stored.modifyIndex());
    }

    /** The allocations that {@code view} has changed, or whose tasks it has; each once. */
    public static Set<AllocationId> changedAllocations(StateView view) {
        Set<AllocationId> changed = new LinkedHashSet<>(view.journal().allocations());
        for (String key : view.journal().keys()) {
            AllocationId id = TaskStateKeys.allocationOf(key);
            if (id != null) {
                changed.add(id);
            }
        }
        return changed;
    }

    /**
     * The status that users see. For the scheduler an allocation stays running once it has started; here it is pending
     * again while none of its tasks runs and one waits to be started.
     */
    public static ClientStatus status(StateView view, Allocation row) {
        ClientStatus status = row.status().client();
        return status == ClientStatus.RUNNING ? status(status, stored(view, row.id())) : status;
    }

    /** The same without a record. */
    public static ClientStatus status(StateView view, AllocationCursor row) {
        ClientStatus status = row.status().client();
        return status == ClientStatus.RUNNING ? status(status, stored(view, row.id())) : status;
    }

    /** The same for a caller that has read what is {@link #stored}. */
    static ClientStatus status(ClientStatus status, @Nullable KeyValue stored) {
        if (stored == null || status != ClientStatus.RUNNING) {
            return status;
        }
        // Summaries need this for every allocation, so the text is not parsed. Quotes in messages are escaped.
        String text = stored.value().text();
        boolean isWaiting = !text.contains("\"State\":\"running\"") && text.contains("\"State\":\"pending\"");
        return isWaiting ? ClientStatus.PENDING : status;
    }

    /** Whether a task of the allocation has ended and waits to be started again. */
    static boolean awaitsRestart(KeyValue stored) {
        String text = stored.value().text();
        try {
            return text.contains("\"State\":\"pending\"")
                    && ApiJson.MAPPER.readTree(text).valueStream().anyMatch(ReportedTasks::awaitsRestart);
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static boolean awaitsRestart(JsonNode task) {
        return task.path("State").asText().equals("pending")
                && task.path("Restarts").asLong() > 0;
    }

    /** Why the client has stopped the allocation by its own decision; empty if it has not. */
    static String stopReason(@Nullable KeyValue stored) {
        String text = stored == null ? "" : stored.value().text();
        try {
            return text.contains(TaskStateKeys.STOPPED_EVENT)
                    ? ApiJson.MAPPER
                            .readTree(text)
                            .valueStream()
                            .flatMap(task -> task.path("Events").valueStream())
                            .filter(event -> event.path("Type").asText().equals(TaskStateKeys.STOPPED_EVENT))
                            .map(event -> event.path("DisplayMessage").asText())
                            .findFirst()
                            .orElse("")
                    : "";
        } catch (IOException unreadable) {
            return "";
        }
    }

    /** The address that the client has stored; {@link NetworkStatus#NONE} if none, or if it cannot be read. */
    static NetworkStatus network(@Nullable KeyValue stored) {
        try {
            return stored == null
                    ? NetworkStatus.NONE
                    : StoredNetworkStatus.take(
                            ApiJson.MAPPER.readTree(stored.value().text()));
        } catch (IOException unreadable) {
            return NetworkStatus.NONE;
        }
    }

    /**
     * The states by task; null if none are stored, or they cannot be read, or they are outdated: a client that has lost
     * its record of an allocation reports the end without them.
     */
    static @Nullable Map<String, JsonNode> states(Allocation row, @Nullable KeyValue stored) {
        try {
            if (stored == null || !(ApiJson.MAPPER.readTree(stored.value().text()) instanceof ObjectNode json)) {
                return null;
            }

            ClientStatus status = row.status().client();
            boolean isOutdated = (status == ClientStatus.COMPLETE || status == ClientStatus.FAILED)
                    && json.valueStream()
                            .anyMatch(task -> !task.path("State").asText().equals("dead"));
            StoredRegistrations.put(List.of(), json);
            StoredNetworkStatus.take(json);
            return isOutdated ? null : ApiTaskState.ofClient(json);
        } catch (IOException unreadable) {
            return null;
        }
    }
}
