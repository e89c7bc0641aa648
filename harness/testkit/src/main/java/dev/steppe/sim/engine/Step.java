package dev.steppe.sim.engine;

/** The steps that a leader takes from an evaluation to an allocation. It may fail right after each of them. */
enum Step {
    LEASED,
    SIGHTED,
    PLANNED,
    TAKEN,
    VERIFIED,
    /** An entry is in the leader's log, and not forced. */
    WRITTEN,
    /** The leader has applied an entry that is not committed. */
    APPLIED_EARLY,
    FORCED,
    COMMITTED,
    APPLIED,
    /** The applier has the response for a planner. */
    RESPONDED
}
