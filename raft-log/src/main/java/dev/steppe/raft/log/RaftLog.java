package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.LatchedDirectory;
import dev.steppe.raft.storage.PrepareVerdict;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The log of one server: entries numbered from 1, of which the first may have been replaced by a snapshot. Owned by one
 * thread; {@link EntryCursor}s read on others. Appending allocates nothing, except that a segment's table of offsets
 * doubles if its records (24 bytes and the payload) are shorter than 128 bytes on average.
 *
 * <p>Always: {@code forcedIndex <= lastIndex}; entries up to {@code forcedIndex} survive power loss; terms never
 * decrease; a frame lies in one segment; a segment is forced before the next one receives a frame. Files only grow at
 * their tail: conflicting entries are truncated by a truncation mark written after them, and acknowledged data is never
 * overwritten. Segments are removed only from the beginning of the log, after the base file has recorded that durably;
 * their blocks are reused.
 *
 * <p>After the first failed write or force every later one is refused ({@link LatchedDirectory}). An
 * {@code InternalError} from the mapping must not be caught.
 *
 * <p>Sources: 1. Ongaro, Raft thesis, 2014, §3. 2. Alagappan et al., Protocol-Aware Recovery, FAST 2018 (torn tail or
 * damage). 3. {@code raft-log/FORMAT.md}.
 */
public final class RaftLog implements AutoCloseable {
    private final LatchedDirectory directory;
    private final LogIdentity identity;
    private final LogConfig config;
    private final SegmentTable table;
    private final SegmentPool pool;
    private final BaseFile base;
    private final WatermarkFile watermark;
    private final BatchFrame batch;
    /** Open cursors and pending forces, plus one while the log itself is open; at 0 the segments are unmapped. */
    private final AtomicInteger userCount = new AtomicInteger(1);

    private final AsyncForce force = new AsyncForce(this);
    private boolean isForceInProgress;
    private long forcedIndex;
    private long forcedTerm;
    private long batchTerm;
    private long batchLogTimeMs;
    private boolean isClosed;

    /** A log with recovered, forced segments. */
    RaftLog(LatchedDirectory directory, LogIdentity identity, LogConfig config, Recovered recovered) {
        this.directory = directory;
        this.identity = identity;
        this.config = config;
        table = recovered.table();
        pool = recovered.pool();
        base = recovered.base();
        watermark = recovered.watermark();
        batch = recovered.batch();
        forcedIndex = table.lastIndex();
        forcedTerm = table.lastTerm();
        batch.begin(table);
    }

    /** Result of the recovery. */
    record Recovered(SegmentTable table, SegmentPool pool, BaseFile base, WatermarkFile watermark, BatchFrame batch) {}

    /** Begins a leader's batch of entries of one term and log time; entries not yet written are discarded. */
    public void beginBatch(long term, long logTimeMs) {
        checkOpen();
        if (term < Math.max(table.lastTerm(), 1)) {
            throw Invariant.broken(
                    "the term of a batch must not be below the log's last term: last, new", table.lastTerm(), term);
        }
        batch.begin(table);
        batchTerm = term;
        batchLogTimeMs = logTimeMs;
    }

    /**
     * Adds one entry to a leader's batch; the bytes are copied. Its index is {@link #batchLastIndex()}.
     *
     * @param kind 0..255, not interpreted by the log
     * @param lengthBytes of the payload, 0 or more
     * @return APPENDED, BATCH_FULL, TOO_LARGE or NO_SEGMENT
     */
    public AppendVerdict appendEntry(int kind, DirectBuffer buffer, int offset, int lengthBytes) {
        if (kind < 0 || kind > RecordLayout.KIND_MAX || lengthBytes < 0 || batchTerm < 1) {
            throw Invariant.broken(
                    "an entry has an invalid kind or length, or no batch was begun: kind, length, batch term",
                    kind,
                    lengthBytes,
                    batchTerm);
        }
        if (lengthBytes > config.payloadMaxBytes()) {
            return AppendVerdict.TOO_LARGE;
        }
        AppendVerdict verdict = space(RecordLayout.recordBytes(lengthBytes));
        if (verdict == AppendVerdict.APPENDED) {
            batch.add(RecordLayout.lengthAndKind(lengthBytes, kind), batchTerm, batchLogTimeMs, buffer, offset);
        }
        return verdict;
    }

    /** Begins a follower's batch; entries not yet written are discarded. */
    public void beginRecords() {
        checkOpen();
        batch.begin(table);
        batchTerm = 0;
    }

    /**
     * Adds a run of whole records, as read by a leader's cursor, after the last entry of the batch. Each is checked
     * against the chain; either all are added or none. The caller has made sure that the preceding entry is the same as
     * the leader's.
     *
     * @return any {@link AppendVerdict}
     */
    public AppendVerdict appendRecords(DirectBuffer buffer, int offset, int lengthBytes) {
        if (lengthBytes < 0 || batchTerm != 0) {
            throw Invariant.broken(
                    "records have a negative length, or were appended within a leader's batch: length, batch term",
                    lengthBytes,
                    batchTerm);
        }
        AppendVerdict verdict = space(lengthBytes);
        return verdict == AppendVerdict.APPENDED ? batch.addRecords(buffer, offset, lengthBytes) : verdict;
    }

    /** Index of the last entry of the batch, or of the log while the batch is empty. */
    public long batchLastIndex() {
        return batch.lastIndex();
    }

    /** Length of the batch in a segment, header included; 0 if it is empty. */
    public int batchBytes() {
        return batch.entryCount() == 0 ? 0 : batch.frameBytes();
    }

    /**
     * Writes the batch and begins an empty one of the same term; does nothing if it is empty. The entries can be read
     * and sent at once; they are durable after {@link #force()}. If the batch needs the next segment, the current one
     * is forced first.
     *
     * @return the last index of the log
     */
    public long writeBatch() throws OperatingFault {
        checkOpen();
        if (batch.entryCount() > 0) {
            LogSegment segment = placeFor(batch.frameBytes());
            int offset = segment.tailOffset();
            segment.write(offset, batch.seal(segment, table.truncationCount(), forcedIndex, forcedTerm));
            batch.enter(table, offset);
            batch.begin(table);
        }
        return table.lastIndex();
    }

    /**
     * Returns when every written entry is on disk. At most one force; none if nothing was written since the last.
     *
     * @return the last durable index: {@link #lastIndex()}
     */
    public long force() throws OperatingFault {
        checkOpen();
        LogSegment segment = table.active();
        if (!segment.isForced() || isForceInProgress) {
            segment.force();
            noteForced();
        }
        return forcedIndex;
    }

    /**
     * Begins a force of everything written so far, to be performed by another thread; writing continues meanwhile.
     *
     * @return the force to perform and then pass to {@link #endForce}; null if nothing needs to be forced or a force is
     *     in progress
     */
    public @Nullable AsyncForce beginForce() {
        checkOpen();
        LogSegment segment = table.active();
        if (segment.isForced() || isForceInProgress || !segment.pins().tryPin()) {
            return null;
        }
        isForceInProgress = true;
        userCount.incrementAndGet();
        segment.forceBegun();
        return force.of(segment, table.lastIndex(), table.lastTerm(), table.truncationCount());
    }

    /**
     * Completes a force that another thread has performed. Entries that were truncated meanwhile do not count.
     *
     * @return the last durable index
     */
    public long endForce(AsyncForce done) throws OperatingFault {
        checkOpen();
        isForceInProgress = false;
        if (done.truncationCount() == table.truncationCount() && done.lastIndex() > forcedIndex) {
            forcedIndex = done.lastIndex();
            forcedTerm = done.lastTerm();
            watermark.store(table.truncationCount(), forcedIndex, forcedTerm);
        }
        return forcedIndex;
    }

    /**
     * Removes the entries from {@code index} on, because they conflict with the leader's; the caller must know that
     * they are not committed. Forces, writes a truncation mark and forces that; entries not yet written are discarded.
     *
     * @return APPENDED, or NO_SEGMENT: then nothing was removed
     */
    public AppendVerdict truncateFrom(long index) throws OperatingFault {
        checkOpen();
        checkPresent(index, table.base().index() + 1);
        batch.begin(table);
        batchTerm = 0;
        int markBytes = batch.frameBytes();
        if (!table.hasSpace(markBytes)) {
            return AppendVerdict.NO_SEGMENT;
        }
        force();
        LogSegment segment = placeFor(markBytes);
        int offset = segment.tailOffset();
        segment.write(offset, batch.sealTruncation(segment, table.truncationCount() + 1, index, table));
        segment.force();
        table.addTruncation(offset, index);
        noteForced();
        batch.begin(table);
        return AppendVerdict.APPENDED;
    }

    /**
     * Removes entries that a snapshot contains from the beginning of the log: all whole segments without an entry
     * beyond {@code index}. Forces the base file first if there is anything to remove. Readers may keep their
     * positions.
     *
     * @param index last entry of a durable snapshot; may be beyond the end of the log
     * @return the new {@link #firstIndex()}
     */
    public long truncatePrefix(long index) throws OperatingFault {
        checkOpen();
        int ordinal = table.beginnableOrdinal(index);
        if (ordinal > 0) {
            LogSegment first = table.segments()[ordinal];
            base.store(first.generation(), first.start(), first.startTruncationCount());
            pool.retire(table.dropBefore(ordinal));
        }
        return firstIndex();
    }

    /**
     * Removes every entry and continues after {@code position}, the last entry of a durable snapshot; entries not yet
     * written are discarded. Durable on return. The old log remains valid until the base file is forced.
     *
     * @return APPENDED, or NO_SEGMENT: then nothing has changed
     */
    public AppendVerdict reset(LogPosition position) throws OperatingFault {
        checkOpen();
        if (!table.isNextPrepared()) {
            return AppendVerdict.NO_SEGMENT;
        }
        LogSegment first = table.nextPrepared();
        int truncationCount = table.truncationCount() + 1;
        base.store(first.generation(), position, truncationCount);
        pool.retire(table.beginWith(first, position, truncationCount));
        noteForced();
        batch.begin(table);
        batchTerm = 0;
        return AppendVerdict.APPENDED;
    }

    /** First index in the log; in an empty log, that of the next entry. Any thread. */
    public long firstIndex() {
        return table.firstIndex();
    }

    /** The position before {@link #firstIndex()}: {@link LogPosition#ORIGIN}, or a position in a snapshot. */
    public LogPosition base() {
        return table.base();
    }

    /** Last written index; that of the base in an empty log. */
    public long lastIndex() {
        return table.lastIndex();
    }

    /** Term of the last entry; that of the base in an empty log. */
    long lastTerm() {
        return table.lastTerm();
    }

    /** Last durable index; that of the base if there is none. */
    public long forcedIndex() {
        return forcedIndex;
    }

    /** Term of the entry at {@code index}, from the base to the last entry; 0 at index 0. One binary search. */
    public long termAt(long index) {
        checkPresent(index, table.base().index());
        return table.termAt(index);
    }

    /** Log time in milliseconds of the entry at {@code index}, from the base to the last entry. One binary search. */
    public long logTimeAt(long index) {
        checkPresent(index, table.base().index());
        return table.logTimeAt(index);
    }

    /**
     * Chain checksum at {@code index}, from the base to the last entry: equal on two replicas if and only if their logs
     * agree up to it.
     */
    public int chainCrcAt(long index) {
        checkPresent(index, table.base().index());
        return table.chainCrcAt(index);
    }

    /** A new cursor, without a position, for use by any one thread. Called by the owner. Allocates. */
    public EntryCursor openCursor() {
        checkOpen();
        userCount.incrementAndGet();
        return new EntryCursor(this);
    }

    /**
     * True if the existing segments have space for the current batch and {@code recordBytes} of further records, in one
     * frame or two. Segments may be shorter than the present configuration says, and records longer.
     */
    public boolean hasSpaceFor(int recordBytes) {
        int builtBytes = batch.entryCount() == 0 ? 0 : batch.frameBytes();
        return table.hasSpace(builtBytes + FrameHeader.BYTES + recordBytes);
    }

    /** Free bytes in the current segment. */
    public int tailSpaceBytes() {
        return table.active().lengthBytes() - table.active().tailOffset();
    }

    /** Length of the current segment in bytes. */
    public int tailSegmentBytes() {
        return table.active().lengthBytes();
    }

    /** Default length of a new segment in bytes. */
    public int segmentBytes() {
        return config.segmentBytes();
    }

    /** Total length in bytes of all segments with entries and prepared ones. */
    public long lengthBytes() {
        long bytes = 0;
        for (LogSegment segment : table.segments()) {
            bytes += segment.lengthBytes();
        }
        return bytes;
    }

    /** True if a prepared segment is available for when the current one is full. */
    public boolean isNextPrepared() {
        return table.isNextPrepared();
    }

    /**
     * A task that creates the next segment, for any thread; pass it to {@link #adopt} when it returns PREPARED. One at
     * a time.
     */
    SegmentPreparation nextPreparation() {
        return nextPreparation(0, 0);
    }

    /**
     * Like {@link #nextPreparation()}, for a segment with space for a frame with {@code recordBytes} of records. It may
     * be added after a prepared segment that is too short, which then stays empty.
     *
     * @param reserveBytes free disk space that must remain if new blocks are allocated; otherwise there is no space
     */
    public SegmentPreparation nextPreparation(int recordBytes, long reserveBytes) {
        checkOpen();
        SegmentPreparation.Place place =
                new SegmentPreparation.Place(table.nextGeneration(), recordBytes, reserveBytes);
        return new SegmentPreparation(directory, identity, config, place, pool);
    }

    /**
     * Last entry before the current segment; that of the base if there is no earlier segment. The log could be
     * truncated up to here after a snapshot.
     */
    public long fullIndex() {
        return Math.min(table.active().start().index(), table.lastIndex());
    }

    /**
     * A task that removes the files of former segments that will not be reused, for any thread. One at a time, and not
     * together with a {@link SegmentPreparation}.
     */
    public SegmentRemoval surplusRemoval() {
        checkOpen();
        return new SegmentRemoval(directory, pool.takeFree(), pool.takeSurplus());
    }

    /**
     * Like {@link #surplusRemoval()}, for every file without entries of the log, including those kept for reuse and
     * prepared segments. Until another segment is prepared, only the current one can be written.
     */
    public SegmentRemoval spareRemoval() {
        checkOpen();
        pool.retire(table.dropPrepared());
        return new SegmentRemoval(directory, pool.takeFree(), pool.takeAll());
    }

    /** Adds a prepared segment to the log. Preparing one twice is a broken invariant. */
    public void adopt(SegmentPreparation preparation) {
        checkOpen();
        if (preparation.generation() != table.nextGeneration()) {
            throw Invariant.broken(
                    "segment out of order: expected, got", table.nextGeneration(), preparation.generation());
        }
        table.addSegment(preparation.segment());
    }

    /**
     * Creates the next segment synchronously, unless there is a prepared one with space for the longest batch. Blocks
     * while the disk writes a whole segment.
     */
    public PrepareVerdict prepareNext() throws OperatingFault {
        if (table.isNextPrepared() && table.hasSpace(FrameHeader.BYTES + config.batchMaxBytes())) {
            return PrepareVerdict.PREPARED;
        }
        SegmentPreparation preparation = nextPreparation();
        PrepareVerdict verdict = preparation.perform();
        if (verdict == PrepareVerdict.PREPARED) {
            adopt(preparation);
        }
        return verdict;
    }

    /**
     * Forces what was written and closes the log; segments are unmapped when the last cursor is closed. Idempotent.
     * After a fault nothing is forced.
     */
    @Override
    public void close() throws OperatingFault {
        if (isClosed) {
            return;
        }
        try {
            if (!directory.isLatched()) {
                force();
                watermark.force();
            }
        } finally {
            isClosed = true;
            watermark.close();
            base.close();
            cursorClosed();
        }
    }

    /** A user of the mappings has closed. Any thread. */
    void cursorClosed() {
        if (userCount.decrementAndGet() == 0) {
            for (LogSegment segment : table.segments()) {
                segment.close();
            }
            pool.close();
        }
    }

    /** The segment of entry {@code index}, null if it was removed; must be pinned before it is read. Any thread. */
    @Nullable
    LogSegment segmentOf(long index) {
        return table.segmentOf(index);
    }

    private AppendVerdict space(int recordBytes) {
        AppendVerdict verdict = batch.space(recordBytes);
        if (verdict == AppendVerdict.APPENDED && !table.hasSpace(batch.frameBytes() + recordBytes)) {
            return AppendVerdict.NO_SEGMENT;
        }
        return verdict;
    }

    private LogSegment placeFor(int frameBytes) throws OperatingFault {
        while (!table.active().hasSpace(frameBytes)) {
            // Recovery relies on this: a segment is durable if a later one has content.
            force();
            table.roll();
        }
        return table.active();
    }

    private void noteForced() throws OperatingFault {
        forcedIndex = table.lastIndex();
        forcedTerm = table.lastTerm();
        watermark.store(table.truncationCount(), forcedIndex, forcedTerm);
    }

    private void checkOpen() {
        if (isClosed) {
            throw Invariant.broken("a closed log was used: last index", table.lastIndex());
        }
    }

    private void checkPresent(long index, long lowest) {
        if (index < lowest || index > table.lastIndex()) {
            throw Invariant.broken("no such entry: index, last", index, table.lastIndex());
        }
    }
}
