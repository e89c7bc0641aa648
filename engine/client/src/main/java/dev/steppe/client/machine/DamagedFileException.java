package dev.steppe.client.machine;

import java.io.IOException;

/** A file was read, but is not as it was written. Any other failure of a read says nothing about the file. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    /** {@code message} names the file. */
    public DamagedFileException(String message) {
        super(message);
    }
}
