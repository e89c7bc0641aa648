package dev.steppe.leader;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The deployments in which allocations changed their health, so that the job must be evaluated. A deployment has one
 * such evaluation at a time: while it is pending, further changes wait, and need another one only if it was planned
 * before them. So ten reports cost one or two evaluations, not ten. Owned by the deployment watcher.
 */
final class HealthChanges {
    private final TreeMap<Long, Change> waiting = new TreeMap<>();
    /** Index of the view on which an evaluation was last proposed, by deployment. */
    private final TreeMap<Long, Long> requestedIndexes = new TreeMap<>();

    /** Only for lookup, never iterated. */
    private final Map<JobKey, Set<Long>> waitingByJob = new HashMap<>();
    /** Waiting deployments whose health or evaluations have changed since {@link #take}. */
    private final TreeSet<Long> toCheck = new TreeSet<>();

    private long seenIndex;
    private long visitedCount;

    /** {@code index}: of the view that showed the newest change. */
    private record Change(JobKey job, long index) {}

    /** {@code view} shows a change of health in this deployment. */
    void note(long deploymentId, JobKey job, StateView view) {
        waiting.put(deploymentId, new Change(job, view.index()));
        waitingByJob.computeIfAbsent(job, unused -> new TreeSet<>()).add(deploymentId);
        toCheck.add(deploymentId);
    }

    /** The deployment is closed. */
    void forget(long deploymentId) {
        stopWaiting(deploymentId);
        toCheck.remove(deploymentId);
        requestedIndexes.remove(deploymentId);
    }

    void clear() {
        waiting.clear();
        waitingByJob.clear();
        toCheck.clear();
        requestedIndexes.clear();
    }

    /** Returns the deployments to evaluate now, by job, and counts them as proposed. */
    SortedMap<JobKey, Long> take(StateView view) {
        TreeMap<JobKey, Long> due = new TreeMap<>();
        boolean hasMissedViews = view.journal().sinceIndex() > seenIndex;
        seenIndex = view.index();
        if (waiting.isEmpty()) {
            return due;
        }
        if (hasMissedViews) {
            toCheck.addAll(waiting.keySet());
        }
        for (long id : view.journal().evaluations()) {
            Evaluation evaluation = view.evaluation(id);
            if (evaluation != null) {
                toCheck.addAll(waitingByJob.getOrDefault(evaluation.job(), Set.of()));
            }
        }
        while (!toCheck.isEmpty()) {
            long id = toCheck.pollFirst();
            Change change = Objects.requireNonNull(waiting.get(id));
            Response response = answer(view, change, requestedIndexes.getOrDefault(id, 0L));
            visitedCount++;
            if (response == Response.MISSING) {
                due.put(change.job(), id);
                requestedIndexes.put(id, view.index());
            }
            if (response != Response.PENDING) {
                stopWaiting(id);
            }
        }
        return due;
    }

    private void stopWaiting(long deploymentId) {
        Change change = waiting.remove(deploymentId);
        if (change != null) {
            waitingByJob.computeIfPresent(
                    change.job(), (job, ids) -> ids.remove(deploymentId) && ids.isEmpty() ? null : ids);
        }
    }

    /** How often the evaluations of a deployment were read. */
    long visitedCount() {
        return visitedCount;
    }

    private enum Response {
        /** An evaluation was planned on the change. */
        GIVEN,
        /** An evaluation will be planned, or was proposed and is not in the view yet. */
        PENDING,
        /** Another evaluation is needed. */
        MISSING
    }

    private static Response answer(StateView view, Change change, long requestedIndex) {
        boolean isProposed = requestedIndex != 0;
        boolean isSeen = false;
        for (Evaluation evaluation : view.evaluationsOfJob(change.job())) {
            if (evaluation.trigger() == Evaluation.Trigger.DEPLOYMENT_WATCHER) {
                if (evaluation.status() == Evaluation.Status.PENDING) {
                    return Response.PENDING;
                }
                if (evaluation.snapshotIndex() >= change.index()) {
                    return Response.GIVEN;
                }
                isSeen |= evaluation.createIndex() > requestedIndex;
            }
        }
        return isProposed && !isSeen ? Response.PENDING : Response.MISSING;
    }
}
