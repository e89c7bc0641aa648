package dev.steppe.client.session;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.TaskState;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.gateway.GatewayMessage.AllocationState;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** What the servers are told of an allocation. */
final class AllocationReports {
    private AllocationReports() {}

    /** Whether the servers have everything that {@code update} would tell them. */
    static boolean isKnown(AllocationUpdate update, AllocationState state) {
        Report report = of(update, update.deploymentId() == state.deploymentId());
        return report.client() == state.client()
                && (report.health() == Health.UNKNOWN || report.health() == state.health())
                && StoredTaskStates.isStored(update, state.taskStatesHash());
    }

    /** The end of a stopped allocation of which the client has no record any more. */
    static AllocationUpdate forgotten(AllocationId id) {
        return new AllocationUpdate(
                id,
                ClientStatus.COMPLETE,
                0,
                Health.UNKNOWN,
                "",
                Collections.emptySortedMap(),
                List.of(),
                List.of(),
                NetworkStatus.NONE,
                Outcome.STOPPED);
    }

    /** {@code hasHealth}: false if the servers may take the health for that of another deployment. */
    static Report of(AllocationUpdate update, boolean hasHealth) {
        Collection<TaskState> tasks = update.tasks().values();
        boolean hasSucceeded = !tasks.isEmpty()
                && tasks.stream().allMatch(task -> task.phase() == TaskState.Phase.DEAD && !task.failed());
        long runningSinceMs = tasks.stream()
                .filter(task -> task.phase() == TaskState.Phase.RUNNING)
                .mapToLong(TaskState::startedAtMs)
                .min()
                .orElse(0);
        // The servers take the time of the report as that of the end: clocks of machines differ.
        History.Tasks summary = new History.Tasks(0, hasSucceeded, runningSinceMs);
        Health health = hasHealth ? update.health() : Health.UNKNOWN;
        return new Report(update.id(), update.status(), health, summary).withEnding(update.ending());
    }
}
