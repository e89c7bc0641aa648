package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.LogInspection.DamagedCopy;
import dev.steppe.raft.log.RecoveryVerdict.Damaged;
import dev.steppe.raft.log.RecoveryVerdict.Reason;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import dev.steppe.raft.storage.WriteStrategy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole data directory without changing it, and decides about its condition, for both recovery and inspection.
 * One object for each reading, used by one thread.
 *
 * <p>The rule: everything that had been forced must be in the valid frames or in the snapshot. What had been forced is
 * known from three sources: every intact header after the last valid frame, the watermark file, and any content of a
 * later segment, because a segment is forced before the next is used. If one of them refers to more than is present,
 * the log is damaged. Otherwise the bytes after the last valid frame are a torn tail.
 *
 * <ol>
 *   <li>{@code identity}, {@code vault} and {@code base} must be readable, and every segment from the generation in
 *       {@code base} on must exist with a valid header and the right length; older segments are ignored. Otherwise the
 *       directory is damaged. It is foreign if it belongs to another member.
 *   <li>The server scans the frames, starting after the entry in {@code base}. A frame is valid if its header belongs
 *       to this member, generation and offset; it continues index, term, chain and truncation count; its records
 *       continue the chain up to the value in its header; and the term at its watermark matches the log. The scan moves
 *       to the next segment with frames if nothing was written after the current tail, or if that segment's first frame
 *       continues the log.
 *   <li>The log ends where the scan ends. It is damaged, and nothing is changed, if there is evidence of entries that
 *       neither log nor snapshot contains. Evidence is anything in a later segment, or a watermark with a higher
 *       truncation count, or with the same count and a later index or another term. Watermarks are read from the
 *       {@code watermark} file and from valid headers at any later multiple of 8. The log is also damaged if
 *       {@code base} lies after the snapshot, or if the log has the snapshot's last entry with another chain CRC.
 *   <li>The tail is clean if only zeros follow it, or its tail mark followed only by zeros (new segment) or by no
 *       header of this generation (recycled segment). Otherwise it is torn.
 * </ol>
 *
 * <p>Source: Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage, FAST 2018.
 */
final class LogScan {
    private final StorageDirectory directory;
    private final LogPosition snapshot;
    private final WriteStrategy strategy;
    private final boolean isWritten;
    private final List<StorageFile> opened = new ArrayList<>();
    private final List<String> obsoleteNames = new ArrayList<>();
    private final SegmentTable table = new SegmentTable();
    private @Nullable IdentityFile identityFile;
    private @Nullable HardStateFile hardState;
    private @Nullable BaseFile base;
    private @Nullable WatermarkFile watermark;
    private boolean hasWatermark;
    private @Nullable FrameScan scan;

    /**
     * @param snapshot last entry of the newest valid snapshot
     * @param strategy how segments will be written, if they are opened
     */
    LogScan(StorageDirectory directory, LogPosition snapshot, WriteStrategy strategy) {
        this(directory, snapshot, strategy, false);
    }

    private LogScan(StorageDirectory directory, LogPosition snapshot, WriteStrategy strategy, boolean isWritten) {
        this.isWritten = isWritten;
        this.directory = directory;
        this.snapshot = snapshot;
        this.strategy = strategy;
    }

    /**
     * Creates a scan of files that a running server writes meanwhile. Entries forced after the watermark was read may
     * be missing. The server may reuse its old segments at any time, so callers must check every record again after
     * copying it.
     */
    static LogScan ofRunning(StorageDirectory directory, LogPosition snapshot) {
        return new LogScan(directory, snapshot, WriteStrategy.POSITIONAL, true);
    }

    /** The parts of a usable directory, except the watermark. */
    record Parts(
            IdentityFile identityFile, HardStateFile hardState, BaseFile base, SegmentTable table, FrameScan scan) {}

    /**
     * Reads everything.
     *
     * @param expected the expected owner of the directory; null for any
     * @return why the directory cannot be used, Damaged or Foreign; null if it can
     */
    @Nullable
    RecoveryVerdict read(List<String> names, @Nullable LogIdentity expected) throws OperatingFault {
        StorageFile file = names.contains(IdentityFile.FILE_NAME) ? open(IdentityFile.FILE_NAME) : null;
        IdentityFile foundIdentity = file == null ? null : IdentityFile.read(file);
        identityFile = foundIdentity;
        if (foundIdentity == null) {
            boolean isOther = file != null && IdentityFile.isOfAnotherVersion(file);
            return damaged(IdentityFile.FILE_NAME, isOther ? Reason.OTHER_FORMAT : Reason.DAMAGED_IDENTITY);
        }
        LogIdentity identity = foundIdentity.identity();
        if (expected != null && !expected.equals(identity)) {
            return new RecoveryVerdict.Foreign(identity);
        }
        hasWatermark = names.contains(WatermarkFile.FILE_NAME);
        if (hasWatermark) {
            watermark = WatermarkFile.open(open(WatermarkFile.FILE_NAME), identity);
        }
        if (names.contains(HardStateFile.FILE_NAME)) {
            hardState = HardStateFile.read(open(HardStateFile.FILE_NAME), identity);
        }
        RecoveryVerdict refusal = readLog(names, identity);
        return hardState == null ? damaged(HardStateFile.FILE_NAME, Reason.DAMAGED_VAULT) : refusal;
    }

    /**
     * Reads the base file and the segments. Also called if term and vote are lost, because the entries still contain
     * the membership.
     */
    private @Nullable RecoveryVerdict readLog(List<String> names, LogIdentity identity) throws OperatingFault {
        BaseFile foundBase =
                names.contains(BaseFile.FILE_NAME) ? BaseFile.read(open(BaseFile.FILE_NAME), identity) : null;
        base = foundBase;
        if (foundBase == null) {
            return damaged(BaseFile.FILE_NAME, Reason.DAMAGED_BASE);
        }
        RecoveryVerdict refusal = openSegments(names, identity, foundBase);
        if (refusal != null) {
            return refusal;
        }
        FrameScan newScan = new FrameScan(table, identity, snapshot.index());
        scan = newScan;
        return judge(newScan);
    }

    /** The parts of a usable directory. */
    Parts parts() {
        if (identityFile == null || hardState == null || base == null || scan == null) {
            throw Invariant.broken("the parts of a refused directory were requested: files", opened.size());
        }
        return new Parts(identityFile, hardState, base, table, scan);
    }

    /** Term, vote and quarantine, as far as the directory was read; perhaps only one copy is on disk. */
    @Nullable
    HardStateFile hardState() {
        return hardState;
    }

    /** The watermark file; null if there is none of the expected length. */
    @Nullable
    WatermarkFile watermark() {
        return watermark;
    }

    /**
     * Files with one damaged and one valid copy, and an unreadable watermark file, as far as the directory was read.
     */
    List<DamagedCopy> damagedCopies() {
        List<DamagedCopy> copies = new ArrayList<>();
        if (identityFile != null) {
            note(IdentityFile.FILE_NAME, identityFile.damagedOffset(), copies);
        }
        if (hardState != null) {
            note(HardStateFile.FILE_NAME, hardState.damagedOffset(), copies);
        }
        if (base != null) {
            note(BaseFile.FILE_NAME, base.damagedOffset(), copies);
        }
        if (hasWatermark && (watermark == null || !watermark.wasReadable())) {
            copies.add(new DamagedCopy(WatermarkFile.FILE_NAME, 0, true));
        }
        return copies;
    }

    private static void note(String fileName, int damagedOffset, List<DamagedCopy> copies) {
        if (damagedOffset >= 0) {
            copies.add(new DamagedCopy(fileName, damagedOffset, false));
        }
    }

    /** The segments with their valid entries; empty if the log was not read. */
    SegmentTable table() {
        return table;
    }

    /** Highest watermark in the valid frames; 0 if the log was not read. */
    long knownForcedIndex() {
        return scan == null ? 0 : scan.knownForcedIndex();
    }

    /**
     * True if the log must be replaced by an empty one after the snapshot, because it ends before it or contradicts it.
     */
    boolean isBehindSnapshot() {
        long index = snapshot.index();
        return index > table.lastIndex() || table.termAt(index) != snapshot.term();
    }

    /** Names of segments that the log does not need. */
    List<String> obsoleteNames() {
        return obsoleteNames;
    }

    /** Index of the next entry after the valid ones, and its position. */
    FilePosition tailPlace() {
        LogSegment tail = table.active();
        return new FilePosition(tail.name(), tail.tailOffset(), table.lastIndex() + 1);
    }

    /** Closes every file. */
    void close() {
        opened.forEach(StorageFile::close);
    }

    private @Nullable RecoveryVerdict openSegments(List<String> names, LogIdentity identity, BaseFile foundBase)
            throws OperatingFault {
        long generation = foundBase.firstGeneration();
        for (String name : names) {
            if (!SegmentLayout.isName(name)) {
                continue;
            }
            if (SegmentLayout.generationOf(name) < foundBase.firstGeneration()) {
                obsoleteNames.add(name);
                continue;
            }
            if (!name.equals(SegmentLayout.nameOf(generation))) {
                break;
            }
            LogSegment segment = new LogSegment(open(name, strategy), generation);
            if (!SegmentLayout.matches(segment.bytes(), identity, generation)) {
                return damaged(name, Reason.DAMAGED_SEGMENT_HEADER);
            }
            if (generation == foundBase.firstGeneration()) {
                table.beginWith(segment, foundBase.position(), foundBase.truncationCount());
            } else {
                table.addSegment(segment);
            }
            generation++;
        }
        boolean isLast = generation > foundBase.firstGeneration() && !isAnyFrom(names, generation);
        return isLast ? null : damaged(SegmentLayout.nameOf(generation), Reason.MISSING_SEGMENT);
    }

    private static boolean isAnyFrom(List<String> names, long generation) {
        return names.stream()
                .anyMatch(name -> SegmentLayout.isName(name) && SegmentLayout.generationOf(name) >= generation);
    }

    private @Nullable RecoveryVerdict judge(FrameScan newScan) {
        boolean isWhole = walk(newScan);
        if (!isWhole || isWatermarkBeyond(newScan) || isMoreKnownForced(newScan)) {
            return new Damaged(tailPlace(), Reason.DAMAGED_ENTRIES);
        }
        if (table.base().index() > snapshot.index()) {
            return damaged(BaseFile.FILE_NAME, Reason.MISSING_SNAPSHOT);
        }
        boolean isSameTerm = !isBehindSnapshot();
        return isSameTerm && table.chainCrcAt(snapshot.index()) != snapshot.chainCrc()
                ? new Damaged(tailPlace(), Reason.OTHER_PAST)
                : null;
    }

    private boolean isWatermarkBeyond(FrameScan newScan) {
        return watermark != null
                && watermark.wasReadable()
                && newScan.isBeyond(watermark.truncationCount(), watermark.index(), watermark.term());
    }

    /**
     * A running server continues to write after the frames that were read, so only the watermark file shows which must
     * be present.
     */
    private boolean isMoreKnownForced(FrameScan newScan) {
        return isWritten ? !isWatermarkReadable() : newScan.isMoreKnownForced();
    }

    private boolean isWatermarkReadable() {
        return watermark != null && watermark.wasReadable();
    }

    /**
     * Fills the table, segment by segment. False if a segment has an invalid frame although a later segment was used.
     */
    private boolean walk(FrameScan newScan) {
        LogSegment[] segments = table.segments();
        int lastOrdinal = segments.length - 1;
        while (lastOrdinal > 0 && !newScan.isBegun(segments[lastOrdinal])) {
            lastOrdinal--;
        }
        newScan.scanActive();
        for (int ordinal = 1; ordinal <= lastOrdinal; ordinal++) {
            boolean isEnded = newScan.endBehindTail() == table.active().tailOffset();
            if (!isEnded && !newScan.isContinuedIn(segments[ordinal])) {
                return false;
            }
            table.roll();
            newScan.scanActive();
        }
        return true;
    }

    private static Damaged damaged(String fileName, Reason reason) {
        return new Damaged(FilePosition.file(fileName), reason);
    }

    private StorageFile open(String name) throws OperatingFault {
        return open(name, WriteStrategy.POSITIONAL);
    }

    private StorageFile open(String name, WriteStrategy fileStrategy) throws OperatingFault {
        StorageFile file = directory.open(name, fileStrategy);
        opened.add(file);
        return file;
    }
}
