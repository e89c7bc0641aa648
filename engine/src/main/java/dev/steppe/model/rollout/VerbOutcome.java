package dev.steppe.model.rollout;

/** A region's answer to a rollout request ({@code engine/docs/jobs/rollouts.md#requests-between-regions}). */
public enum VerbOutcome {
    /** Committed in that region. */
    APPLIED,
    /** The deployment is already in the target state or beyond. */
    ALREADY,
    /** Not allowed in the current state, which the answer contains. */
    REFUSED,
    /** The rollout is over in that region: there is a newer version or another rollout. */
    SUPERSEDED,
    /** No answer: the request may or may not have taken effect. */
    UNKNOWN
}
