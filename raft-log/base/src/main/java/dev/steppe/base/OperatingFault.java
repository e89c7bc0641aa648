package dev.steppe.base;

/**
 * The environment failed: a disk, a socket, a file of another owner. Checked, because each caller decides how to react;
 * the message states what is wrong, where, and what to do.
 */
@Api
public class OperatingFault extends Exception {
    private static final long serialVersionUID = 1L;

    /** A fault found by a check in Steppe. */
    public OperatingFault(String message) {
        super(message);
    }

    /** A fault reported by the platform. */
    public OperatingFault(String message, Throwable cause) {
        super(message, cause);
    }
}
