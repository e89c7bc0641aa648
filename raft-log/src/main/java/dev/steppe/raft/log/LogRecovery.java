package dev.steppe.raft.log;

import dev.steppe.base.Entropy;
import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.LogScan.Parts;
import dev.steppe.raft.log.RecoveryVerdict.Damaged;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.log.RecoveryVerdict.Reason;
import dev.steppe.raft.storage.LatchedDirectory;
import dev.steppe.raft.storage.PrepareVerdict;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the data directory of one server: formats a new one, or checks every byte of an existing one. One object for
 * each opening, used by one thread.
 *
 * <p>{@link LogScan} decides; nothing is changed unless the log is usable. Then a torn tail is zeroed, so that it can
 * never be mistaken for a continuation of later frames, and everything above the last watermark is written and forced
 * again, because after a failed force the page cache may contain data that the disk does not have. If a newer snapshot
 * is ahead of the log, an empty log is created after it.
 *
 * <p>To create a file, the server writes its first bytes and zeros up to its length, forces it, renames it from
 * {@code *.preparing}, and syncs the folder. A file with its final name is therefore complete, and no mapped page is a
 * hole. {@code identity} is created last. It counts as lost if it is missing beside a snapshot, a segment with frames,
 * a {@code vault} or {@code base} in use, or {@code identity-unfinished}.
 *
 * <p>For a torn tail, {@code vault} first records the quarantine {@code doubtful}; then the tail is zeroed up to its
 * last non-zero byte and gets a new tail mark. A final truncation mark is rewritten too. If the last segment has no
 * frame, frames of earlier segments are rewritten as well, since rot can make a segment look begun. The log also
 * restarts after the snapshot if it has the snapshot's last entry with another term.
 *
 * <p>Source: Rebello et al., Can Applications Recover from fsync Failures, ATC 2020, about the page cache.
 */
public final class LogRecovery {
    private final LatchedDirectory directory;
    private final LogIdentity identity;
    private final LogConfig config;
    private final Entropy entropy;
    private final LogPosition snapshot;
    private final LogScan scan;

    private LogRecovery(
            LatchedDirectory directory, LogIdentity identity, LogConfig config, Entropy entropy, LogPosition snapshot) {
        this.directory = directory;
        this.identity = identity;
        this.config = config;
        this.entropy = entropy;
        this.snapshot = snapshot;
        scan = new LogScan(directory, snapshot, config.strategy());
    }

    /**
     * Opens {@code directory} for {@code identity}; formats it if it is new. Reads all log files completely. Other
     * files are ignored.
     *
     * @param entropy draws the id of a newly formatted directory; not used otherwise
     * @param snapshot last entry of the newest valid snapshot; {@link LogPosition#ORIGIN} if there is none. Entries up
     *     to it may be missing. If a published snapshot and this log contradict each other, the log is discarded
     * @throws OperatingFault if the directory cannot be read or written; it must then be closed and opened again
     */
    public static RecoveryVerdict open(
            StorageDirectory directory, LogIdentity identity, LogConfig config, Entropy entropy, LogPosition snapshot)
            throws OperatingFault {
        if (!DirectBuffer.SHOULD_BOUNDS_CHECK) {
            throw Invariant.broken("bounds checks of buffers must stay on", "agrona.disable.bounds.checks");
        }
        LogRecovery recovery = new LogRecovery(LatchedDirectory.of(directory), identity, config, entropy, snapshot);
        boolean isOpen = false;
        try {
            RecoveryVerdict verdict = recovery.run();
            isOpen = verdict instanceof RecoveryVerdict.Clean || verdict instanceof RecoveryVerdict.TornTail;
            return verdict;
        } finally {
            if (!isOpen) {
                recovery.scan.close();
            }
        }
    }

    /**
     * Creates an empty log after {@code snapshot} in a damaged directory, with the same identity and in quarantine, and
     * opens it. The files of the old log are moved to a folder {@code damaged-1/}, or the next free number. If
     * interrupted at any point, the directory is either still damaged or ready.
     *
     * @return as {@link #open}; Damaged if the identity cannot be read: then the directory is unusable
     */
    public static RecoveryVerdict setAside(
            StorageDirectory directory, LogIdentity identity, LogConfig config, Entropy entropy, LogPosition snapshot)
            throws OperatingFault {
        LogIdentity found = LogInspection.identityOf(directory);
        if (found == null) {
            return new Damaged(FilePosition.file(IdentityFile.FILE_NAME), Reason.DAMAGED_IDENTITY);
        }
        if (!found.equals(identity)) {
            return new RecoveryVerdict.Foreign(found);
        }
        LogRecovery recovery = new LogRecovery(LatchedDirectory.of(directory), identity, config, entropy, snapshot);
        RecoveryVerdict refusal = recovery.replaceDamagedLog(directory.names());
        return refusal != null ? refusal : open(directory, identity, config, entropy, snapshot);
    }

    /** The base file is moved first and created last, because without it the directory counts as damaged. */
    private @Nullable RecoveryVerdict replaceDamagedLog(List<String> names) throws OperatingFault {
        String folder = freeFolder(names);
        RecoveryVerdict refusal = quarantine(names, folder);
        long generation = 1;
        for (String name : names) {
            String segmentName = name.replaceFirst("^damaged-[0-9]+/", SegmentLayout.FOLDER);
            boolean isSegment = SegmentLayout.isName(segmentName);
            generation = isSegment ? Math.max(generation, SegmentLayout.generationOf(segmentName) + 1) : generation;
            boolean isOfLog = SegmentLayout.isName(name)
                    || name.equals(BaseFile.FILE_NAME)
                    || name.equals(WatermarkFile.FILE_NAME);
            if (isOfLog) {
                directory.rename(name, folder + name.substring(name.lastIndexOf('/') + 1));
            }
        }
        if (refusal == null) {
            refusal = makeSegment(generation);
        }
        return refusal != null
                ? refusal
                : make(BaseFile.FILE_NAME, BaseFile.FILE_BYTES, BaseFile.head(identity, generation, snapshot));
    }

    private static String freeFolder(List<String> names) {
        int ordinal = 1;
        while (hasFolder(names, "damaged-" + ordinal + "/")) {
            ordinal++;
        }
        return "damaged-" + ordinal + "/";
    }

    private static boolean hasFolder(List<String> names, String folder) {
        return names.stream().anyMatch(name -> name.startsWith(folder));
    }

    /** Stores the damage in the hard-state file; creates a new one if that file itself is damaged. */
    private @Nullable RecoveryVerdict quarantine(List<String> names, String folder) throws OperatingFault {
        if (names.contains(HardStateFile.FILE_NAME)) {
            try (StorageFile file = directory.open(HardStateFile.FILE_NAME)) {
                HardStateFile hardState = HardStateFile.read(file, identity);
                if (hardState != null) {
                    hardState.repair();
                    hardState.store(hardState.term(), hardState.votedFor(), QuarantineReason.DAMAGED);
                    return null;
                }
            }
            directory.rename(HardStateFile.FILE_NAME, folder + HardStateFile.FILE_NAME);
        }
        return make(
                HardStateFile.FILE_NAME,
                HardStateFile.FILE_BYTES,
                HardStateFile.head(identity, QuarantineReason.DAMAGED));
    }

    private RecoveryVerdict run() throws OperatingFault {
        List<String> names = directory.names();
        if (!names.contains(IdentityFile.FILE_NAME)) {
            RecoveryVerdict refusal = format(names);
            if (refusal != null) {
                return refusal;
            }
            names = directory.names();
        }
        RecoveryVerdict refusal = scan.read(names, identity);
        if (refusal != null) {
            return refusal;
        }
        WatermarkFile watermark = scan.watermark();
        if (watermark == null) {
            directory.delete(WatermarkFile.FILE_NAME);
            refusal = make(WatermarkFile.FILE_NAME, WatermarkFile.FILE_BYTES, WatermarkFile.head(identity));
            if (refusal != null) {
                return refusal;
            }
            watermark = WatermarkFile.open(directory.open(WatermarkFile.FILE_NAME), identity);
            if (watermark == null) {
                throw Invariant.broken(
                        "a file does not have the length with which it was created", WatermarkFile.FILE_NAME);
            }
        }
        return recover(scan.parts(), watermark);
    }

    /** Creates the missing files of a new directory, the identity last; null when it is complete. */
    private @Nullable RecoveryVerdict format(List<String> names) throws OperatingFault {
        if (snapshot.index() > 0 || hasContent(names)) {
            return new Damaged(FilePosition.file(IdentityFile.FILE_NAME), Reason.DAMAGED_IDENTITY);
        }
        RecoveryVerdict refusal = null;
        if (!names.contains(HardStateFile.FILE_NAME)) {
            refusal = make(
                    HardStateFile.FILE_NAME,
                    HardStateFile.FILE_BYTES,
                    HardStateFile.head(identity, QuarantineReason.BLANK));
        }
        if (refusal == null && !names.contains(BaseFile.FILE_NAME)) {
            refusal = make(BaseFile.FILE_NAME, BaseFile.FILE_BYTES, BaseFile.head(identity, 1, LogPosition.ORIGIN));
        }
        if (refusal == null && !names.contains(SegmentLayout.nameOf(1))) {
            refusal = makeSegment(1);
        }
        if (refusal == null) {
            refusal = make(
                    IdentityFile.FILE_NAME, IdentityFile.FILE_BYTES, IdentityFile.head(identity, newDirectoryId()));
        }
        return refusal;
    }

    private long newDirectoryId() {
        long directoryId = entropy.nextLong();
        return directoryId == 0 ? 1 : directoryId;
    }

    /** False if the files can be the result of interrupted formatting; otherwise the identity was lost. */
    private boolean hasContent(List<String> names) throws OperatingFault {
        boolean hasContent = names.contains(IdentityFile.UNFINISHED_NAME);
        for (String name : names) {
            if (name.equals(HardStateFile.FILE_NAME)) {
                try (StorageFile file = directory.open(name)) {
                    HardStateFile hardState = HardStateFile.read(file, identity);
                    hasContent |= hardState == null || !hardState.isFresh();
                }
            } else if (name.equals(BaseFile.FILE_NAME)) {
                try (StorageFile file = directory.open(name)) {
                    BaseFile base = BaseFile.read(file, identity);
                    hasContent |= base == null || !base.isFresh();
                }
            } else if (SegmentLayout.isName(name)) {
                hasContent |= !name.equals(SegmentLayout.nameOf(1)) || hasContent(name);
            }
        }
        return hasContent;
    }

    private boolean hasContent(String segmentName) throws OperatingFault {
        try (StorageFile file = directory.open(segmentName)) {
            LogSegment segment = new LogSegment(file, 1);
            return !SegmentLayout.matches(segment.bytes(), identity, 1)
                    || new FrameScan(new SegmentTable(), identity, 0).isBegun(segment);
        }
    }

    private @Nullable RecoveryVerdict make(String name, int lengthBytes, ByteBuffer head) throws OperatingFault {
        return directory.prepare(name, lengthBytes, head) == PrepareVerdict.PREPARED
                ? null
                : new RecoveryVerdict.NoSpace(name, lengthBytes);
    }

    private @Nullable RecoveryVerdict makeSegment(long generation) throws OperatingFault {
        int segmentBytes = config.segmentBytes();
        return make(
                SegmentLayout.nameOf(generation),
                segmentBytes,
                SegmentLayout.head(identity, generation, 0, segmentBytes));
    }

    private RecoveryVerdict recover(Parts parts, WatermarkFile watermark) throws OperatingFault {
        parts.hardState().repair();
        parts.base().repair();
        SegmentTable table = parts.table();
        SegmentPool pool = new SegmentPool();
        scan.obsoleteNames().forEach(pool::addUnmapped);
        BatchFrame batch = new BatchFrame(identity, config.batchMaxBytes());
        FilePosition filePosition = scan.tailPlace();
        int discardedBytes = parts.scan().endBehindTail() - filePosition.offset();
        if (discardedBytes > 0) {
            quarantineAsDoubtful(parts.hardState());
        }
        if (scan.isBehindSnapshot()) {
            RecoveryVerdict refusal = beginBehindSnapshot(table, parts.base(), pool);
            if (refusal != null) {
                return refusal;
            }
        } else {
            long knownForcedIndex = knownForcedIndex(parts, watermark);
            settleBeforeTail(table, knownForcedIndex, batch);
            settleTail(parts, knownForcedIndex, batch);
        }
        watermark.store(table.truncationCount(), table.lastIndex(), table.lastTerm());
        IdentityFile identityFile = parts.identityFile();
        identityFile.begin(parts.hardState().incarnation());
        identityFile.close();
        table.active().warm();
        if (table.isNextPrepared()) {
            table.nextPrepared().warm();
        }
        RaftLog log = new RaftLog(
                directory, identity, config, new RaftLog.Recovered(table, pool, parts.base(), watermark, batch));
        OpenLog open =
                new OpenLog(directory, log, parts.hardState(), identityFile.directoryId(), identityFile.incarnation());
        return discardedBytes == 0
                ? new RecoveryVerdict.Clean(open)
                : new RecoveryVerdict.TornTail(open, filePosition, discardedBytes);
    }

    /** Stores the doubt about acknowledged entries durably, before the torn tail that causes it is zeroed. */
    private static void quarantineAsDoubtful(HardStateFile file) throws OperatingFault {
        if (file.quarantine() == QuarantineReason.NONE) {
            file.store(file.term(), file.votedFor(), QuarantineReason.DOUBTFUL);
        }
    }

    /**
     * Creates an empty log after the snapshot, in a new segment; the old log remains valid until the base is stored.
     */
    private @Nullable RecoveryVerdict beginBehindSnapshot(SegmentTable table, BaseFile base, SegmentPool pool)
            throws OperatingFault {
        long generation = table.nextGeneration();
        RecoveryVerdict refusal = makeSegment(generation);
        if (refusal != null) {
            return refusal;
        }
        int truncationCount = table.truncationCount() + 1;
        LogSegment segment =
                new LogSegment(directory.open(SegmentLayout.nameOf(generation), config.strategy()), generation);
        base.store(generation, snapshot, truncationCount);
        table.addSegment(segment);
        pool.retire(table.beginWith(segment, snapshot, truncationCount));
        return null;
    }

    /**
     * Everything before a segment with frames was forced before the first of them was written. But damage can make an
     * unused segment look used: then nothing proves that the data before it was forced, so it is written and forced
     * again here.
     */
    private static void settleBeforeTail(SegmentTable table, long knownForcedIndex, BatchFrame batch)
            throws OperatingFault {
        LogSegment tail = table.active();
        if (tail.tailOffset() > SegmentLayout.FRAMES_OFFSET) {
            return;
        }
        for (LogSegment segment : table.segments()) {
            if (segment == tail) {
                return;
            }
            long lastIndex = segment.firstIndex() + segment.entryCount() - 1;
            int startOffset = startOfUncertain(segment, knownForcedIndex, lastIndex);
            if (startOffset < segment.tailOffset()) {
                rewrite(segment, startOffset, segment.tailOffset(), batch.scratch());
                segment.force();
            }
        }
    }

    /**
     * Writes again what is not known to be forced, zeros everything after the tail, writes the tail mark, and forces
     * all.
     */
    private static void settleTail(Parts parts, long knownForcedIndex, BatchFrame batch) throws OperatingFault {
        LogSegment tail = parts.table().active();
        long lastIndex = parts.table().lastIndex();
        int tailOffset = tail.tailOffset();
        int startOffset = parts.scan().isTruncationLast()
                ? tailOffset - FrameHeader.BYTES
                : startOfUncertain(tail, knownForcedIndex, lastIndex);
        int endOffset = parts.scan().endBehindTail();
        boolean isMarked = parts.scan().isTailMarked();
        rewrite(tail, startOffset, tailOffset, batch.scratch());
        zero(tail, tailOffset, endOffset, batch.scratch());
        if (!isMarked || endOffset > tailOffset) {
            boolean isBegun = tailOffset > SegmentLayout.FRAMES_OFFSET;
            tail.write(tailOffset, batch.tailMark(tail, isBegun ? lastIndex + 1 : TailMark.NOT_BEGUN));
        }
        if (startOffset < tailOffset || !tail.isForced()) {
            tail.force();
        }
    }

    private static long knownForcedIndex(Parts parts, WatermarkFile watermark) {
        long knownForcedIndex = parts.scan().knownForcedIndex();
        return watermark.wasReadable()
                        && watermark.truncationCount() == parts.table().truncationCount()
                ? Math.max(knownForcedIndex, watermark.index())
                : knownForcedIndex;
    }

    private static int startOfUncertain(LogSegment tail, long knownForcedIndex, long lastIndex) {
        if (knownForcedIndex >= lastIndex) {
            return tail.tailOffset();
        }
        if (knownForcedIndex < tail.firstIndex()) {
            return SegmentLayout.FRAMES_OFFSET;
        }
        int recordOffset = tail.offsetOf(knownForcedIndex);
        return recordOffset + RecordLayout.recordBytes(RecordLayout.payloadBytes(tail.bytes(), recordOffset));
    }

    private static void rewrite(LogSegment tail, int startOffset, int endOffset, ByteBuffer scratch)
            throws OperatingFault {
        int offset = startOffset;
        while (offset < endOffset) {
            int chunkBytes = Math.min(scratch.capacity(), endOffset - offset);
            scratch.clear().put(0, tail.bytes(), offset, chunkBytes).limit(chunkBytes);
            tail.write(offset, scratch);
            offset += chunkBytes;
        }
    }

    private static void zero(LogSegment tail, int startOffset, int endOffset, ByteBuffer scratch)
            throws OperatingFault {
        int offset = startOffset;
        scratch.clear();
        for (int i = 0; i < scratch.capacity() && startOffset < endOffset; i++) {
            scratch.put(i, (byte) 0);
        }
        while (offset < endOffset) {
            int chunkBytes = Math.min(scratch.capacity(), endOffset - offset);
            scratch.clear().limit(chunkBytes);
            tail.write(offset, scratch);
            offset += chunkBytes;
        }
    }
}
