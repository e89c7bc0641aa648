package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The keys under which clients write the states and events of their tasks as JSON, {@code task-states/ALLOCATION}. From
 * level 4 on, such a write goes to the column of the allocation; read states with {@code StateReads.taskStates}.
 */
@Internal
public final class TaskStateKeys {
    /** The prefix of all these keys. */
    public static final String PREFIX = "task-states/";

    /** Longest JSON of the states of one allocation. */
    public static final int VALUE_MAX_BYTES = 32_768;

    /** The type of the event that tells why an allocation with running tasks is unhealthy. */
    public static final String UNHEALTHY_EVENT = "Alloc Unhealthy";

    /** The type of the event that tells why a client has stopped an allocation that the region still wanted. */
    public static final String STOPPED_EVENT = "Alloc Stopped";

    private TaskStateKeys() {}

    public static String of(AllocationId allocation) {
        return PREFIX + allocation;
    }

    /** The allocation that a key belongs to; null if it is another key. */
    public static @Nullable AllocationId allocationOf(String key) {
        if (!key.startsWith(PREFIX)) {
            return null;
        }
        try {
            UUID digits = UUID.fromString(key.substring(PREFIX.length()));
            AllocationId id = new AllocationId(digits.getMostSignificantBits(), digits.getLeastSignificantBits());
            return of(id).equals(key) ? id : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
