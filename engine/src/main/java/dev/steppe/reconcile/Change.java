package dev.steppe.reconcile;

/** What happens to an allocation, as counted for operators. */
public enum Change {
    PLACE,
    CANARY,
    IN_PLACE_UPDATE,
    DESTRUCTIVE_UPDATE,
    MIGRATE,
    RESCHEDULE_NOW,
    RESCHEDULE_LATER,
    DISCONNECT,
    RECONNECT,
    STOP,
    IGNORE,
    /** Not replaced, because of {@code max_losses}; also counted as ignored or stopped. */
    LOST_TOO_OFTEN
}
