package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiTaskState;
import dev.steppe.client.StoredNetworkStatus;
import dev.steppe.client.StoredRegistrations;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the task states that clients store beside their allocations. The API shows both rows as one object, whose
 * status and index depend on both. Only the methods that return texts decode the states.
 */
public final class ReportedTasks {
    private static final int ROW_BYTES = 48;

    private ReportedTasks() {}

    /**
     * The states of the allocation's tasks as its client stored them, undecoded; null if it has not. From level 4 on
     * this is the row of the state itself, and {@code PlacementCodecs.TASK_STATES_ROW} copies its bytes.
     */
    public static @Nullable TaskStatesRow stored(StateView view, AllocationId id) {
        return view.taskStates(id);
    }

    /** An estimate of the heap of what is {@link #stored}, in bytes. */
    public static long heapBytes(@Nullable TaskStatesRow stored) {
        return stored == null ? 0 : ROW_BYTES + HeapSize.ofArray(stored.states().lengthBytes());
    }

    /** Whether any client has stored states; simulated nodes and those of embedders may store none. */
    static boolean anyExist(StateView view) {
        return view.hasTaskStates();
    }

    /** Whether the client of the allocation has stored the states of its tasks. */
    public static boolean exist(StateView view, Allocation row) {
        return stored(view, row.id()) != null;
    }

    /** The last entry that changed the allocation or its tasks. */
    public static long modifyIndex(StateView view, Allocation row) {
        return modifyIndex(row, stored(view, row.id()));
    }

    static long modifyIndex(Allocation row, @Nullable TaskStatesRow stored) {
        return Math.max(row.modifyIndex(), stored == null ? 0 : stored.modifyIndex());
    }

    /**
     * Visits the allocations that {@code view} has changed, or whose tasks it has; each once. The visitor must not move
     * the cursor.
     */
    public static void forEachChanged(StateView view, Consumer<AllocationCursor> visitor) {
        AllocationCursor changed = view.journal().allocationCursor();
        while (changed.next()) {
            visitor.accept(changed);
        }
        for (AllocationCursor row = view.journal().taskStatesCursor(); row.next(); ) {
            if (changed.positionOf(row.id()) < 0) {
                visitor.accept(row);
            }
        }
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
    static ClientStatus status(ClientStatus status, @Nullable TaskStatesRow stored) {
        boolean isWaiting = status == ClientStatus.RUNNING
                && stored != null
                && stored.states().isWaiting();
        return isWaiting ? ClientStatus.PENDING : status;
    }

    /** Whether a task of the allocation has ended and waits to be started again. */
    static boolean awaitsRestart(TaskStatesRow stored) {
        try {
            return stored.states().mayAwaitRestart()
                    && ApiJson.MAPPER
                            .readTree(stored.states().text())
                            .valueStream()
                            .anyMatch(ReportedTasks::awaitsRestart);
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static boolean awaitsRestart(JsonNode task) {
        return task.path("State").asText().equals("pending")
                && task.path("Restarts").asLong() > 0;
    }

    /** Why the client has stopped the allocation by its own decision; empty if it has not. */
    static String stopReason(@Nullable TaskStatesRow stored) {
        try {
            return stored != null && stored.states().mayBeStopped()
                    ? ApiJson.MAPPER
                            .readTree(stored.states().text())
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
    static NetworkStatus network(@Nullable TaskStatesRow stored) {
        try {
            return stored == null
                    ? NetworkStatus.NONE
                    : StoredNetworkStatus.take(
                            ApiJson.MAPPER.readTree(stored.states().text()));
        } catch (IOException unreadable) {
            return NetworkStatus.NONE;
        }
    }

    /**
     * The states by task; null if none are stored, or they cannot be read, or they are outdated: a client that has lost
     * its record of an allocation reports the end without them.
     */
    static @Nullable Map<String, JsonNode> states(Allocation row, @Nullable TaskStatesRow stored) {
        try {
            if (stored == null || !(ApiJson.MAPPER.readTree(stored.states().text()) instanceof ObjectNode json)) {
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
