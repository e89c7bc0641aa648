package dev.steppe.api;

/** An address at which an engine serves workers; see {@link Engine#serveWorkers}. Not for implementing. Thread-safe. */
public interface WorkerServer extends AutoCloseable {
    /** Its {@code HOST:PORT}, with the port that the system has chosen for 0. */
    String address();

    /** Ends its connections and threads. Their workers go on at another member. Idempotent. */
    @Override
    void close();
}
