package dev.steppe.archive;

import dev.steppe.archive.HistoryStore.PutResult;
import dev.steppe.base.OperatingFault;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.raft.storage.file.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows to the archive and deletes the oldest ones. Used by one thread at a time: that of the archive agent, or
 * the thread that opens or closes the server.
 *
 * <p>After a restart the log repeats many rows. Rows that are already stored stay; if another row is stored at a
 * position, it is from a diverged history and is deleted with all rows after it.
 *
 * <p>A row that is too large for the library leaves its position empty. Any other fault ends the archive and nothing
 * else: it forgets everything, and the next start rebuilds it from snapshot and log. A snapshot taken after the fault
 * has no archived rows.
 *
 * <p>Access modes: the positions are volatile, written by the owner and read by lookups and snapshots.
 */
final class ArchiveWriter {

    private final Path folder;
    private final long clusterId;
    private final ArchiveLimits limits;
    private final RowCodec codec = new RowCodec();
    private final AtomicLong refusedCount = new AtomicLong();
    private long sectionBytes;
    private volatile @Nullable HistoryStore historyStore;
    private volatile long firstPosition;
    private volatile long nextPosition;
    private volatile @Nullable String fault;

    ArchiveWriter(Path folder, long clusterId, ArchiveLimits limits) {
        this.folder = folder;
        this.clusterId = clusterId;
        this.limits = limits;
    }

    /** Opens cleanly closed files, or creates new ones. This process must hold the directory. */
    void open() throws OperatingFault {
        try {
            historyStore = Uninterruptibles.call(this::openFiles);
        } catch (IOException | RuntimeException | InternalError e) {
            giveUp(e.toString());
            Archive.delete(folder); // A file that did not fit must not take the space of the log.
        } catch (LinkageError | AssertionError e) {
            throw new OperatingFault("keeping history needs Chronicle Map, which is not on the class path or lacks"
                    + " its JVM flags or a JDK: add net.openhft:chronicle-map, or keep no history (" + e + ")");
        }
    }

    private HistoryStore openFiles() throws IOException {
        Files.createDirectories(folder, PosixFiles.ownerOnlyFolder(folder));
        CleanShutdownFile file = CleanShutdownFile.readAndDelete(folder);
        if (file == null
                || file.clusterId() != clusterId
                || file.capacity() != limits.capacity()
                || file.filesChecksum() != ArchiveFiles.checksum(folder)) {
            ArchiveFiles.delete(folder);
            return HistoryStore.open(folder, limits);
        }
        HistoryStore opened = HistoryStore.open(folder, limits);
        opened.shiftTo(file.shift());
        firstPosition = file.firstPosition();
        nextPosition = file.nextPosition();
        sectionBytes = file.sectionBytes();
        return opened;
    }

    /** The store; null before the start, after the end and after a fault. Any thread. */
    @Nullable
    HistoryStore store() {
        return fault == null ? historyStore : null;
    }

    /** Like {@link #store}, after a check of the store's files. Any thread. */
    @Nullable
    HistoryStore checkedStore() {
        HistoryStore open = store();
        if (open != null && !open.isIntact() && historyStore != null) {
            giveUp("its files were truncated or overwritten");
        }
        return store();
    }

    /** Ends the archive, and logs the first reason. Any thread. */
    synchronized void giveUp(String reason) {
        if (fault == null) {
            String message = "the archive in " + folder + " is given up until the next start: " + reason;
            fault = message;
            System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, message);
        }
    }

    /** Position of the oldest row. */
    long firstPosition() {
        return firstPosition;
    }

    /** Position after the newest row. */
    long nextPosition() {
        return nextPosition;
    }

    /** How often the library refused a row as too large; after a restart the log may repeat such a row. */
    long refusedCount() {
        return refusedCount.get();
    }

    /** Why nothing is kept any more; null without a fault. */
    @Nullable
    String fault() {
        return fault;
    }

    void write(ArchiveRequest archiveRequest) {
        HistoryStore open = checkedStore();
        if (open == null) {
            return;
        }
        try {
            archiveRequest.deliver(this, open);
        } catch (MalformedBytes | RuntimeException | InternalError e) {
            // InternalError: the disk is full or gone under a mapped page.
            giveUp(e.toString());
        }
    }

    void onCollected(HistoryStore open, ArchiveRequest.Collected collected) {
        addCollected(open, collected);
        dropTooOld(open, collected.logTimeMs());
    }

    /** Keeps the rows that are older than those of the snapshot, at the positions just before them. */
    void onAligned(HistoryStore open, ArchiveRequest.Restored start) throws MalformedBytes {
        if (start.rows().isEmpty()) {
            moveEndTo(open, start.nextPosition());
            return;
        }
        ArchiveRequest.Row first = start.rows().get(0);
        OptionalLong own = open.positionOf(RowCodec.id(first.bytes));
        if (own.isEmpty()) {
            truncateFrom(open, positionSince(open, RowCodec.collectedAtMs(first.bytes)));
        }
        moveEndTo(open, first.position + nextPosition - own.orElse(nextPosition));
    }

    /** The position after the last row that was collected before {@code timeMs}. */
    private long positionSince(HistoryStore open, long timeMs) {
        for (long position = nextPosition; position > firstPosition; position--) {
            byte[] row = open.rowAt(position - 1);
            if (row != null && RowCodec.collectedAtMs(row) < timeMs) {
                return position;
            }
        }
        return firstPosition;
    }

    private void moveEndTo(HistoryStore open, long endPosition) {
        long distance = endPosition - nextPosition;
        long startPosition = firstPosition + distance;
        open.shiftTo(open.shift() + distance);
        firstPosition = startPosition;
        nextPosition = endPosition;
    }

    /**
     * Renumbers the stored rows if needed. A row before the oldest position was normally deleted already. If it is
     * younger than the oldest row, though, the files predate a time in which the server ran without an archive, and
     * their positions are wrong.
     */
    private void recount(HistoryStore open, long position, long collectedAtMs) {
        if (position >= firstPosition) {
            return;
        }
        byte[] oldest = null;
        for (long at = firstPosition; oldest == null && at < nextPosition; at++) {
            oldest = open.rowAt(at);
        }
        if (oldest == null || RowCodec.collectedAtMs(oldest) < collectedAtMs) {
            moveEndTo(open, position);
        }
    }

    void onRestored(HistoryStore open, ArchiveRequest.Restored restored) throws MalformedBytes {
        addRestored(open, restored.rows());
        skipTo(open, restored.nextPosition());
    }

    private void addCollected(HistoryStore open, ArchiveRequest.Collected collected) {
        List<CollectedAllocation> rows = collected.rows();
        int count = rows.size();
        if (count == 0
                || isKnown(
                        open,
                        collected.position() + count - 1,
                        rows.get(count - 1).row().id())) {
            return;
        }
        recount(open, collected.position(), collected.logTimeMs());
        for (int i = 0; i < count; i++) {
            CollectedAllocation row = rows.get(i);
            add(
                    open,
                    collected.position() + i,
                    row.row().id(),
                    codec.encode(row, collected.logTimeMs(), collected.level()));
        }
    }

    private void addRestored(HistoryStore open, List<ArchiveRequest.Row> rows) throws MalformedBytes {
        ArchiveRequest.Row last = rows.isEmpty() ? null : rows.get(rows.size() - 1);
        if (last == null || isKnown(open, last.position, RowCodec.id(last.bytes))) {
            return;
        }
        recount(open, rows.get(0).position, RowCodec.collectedAtMs(rows.get(0).bytes));
        for (ArchiveRequest.Row row : rows) {
            add(open, row.position, RowCodec.id(row.bytes), row.bytes);
        }
    }

    /** Whether the row is stored at its position: then all rows before it are too, as one log has one order. */
    private boolean isKnown(HistoryStore open, long position, AllocationId id) {
        return position >= firstPosition && position < nextPosition && id.equals(open.idAt(position));
    }

    private void add(HistoryStore open, long position, AllocationId id, byte[] row) {
        if (position < firstPosition) {
            return; // Deleted before, for its age or to make space.
        }
        if (position < nextPosition) {
            AllocationId known = open.idAt(position);
            if (known == null || id.equals(known)) {
                return;
            }
            truncateFrom(open, position);
        }
        // A restored backup brings collected allocations back, and they are collected again.
        open.positionOf(id).ifPresent(earlier -> remove(open, earlier));
        makeSpace(open, position);
        PutResult result = open.put(position, id, row);
        while (result == PutResult.FULL && firstPosition < nextPosition) {
            dropFirst(open);
            result = open.put(position, id, row);
        }
        if (result == PutResult.STORED) {
            sectionBytes += HistorySection.HEAD_BYTES + row.length;
        } else {
            refusedCount.incrementAndGet();
        }
        while (sectionBytes > limits.sectionMaxBytes() && firstPosition < nextPosition) {
            dropFirst(open);
        }
        nextPosition = position + 1;
    }

    private void remove(HistoryStore open, long position) {
        int rowBytes = open.remove(position);
        sectionBytes -= rowBytes == 0 ? 0 : HistorySection.HEAD_BYTES + rowBytes;
    }

    /** Leaves the positions before {@code endPosition} empty for which no row came. */
    private void skipTo(HistoryStore open, long endPosition) {
        if (endPosition > nextPosition) {
            makeSpace(open, endPosition - 1);
            nextPosition = endPosition;
        }
    }

    /** Deletes the oldest rows until {@code position} can be the last one; the positions in between stay empty. */
    private void makeSpace(HistoryStore open, long position) {
        while (firstPosition < nextPosition && position - firstPosition >= limits.rowCountMax()) {
            dropFirst(open);
        }
        if (firstPosition == nextPosition) {
            nextPosition = position;
            firstPosition = position;
        }
    }

    private void truncateFrom(HistoryStore open, long position) {
        long endPosition = nextPosition;
        nextPosition = position;
        for (long cut = position; cut < endPosition; cut++) {
            remove(open, cut);
        }
    }

    /** Whether the row is too old to be found at log time {@code nowMs}. Any thread. */
    boolean isTooOld(byte[] row, long nowMs) {
        return limits.ageMaxMs() > 0 && RowCodec.collectedAtMs(row) < nowMs - limits.ageMaxMs();
    }

    private void dropTooOld(HistoryStore open, long nowMs) {
        while (limits.ageMaxMs() > 0 && firstPosition < nextPosition) {
            byte[] oldest = open.rowAt(firstPosition);
            if (oldest != null && !isTooOld(oldest, nowMs)) {
                return;
            }
            dropFirst(open);
        }
    }

    /** Deletes the oldest row. Concurrent readers of the position find nothing there, and skip it. */
    private void dropFirst(HistoryStore open) {
        long position = firstPosition;
        firstPosition = position + 1;
        remove(open, position);
    }

    /** Closes the files without the marker, so that the next start deletes them. */
    void abandon() {
        HistoryStore open = historyStore;
        historyStore = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            giveUp(e.toString());
        }
    }

    /** Closes the files so that the next start can use them, unless there was a fault. */
    void close() {
        HistoryStore open = historyStore;
        historyStore = null;
        if (open == null) {
            return;
        }
        try {
            if (open.isReplaced()) {
                open.close();
            } else if (fault == null && open.isIntact()) {
                open.closeForced();
                CleanShutdownFile marker = new CleanShutdownFile(
                        clusterId,
                        limits.capacity(),
                        firstPosition,
                        nextPosition,
                        open.shift(),
                        sectionBytes,
                        ArchiveFiles.checksum(folder));
                marker.write(folder);
            } else {
                open.close();
                ArchiveFiles.delete(folder);
            }
        } catch (IOException e) {
            // Without the marker the next start deletes and rebuilds the archive; a broken disk will be reported then.
            fault = "the archive in " + folder + " was not closed cleanly: " + e;
        }
    }
}
