package dev.steppe.client.session;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.TaskState;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.command.ReportItem;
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
    private static final String CUT = "...";

    private AllocationReports() {}

    /** Whether the servers have everything that {@code update} would tell them. */
    static boolean isKnown(AllocationUpdate update, AllocationState state) {
        ReportItem report = of(update, update.deploymentId() == state.deploymentId());
        return report.client() == state.client()
                && (report.health() == Health.UNKNOWN || report.health() == state.health())
                && StoredTaskStates.isStored(update, state.taskStatesHash());
    }

    /**
     * Whether the allocation may have started, as far as the servers know. A client stores task states before any
     * status, and the servers also call an allocation unknown that never reached its node.
     */
    static boolean hasBegun(AllocationState state) {
        return state.client() == ClientStatus.RUNNING || state.taskStatesHash() != 0;
    }

    /** The end of a stopped allocation of which the client has no record any more. */
    static AllocationUpdate forgotten(AllocationId id) {
        return withoutRecord(id, ClientStatus.COMPLETE, "", Outcome.STOPPED);
    }

    /** The same for an allocation that has begun, and that the servers still want. */
    static AllocationUpdate lost(AllocationId id) {
        return withoutRecord(id, ClientStatus.FAILED, "its client has no record of it any more", Outcome.LOST);
    }

    private static AllocationUpdate withoutRecord(
            AllocationId id, ClientStatus status, String description, Outcome ending) {
        return new AllocationUpdate(
                id,
                status,
                0,
                Health.UNKNOWN,
                description,
                Collections.emptySortedMap(),
                List.of(),
                List.of(),
                NetworkStatus.NONE,
                ending);
    }

    /** What the outcome of its job is to say of a failure; empty for other updates. The servers describe time-outs. */
    static String messageOf(AllocationUpdate update) {
        boolean isFailure = update.status() == ClientStatus.FAILED && update.ending() != Outcome.TIMED_OUT;
        String whole = isFailure ? update.description() : "";
        if (whole.length() <= ReportItem.MESSAGE_MAX_CHARS) {
            return whole;
        }
        int end = ReportItem.MESSAGE_MAX_CHARS - CUT.length();
        return whole.substring(0, Character.isLowSurrogate(whole.charAt(end)) ? end - 1 : end) + CUT;
    }

    /** {@code hasHealth}: false if the servers may take the health for that of another deployment. */
    static ReportItem of(AllocationUpdate update, boolean hasHealth) {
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
        return new ReportItem(update.id(), update.status(), health, summary)
                .withEnding(update.ending())
                .withMessage(messageOf(update))
                .withFailing(update.status() == ClientStatus.RUNNING && isFailing(update));
    }

    /** A check that has not run yet, as after a restart of the client, says nothing. */
    private static boolean isFailing(AllocationUpdate update) {
        return update.tasks().values().stream()
                        .anyMatch(task -> task.phase() == TaskState.Phase.PENDING && task.restarts() > 0)
                || update.checks().stream()
                        .anyMatch(check -> check.timeMs() != 0 && !check.passes() && !check.isIgnored());
    }
}
