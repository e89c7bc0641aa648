package dev.steppe.raft.snapshot;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.SequentialFile;
import org.jspecify.annotations.Nullable;

/** Reads a whole file, one chunk a call, to verify it. Owned by the snapshot agent. */
final class SnapshotVerifier implements AutoCloseable {
    private final SequentialFile file;
    private final ChunkCursor cursor;
    private boolean isEnded;
    private @Nullable String readFault;

    /** Creates a verifier for {@code file}, which {@link #close} closes. */
    SnapshotVerifier(SequentialFile file, long clusterId) {
        this.file = file;
        cursor = new ChunkCursor(file, clusterId);
    }

    /** Reads the next piece; false when finished: either there is a refusal, or the file is valid. */
    boolean step() {
        if (isEnded) {
            return false;
        }
        try {
            isEnded =
                    cursor.header() == null ? !cursor.readHeader() : !cursor.readChunk() || cursor.payloadBytes() == 0;
        } catch (OperatingFault fault) {
            // An unreadable file is as useless as a damaged one: another snapshot, or a peer, must replace it.
            readFault = fault.getMessage();
            isEnded = true;
        }
        return !isEnded;
    }

    /** Why the file is invalid; null if no error was found so far. */
    @Nullable
    String refusal() {
        return readFault != null ? readFault : cursor.refusal();
    }

    /** Length of the file. */
    long lengthBytes() {
        return file.lengthBytes();
    }

    /** The header; null before it was read. */
    @Nullable
    SnapshotHeader header() {
        return cursor.header();
    }

    @Override
    public void close() {
        file.close();
    }
}
