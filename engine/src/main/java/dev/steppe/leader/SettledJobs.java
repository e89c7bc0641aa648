package dev.steppe.leader;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Callbacks that wait until the due evaluations of a job are finished. Owned by the leader agent. */
final class SettledJobs {
    private final Map<JobKey, List<Waiting>> waiting = new LinkedHashMap<>();
    private @Nullable StateView seen;
    private long checkedCount;

    /**
     * {@code evalId} is the newest evaluation that must be finished if it is due at {@code nowMs}; 0 = none. Views
     * before {@code fromIndex} are ignored.
     */
    private record Waiting(JobKey job, long evalId, long nowMs, long fromIndex, Consumer<StateView> settled) {}

    /**
     * Calls {@code settled} once every evaluation of {@code job} that is in {@code view}, and due at log time
     * {@code nowMs}, is finished.
     */
    void add(JobKey job, StateView view, long nowMs, Consumer<StateView> settled) {
        List<Evaluation> evaluations = view.evaluationsOfJob(job);
        long newest = evaluations.isEmpty()
                ? 0
                : evaluations.get(evaluations.size() - 1).id();
        Waiting waiter = new Waiting(job, newest, nowMs, view.index(), settled);
        if (isSettled(waiter, view)) {
            settled.accept(view);
        } else {
            waiting.computeIfAbsent(job, unused -> new ArrayList<>()).add(waiter);
        }
    }

    /** Calls those whose evaluations are finished in {@code view}. Reads only the jobs that its journal names. */
    void onView(StateView view) {
        StateView before = seen;
        seen = view;
        if (waiting.isEmpty()) {
            return;
        }
        if (before == null || !isInJournal(before, view)) {
            List.copyOf(waiting.keySet()).forEach(job -> check(job, view));
            return;
        }
        for (long id : view.journal().evaluations()) {
            Evaluation evaluation = view.evaluation(id);
            if (evaluation != null) {
                check(evaluation.job(), view);
            }
        }
    }

    /** Whether the journal names every evaluation that changed: no view is missing, and no evaluation was removed. */
    private static boolean isInJournal(StateView before, StateView view) {
        if (view.journal().sinceIndex() != before.index()) {
            return false;
        }
        int expectedCount = before.content().evaluationCount();
        for (long id : view.journal().evaluations()) {
            expectedCount += before.evaluation(id) == null ? 1 : 0;
        }
        return view.content().evaluationCount() == expectedCount;
    }

    private void check(JobKey job, StateView view) {
        List<Waiting> ofJob = waiting.remove(job);
        if (ofJob == null) {
            return;
        }
        for (Waiting waiter : ofJob) {
            checkedCount++;
            if (isSettled(waiter, view)) {
                waiter.settled.accept(view);
            } else {
                waiting.computeIfAbsent(job, unused -> new ArrayList<>()).add(waiter);
            }
        }
    }

    /** How often a callback was checked against a later view; for tests. */
    long checkedCount() {
        return checkedCount;
    }

    private static boolean isSettled(Waiting waiter, StateView view) {
        if (view.index() < waiter.fromIndex) {
            return false;
        }
        for (Evaluation evaluation : view.evaluationsOfJob(waiter.job)) {
            if (evaluation.id() <= waiter.evalId && evaluation.isDueAt(Math.max(waiter.nowMs, view.logTimeMs()))) {
                return false;
            }
        }
        return true;
    }
}
