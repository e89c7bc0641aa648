package dev.steppe.model.rollout;

import java.util.Locale;

/**
 * States of a deployment ({@code engine/docs/jobs/rollouts.md#status}). A deployment of one region starts RUNNING and
 * ends SUCCESSFUL, FAILED or CANCELLED; a deployment of a multi-region rollout starts PENDING and passes through
 * BLOCKED.
 */
public enum DeploymentStatus {
    /** Registered and validated, but not started. */
    PENDING,
    /** Paused by an operator: only lost and failed allocations are replaced. */
    PAUSED,
    /** Rolling out in this region; the only state that counts towards max_parallel. */
    RUNNING,
    /** Complete in this region, waiting for the other regions. */
    BLOCKED,
    /** Every region is complete; this region is unblocking the others. */
    UNBLOCKING,
    /** Complete; its version is stable. Terminal. */
    SUCCESSFUL,
    /** Terminal; the update policy decides whether the job is reverted. */
    FAILED,
    /** Superseded, stopped or aborted. Terminal. */
    CANCELLED;

    /** Whether the state is final. */
    public boolean isTerminal() {
        return this == SUCCESSFUL || isAbsorbed();
    }

    /** RUNNING, PAUSED, BLOCKED or UNBLOCKING: started and not terminal. */
    public boolean isActive() {
        return this == RUNNING || this == PAUSED || this == BLOCKED || this == UNBLOCKING;
    }

    /** BLOCKED or UNBLOCKING: complete in this region, and not yet successful. */
    public boolean isAwaitingOthers() {
        return this == BLOCKED || this == UNBLOCKING;
    }

    /** FAILED or CANCELLED: outside the order of the other states. */
    public boolean isAbsorbed() {
        return this == FAILED || this == CANCELLED;
    }

    /**
     * Whether this state is {@code other} or a later one on the way to SUCCESSFUL; false if either is FAILED or
     * CANCELLED.
     */
    public boolean isAtLeast(DeploymentStatus other) {
        return !isAbsorbed() && compareTo(other) >= 0;
    }

    /** Lower case, as shown to operators. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
