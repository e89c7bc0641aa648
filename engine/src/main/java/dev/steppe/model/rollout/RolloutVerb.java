package dev.steppe.model.rollout;

/**
 * Operations that a region or an operator can request on a region's deployment of a rollout.
 *
 * <p>A region requests PREPARE and COMMIT only of itself, and COMPLETE too, unless an operator is the requester.
 * PREPARE, UNBLOCK and COMMIT are refused while the region lacks healthy allocations, again unless an operator requests
 * them.
 *
 * <p>Only a region itself writes its status, and a change with all its consequences is one entry of its log. Other
 * regions only request a change, in their own name. A request names the rollout and the version, and takes effect only
 * if the status allows it. Repeating it is therefore harmless, and any number of regions may send it.
 */
public enum RolloutVerb {
    /** PENDING to RUNNING: the staged specification becomes the current version. */
    RUN,
    /**
     * RUNNING to BLOCKED: a complete region was healthy for long enough, or an operator approved it. With the reason
     * PEER, a BLOCKED region only records that another has failed.
     */
    COMPLETE,
    /** BLOCKED to UNBLOCKING: a region's request to itself before it unblocks the others. */
    PREPARE,
    /** UNBLOCKING to SUCCESSFUL. */
    COMMIT,
    /** BLOCKED or UNBLOCKING to SUCCESSFUL; also available to operators. */
    UNBLOCK,
    /** Any non-terminal state to FAILED. */
    FAIL,
    /** Any non-terminal state to CANCELLED. */
    CANCEL,
    /** PENDING to CANCELLED, and the staged specification is removed: the registration was aborted. */
    UNSTAGE,
    /** Pauses the deployment, whatever it waits for. */
    HOLD,
    /** Ends a pause. */
    RESUME,
    /** Stops the job in a region that a newer version no longer lists. */
    DROP
}
