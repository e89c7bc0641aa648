package dev.steppe.archive;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.fsm.CollectedAllocation;
import java.util.List;

/**
 * A request to the archive. The position of an allocation is the number of allocations archived before it. Servers
 * count alike if they began their archives at the same entry.
 */
sealed interface ArchiveRequest {
    /** A request gets no further row once it holds this much, so that a full mailbox takes little heap. */
    int FULL_BYTES = 128 << 10;

    /** Calls the method that handles this request. Runs on the thread that writes. */
    void deliver(ArchiveWriter writer, HistoryStore open) throws MalformedBytes;

    /** A collection at {@code logTimeMs} removed these rows, maybe none; the first one has {@code position}. */
    record Collected(long position, long logTimeMs, int level, List<CollectedAllocation> rows)
            implements ArchiveRequest {
        @Override
        public void deliver(ArchiveWriter writer, HistoryStore open) {
            writer.onCollected(open, this);
        }
    }

    /**
     * Announces the snapshot of another server, which may count positions differently, or have no archive at all.
     *
     * @param start its first rows
     */
    record Aligned(Restored start) implements ArchiveRequest {
        @Override
        public void deliver(ArchiveWriter writer, HistoryStore open) throws MalformedBytes {
            writer.onAligned(open, start);
        }
    }

    /** Rows of a snapshot, maybe none; other rows before {@code nextPosition} are no longer kept by its writer. */
    record Restored(List<Row> rows, long nextPosition) implements ArchiveRequest {
        @Override
        public void deliver(ArchiveWriter writer, HistoryStore open) throws MalformedBytes {
            writer.onRestored(open, this);
        }
    }

    /** An allocation as {@link RowCodec} writes it. */
    final class Row {
        final long position;
        final byte[] bytes;

        Row(long position, byte[] bytes) {
            this.position = position;
            this.bytes = bytes;
        }
    }
}
