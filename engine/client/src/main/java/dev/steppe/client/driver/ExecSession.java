package dev.steppe.client.driver;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletionStage;

/** A command that runs beside a task, started by {@link RunningTask#exec}. */
public interface ExecSession {
    /** The command's standard input. Closing it is the end of the input. */
    OutputStream input() throws IOException;

    /** Completes with the exit code when the command has ended and all its output was delivered. */
    CompletionStage<Integer> exit();

    /**
     * The terminal of the command has this size from now on. May block for a moment. Without effect if the command has
     * no terminal, has ended, or if the driver cannot do this, as here.
     */
    default void resize(int rows, int columns) {
        // The terminal keeps its size.
    }

    /** Ends the command at once. */
    void kill();
}
