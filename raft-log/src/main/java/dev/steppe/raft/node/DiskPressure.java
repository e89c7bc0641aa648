package dev.steppe.raft.node;

import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.storage.StorageDirectory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the disk is short of space for the log and the next snapshot, and frees some. Owned by the snapshot
 * agent.
 *
 * <p>The next snapshot is expected to be a quarter larger than the newest. At most it also grows by as much as the log
 * has grown, and that much is reserved for it: the log allocates no blocks from the reserve. While less than the
 * reserve and two segments is free, only the newest verified snapshot and the log after it are kept. If that is not
 * enough, a new snapshot is taken; where nothing else is free, the log gives up its prepared segment for it. A snapshot
 * that ran out of space is retried once more is free than it had written; until then the log may use the reserve.
 *
 * <p>Before the first snapshot, the expected size is one segment. The new snapshot is taken at once if the log is
 * longer than the expected snapshot, and otherwise when the log would have to stop. Nothing is deleted before its
 * snapshot has been forced and read back. Files are allocated in advance, so a full disk is met only while a file is
 * prepared; a leader then tries once to transfer its leadership.
 *
 * <p>{@code RaftStatus.disk()}, the events {@code dev.steppe.raft.DiskShort} and {@code dev.steppe.raft.Snapshot}, and
 * the logger {@code dev.steppe} (each message at most once in ten minutes) report these states.
 */
final class DiskPressure {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** The shortest interval between two log lines of the same kind. */
    private static final long QUIET_NS = TimeUnit.MINUTES.toNanos(10);

    private final StorageDirectory directory;
    private final SnapshotStore store;
    private final NodeMailboxes mailboxes;
    private final LogAgent.Watch watch;
    private final Consumer<LogCapacity> spaceHandler = this::onSpace;
    private final Line shortLine = new Line();
    private final Line refusedLine = new Line();
    private final Line stuckLine = new Line();
    private LogCapacity capacity = new LogCapacity(0, 0, 0, false, false);
    private boolean isSpaceReported;
    private boolean isCheckDue;
    private boolean isShort;
    private boolean isSnapshotRefused;
    private long refusedCount;
    /** The bytes that an operator must free; 0 if none. */
    private long missingBytes;

    /** The bytes that the snapshot had written when it ran out of space; it needs more than that. */
    private long refusedBytes;

    /** Last entry of the leader's snapshot for which a chunk did not fit on the disk; 0 if there is none. */
    private long refusedChunkIndex;

    private long retryNs;
    private @Nullable SnapshotEvent event;

    DiskPressure(SnapshotAgent.Files files, NodeMailboxes mailboxes, LogAgent.Watch watch) {
        directory = files.directory();
        store = files.store();
        this.mailboxes = mailboxes;
        this.watch = watch;
    }

    /** Whether less space is free than the log and the next snapshot need, as of the last check. */
    boolean isShort() {
        return isShort;
    }

    /** When the disk must be checked although the log reports nothing, as a reading of the clock. */
    long nextDeadlineNs() {
        return isSnapshotRefused ? retryNs : Long.MAX_VALUE;
    }

    /** The change to report since the last call; null if there is none. */
    @Nullable
    SnapshotEvent takeEvent() {
        SnapshotEvent taken = event;
        event = null;
        return taken;
    }

    /** Checks the disk if the log has grown or ran out of space, or a snapshot waits for space; false if not. */
    boolean hasCheckedDisk() {
        isSpaceReported = false;
        mailboxes.logSpace.drain(spaceHandler, mailboxes.logSpace.capacityCount());
        boolean isRetryDue = isSnapshotRefused && watch.clock().nanoTime() - retryNs >= 0;
        if (!isSpaceReported && !isRetryDue && !isCheckDue) {
            return false;
        }
        isCheckDue = false;
        retryNs = watch.clock().nanoTime() + RETRY_NS;
        long freeBytes = directory.freeBytes();
        long reserveBytes = expectedBytes() + capacity.logBytes();
        long neededBytes = reserveBytes + 2L * capacity.segmentBytes();
        boolean isShortNow = isAnythingRefused() || freeBytes < neededBytes;
        reserve(isSnapshotRefused ? 0 : reserveBytes);
        store.keepNewestOnly(isShortNow);
        if (isShortNow != isShort) {
            isShort = isShortNow;
            watch.events().diskShort(isShort, freeBytes, neededBytes);
            reportSpace();
            if (isShort) {
                shortLine.log("is short of space: " + printed(freeBytes) + " free, " + printed(neededBytes)
                        + " needed for the log"
                        + " and the next snapshot; it keeps only its newest snapshot and the log after it."
                        + " Free some space: until there are two, a bad sector in that file costs this member its"
                        + " state");
            }
        }
        return true;
    }

    /** Requests a snapshot if it would free part of the log, or if the last one ran out of space. */
    void relieve() {
        long missingBefore = missingBytes;
        missingBytes = 0;
        beginRelief();
        if (missingBytes != missingBefore) {
            reportSpace();
        }
        if (missingBytes > 0) {
            stuckLine.log("has no space for the snapshot that would allow it to shorten the log: free at least "
                    + printed(missingBytes + (1 << 20) - 1)
                    + " there, by other files or a larger disk; then this member"
                    + " continues automatically");
        }
    }

    private void beginRelief() {
        SnapshotHeader newest = store.newest();
        long newestIndex = newest == null ? 0 : newest.position().index();
        if (!isShort) {
            return;
        }
        if (!isSnapshotRefused && newestIndex >= capacity.fullIndex()) {
            reserve(0);
            return;
        }
        if (!isAnythingRefused() && capacity.logBytes() < expectedBytes()) {
            // A snapshot would use more space than it frees; that is worthwhile only when the log cannot continue
            // otherwise.
            return;
        }
        long freeBytes = directory.freeBytes();
        if (freeBytes < expectedBytes() && capacity.hasSpare()) {
            // The log agent signals when the space is free.
            mailboxes.areSparesWanted.set(true);
            mailboxes.logSignal.raise();
        } else if (freeBytes > refusedBytes) {
            mailboxes.isSnapshotWanted.set(true);
            mailboxes.applySignal.raise();
        } else {
            missingBytes = Math.max(expectedBytes(), refusedBytes + 1) - freeBytes;
        }
    }

    /** A snapshot ran out of space after {@code writtenBytes}. */
    void refused(long writtenBytes) {
        isSnapshotRefused = true;
        refusedBytes = writtenBytes;
        refusedCount++;
        reserve(0);
        retryNs = watch.clock().nanoTime();
        reportSpace();
        refusedLine.log("has no space for a snapshot: more than " + printed(writtenBytes) + " needed, "
                + printed(directory.freeBytes()) + " free; free some space, and the snapshot is retried automatically");
    }

    /**
     * A chunk of the leader's snapshot up to {@code index} did not fit on the disk; the leader sends it again. True for
     * the first such chunk of that snapshot.
     */
    boolean refusedChunk(long index) {
        boolean isFirst = index != refusedChunkIndex;
        if (isFirst) {
            refusedChunkIndex = index;
            refusedCount++;
            reportSpace();
        }
        isCheckDue = true;
        refusedLine.log("has no space for the snapshot that the leader sends: " + printed(directory.freeBytes())
                + " free; free more, and the snapshot continues automatically");
        return isFirst;
    }

    /** A chunk of the leader's snapshot was stored. */
    void storedChunk() {
        isCheckDue |= refusedChunkIndex != 0;
        refusedChunkIndex = 0;
    }

    /**
     * Releases the reserve: a snapshot would free no more of the log, since nothing was applied after the last
     * snapshot.
     */
    void useless() {
        reserve(0);
    }

    /** A snapshot was written completely. */
    void written() {
        isCheckDue = isShort;
        isSnapshotRefused = false;
        refusedBytes = 0;
    }

    private void onSpace(LogCapacity newSpace) {
        capacity = newSpace;
        isSpaceReported = true;
    }

    private boolean isAnythingRefused() {
        return capacity.isRefused() || isSnapshotRefused || refusedChunkIndex != 0;
    }

    private void reserve(long byteCount) {
        mailboxes.snapshotReserveBytes.set(byteCount);
    }

    /**
     * The expected size of the next snapshot; before the first one the size of a segment, for want of anything better.
     */
    private long expectedBytes() {
        long newestBytes = store.newestBytes();
        long expectedBytes = newestBytes == 0 ? capacity.segmentBytes() : newestBytes + newestBytes / 4;
        return Math.max(expectedBytes, refusedBytes + refusedBytes / 4);
    }

    private void reportSpace() {
        event = new SnapshotEvent.Space(isShort, refusedCount, missingBytes);
    }

    private static String printed(long byteCount) {
        return byteCount < 10 << 20 ? (byteCount >> 10) + " KiB" : (byteCount >> 20) + " MiB";
    }

    /** One kind of log line, limited in how often it is repeated. */
    private final class Line {
        private long loggedNs;
        private boolean isLogged;

        void log(String predicate) {
            String place = directory.place();
            long nowNs = watch.clock().nanoTime();
            if (place.isEmpty() || (isLogged && nowNs - loggedNs < QUIET_NS)) {
                return;
            }
            isLogged = true;
            loggedNs = nowNs;
            System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, "the disk of " + place + " " + predicate);
        }
    }
}
