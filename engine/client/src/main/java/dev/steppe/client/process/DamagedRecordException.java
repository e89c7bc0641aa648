package dev.steppe.client.process;

import java.io.IOException;
import java.nio.file.Path;

/** One of the {@link RunFiles} was read, but is not as it was written. Reading it again will not help. */
final class DamagedRecordException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedRecordException(Path file, Throwable cause) {
        super(file + " is damaged", cause);
    }
}
