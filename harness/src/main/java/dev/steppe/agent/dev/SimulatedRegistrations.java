package dev.steppe.agent.dev;

import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.Registration;
import dev.steppe.client.SimulatedServices;
import dev.steppe.client.StoredRegistrations;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskStates;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.cluster.SimulatedFleet.Behaviour;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Registers the services of the allocations on simulated nodes, in the rows that real clients write. The servers remove
 * them when the allocations stop. Owned by the thread of the simulated nodes.
 */
final class SimulatedRegistrations implements Agent {
    private static final int COMMAND_MAX_BYTES = 64 << 10;

    private final ServerRequests servers;
    private final Supplier<StateView> views;
    private final EpochClock wallClock;
    private final SimulatedServices services;
    private final TreeMap<AllocationId, Assignment> due = new TreeMap<>();
    private boolean isWriting;

    SimulatedRegistrations(String region, ServerRequests servers, Supplier<StateView> views, EpochClock wallClock) {
        this.servers = servers;
        this.views = views;
        this.wallClock = wallClock;
        services = new SimulatedServices(region);
    }

    /** The allocation is new, was updated in place, or was promoted. */
    void onAssignment(Assignment assignment) {
        due.put(assignment.id(), assignment);
    }

    @Override
    public String roleName() {
        return servers.roleName() + "-registrations";
    }

    @Override
    public int doWork() {
        if (isWriting || due.isEmpty()) {
            return 0;
        }
        StateView view = views.get();
        List<Assignment> taken = new ArrayList<>();
        List<Write> writes = new ArrayList<>();
        for (int sizeBytes = 0; sizeBytes < COMMAND_MAX_BYTES && !due.isEmpty(); ) {
            Assignment assignment = due.pollFirstEntry().getValue();
            Write write = write(assignment, view);
            if (write != null) {
                taken.add(assignment);
                writes.add(write);
                sizeBytes += write.value().lengthBytes();
            }
        }
        if (!writes.isEmpty()) {
            isWriting = true;
            Command command = new Command.WriteKeyValues(writes);
            servers.request(requestId -> new GatewayMessage.Propose(requestId, command), response -> {
                isWriting = false;
                if (response instanceof GatewayMessage.Busy || response instanceof GatewayMessage.Unknown) {
                    taken.forEach(assignment -> due.putIfAbsent(assignment.id(), assignment));
                }
            });
        }
        return 1;
    }

    /** Null if the servers have the registrations. */
    private @Nullable Write write(Assignment assignment, StateView view) {
        Allocation row = view.allocation(assignment.id());
        JobVersion job = view.jobVersion(assignment.slot().job(), assignment.jobVersion());
        NodeRow node = view.node(assignment.nodeId());
        TaskGroup group =
                job == null ? null : job.spec().group(assignment.slot().group()).orElse(null);
        if (row == null || row.isTerminal() || job == null || node == null || group == null) {
            return null;
        }
        AssignedAllocation allocation = new AssignedAllocation(
                row.id(),
                row.slot(),
                job.spec(),
                job.version(),
                0,
                row.held(),
                List.of(),
                row.origin().canary());
        List<Registration> registrations = services.of(
                allocation, node.node(), SimulatedNodes.behaviour(assignment, view) != Behaviour.IS_UNHEALTHY);
        KeyValue stored = view.keyValue(TaskStateKeys.of(row.id()));
        if (registrations.equals(
                stored == null
                        ? List.of()
                        : StoredRegistrations.read(stored.value().text()))) {
            return null;
        }
        Map<String, TaskState> tasks = new TreeMap<>();
        TaskState running = new TaskState(TaskState.Phase.RUNNING, false, 0, 0, wallClock.time(), 0, List.of());
        group.tasks().forEach(task -> tasks.put(task.name(), running));
        String text = TaskStates.text(tasks, registrations, TaskStateKeys.VALUE_MAX_BYTES);
        return text.isEmpty() ? null : Write.put(TaskStateKeys.of(row.id()), Opaque.of(text), Command.ANY_INDEX);
    }
}
