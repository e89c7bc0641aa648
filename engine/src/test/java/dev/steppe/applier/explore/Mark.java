package dev.steppe.applier.explore;

/** A rare event that a search must reach, otherwise it proves nothing. */
enum Mark {
    /** A plan whose lease is valid was refused. */
    PLAN_REFUSED,
    /** A plan was accepted in part. */
    PLAN_PARTIAL,
    /** Two plans were written in one entry. */
    PLANS_TOGETHER,
    /** The plan of an expired lease was refused. */
    LATE_PLAN_REFUSED,
    /** The plan of an expired lease was accepted: no other planner had answered. */
    LATE_PLAN_HELD,
    /** The conclusion of an expired lease was refused. */
    LATE_CONCLUSION_REFUSED,
    /** An evaluation was leased again after its first lease had expired. */
    ASKED_AGAIN,
    /** A plan in flight when the term changed was committed. */
    PLAN_OUTLIVED_TERM,
    /** A plan in flight when the term changed was lost. */
    PLAN_LOST_WITH_TERM,
    /** A plan of the old term was written in the new one, and refused. */
    OLD_TERM_REFUSED,
    /** A blocked evaluation was leased again. */
    BLOCKED_WOKEN,
    /** An evaluation was cancelled because another one covers it. */
    SUPERSEDED
}
