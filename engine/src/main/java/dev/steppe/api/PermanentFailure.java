package dev.steppe.api;

import org.jspecify.annotations.Nullable;

/** A {@link TaskHandler} throws it to fail its task for good, whatever retries are left. */
public class PermanentFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** A failure with this reason. */
    public PermanentFailure(String message) {
        super(message);
    }

    /** A failure with this reason and its cause. */
    public PermanentFailure(@Nullable String message, Throwable cause) {
        super(message, cause);
    }
}
