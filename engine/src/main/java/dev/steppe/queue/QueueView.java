package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.state.StateView;

/**
 * What planners work on while jobs wait or moves hold room: the newest view whose freed capacity the queue has handed
 * out, and the claims in it. On a newer view a planner could give capacity away before the queue has seen it.
 */
public record QueueView(StateView view, Claims claims, Schedule schedule) {
    /** Creates a view without a schedule. */
    public QueueView(StateView view, Claims claims) {
        this(view, claims, Schedule.NONE);
    }
}
