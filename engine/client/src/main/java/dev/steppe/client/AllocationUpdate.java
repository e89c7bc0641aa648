package dev.steppe.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.steppe.base.Api;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a client reports about one allocation.
 *
 * @param status terminal only when nothing of the allocation runs any more, so that its ports and cores are free
 * @param deploymentId the deployment that {@code health} is for; 0 = none
 * @param description why it does not run, a message for people; empty if it does
 * @param tasks by name
 * @param checks of all services
 * @param registrations of the services that belong into the region's catalog now
 * @param network its address in a network of its own
 * @param ending {@code TIMED_OUT} or {@code STOPPED} if the client has ended it before its work was done, whatever its
 *     tasks returned; {@code LOST} if it no longer has its record; otherwise null
 */
@Api
public record AllocationUpdate(
        AllocationId id,
        ClientStatus status,
        long deploymentId,
        Health health,
        String description,
        SortedMap<String, TaskState> tasks,
        List<CheckResult> checks,
        List<Registration> registrations,
        NetworkStatus network,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Outcome ending) {
    /** Takes copies. */
    public AllocationUpdate {
        tasks = Collections.unmodifiableSortedMap(new TreeMap<>(tasks));
        checks = List.copyOf(checks);
        registrations = List.copyOf(registrations);
    }

    /** Without an ending. */
    public AllocationUpdate(
            AllocationId id,
            ClientStatus status,
            long deploymentId,
            Health health,
            String description,
            SortedMap<String, TaskState> tasks,
            List<CheckResult> checks,
            List<Registration> registrations,
            NetworkStatus network) {
        this(id, status, deploymentId, health, description, tasks, checks, registrations, network, null);
    }

    /** Without registrations and without a network of its own. */
    public AllocationUpdate(
            AllocationId id,
            ClientStatus status,
            long deploymentId,
            Health health,
            String description,
            SortedMap<String, TaskState> tasks,
            List<CheckResult> checks) {
        this(id, status, deploymentId, health, description, tasks, checks, List.of(), NetworkStatus.NONE);
    }
}
