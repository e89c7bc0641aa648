package dev.steppe.codec;

import dev.steppe.base.OperatingFault;

/**
 * Bytes that cannot be decoded: truncated, damaged, of another version, or of another format. A malformed committed
 * entry is a broken invariant; the reader of the log reports it as such.
 */
public final class MalformedBytes extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final boolean isUnsupported;

    /** {@code message} states what is wrong and at which byte. */
    public MalformedBytes(String message) {
        this(message, false);
    }

    private MalformedBytes(String message, boolean isUnsupported) {
        super(message);
        this.isUnsupported = isUnsupported;
    }

    /** The exception for a version, kind or code that this build does not know: a later build may have written it. */
    public static MalformedBytes unsupported(String message) {
        return new MalformedBytes(message, true);
    }

    /** Whether the bytes may be those of a later build. */
    public boolean isUnsupported() {
        return isUnsupported;
    }
}
