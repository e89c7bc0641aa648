package dev.steppe.model.placement;

import dev.steppe.base.Internal;

/**
 * Why an allocation had to leave its node. A plan has one reason for all of these, {@link Plan.StopReason#MIGRATING}.
 */
@Internal
public enum Migration {
    DRAIN(Plan.StopReason.MIGRATING.text()),
    MOVE("it is moved to another node"),
    REQUEST("its stop was requested");

    private final String text;

    Migration(String text) {
        this.text = text;
    }

    /** The description stored with the allocation. */
    public String text() {
        return text;
    }

    /** Whether an allocation with this description was stopped to migrate. */
    public static boolean isDescribedBy(String description) {
        return description.equals(DRAIN.text) || description.equals(MOVE.text) || description.equals(REQUEST.text);
    }
}
