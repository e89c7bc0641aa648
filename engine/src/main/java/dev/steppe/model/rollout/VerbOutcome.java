package dev.steppe.model.rollout;

/** A region's response to a {@link RolloutVerb}. */
public enum VerbOutcome {
    /** Committed in that region. */
    APPLIED,
    /** The deployment is already in the target state or beyond. */
    ALREADY,
    /** Not allowed in the current state, which the response contains. */
    REFUSED,
    /** The rollout is over in that region: there is a newer version or another rollout. */
    SUPERSEDED,
    /** No response: the request may or may not have taken effect. */
    UNKNOWN
}
