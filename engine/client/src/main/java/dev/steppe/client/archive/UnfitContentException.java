package dev.steppe.client.archive;

import java.io.IOException;

/** Bytes that can never be used, however often they are fetched: they exceed a limit, or hold what is refused. */
public final class UnfitContentException extends IOException {
    private static final long serialVersionUID = 1L;

    /** {@code message} is for people. */
    public UnfitContentException(String message) {
        super(message);
    }
}
