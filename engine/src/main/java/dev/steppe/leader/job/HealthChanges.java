package dev.steppe.leader.job;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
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
    /** The evaluations that were proposed and that no view has shown yet, by deployment. */
    private final TreeMap<Long, Change> proposed = new TreeMap<>();

    /** The waiting deployments of each job; never iterated. */
    private final Map<JobKey, Set<Long>> waitingByJob = new HashMap<>();
    /** Waiting deployments whose health or evaluations have changed since {@link #take}. */
    private final TreeSet<Long> toCheck = new TreeSet<>();

    private long seenIndex;
    private long visitedCount;

    /**
     * A change of health, or a proposed evaluation. {@code index} is that of the view which showed the newest change,
     * or on which the evaluation was proposed.
     */
    private record Change(JobKey job, long index) {}

    /** {@code view} shows a change of health in this deployment. */
    void note(long deploymentId, JobKey job, StateView view) {
        waiting.put(deploymentId, new Change(job, view.index()));
        waitingByJob.computeIfAbsent(job, _ -> new TreeSet<>()).add(deploymentId);
        toCheck.add(deploymentId);
    }

    /** The deployment is closed. */
    void forget(long deploymentId) {
        stopWaiting(deploymentId);
        toCheck.remove(deploymentId);
        proposed.remove(deploymentId);
    }

    void clear() {
        waiting.clear();
        waitingByJob.clear();
        toCheck.clear();
        proposed.clear();
    }

    /** Returns the deployments to evaluate now, by job, and counts them as proposed. */
    SortedMap<JobKey, Long> take(StateView view) {
        TreeMap<JobKey, Long> due = new TreeMap<>();
        boolean hasMissedViews = view.journal().sinceIndex() > seenIndex;
        seenIndex = view.index();
        if (waiting.isEmpty() && proposed.isEmpty()) {
            return due;
        }
        if (hasMissedViews) {
            List.copyOf(proposed.values())
                    .forEach(change -> view.evaluationsOfJob(change.job()).forEach(this::seen));
            toCheck.addAll(waiting.keySet());
        }
        for (long id : view.journal().evaluations()) {
            Evaluation evaluation = view.evaluation(id);
            if (evaluation != null) {
                seen(evaluation);
                toCheck.addAll(waitingByJob.getOrDefault(evaluation.job(), Set.of()));
            }
        }
        while (!toCheck.isEmpty()) {
            long id = toCheck.pollFirst();
            Change change = Objects.requireNonNull(waiting.get(id));
            Response response = responseTo(change, view, proposed.containsKey(id));
            visitedCount++;
            if (response == Response.MISSING) {
                due.put(change.job(), id);
                proposed.put(id, new Change(change.job(), view.index()));
            }
            if (response != Response.PENDING) {
                stopWaiting(id);
            }
        }
        return due;
    }

    /**
     * A proposal is forgotten as soon as its evaluation appears, since that may be collected before the next change.
     */
    private void seen(Evaluation evaluation) {
        Change change = proposed.get(evaluation.deploymentId());
        if (change != null && evaluation.createIndex() > change.index()) {
            proposed.remove(evaluation.deploymentId());
        }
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

    private static Response responseTo(Change change, StateView view, boolean isProposed) {
        for (Evaluation evaluation : view.evaluationsOfJob(change.job())) {
            if (evaluation.trigger() == Evaluation.Trigger.DEPLOYMENT_WATCHER) {
                if (evaluation.status() == Evaluation.Status.PENDING) {
                    return Response.PENDING;
                }
                if (evaluation.snapshotIndex() >= change.index()) {
                    return Response.GIVEN;
                }
            }
        }
        return isProposed ? Response.PENDING : Response.MISSING;
    }
}
