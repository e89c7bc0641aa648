package dev.steppe.leader.broker;

import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the evaluations of one job: at most one is with a planner, the others wait here. Owned by
 * {@link EvalBroker}.
 */
final class JobEvaluations {
    /** The evaluation that is ready, leased, awaiting redelivery or failing; null if the job is free. */
    @Nullable
    TrackedEvaluation holder;

    /** The priority with which the broker has counted the holder. */
    int holderPriority;

    /** Highest modify index of the job's evaluations: the next planner needs a view at or above this. */
    long waitIndex;

    /** Open evaluations of the job; this object is dropped with the last of them. */
    int trackedCount;

    /** The evaluations that wait for the holder; null until the first is added, which is rare. */
    private @Nullable TreeSet<TrackedEvaluation> waiting;

    /** The job's only blocked evaluation: of two, the one planned on the newer view. It may be the holder. */
    @Nullable
    TrackedEvaluation blocked;

    /** Whether the blocked evaluation was woken, and waits until the job is free. */
    boolean isWakePending;

    void addWaiting(TrackedEvaluation tracked) {
        if (waiting == null) {
            waiting = new TreeSet<>(TrackedEvaluation.WAITING_ORDER);
        }
        waiting.add(tracked);
    }

    /** Removes a waiting evaluation; returns whether it was waiting. */
    boolean removeWaiting(TrackedEvaluation tracked) {
        return waiting != null && waiting.remove(tracked);
    }

    /** Removes and returns the first waiting evaluation; null if there is none. */
    @Nullable
    TrackedEvaluation pollWaiting() {
        return waiting == null ? null : waiting.pollFirst();
    }

    /**
     * Removes and returns the waiting evaluations that any other evaluation of the job covers. Follow-ups stay: the
     * time of a view may lag behind theirs, and only a follow-up itself tells a planner that its allocations are due.
     */
    List<TrackedEvaluation> removeSuperseded() {
        if (waiting == null) {
            return List.of();
        }
        List<TrackedEvaluation> superseded = waiting.stream()
                .filter(tracked -> tracked.row().waitUntilMs() == 0)
                .toList();
        superseded.forEach(waiting::remove);
        return superseded;
    }
}
