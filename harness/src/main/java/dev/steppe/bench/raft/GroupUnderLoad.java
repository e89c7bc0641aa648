package dev.steppe.bench.raft;

import java.io.IOException;
import org.agrona.DirectBuffer;

/**
 * An open replicated log with all its replicas, a leader and one client. The first eight bytes of a command are its
 * sequence number, little-endian. Everything except {@link Acks} belongs to the client's thread.
 */
public interface GroupUnderLoad extends AutoCloseable {
    /** Offers a command and copies its bytes; returns false without effect if the group is busy. */
    boolean offer(DirectBuffer buffer, int offset, int lengthBytes);

    /** Receives acknowledgements that this thread must fetch; returns the amount of work done. */
    default int poll() {
        return 0;
    }

    /** The configuration in one line: version, durability, threads. */
    String description();

    /** Stops all replicas. */
    @Override
    void close() throws IOException;

    /** Receives the acknowledgements. */
    @FunctionalInterface
    interface Acks {
        /**
         * The command {@code sequence} is committed and applied. Called once for each command, in any order, by any
         * thread.
         */
        void acknowledged(long sequence);
    }
}
