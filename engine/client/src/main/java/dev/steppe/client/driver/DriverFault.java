package dev.steppe.client.driver;

import dev.steppe.base.OperatingFault;

/** A driver could not do what was requested. The message states what is wrong, where, and what to do. */
public final class DriverFault extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final boolean isLasting;

    private DriverFault(String message, boolean isPermanent) {
        super(message);
        this.isLasting = isPermanent;
    }

    /** A fault that another attempt would meet again, such as an invalid option: the task fails without restarts. */
    public static DriverFault lasting(String message) {
        return new DriverFault(message, true);
    }

    /** A fault that may pass: the task is started again as its restart policy says. */
    public static DriverFault passing(String message) {
        return new DriverFault(message, false);
    }

    /** Whether another attempt would fail as well. */
    public boolean isLasting() {
        return isLasting;
    }
}
