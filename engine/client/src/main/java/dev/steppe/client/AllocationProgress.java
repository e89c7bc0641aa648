package dev.steppe.client;

import dev.steppe.client.provider.ServiceInstance;
import dev.steppe.client.setup.WrittenTemplate;
import dev.steppe.model.placement.Allocation.Health;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * How far an allocation has come: what a restarted client must know besides the assignment. Stored as JSON; fields may
 * be added.
 *
 * @param isStopping whether it was told to stop
 * @param description why it does not run; empty if it does
 * @param healthOf the deployment that {@code health} is for
 * @param bootId the {@code BootId} in which a server last wanted the allocation; null in records of earlier releases
 * @param isCanary as in the assignment, whose stored form has no room for it
 * @param services that are registered, by their ids; null in records of earlier releases
 * @param hasNomadAddresses false if an earlier release began it; see {@link TaskSetup#ports}
 * @param interruption who has stopped it before its work was done; null if nobody has
 * @param ranBeforeMs how long before the latest starts of its main tasks the first of them began
 */
record AllocationProgress(
        boolean isStopping,
        String description,
        Health health,
        long healthOf,
        SortedMap<String, TaskProgress> tasks,
        @Nullable String bootId,
        boolean isCanary,
        @Nullable SortedMap<String, ServiceProgress> services,
        boolean hasNomadAddresses,
        @Nullable Interruption interruption,
        long ranBeforeMs) {
    /** Stored by name. */
    enum Interruption {
        /** The servers no longer want it. */
        REQUESTED,
        /** The client shuts down, or has lost the servers. */
        BY_CLIENT,
        TIME_LIMIT
    }

    /** Whether a later client would do the same without it: the first setup of the tasks has at most begun. */
    boolean holdsOnlyEvents() {
        return !isStopping
                && !isCanary
                && health == Health.UNKNOWN
                && tasks.values().stream().allMatch(TaskProgress::holdsOnlyEvents);
    }

    /**
     * What a later client registers for a service until it has found the task and has run the checks.
     *
     * @param variables those of the templates of {@code task} that the registration shows, and that are thus no secret
     */
    record ServiceProgress(
            String address,
            int port,
            List<ServiceInstance.Health> checks,
            String task,
            SortedMap<String, String> variables) {}

    /**
     * One task.
     *
     * @param state as it is reported
     * @param runCount how many runs were begun; the latest is numbered by it
     * @param handle of the latest run; empty if it has not started, or is gone
     * @param isPrepared whether artifacts and templates are there
     * @param isPaused whether the latest run has ended and the next one was not begun
     * @param templates those with which the latest run began, or of whose change it has learnt since
     * @param restartsMs the restarts that still count, by {@link ClientParts#steadyMs}
     * @param intervalStartMs since when they count; 0 in records of earlier releases
     * @param startedMonotonicMs the latest start by the monotonic clock of the recorded boot; 0 if it is not known
     */
    record TaskProgress(
            TaskState state,
            int runCount,
            String handle,
            boolean isPrepared,
            boolean isPaused,
            List<WrittenTemplate> templates,
            List<Long> restartsMs,
            long intervalStartMs,
            long startedMonotonicMs) {
        private boolean holdsOnlyEvents() {
            return state.phase() != TaskState.Phase.DEAD
                    && runCount == 0
                    && !isPrepared
                    && !isPaused
                    && templates.isEmpty()
                    && restartsMs.isEmpty();
        }
    }
}
