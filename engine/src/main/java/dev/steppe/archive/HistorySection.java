package dev.steppe.archive;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSink;
import dev.steppe.raft.api.machine.SnapshotSource;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The archived rows in a snapshot, oldest first. Owned by the snapshot agent. Rows that the archive deletes while the
 * snapshot is written are left out, as the log after the snapshot deletes them again.
 *
 * <pre>
 *  section  i32 format, i64 next position, rows
 *  row      i32 length of the bytes, i64 position, bytes as {@link RowCodec} writes them
 * </pre>
 *
 * <p>Only rows of format 1 have details. Only agents write that format, and agents of releases that lack it skip the
 * section.
 */
final class HistorySection implements SnapshotImage {
    static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

    private static final int PLAIN_FORMAT = 0;
    private static final int FORMAT = 1;
    private static final int PIECE_BYTES = 64 << 10;
    private static final int ROW_MAX_BYTES = 64 << 20;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final Archive archive;
    private final long endPosition;
    private final long requestCount;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1_024);
    private int lengthBytes;
    private boolean hasBegun;
    private long position = Long.MIN_VALUE;

    /** A section with all rows before {@code endPosition}, which the first {@code requestCount} requests write. */
    HistorySection(Archive archive, long endPosition, long requestCount) {
        this.requestCount = requestCount;
        this.archive = archive;
        this.endPosition = endPosition;
    }

    @Override
    public boolean writeTo(SnapshotSink sink) throws OperatingFault {
        lengthBytes = 0;
        if (!hasBegun) {
            archive.awaitRequests(requestCount);
            hasBegun = true;
            begin(archive.recorder().keepsDetails() ? FORMAT : PLAIN_FORMAT, endPosition);
        }
        position = archive.isReadable() ? Math.max(position, archive.firstPosition()) : endPosition;
        while (position < endPosition && lengthBytes < PIECE_BYTES) {
            byte[] row = archive.rowAt(position);
            if (row != null) {
                begin(row.length, position);
                buffer.putBytes(lengthBytes, row);
                lengthBytes += row.length;
            }
            position++;
        }
        sink.put(buffer, 0, lengthBytes);
        return position >= endPosition;
    }

    private void begin(int number, long at) {
        buffer.putInt(lengthBytes, number, ORDER);
        buffer.putLong(lengthBytes + Integer.BYTES, at, ORDER);
        lengthBytes += HEAD_BYTES;
    }

    /** Reads the header of the section: the next position, or 0 if there is no section. */
    static long readNextPosition(SnapshotSource source) throws OperatingFault {
        UnsafeBuffer head = new UnsafeBuffer(new byte[HEAD_BYTES]);
        if (!fill(source, head)) {
            return 0;
        }
        if (head.getInt(0, ORDER) != FORMAT && head.getInt(0, ORDER) != PLAIN_FORMAT) {
            throw new OperatingFault("the history in the snapshot has format " + head.getInt(0, ORDER)
                    + ", this program reads formats up to " + FORMAT);
        }
        return head.getLong(Integer.BYTES, ORDER);
    }

    /** Reads the rows after the header and passes them on in batches; the last batch ends at the next position. */
    static void readRows(SnapshotSource source, long nextPosition, Consumer<ArchiveRequest.Restored> pieces)
            throws OperatingFault {
        UnsafeBuffer head = new UnsafeBuffer(new byte[HEAD_BYTES]);
        List<ArchiveRequest.Row> some = new ArrayList<>();
        int heldBytes = 0;
        while (fill(source, head)) {
            int rowBytes = head.getInt(0, ORDER);
            if (rowBytes <= 0 || rowBytes > ROW_MAX_BYTES) {
                throw new OperatingFault("the history in the snapshot has a row of " + rowBytes + " bytes");
            }
            byte[] row = new byte[rowBytes];
            if (!fill(source, new UnsafeBuffer(row))) {
                throw new OperatingFault("the history in the snapshot ends within a row");
            }
            long rowPlace = head.getLong(Integer.BYTES, ORDER);
            some.add(new ArchiveRequest.Row(rowPlace, row));
            heldBytes += rowBytes;
            if (heldBytes >= ArchiveRequest.FULL_BYTES) {
                pieces.accept(new ArchiveRequest.Restored(List.copyOf(some), rowPlace + 1));
                some.clear();
                heldBytes = 0;
            }
        }
        pieces.accept(new ArchiveRequest.Restored(List.copyOf(some), nextPosition));
    }

    /**
     * Fills {@code target}; returns false if the source has ended, and refuses a source that ends within
     * {@code target}.
     */
    private static boolean fill(SnapshotSource source, UnsafeBuffer target) throws OperatingFault {
        int readBytes = 0;
        while (readBytes < target.capacity()) {
            int takenBytes = source.read(target, readBytes, target.capacity() - readBytes);
            if (takenBytes == SnapshotSource.END && readBytes == 0) {
                return false;
            }
            if (takenBytes == SnapshotSource.END) {
                throw new OperatingFault("the history in the snapshot is cut off");
            }
            readBytes += takenBytes;
        }
        return true;
    }
}
