package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.LogScan.Parts;
import dev.steppe.raft.log.RecoveryVerdict.Damaged;
import dev.steppe.raft.log.RecoveryVerdict.Reason;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import dev.steppe.raft.storage.WriteStrategy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Content of a data directory, and the result that opening it would have; an inspection changes nothing. Immutable.
 *
 * @param verdict the result for a server that starts on it
 * @param filePosition where the log is damaged, or its torn tail begins; null if clean
 * @param reason why it is damaged; null if it is not
 * @param firstIndex first entry, or that of the next one in an empty log; 0 if the log could not be read
 * @param lastIndex last valid entry; {@code firstIndex} less one if there is none
 * @param watermark highest entry known to have been forced
 * @param hardState term, vote and quarantine; null if they cannot be read
 * @param segments the segments of the log, in order, without obsolete ones
 * @param damagedCopies damaged copies of small files, without effect on the verdict
 */
public record LogInspection(
        Verdict verdict,
        @Nullable FilePosition filePosition,
        @Nullable Reason reason,
        long firstIndex,
        long lastIndex,
        Watermark watermark,
        @Nullable HardState hardState,
        List<Segment> segments,
        List<DamagedCopy> damagedCopies) {

    /** Returns a copy of this inspection with one more damaged copy in its list. */
    public LogInspection with(DamagedCopy copy) {
        List<DamagedCopy> all = new ArrayList<>(damagedCopies);
        all.add(copy);
        return new LogInspection(
                verdict, filePosition, reason, firstIndex, lastIndex, watermark, hardState, segments, List.copyOf(all));
    }

    /** Condition of the log. */
    public enum Verdict {
        /** Complete. */
        CLEAN,
        /** Unexplained bytes after the last whole frame; nothing shows that they were acknowledged. */
        TORN_TAIL,
        /** Something that had been forced is missing. */
        DAMAGED
    }

    /** An entry known to have been forced; 0 and 0 if none is. */
    public record Watermark(long term, long index) {}

    /** Content of the hard-state file. {@code votedFor} is {@link HardStateFile#NOBODY} without a vote. */
    public record HardState(long term, int votedFor, String quarantine) {}

    /** One segment; the indexes are 0 if it holds no entry. */
    public record Segment(String fileName, long generation, long firstIndex, long lastIndex, int lengthBytes) {}

    /**
     * A damaged copy of a small file's content that is not needed.
     *
     * @param fileOffset where the copy begins
     * @param isOnly there is no other copy, and the log works without it
     */
    public record DamagedCopy(String fileName, int fileOffset, boolean isOnly) {
        /** What is damaged, and what to do. */
        public String message() {
            String what = isOnly
                    ? fileName + " is damaged, and no entry depends on it"
                    : "the " + (fileOffset == 0 ? "first" : "second") + " copy in " + fileName + " (byte " + fileOffset
                            + ") is damaged, the other is good";
            return what + ": the next start of the server writes it anew; check the disk for errors";
        }
    }

    /** The group and member that the directory belongs to; null if that cannot be read. */
    public static @Nullable LogIdentity identityOf(StorageDirectory directory) throws OperatingFault {
        if (!directory.names().contains(IdentityFile.FILE_NAME)) {
            return null;
        }
        try (StorageFile file = directory.open(IdentityFile.FILE_NAME)) {
            IdentityFile identityFile = IdentityFile.read(file);
            return identityFile == null ? null : identityFile.identity();
        }
    }

    /** Receives entries in log order. */
    @FunctionalInterface
    public interface EntryVisitor {
        /**
         * The record of entry {@code index} is in {@code segment} at {@code recordOffset}, see {@link RecordLayout}.
         */
        void entry(long index, ByteBuffer segment, int recordOffset) throws OperatingFault;
    }

    /** Like {@link #of(StorageDirectory, LogPosition, EntryVisitor)}, without a visitor. */
    public static LogInspection of(StorageDirectory directory, LogPosition snapshot) throws OperatingFault {
        return of(directory, snapshot, (index, segment, recordOffset) -> {});
    }

    /**
     * Inspects {@code directory} as recovery would.
     *
     * @param snapshot last entry of the newest valid snapshot; {@link LogPosition#ORIGIN} if there is none
     * @param visitor receives each entry after the snapshot, unless the log is damaged or does not continue the
     *     snapshot
     * @throws OperatingFault if the directory cannot be read, or if the visitor throws it
     */
    public static LogInspection of(StorageDirectory directory, LogPosition snapshot, EntryVisitor visitor)
            throws OperatingFault {
        return of(new LogScan(directory, snapshot, WriteStrategy.POSITIONAL), directory, snapshot, visitor);
    }

    /**
     * Like {@link #of(StorageDirectory, LogPosition, EntryVisitor)}, while a server may write to the directory. The
     * visitor receives every entry that was forced when the inspection began, or the verdict is DAMAGED, which may only
     * mean that files have changed meanwhile. The server may reuse a segment while the visitor reads it, so the visitor
     * must copy each record and check the copy.
     */
    public static LogInspection ofRunning(StorageDirectory directory, LogPosition snapshot, EntryVisitor visitor)
            throws OperatingFault {
        return of(LogScan.ofRunning(directory, snapshot), directory, snapshot, visitor);
    }

    private static LogInspection of(
            LogScan scan, StorageDirectory directory, LogPosition snapshot, EntryVisitor visitor)
            throws OperatingFault {
        try {
            RecoveryVerdict refusal = scan.read(directory.names(), null);
            if (refusal instanceof Damaged damaged) {
                return report(scan, Verdict.DAMAGED, damaged.filePosition(), damaged.reason());
            }
            if (!scan.isBehindSnapshot()) {
                visit(scan.table(), snapshot.index() + 1, visitor);
            }
            Parts parts = scan.parts();
            boolean isTorn =
                    parts.scan().endBehindTail() > parts.table().active().tailOffset();
            return isTorn
                    ? report(scan, Verdict.TORN_TAIL, scan.tailPlace(), null)
                    : report(scan, Verdict.CLEAN, null, null);
        } finally {
            scan.close();
        }
    }

    /**
     * Payload of the last valid entry of {@code kind} after {@code snapshot}, even in a damaged directory; a later one
     * may be lost.
     *
     * @param snapshot as for {@link #of}
     * @param kind 0..255
     * @return null if there is none, or if nothing of the log can be read
     * @throws OperatingFault if the directory cannot be read
     */
    public static byte @Nullable [] lastOf(StorageDirectory directory, LogPosition snapshot, int kind)
            throws OperatingFault {
        LogScan scan = new LogScan(directory, snapshot, WriteStrategy.POSITIONAL);
        try {
            scan.read(directory.names(), null);
            SegmentTable table = scan.table();
            long afterIndex = Math.max(snapshot.index(), table.base().index());
            for (long index = table.lastIndex(); index > afterIndex; index--) {
                LogSegment segment = table.segmentOf(index);
                if (segment == null) {
                    throw Invariant.broken("no such entry: index, last", index, table.lastIndex());
                }
                int recordOffset = segment.offsetOf(index);
                if (RecordLayout.kind(segment.bytes(), recordOffset) == kind) {
                    byte[] payload = new byte[RecordLayout.payloadBytes(segment.bytes(), recordOffset)];
                    segment.bytes().get(recordOffset + RecordLayout.HEADER_BYTES, payload);
                    return payload;
                }
            }
            return null;
        } finally {
            scan.close();
        }
    }

    private static void visit(SegmentTable table, long firstIndex, EntryVisitor visitor) throws OperatingFault {
        for (long index = firstIndex; index <= table.lastIndex(); index++) {
            LogSegment segment = table.segmentOf(index);
            if (segment == null) {
                throw Invariant.broken("no segment holds an entry of the log: index", index);
            }
            visitor.entry(index, segment.bytes(), segment.offsetOf(index));
        }
    }

    private static LogInspection report(
            LogScan scan, Verdict verdict, @Nullable FilePosition place, @Nullable Reason reason) {
        HardStateFile file = scan.hardState();
        SegmentTable table = scan.table();
        boolean isRead = table.segments().length > 0;
        return new LogInspection(
                verdict,
                place,
                reason,
                isRead ? table.firstIndex() : 0,
                isRead ? table.lastIndex() : 0,
                watermark(scan),
                file == null
                        ? null
                        : new HardState(
                                file.term(), file.votedFor(), file.quarantine().name()),
                segments(table),
                List.copyOf(scan.damagedCopies()));
    }

    /** The higher watermark of the file and the last frame; a file from before the last truncation mark is ignored. */
    private static Watermark watermark(LogScan scan) {
        SegmentTable table = scan.table();
        WatermarkFile file = scan.watermark();
        long index = Math.max(scan.knownForcedIndex(), table.base().index());
        if (file != null && file.wasReadable() && isBeyond(file, table.truncationCount(), index)) {
            return new Watermark(file.term(), file.index());
        }
        return index > table.lastIndex() ? new Watermark(0, 0) : new Watermark(table.termAt(index), index);
    }

    private static boolean isBeyond(WatermarkFile file, int truncationCount, long index) {
        return file.truncationCount() > truncationCount
                || (file.truncationCount() == truncationCount && file.index() > index);
    }

    private static List<Segment> segments(SegmentTable table) {
        List<Segment> segments = new ArrayList<>();
        for (LogSegment segment : table.segments()) {
            int entryCount = segment.entryCount();
            segments.add(new Segment(
                    segment.name(),
                    segment.generation(),
                    entryCount == 0 ? 0 : segment.firstIndex(),
                    entryCount == 0 ? 0 : segment.firstIndex() + entryCount - 1,
                    segment.lengthBytes()));
        }
        return List.copyOf(segments);
    }

    /** Version of the format that this release reads. */
    public static int formatVersion() {
        return SegmentLayout.FORMAT_VERSION;
    }
}
