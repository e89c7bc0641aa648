package dev.steppe.model.rollout;

import dev.steppe.model.reason.ReasonCode;

/**
 * Why a deployment is in its state ({@code engine/docs/jobs/deployments.md#failure-and-rollback},
 * {@code engine/docs/jobs/rollouts.md#status}). It gets no further constants; see {@link Deployment#codedReason()}.
 */
public enum StatusReason {
    NONE(ReasonCode.NONE),
    UNHEALTHY(ReasonCode.UNHEALTHY),
    PROGRESS_DEADLINE(ReasonCode.PROGRESS_DEADLINE),
    STALL(ReasonCode.ROLLOUT_STALLED),
    PEER(ReasonCode.PEER_FAILED),
    OPERATOR(ReasonCode.BY_OPERATOR),
    SUPERSEDED(ReasonCode.SUPERSEDED),
    STOPPED(ReasonCode.JOB_STOPPED),
    ABORTED(ReasonCode.REGISTRATION_ABORTED);

    @SuppressWarnings("ImmutableEnumChecker") // A code never changes.
    private final ReasonCode code;

    StatusReason(ReasonCode code) {
        this.code = code;
    }

    /** The same reason as a constant of the open type. */
    public ReasonCode code() {
        return code;
    }

    /** Description for display. */
    public String text() {
        return code.reason().text();
    }
}
