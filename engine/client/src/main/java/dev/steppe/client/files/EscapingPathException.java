package dev.steppe.client.files;

import java.io.IOException;

/** A path leads out of a task's directory, by its name, a symbolic link or a mount. */
public final class EscapingPathException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Names the path as the job, the archive or the request gave it. */
    public EscapingPathException(String path) {
        super("the path \"" + path + "\" leads out of the task's directory");
    }
}
