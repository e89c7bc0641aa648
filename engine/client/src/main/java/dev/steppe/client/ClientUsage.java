package dev.steppe.client;

import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.fingerprint.MachineCounters;
import dev.steppe.client.machine.Measurement;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * All allocations of a client, and what they and the machine have used lately.
 *
 * @param machine null if it could not be measured in time
 * @param allocations ordered by id; includes those that have ended but are not collected
 */
public record ClientUsage(Node node, @Nullable Measurement<MachineCounters> machine, List<Allocation> allocations) {
    /** Why an allocation has not started. */
    public enum Obstacle {
        NONE,
        /** It waits for the end of a predecessor, or of the holder of its ports, cores or devices. */
        BLOCKED,
        /** It waits for the data of its predecessor. */
        MIGRATING
    }

    /** {@code tasks}: the running tasks that could be measured in time, by name. */
    public record Allocation(
            AssignedAllocation assigned,
            AllocationUpdate report,
            Obstacle obstacle,
            SortedMap<String, Measurement<TaskStats>> tasks) {}
}
