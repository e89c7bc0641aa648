package dev.steppe.client.driver;

/** Why a client asks its drivers to give back disk; see {@link TaskDriver#reclaim}. */
public enum Reclaim {
    /** The interval of the client's garbage collection has passed. */
    ROUTINE,
    /** The disk is fuller than it should be, and no ended allocation is left to delete. */
    PRESSURE,
    /** An operator has requested a garbage collection. */
    REQUESTED
}
