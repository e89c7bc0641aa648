package dev.steppe.leader.broker;

import dev.steppe.claim.QueuePosition;
import dev.steppe.model.placement.Evaluation;
import org.jspecify.annotations.Nullable;

/**
 * One evaluation leased to one planner for a limited time.
 *
 * @param evaluation the row as the broker knows it
 * @param token identifies this delivery; a token of an earlier one is refused
 * @param waitIndex the planner needs a view at or above this, which contains the effects of the job's last plan
 * @param expiresAtMs log time at which another planner may get the evaluation, unless extended
 * @param waitingAs the position of the job in the queue; null if no job waits
 * @param readyNs when the evaluation became ready for a planner; only for measurements
 */
public record Lease(
        Evaluation evaluation,
        long token,
        long waitIndex,
        long expiresAtMs,
        @Nullable QueuePosition waitingAs,
        long readyNs) {
    /** The position from which the job competes for claimed nodes. */
    public QueuePosition position() {
        return waitingAs == null ? new QueuePosition(evaluation.priority(), evaluation.id()) : waitingAs;
    }

    /**
     * Whether a woken job is planned before a pending evaluation: by priority, then by age. The job is as old as the
     * first evaluation that found no node for it. Its blocked evaluation is younger than all submissions that waited
     * then.
     */
    public static boolean goesBefore(Evaluation woken, Evaluation pending) {
        long sinceId = woken.blockage().since().evalId();
        return woken.priority() != pending.priority()
                ? woken.priority() > pending.priority()
                : (sinceId == 0 ? woken.id() : sinceId) < pending.id();
    }
}
