package dev.steppe.cluster;

import dev.steppe.client.Registration;
import dev.steppe.client.TaskEvent;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskStates;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.cluster.SimulatedFleet.Behaviour;
import dev.steppe.command.NodeReport.States;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One version of an allocation on a simulated node, and what the servers know of it. All its tasks start and end
 * together. Owned by the thread of its fleet.
 */
final class SimulatedAllocation {
    final Assignment assignment;
    /** On the fleet's monotonic clock. */
    final long startMs;

    Behaviour behaviour = Behaviour.RUNS;
    /** How long it runs if it {@linkplain Behaviour#ENDS ends}. */
    long runMs = 1_000;
    /** Null until the servers have sent the specification. */
    @Nullable
    Tasks tasks;

    boolean isStopped;

    private final long startWallMs;
    private @Nullable Tasks storedTasks;
    private boolean isReporting;
    private ReportItem reported;
    private ReportItem next;

    /** What is needed of a specification, which would be too large to keep for a million allocations. */
    record Tasks(List<String> names, List<Registration> registrations, boolean isCanary) {
        /** The empty tasks of an allocation whose job the servers no longer have. */
        static final Tasks NONE = new Tasks(List.of(), List.of(), false);
    }

    /** {@code previous} is the version that this one updates in place, whose tasks keep running. */
    SimulatedAllocation(Assignment assignment, long startMs, long wallMs, @Nullable SimulatedAllocation previous) {
        this.assignment = assignment;
        this.startMs = startMs;
        startWallMs = previous == null ? wallMs : previous.startWallMs;
        storedTasks = previous == null || previous.isReporting ? null : previous.storedTasks;
        reported = new ReportItem(assignment.id(), ClientStatus.PENDING, Health.UNKNOWN);
        next = reported;
    }

    /** Whether the servers lack something; if so, it counts as being sent until {@link #onResponse}. */
    boolean beginReport(long nowMs) {
        if (isReporting || hasReportedItsEnd() || (tasks == null && !isStopped)) {
            return false;
        }
        next = status(nowMs);
        isReporting = !next.equals(reported) || (tasks != null && !tasks.equals(storedTasks));
        return isReporting;
    }

    /** The report that has begun. */
    ReportItem report() {
        return next;
    }

    /** The states of the tasks, which belong to the report; null if the servers have them. */
    @Nullable
    States taskStates(long wallMs) {
        boolean hasEnded = next.client() == ClientStatus.COMPLETE;
        if (tasks == null || (tasks.equals(storedTasks) && !hasEnded)) {
            return null;
        }
        storedTasks = tasks;
        TaskState state = taskState(hasEnded ? wallMs : 0);
        Map<String, TaskState> states = new TreeMap<>();
        tasks.names().forEach(name -> states.put(name, state));
        List<Registration> registrations = hasEnded ? List.of() : tasks.registrations();
        PackedTaskStates packed =
                TaskStates.packed(states, registrations, NetworkStatus.NONE, TaskStateKeys.VALUE_MAX_BYTES);
        return states.isEmpty() || packed.isNone() ? null : new States(assignment.id(), packed);
    }

    void onResponse(boolean isAccepted) {
        isReporting = false;
        if (isAccepted) {
            reported = next;
        } else {
            storedTasks = null;
        }
    }

    boolean hasReportedItsEnd() {
        return reported.client() == ClientStatus.COMPLETE;
    }

    private ReportItem status(long nowMs) {
        if (isStopped) {
            return new ReportItem(assignment.id(), ClientStatus.COMPLETE, reported.health());
        }
        if (behaviour == Behaviour.ENDS && nowMs - startMs >= runMs) {
            return new ReportItem(
                    assignment.id(), ClientStatus.COMPLETE, Health.HEALTHY, new History.Tasks(0, true, 0));
        }
        Health health = reported.health();
        if (behaviour != Behaviour.RUNS_UNCHECKED && nowMs - startMs >= assignment.minHealthyTimeMs()) {
            health = behaviour == Behaviour.IS_UNHEALTHY ? Health.UNHEALTHY : Health.HEALTHY;
        }
        return new ReportItem(assignment.id(), ClientStatus.RUNNING, health, new History.Tasks(0, false, startWallMs));
    }

    /** With the events of a real client; {@code endWallMs} is 0 while the task runs. */
    private TaskState taskState(long endWallMs) {
        List<TaskEvent> events = new ArrayList<>();
        events.add(new TaskEvent("Received", startWallMs, "Task received by client", new TreeMap<>()));
        events.add(new TaskEvent("Task Setup", startWallMs, "Building Task Directory", new TreeMap<>()));
        events.add(new TaskEvent("Started", startWallMs, "Task started by client", new TreeMap<>()));
        if (endWallMs == 0) {
            return new TaskState(TaskState.Phase.RUNNING, false, 0, 0, startWallMs, 0, events);
        }
        if (isStopped) {
            events.add(new TaskEvent("Killing", endWallMs, "Sent interrupt", new TreeMap<>()));
        }
        Map<String, String> exit = Map.of("exit_code", "0", "signal", "0", "oom_killed", "false");
        events.add(new TaskEvent("Terminated", endWallMs, "Exit Code: 0", new TreeMap<>(exit)));
        if (isStopped) {
            events.add(new TaskEvent("Killed", endWallMs, "Task successfully killed", new TreeMap<>()));
        }
        return new TaskState(TaskState.Phase.DEAD, false, 0, 0, startWallMs, endWallMs, events);
    }
}
