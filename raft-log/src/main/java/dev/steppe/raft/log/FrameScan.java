package dev.steppe.raft.log;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads the frames of segments and adds the valid ones to the table; never writes. Used once, by recovery or
 * inspection.
 *
 * <p>A frame is valid if its header belongs to this position, it continues the entry before, and each of its entries
 * continues the chain up to the checksum in the header. After the last frame comes the tail mark; after that, zeros in
 * a new segment, or in a recycled one remains of an older generation. Those remains have no header of this generation,
 * so any such header there was written after the tail.
 */
final class FrameScan {
    private static final int STARTS_EXPECTED_COUNT = 1024;
    private static final byte[] ZEROS = new byte[4 << 10];

    private final SegmentTable table;
    private final FrameHeader header;
    private final EntryChain chain;
    private final TailMark mark;
    private final long coveredIndex;
    /** The records of the last checked batch, and the term of its last entry. */
    private final RecordStarts starts = new RecordStarts(STARTS_EXPECTED_COUNT);

    private long checkedTerm;
    private long knownForcedIndex;
    private boolean isTruncationLast;

    /** A scan into {@code table}; entries up to {@code coveredIndex} are in a snapshot and may be missing. */
    FrameScan(SegmentTable table, LogIdentity identity, long coveredIndex) {
        this.table = table;
        this.coveredIndex = coveredIndex;
        header = new FrameHeader(identity);
        chain = new EntryChain(identity.clusterId());
        mark = new TailMark(identity);
    }

    /** Adds all valid frames of the active segment; its tail is then after the last of them. */
    void scanActive() {
        LogSegment segment = table.active();
        isTruncationLast = false;
        while (isValid(segment, segment.tailOffset())) {
            int offset = segment.tailOffset();
            knownForcedIndex = header.watermarkIndex();
            isTruncationLast = header.kind() == FrameHeader.TRUNCATION;
            if (isTruncationLast) {
                table.addTruncation(offset, header.firstIndex());
            } else {
                table.addBatch(offset, header.lengthBytes(), starts, checkedTerm, header.chainCrcAfter());
            }
        }
    }

    /**
     * True if the last frame of the last scanned segment is a truncation mark, so that no later frame proves that it
     * was forced.
     */
    boolean isTruncationLast() {
        return isTruncationLast;
    }

    /** The watermark of the last valid frame: an index known to be forced; 0 if none. */
    long knownForcedIndex() {
        return knownForcedIndex;
    }

    /** True if the first frame of {@code segment} continues the table's last entry. */
    boolean isContinuedIn(LogSegment segment) {
        return isValid(segment, SegmentLayout.FRAMES_OFFSET);
    }

    /** False if {@code segment} was prepared but never written. */
    boolean isBegun(LogSegment segment) {
        return endBehind(segment, TailMark.NOT_BEGUN) > SegmentLayout.FRAMES_OFFSET;
    }

    /** End of the data written after the tail of the active segment; the tail if there is none. */
    int endBehindTail() {
        LogSegment segment = table.active();
        boolean isBegun = segment.tailOffset() > SegmentLayout.FRAMES_OFFSET;
        return endBehind(segment, isBegun ? table.lastIndex() + 1 : TailMark.NOT_BEGUN);
    }

    /** True if the active segment has its tail mark, or no space for one. */
    boolean isTailMarked() {
        LogSegment segment = table.active();
        boolean isBegun = segment.tailOffset() > SegmentLayout.FRAMES_OFFSET;
        return !segment.hasSpace(FrameHeader.BYTES) || isMarked(segment, isBegun ? table.lastIndex() + 1 : 0);
    }

    private boolean isMarked(LogSegment segment, long nextIndex) {
        return mark.isAt(segment.bytes(), segment.tailOffset(), segment.generation(), nextIndex);
    }

    private int endBehind(LogSegment segment, long nextIndex) {
        int tailOffset = segment.tailOffset();
        if (!segment.hasSpace(FrameHeader.BYTES)) {
            return tailOffset;
        }
        if (!isMarked(segment, nextIndex)) {
            return endOfContent(segment, tailOffset);
        }
        int behindMark = tailOffset + TailMark.BYTES;
        int endOffset = SegmentLayout.previousGeneration(segment.bytes()) == 0
                ? endOfContent(segment, behindMark)
                : endOfFrames(segment, behindMark);
        return endOffset == behindMark ? tailOffset : endOffset;
    }

    /** End of the last non-zero byte at or after {@code offset}, rounded up to 8; {@code offset} if there is none. */
    private static int endOfContent(LogSegment segment, int offset) {
        ByteBuffer bytes = segment.bytes();
        int endOffset = segment.lengthBytes();
        // Most of a new segment is empty. Pages are copied, since a bad sector under a comparison would end the JVM.
        byte[] page = new byte[ZEROS.length];
        for (; endOffset - offset >= page.length; endOffset -= page.length) {
            bytes.get(endOffset - page.length, page);
            if (!Arrays.equals(page, ZEROS)) {
                break;
            }
        }
        while (endOffset > offset && bytes.getLong(endOffset - Long.BYTES) == 0) {
            endOffset -= Long.BYTES;
        }
        return endOffset;
    }

    /** End of the last frame of this generation whose header is at or after {@code offset}. */
    private int endOfFrames(LogSegment segment, int offset) {
        int endOffset = offset;
        int lastOffset = segment.lengthBytes() - FrameHeader.BYTES;
        for (int at = offset; at <= lastOffset; at += FrameHeader.ALIGNMENT_BYTES) {
            if (header.read(segment.bytes(), at, segment.generation())) {
                endOffset = Math.max(endOffset, at + header.lengthBytes());
            }
        }
        return endOffset;
    }

    /**
     * True if a header after the tail of the active segment proves that an entry or truncation mark was forced which
     * the table lacks. Headers with a lower number of truncation marks are remains and prove nothing.
     */
    boolean isMoreKnownForced() {
        LogSegment segment = table.active();
        int endOffset = endOfContent(segment, segment.tailOffset());
        for (int at = segment.tailOffset(); at < endOffset; at += FrameHeader.ALIGNMENT_BYTES) {
            if (header.read(segment.bytes(), at, segment.generation())
                    && isBeyond(header.truncationCount(), header.watermarkIndex(), header.watermarkTerm())) {
                return true;
            }
        }
        return false;
    }

    /** True if a watermark refers to an entry or truncation mark that neither the table nor the snapshot has. */
    boolean isBeyond(long truncationCount, long index, long term) {
        if (truncationCount != table.truncationCount()) {
            return truncationCount > table.truncationCount();
        }
        if (index < table.base().index()) {
            return index < 0;
        }
        return index > table.lastIndex() ? index > coveredIndex : table.termAt(index) != term;
    }

    private boolean isValid(LogSegment segment, int offset) {
        if (!header.read(segment.bytes(), offset, segment.generation())) {
            return false;
        }
        return header.kind() == FrameHeader.TRUNCATION ? isNextTruncation() : isNextBatch(segment.bytes(), offset);
    }

    private boolean isNextTruncation() {
        long indexBefore = header.firstIndex() - 1;
        return header.lengthBytes() == FrameHeader.BYTES
                && header.entryCount() == 0
                && header.truncationCount() == table.truncationCount() + 1
                && indexBefore >= table.base().index()
                && indexBefore < table.lastIndex()
                && header.watermarkIndex() == indexBefore
                && header.watermarkTerm() == table.termAt(indexBefore)
                && header.chainCrcBefore() == table.chainCrcAt(indexBefore)
                && header.chainCrcAfter() == header.chainCrcBefore();
    }

    private boolean isNextBatch(ByteBuffer bytes, int offset) {
        return header.entryCount() > 0
                && header.truncationCount() == table.truncationCount()
                && header.firstIndex() == table.lastIndex() + 1
                && header.chainCrcBefore() == table.lastChainCrc()
                && header.watermarkIndex() <= table.lastIndex()
                && !isBeyond(header.truncationCount(), header.watermarkIndex(), header.watermarkTerm())
                && isChained(bytes, offset + FrameHeader.BYTES, offset + header.lengthBytes());
    }

    private boolean isChained(ByteBuffer bytes, int startOffset, int endOffset) {
        int previousCrc = table.lastChainCrc();
        long previousTerm = Math.max(table.lastTerm(), 1);
        int offset = startOffset;
        starts.keep(0);
        for (int i = 0; i < header.entryCount(); i++) {
            int recordBytes = RecordLayout.recordBytesWithin(bytes, offset, endOffset);
            if (recordBytes < 0
                    || RecordLayout.term(bytes, offset) < previousTerm
                    || RecordLayout.chainCrc(bytes, offset)
                            != chain.crcOf(previousCrc, header.firstIndex() + i, bytes, offset)) {
                return false;
            }
            previousCrc = RecordLayout.chainCrc(bytes, offset);
            previousTerm = RecordLayout.term(bytes, offset);
            starts.add(FrameHeader.BYTES + offset - startOffset);
            offset += recordBytes;
        }
        checkedTerm = previousTerm;
        return offset == endOffset && previousCrc == header.chainCrcAfter();
    }
}
