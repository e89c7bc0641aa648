package dev.steppe.client.session;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.Registration;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskStates;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.NodeReport;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides which task states a client writes to the servers, and when. A task that starts, restarts or ends is written
 * at once. Other events wait for the next write, at most {@link #EVENT_DELAY_MS}, so an allocation normally costs one
 * write to start and one to end. The registrations of its services travel in the same writes. Owned by the session's
 * thread.
 */
final class StoredTaskStates {
    static final long EVENT_DELAY_MS = 1_000;

    /** The longest value that servers of every release accept. */
    static final int PORTABLE_MAX_BYTES = 4_096;

    private static final int COMMAND_MAX_BYTES = 64 << 10;
    /** What an allocation takes in a report besides its states, at most. */
    private static final int ID_BYTES = 24;

    private final Map<AllocationId, Row> newest = new HashMap<>(); // look-up only, never iterated
    private final NavigableMap<AllocationId, Row> unwritten = new TreeMap<>();
    /**
     * States that were part of a refused command. One collected allocation, or one value too long for an older server,
     * makes the servers refuse all, so each gets another attempt: alone, and shortened.
     */
    private final NavigableMap<AllocationId, Row> refused = new TreeMap<>();

    private final NavigableMap<AllocationId, Row> inFlight = new TreeMap<>();
    private boolean isLastAttempt;
    private long dueMs = Long.MAX_VALUE;

    /** What is stored of one allocation. */
    private record Row(Map<String, TaskState> tasks, List<Registration> registrations, NetworkStatus network) {
        static final Row NONE = new Row(Map.of(), List.of(), NetworkStatus.NONE);

        Row(AllocationUpdate update) {
            this(update.tasks(), update.registrations(), update.network());
        }

        Row withoutRegistrations() {
            return new Row(tasks, List.of(), network);
        }

        /** Registrations may exceed {@code maxBytes} as far as the servers that have a catalog allow. */
        PackedTaskStates packed(int maxBytes) {
            PackedTaskStates packed = TaskStates.packed(tasks, registrations, network, maxBytes);
            if (!packed.isNone() || registrations.isEmpty()) {
                return packed;
            }
            return maxBytes < TaskStateKeys.VALUE_MAX_BYTES
                    ? packed(TaskStateKeys.VALUE_MAX_BYTES)
                    : withoutRegistrations().packed(maxBytes);
        }
    }

    /** Records the newest states of an allocation; {@code isStopped}: whether the servers have stopped it. */
    void changed(AllocationUpdate update, boolean isStopped, long nowMs) {
        Row before = newest.getOrDefault(update.id(), Row.NONE);
        Row row = new Row(update);
        if (row.tasks().isEmpty() || row.equals(before)) {
            return;
        }
        newest.put(update.id(), row);
        unwritten.put(update.id(), row);
        refused.remove(update.id());
        boolean isUrgent = hasTransition(before.tasks(), row.tasks()) || changesCatalog(before, row, isStopped);
        dueMs = Math.min(dueMs, isUrgent ? nowMs : nowMs + EVENT_DELAY_MS);
    }

    /**
     * Whether readers of the catalog must learn of the change now. The services of a group wait for the write that
     * starts its first task, and the servers themselves remove most services of an allocation that they stop.
     */
    private static boolean changesCatalog(Row before, Row after, boolean isStopped) {
        if (before.registrations().isEmpty()
                && after.tasks().values().stream().noneMatch(task -> task.phase() == TaskState.Phase.RUNNING)) {
            return false;
        }
        return !listed(before, isStopped).equals(listed(after, isStopped));
    }

    private static List<Registration> listed(Row row, boolean isStopped) {
        return row.registrations().stream()
                .filter(registration -> !isStopped || registration.outlastsStop())
                .toList();
    }

    private static boolean hasTransition(Map<String, TaskState> before, Map<String, TaskState> after) {
        return after.entrySet().stream().anyMatch(task -> {
            TaskState was = before.get(task.getKey());
            TaskState now = task.getValue();
            return was == null
                    ? now.phase() != TaskState.Phase.PENDING || now.restarts() > 0
                    : now.phase() != was.phase() || now.restarts() != was.restarts();
        });
    }

    /** Forgets what was written of the allocation: the client has deleted it, or the servers have lost its states. */
    void forget(AllocationId id) {
        newest.remove(id);
    }

    /** Whether the servers have these states, if their stored value has {@code storedHash}; 0 = they have none. */
    static boolean isStored(AllocationUpdate update, int storedHash) {
        return update.tasks().isEmpty()
                || new Row(update).packed(TaskStateKeys.VALUE_MAX_BYTES).json().hashCode() == storedHash;
    }

    boolean isDue(long nowMs) {
        return nowMs >= dueMs;
    }

    /** Whether there are states that were never refused, which {@link #nextPacked} returns. */
    boolean hasUnwritten() {
        return !unwritten.isEmpty();
    }

    /** Whether states wait besides those that are on their way. */
    boolean hasMore() {
        return !unwritten.isEmpty() || !refused.isEmpty();
    }

    /** The next states for a report. {@link #accepted} or {@link #lost} follows. */
    List<NodeReport.States> nextPacked() {
        List<NodeReport.States> states = new ArrayList<>();
        for (int sizeBytes = 0; sizeBytes < COMMAND_MAX_BYTES && !unwritten.isEmpty(); ) {
            NodeReport.States next = takeFirst(unwritten, TaskStateKeys.VALUE_MAX_BYTES);
            sizeBytes += ID_BYTES + next.packed().lengthBytes();
            states.add(next);
        }
        return states;
    }

    /**
     * The next states as JSON, for a region below level 4. {@link #accepted}, {@link #refused} or {@link #lost}
     * follows.
     */
    Command.WriteKeyValues next() {
        isLastAttempt = unwritten.isEmpty();
        if (isLastAttempt) {
            return new Command.WriteKeyValues(List.of(write(takeFirst(refused, PORTABLE_MAX_BYTES))));
        }
        List<Write> writes = new ArrayList<>();
        for (int sizeBytes = 0; sizeBytes < COMMAND_MAX_BYTES && !unwritten.isEmpty(); ) {
            Write write = write(takeFirst(unwritten, TaskStateKeys.VALUE_MAX_BYTES));
            sizeBytes += write.key().length() + write.value().lengthBytes();
            writes.add(write);
        }
        return new Command.WriteKeyValues(writes);
    }

    /** If not even the bare states fit, none are better than outdated ones. */
    private NodeReport.States takeFirst(NavigableMap<AllocationId, Row> queue, int maxBytes) {
        Map.Entry<AllocationId, Row> first = queue.pollFirstEntry();
        inFlight.put(first.getKey(), first.getValue());
        return new NodeReport.States(first.getKey(), first.getValue().packed(maxBytes));
    }

    private static Write write(NodeReport.States states) {
        String key = TaskStateKeys.of(states.id());
        return states.packed().isNone()
                ? Write.delete(key, Command.ANY_INDEX)
                : Write.put(key, states.packed().json(), Command.ANY_INDEX);
    }

    void accepted() {
        settle();
    }

    void refused() {
        if (!isLastAttempt) {
            refused.putAll(inFlight);
        } else { // Older servers have no catalog, and no room for long registrations.
            inFlight.forEach((id, row) -> {
                if (row.packed(PORTABLE_MAX_BYTES).jsonBytes() > PORTABLE_MAX_BYTES) {
                    refused.put(id, row.withoutRegistrations());
                }
            });
        }
        settle();
    }

    /** The writes may not have been applied, and are repeated. */
    void lost() {
        inFlight.forEach(unwritten::putIfAbsent);
        settle();
    }

    private void settle() {
        inFlight.clear();
        if (unwritten.isEmpty() && refused.isEmpty()) {
            dueMs = Long.MAX_VALUE;
        }
    }
}
