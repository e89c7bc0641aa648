package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiServing;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.TreeMap;

/** Counts the allocations of a job that serve in a region, by version. Reads each allocation of the job once. */
public final class ServingWriter {
    private ServingWriter() {}

    /** What serves of the job in {@code view}; nothing if the region lacks the job. */
    public static ApiServing of(StateView view, JobKey key) {
        JobVersion current = view.job(key);
        if (current == null) {
            return new ApiServing(false, 0, 0, List.of());
        }
        Deployment active = view.activeDeployment(current);
        TreeMap<Long, Integer> healthyCounts = new TreeMap<>();
        int liveCount = 0;
        for (AllocationCursor row = view.cursorOfJob(key); row.next(); ) {
            if (!row.isTerminal()) {
                liveCount++;
                boolean isOnTrial = active != null && row.origin().deploymentId() == active.id();
                if (serves(view, row, isOnTrial)) {
                    healthyCounts.merge(specVersionOf(view, key, row.origin()), 1, Integer::sum);
                }
            }
        }
        // Only a service has a lasting count. Other jobs follow their nodes, or their remaining work.
        int desiredCount =
                current.spec().type() == JobType.SERVICE ? current.spec().totalCount() : liveCount;
        return new ApiServing(
                current.stopped(),
                healthyCounts.values().stream().mapToInt(Integer::intValue).sum(),
                current.stopped() ? 0 : desiredCount,
                healthyCounts.descendingMap().entrySet().stream()
                        .map(entry -> new ApiServing.Version(entry.getKey(), entry.getValue()))
                        .toList());
    }

    private static boolean serves(StateView view, AllocationCursor row, boolean isOnTrial) {
        Health health = row.status().health();
        TaskStatesRow tasks = ReportedTasks.stored(view, row.id());
        return row.status().client() == ClientStatus.RUNNING
                && (isOnTrial ? health == Health.HEALTHY : health != Health.UNHEALTHY)
                && !view.isFailing(row.id())
                && (tasks == null || !ReportedTasks.awaitsRestart(tasks));
    }

    private static long specVersionOf(StateView view, JobKey key, Allocation.Origin origin) {
        JobVersion version = view.jobVersion(key, origin.jobCreateIndex(), origin.jobVersion());
        return version == null ? origin.jobVersion() : version.specVersion();
    }
}
