package dev.steppe.leader;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Callbacks that wait until the due evaluations of a job are finished. Owned by the leader agent. */
final class SettledJobs {
    /** How long a server that does not lead waits for its next entry; as long as it waits for a response. */
    static final long SILENCE_MAX_MS = 30_000;

    private final Map<JobKey, List<Waiting>> waiting = new LinkedHashMap<>();
    private @Nullable StateView seen;
    private long checkedCount;
    private long silentMs;

    /**
     * {@code evalId} is the newest evaluation that must be finished if it is due at {@code nowMs}; 0 = none. Views
     * before {@code fromIndex} are ignored.
     */
    private record Waiting(LeaderMessage.AwaitSettled request, long evalId, long nowMs, long fromIndex) {}

    /**
     * Answers the request once every evaluation of its job that is in {@code view}, and due at log time {@code nowMs},
     * is finished.
     */
    void add(LeaderMessage.AwaitSettled request, StateView view, long nowMs) {
        JobKey job = request.job();
        List<Evaluation> evaluations = view.evaluationsOfJob(job);
        long newest = evaluations.isEmpty()
                ? 0
                : evaluations.get(evaluations.size() - 1).id();
        Waiting waiter = new Waiting(request, newest, nowMs, view.index());
        if (isSettled(waiter, view)) {
            request.settled().accept(view);
        } else {
            waiting.computeIfAbsent(job, _ -> new ArrayList<>()).add(waiter);
        }
    }

    /**
     * Runs the callbacks whose evaluations are finished in {@code view}. Reads only the jobs that its journal names.
     */
    void onView(StateView view) {
        StateView before = seen;
        seen = view;
        silentMs = 0;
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

    /**
     * Counts time without a new view. A follower cannot tell why its leader writes nothing, or whether it will have one
     * again, so it gives up after {@link #SILENCE_MAX_MS}.
     */
    void onSilence(long passedMs) {
        silentMs = waiting.isEmpty() ? 0 : silentMs + passedMs;
        if (silentMs >= SILENCE_MAX_MS) {
            giveUp("this server has received no entry for " + SILENCE_MAX_MS / 1_000
                    + " s: check that a server leads, and that its disk is not full");
        }
    }

    /** Ends all waits with this reason. */
    void giveUp(String reason) {
        List<Waiting> all = waiting.values().stream().flatMap(List::stream).toList();
        waiting.clear();
        all.forEach(waiter -> waiter.request.givenUp().accept(reason));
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
                waiter.request.settled().accept(view);
            } else {
                waiting.computeIfAbsent(job, _ -> new ArrayList<>()).add(waiter);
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
        for (Evaluation evaluation : view.evaluationsOfJob(waiter.request.job())) {
            if (evaluation.id() <= waiter.evalId && evaluation.isDueAt(Math.max(waiter.nowMs, view.logTimeMs()))) {
                return false;
            }
        }
        return true;
    }
}
