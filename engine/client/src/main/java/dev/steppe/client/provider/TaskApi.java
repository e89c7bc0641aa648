package dev.steppe.client.provider;

import java.io.IOException;
import java.nio.file.Path;

/** Serves the HTTP API of the node's agent to tasks. Any thread. */
@FunctionalInterface
public interface TaskApi {
    /**
     * Creates a Unix socket at a free name of any length, and accepts connections until the result is closed. The
     * socket may be renamed meanwhile. Blocks briefly; closing does not.
     */
    Listener listen(Path socket) throws IOException;

    /** An open socket. */
    @FunctionalInterface
    interface Listener {
        /** Ends its connections, too. */
        void close();
    }
}
