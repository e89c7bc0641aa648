package dev.steppe.sim.region;

import java.util.List;

/** What an operator may do, and what may happen to a region, at any time. Each concerns one region. */
enum SimEvent {
    /** Submits a new release, to this region. */
    SUBMIT,
    /** Submits a new release for all regions but this one. */
    SUBMIT_WITHOUT,
    /** Submits the release before the newest one, to this region, as an ordinary version. */
    SUBMIT_EARLIER,
    /** Submits a new release to another region, and defers this one. */
    SUBMIT_DEFERRING,
    /** Submits a release that is broken in this region; corrects, reverts or aborts it once it has started there. */
    SUBMIT_BROKEN,
    /** A release is given up in the region at a time when no new task works there. */
    SUBMIT_BEFORE_OUTAGE,
    /** The region passes a broken release at count 0, and is then scaled. */
    SUBMIT_AT_ZERO,
    /** The region is cut off, and each side gets a release that defers the other side. */
    SUBMIT_ON_BOTH_SIDES,
    /** Reverts the job to the stable version of this region. */
    REVERT,
    /** Approves this region, if it waits for that. */
    APPROVE,
    /** Sends the last submission or command again, as a retry would. */
    REPEAT,
    /** The same command in all regions at once. */
    HOLD_ROLLOUT,
    RESUME_ROLLOUT,
    RELEASE_ROLLOUT,
    ABORT_ROLLOUT,
    UNBLOCK,
    FAIL,
    PAUSE,
    RESUME,
    STOP,
    /** Records a stop in this region, which delivers it to the others. */
    STOP_EVERYWHERE,
    EVALUATE,
    DRAIN_NODE,
    LOSE_NODE,
    RETURN_NODES,
    SCALE,
    LOSE_LEADER,
    LOSE_REGION,
    RETURN_REGION,
    CUT_OFF,
    RECONNECT;

    static final List<SimEvent> ALL = List.of(values());
}
