package dev.steppe.metrics;

import java.util.Locale;

/** The stages of a placement. Each begins where the previous one ends, except for FORCE and TOTAL. */
public enum Stage {
    /** Until a planner starts on the evaluation. */
    QUEUE,
    /** Until the planner has a recent enough view. */
    SNAPSHOT,
    /** Until the plan is complete. */
    PLAN,
    /** Until the applier dequeues the plan. */
    PLAN_QUEUE,
    /** Until the plan is in an entry, in which apply verifies it. */
    VERIFY,
    /** Until the leader has written the entry. */
    APPEND,
    /** One wait for the disk, which may serve many plans; overlaps with QUORUM. */
    FORCE,
    /** Until a majority has the entry. */
    QUORUM,
    /** Until the leader has published the result. */
    APPLY,
    /** The sum of all stages but FORCE. */
    TOTAL;

    /** The name in reports and labels. */
    public String text() {
        return this == PLAN_QUEUE ? "planQueue" : name().toLowerCase(Locale.ROOT);
    }
}
