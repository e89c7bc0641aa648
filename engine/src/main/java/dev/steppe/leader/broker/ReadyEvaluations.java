package dev.steppe.leader.broker;

import dev.steppe.model.placement.Evaluation;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The evaluations that may be leased: by priority, then by {@linkplain Lease#goesBefore age}. Owned by
 * {@link EvalBroker}.
 *
 * <p>A woken job is older than the submissions that came after it, so it goes first, and its granted nodes do not idle
 * behind a burst. But a job competes for its share only once it was planned. So if woken jobs alone keep the planners
 * busy, they alternate with pending evaluations of the same priority in runs of {@link #RUN_COUNT} leases. The pending
 * evaluations cannot take capacity that is granted to a job ahead.
 */
final class ReadyEvaluations {
    /** Long enough for the plans of a run to share an entry. */
    static final int RUN_COUNT = 64;

    private final TreeSet<TrackedEvaluation> woken = new TreeSet<>(TrackedEvaluation.READY_ORDER);
    private final TreeSet<TrackedEvaluation> pending = new TreeSet<>(TrackedEvaluation.READY_ORDER);
    /** The leases in a row for which an older woken job and a pending evaluation have competed. */
    private int contestedCount;

    void add(TrackedEvaluation tracked) {
        setOf(tracked).add(tracked);
    }

    /** Removes an evaluation; returns whether it was ready. */
    boolean remove(TrackedEvaluation tracked) {
        return setOf(tracked).remove(tracked);
    }

    private NavigableSet<TrackedEvaluation> setOf(TrackedEvaluation tracked) {
        return tracked.row().status() == Evaluation.Status.BLOCKED ? woken : pending;
    }

    /** The evaluation that is leased next; null if there is none. */
    @Nullable
    TrackedEvaluation peek() {
        NavigableSet<TrackedEvaluation> next = nextSet();
        return next.isEmpty() ? null : next.first();
    }

    /** Removes and returns {@link #peek}. */
    @Nullable
    TrackedEvaluation poll() {
        NavigableSet<TrackedEvaluation> next = nextSet();
        contestedCount = isContested() ? (contestedCount + 1) % (2 * RUN_COUNT) : 0;
        return next.pollFirst();
    }

    private NavigableSet<TrackedEvaluation> nextSet() {
        return isWokenFirst() && !(contestedCount >= RUN_COUNT && isContested()) ? woken : pending;
    }

    private boolean isWokenFirst() {
        return !woken.isEmpty()
                && (pending.isEmpty()
                        || Lease.goesBefore(woken.first().row(), pending.first().row()));
    }

    private boolean isContested() {
        return !pending.isEmpty()
                && isWokenFirst()
                && woken.first().row().priority() == pending.first().row().priority();
    }

    int size() {
        return woken.size() + pending.size();
    }

    void clear() {
        woken.clear();
        pending.clear();
        contestedCount = 0;
    }
}
