package dev.steppe.raft.log;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds a batch off the heap, with space for its header before it and the tail mark after it. Belongs to the owner of
 * the log; allocates only for a batch longer than all before. The batch always continues the entry after which it was
 * begun.
 *
 * <p>Entries are not stored in the mapping of the segment before the batch is complete: storing them one by one is
 * slower than writing the whole batch, and recovery would take an unfinished batch there for a torn write.
 */
final class BatchFrame {
    private static final int START_BYTES = 64 * 1024;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private final FrameHeader header;
    private final EntryChain chain;
    private final TailMark mark;
    private final int recordMaxBytes;
    private final RecordStarts starts;
    private ByteBuffer bytes;
    private int frameBytes = FrameHeader.BYTES;
    private long lastIndex;
    private long lastTerm;
    private int lastChainCrc;
    private int chainCrcBefore;

    BatchFrame(LogIdentity identity, int batchMaxBytes) {
        recordMaxBytes = batchMaxBytes;
        bytes = bufferFor(Math.min(batchMaxBytes, START_BYTES));
        buffer.wrap(bytes);
        starts = new RecordStarts(1 + batchMaxBytes / RecordLayout.HEADER_BYTES);
        header = new FrameHeader(identity);
        chain = new EntryChain(identity.clusterId());
        mark = new TailMark(identity);
    }

    private static ByteBuffer bufferFor(int recordBytes) {
        int capacityBytes = FrameHeader.BYTES + recordBytes + TailMark.BYTES;
        return BufferUtil.allocateDirectAligned(capacityBytes, 64).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Discards the content; the next entry follows the last one of {@code table}. */
    void begin(SegmentTable table) {
        bytes.clear();
        frameBytes = FrameHeader.BYTES;
        starts.keep(0);
        lastIndex = table.lastIndex();
        lastTerm = table.lastTerm();
        lastChainCrc = table.lastChainCrc();
        chainCrcBefore = lastChainCrc;
    }

    int frameBytes() {
        return frameBytes;
    }

    int entryCount() {
        return starts.count();
    }

    long lastIndex() {
        return lastIndex;
    }

    /**
     * APPENDED if {@code recordBytes} more fit, otherwise the reason. A run longer than the usual maximum needs a batch
     * of its own.
     */
    AppendVerdict space(int recordBytes) {
        if (recordBytes > LogConfig.BATCH_LIMIT_BYTES) {
            return AppendVerdict.TOO_LARGE;
        }
        if (recordBytes > recordMaxBytes && starts.count() == 0) {
            return AppendVerdict.APPENDED;
        }
        return recordBytes > FrameHeader.BYTES + recordMaxBytes - frameBytes
                ? AppendVerdict.BATCH_FULL
                : AppendVerdict.APPENDED;
    }

    /** Enlarges the buffer if necessary for {@code recordBytes} more and the tail mark. */
    private void makeSpace(int recordBytes) {
        int neededBytes = frameBytes - FrameHeader.BYTES + recordBytes;
        if (neededBytes > bytes.capacity() - FrameHeader.BYTES - TailMark.BYTES) {
            ByteBuffer larger = bufferFor(BitUtil.findNextPositivePowerOfTwo(neededBytes));
            buffer.getBytes(0, larger, 0, frameBytes);
            bytes = larger;
            buffer.wrap(bytes);
        }
    }

    /** Adds one entry, after {@link #space} has returned APPENDED. */
    void add(int lengthAndKind, long term, long logTimeMs, DirectBuffer source, int sourceOffset) {
        int payloadBytes = lengthAndKind & RecordLayout.PAYLOAD_MAX_BYTES;
        int recordBytes = RecordLayout.recordBytes(payloadBytes);
        makeSpace(recordBytes);
        buffer.putBytes(frameBytes + RecordLayout.HEADER_BYTES, source, sourceOffset, payloadBytes);
        int link = chain.linkOf(lastChainCrc, lastIndex + 1);
        RecordLayout.putHeader(bytes, frameBytes, lengthAndKind, link, term, logTimeMs);
        int chainCrc = chain.crcOfLinked(bytes, frameBytes, recordBytes);
        RecordLayout.putChainCrc(bytes, frameBytes, chainCrc);
        accept(recordBytes, term, chainCrc);
    }

    /**
     * Adds a run of whole records, all or none, after checking each against the chain. {@link #space} must have
     * returned APPENDED.
     */
    AppendVerdict addRecords(DirectBuffer source, int sourceOffset, int runBytes) {
        makeSpace(runBytes);
        int startBytes = frameBytes;
        int startCount = starts.count();
        long startTerm = lastTerm;
        int startCrc = lastChainCrc;
        int endBytes = frameBytes + runBytes;
        buffer.putBytes(frameBytes, source, sourceOffset, runBytes);
        AppendVerdict verdict = AppendVerdict.APPENDED;
        while (verdict == AppendVerdict.APPENDED && frameBytes < endBytes) {
            verdict = acceptCopied(endBytes);
        }
        if (verdict != AppendVerdict.APPENDED) {
            lastIndex -= starts.count() - startCount;
            frameBytes = startBytes;
            starts.keep(startCount);
            lastTerm = startTerm;
            lastChainCrc = startCrc;
        }
        return verdict;
    }

    private AppendVerdict acceptCopied(int endBytes) {
        int recordBytes = RecordLayout.recordBytesWithin(bytes, frameBytes, endBytes);
        if (recordBytes < 0) {
            return AppendVerdict.MALFORMED;
        }
        long term = RecordLayout.term(bytes, frameBytes);
        if (term < Math.max(lastTerm, 1)) {
            return AppendVerdict.MALFORMED;
        }
        int chainCrc = chain.crcOf(lastChainCrc, lastIndex + 1, bytes, frameBytes);
        if (chainCrc != RecordLayout.chainCrc(bytes, frameBytes)) {
            return AppendVerdict.BROKEN_CHAIN;
        }
        accept(recordBytes, term, chainCrc);
        return AppendVerdict.APPENDED;
    }

    private void accept(int recordBytes, long term, int chainCrc) {
        lastIndex++;
        lastTerm = term;
        lastChainCrc = chainCrc;
        starts.add(frameBytes);
        frameBytes += recordBytes;
    }

    /** The finished batch for the tail of {@code segment}, followed by the tail mark, from position 0 to the limit. */
    ByteBuffer seal(LogSegment segment, int truncationCount, long watermarkIndex, long watermarkTerm) {
        header.holding(FrameHeader.BATCH, lastIndex - starts.count() + 1, starts.count())
                .chaining(chainCrcBefore, lastChainCrc)
                .knowing(truncationCount, watermarkIndex, watermarkTerm);
        return sealed(segment, lastIndex + 1);
    }

    /** Adds the batch to {@code table} after it was written at {@code offset} of the active segment. */
    void enter(SegmentTable table, int offset) {
        table.addBatch(offset, frameBytes, starts, lastTerm, lastChainCrc);
    }

    /** The truncation mark number {@code truncationCount}, which removes the entries from {@code index} on. */
    ByteBuffer sealTruncation(LogSegment segment, int truncationCount, long index, SegmentTable table) {
        frameBytes = FrameHeader.BYTES;
        int chainCrc = table.chainCrcAt(index - 1);
        header.holding(FrameHeader.TRUNCATION, index, 0)
                .chaining(chainCrc, chainCrc)
                .knowing(truncationCount, index - 1, table.termAt(index - 1));
        return sealed(segment, index);
    }

    private ByteBuffer sealed(LogSegment segment, long nextIndex) {
        int offset = segment.tailOffset();
        header.seal(bytes, frameBytes, segment.generation(), offset);
        int writtenBytes = frameBytes;
        if (segment.hasSpace(frameBytes + TailMark.BYTES)) {
            mark.put(bytes, frameBytes, segment.generation(), offset + frameBytes, nextIndex);
            writtenBytes += TailMark.BYTES;
        }
        bytes.limit(writtenBytes).position(0);
        return bytes;
    }

    /** The tail mark for {@code segment}, from position 0 to the limit. */
    ByteBuffer tailMark(LogSegment segment, long nextIndex) {
        bytes.clear();
        mark.put(bytes, 0, segment.generation(), segment.tailOffset(), nextIndex);
        bytes.limit(TailMark.BYTES);
        return bytes;
    }

    /** The buffer, cleared, for recovery to use before the first batch. */
    ByteBuffer scratch() {
        bytes.clear();
        return bytes;
    }
}
