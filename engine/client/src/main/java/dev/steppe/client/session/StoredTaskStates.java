package dev.steppe.client.session;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskStates;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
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
 * write to start and one to end. Owned by the session's thread.
 */
final class StoredTaskStates {
    static final long EVENT_DELAY_MS = 1_000;

    /** The longest value that servers of every release accept. */
    static final int PORTABLE_MAX_BYTES = 4_096;

    private static final int COMMAND_MAX_BYTES = 64 << 10;

    private final Map<AllocationId, Map<String, TaskState>> newest = new HashMap<>(); // look-up only, never iterated
    private final NavigableMap<AllocationId, Map<String, TaskState>> unwritten = new TreeMap<>();
    /**
     * States that were part of a refused command. One collected allocation, or one value too long for an older server,
     * makes the servers refuse all, so each gets another attempt: alone, and shortened.
     */
    private final NavigableMap<AllocationId, Map<String, TaskState>> refused = new TreeMap<>();

    private final NavigableMap<AllocationId, Map<String, TaskState>> inFlight = new TreeMap<>();
    private boolean isLastAttempt;
    private long dueMs = Long.MAX_VALUE;

    /** Records the newest states of an allocation. */
    void changed(AllocationUpdate update, long nowMs) {
        Map<String, TaskState> before = newest.getOrDefault(update.id(), Map.of());
        if (update.tasks().isEmpty() || update.tasks().equals(before)) {
            return;
        }
        newest.put(update.id(), update.tasks());
        unwritten.put(update.id(), update.tasks());
        refused.remove(update.id());
        dueMs = Math.min(dueMs, hasTransition(before, update.tasks()) ? nowMs : nowMs + EVENT_DELAY_MS);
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
    static boolean isStored(Map<String, TaskState> tasks, int storedHash) {
        return tasks.isEmpty()
                || Opaque.of(TaskStates.text(tasks, TaskStateKeys.VALUE_MAX_BYTES))
                                .hashCode()
                        == storedHash;
    }

    boolean isDue(long nowMs) {
        return nowMs >= dueMs;
    }

    /** The next writes, when they are due. {@link #accepted}, {@link #refused} or {@link #lost} follows. */
    Command.WriteKeyValues next() {
        isLastAttempt = unwritten.isEmpty();
        if (isLastAttempt) {
            return new Command.WriteKeyValues(List.of(takeFirst(refused, PORTABLE_MAX_BYTES)));
        }
        List<Write> writes = new ArrayList<>();
        for (int sizeBytes = 0; sizeBytes < COMMAND_MAX_BYTES && !unwritten.isEmpty(); ) {
            Write write = takeFirst(unwritten, TaskStateKeys.VALUE_MAX_BYTES);
            sizeBytes += write.key().length() + write.value().lengthBytes();
            writes.add(write);
        }
        return new Command.WriteKeyValues(writes);
    }

    private Write takeFirst(NavigableMap<AllocationId, Map<String, TaskState>> queue, int maxBytes) {
        Map.Entry<AllocationId, Map<String, TaskState>> first = queue.pollFirstEntry();
        AllocationId id = first.getKey();
        inFlight.put(id, first.getValue());
        String text = TaskStates.text(first.getValue(), maxBytes);
        // If not even the bare states fit, no row is better than an outdated one.
        return text.isEmpty()
                ? Write.delete(TaskStateKeys.of(id), Command.ANY_INDEX)
                : Write.put(TaskStateKeys.of(id), Opaque.of(text), Command.ANY_INDEX);
    }

    void accepted() {
        settle();
    }

    void refused() {
        if (!isLastAttempt) {
            refused.putAll(inFlight);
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
