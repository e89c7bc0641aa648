package dev.steppe.raft.snapshot;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.SequentialFile;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * One snapshot being sent to another server. Any range can be read, any number of times; the {@link SnapshotStore}
 * keeps the file meanwhile. Owned by the snapshot agent.
 */
public final class OutgoingSnapshot implements AutoCloseable {
    /** Result of {@link #read} for an offset outside the file. */
    static final int NO_SUCH_OFFSET = -1;

    private final SequentialFile file;
    private final SnapshotPosition position;
    private final Consumer<String> unpin;
    private boolean isClosed;

    OutgoingSnapshot(SequentialFile file, SnapshotPosition position, Consumer<String> unpin) {
        this.file = file;
        this.position = position;
        this.unpin = unpin;
    }

    /** Last entry of the snapshot. */
    public SnapshotPosition position() {
        return position;
    }

    /** Length of the file. */
    public long totalBytes() {
        return file.lengthBytes();
    }

    /**
     * Fills {@code target}, a direct buffer, from its position towards its limit with the bytes at {@code offsetBytes};
     * afterwards its position is after the last byte. Allocates nothing.
     *
     * @param offsetBytes as requested by a peer; any value
     * @return number of bytes; fewer than requested only at the end of the file, 0 exactly at its end;
     *     {@link #NO_SUCH_OFFSET} for an offset below 0 or beyond the end
     * @throws OperatingFault if the disk cannot read them
     */
    public int read(long offsetBytes, ByteBuffer target) throws OperatingFault {
        if (offsetBytes < 0 || offsetBytes > file.lengthBytes()) {
            return NO_SUCH_OFFSET;
        }
        int readBytes = (int) Math.min(target.remaining(), file.lengthBytes() - offsetBytes);
        int limit = target.limit();
        file.read(offsetBytes, target.limit(target.position() + readBytes));
        target.limit(limit);
        return readBytes;
    }

    /** Allows the {@link SnapshotStore} to remove the file once it is obsolete. Idempotent. */
    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            file.close();
            unpin.accept(file.name());
        }
    }
}
