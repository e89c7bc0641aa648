package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.raft.core.LogTerms;
import dev.steppe.raft.log.EntryChain;
import dev.steppe.raft.log.EntryCursor;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Validates runs of entries received from or sent to other members before anything relies on them: they must be whole
 * records of the given term and continue the checksum chain. So rot on a leader's disk stops that leader instead of
 * every follower, and bytes corrupted by a peer are dropped like a lost frame. Owned by the consensus agent; allocates
 * nothing once it has seen its buffer.
 */
final class EntryValidator {
    private final EntryChain chain;
    private final EntryCursor cursor;
    private final int runMaxBytes;
    private @Nullable ByteBuffer seen;
    private ByteBuffer view = ByteBuffer.allocate(0);
    private int checkedCrc;
    private int foundCrc;
    private int membershipCount;
    private long baseIndex;
    private int baseCrc = EntryChain.ORIGIN;
    private long handedIndex = -1;
    private int handedCrc;

    /** Creates a validator for runs of up to {@code runMaxBytes} that continue the log read by {@code cursor}. */
    EntryValidator(long clusterId, EntryCursor cursor, int runMaxBytes) {
        chain = new EntryChain(clusterId);
        this.cursor = cursor;
        this.runMaxBytes = runMaxBytes;
    }

    /**
     * Whether the run that arrived at {@code offset} may be passed to the core, whose log has {@code terms} and is
     * readable up to {@code readableIndex}. Also false while the entry before the run is not written yet: the leader
     * repeats the run.
     */
    boolean isAcceptable(AppendRequest request, DirectBuffer buffer, int offset, LogTerms terms, long readableIndex) {
        if (request.entryBytes() > runMaxBytes) {
            return false;
        }
        inspect(buffer);
        if (!isWhole(request, offset)) {
            return false;
        }
        long prevIndex = request.prevIndex();
        boolean isRefused = prevIndex > terms.lastIndex()
                || (prevIndex >= terms.baseIndex() && terms.termAt(prevIndex) != request.prevTerm());
        if (isRefused) {
            return true;
        }
        if (prevIndex < baseIndex) {
            return isChainedFromBase(request, offset);
        }
        if (prevIndex == handedIndex) {
            return isChained(request, offset, handedCrc);
        }
        return prevIndex <= readableIndex && findsCrc(prevIndex, readableIndex) && isChained(request, offset, foundCrc);
    }

    /** The log begins after {@code index}, whose entry had that chain checksum. */
    void base(long index, int chainCrc) {
        baseIndex = index;
        baseCrc = chainCrc;
    }

    /** Number of membership entries in the run validated last. */
    int membershipCount() {
        return membershipCount;
    }

    /** The run validated last was passed to the log: the next run may follow before it is written. */
    void handed(long lastIndex) {
        handedIndex = lastIndex;
        handedCrc = checkedCrc;
    }

    /**
     * Finds the checksum that a run must continue, before the run is copied; false if the entry before it is no longer
     * in the log, which the core may not know yet.
     */
    boolean begins(AppendRequest request, long readableIndex) {
        return findsCrc(request.prevIndex(), readableIndex);
    }

    /**
     * Whether a run, accepted by {@link #begins} and copied to {@code offset}, still has the content that was written
     * to the log.
     */
    boolean isValid(AppendRequest request, DirectBuffer buffer, int offset) {
        inspect(buffer);
        return isWhole(request, offset) && isChained(request, offset, foundCrc);
    }

    @SuppressWarnings("ReferenceEquality") // Compares the memory, not the bytes in it.
    private void inspect(DirectBuffer buffer) {
        ByteBuffer bytes = buffer.byteBuffer();
        if (bytes == null || buffer.wrapAdjustment() != 0) {
            throw Invariant.broken(
                    "a frame must be in a buffer that wraps a whole ByteBuffer: wrap adjustment",
                    buffer.wrapAdjustment());
        }
        if (bytes != seen) {
            seen = bytes;
            view = bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN);
            view.clear();
        }
    }

    /** Finds the chain checksum of an entry; false if the entry is no longer in the log. */
    private boolean findsCrc(long index, long readableIndex) {
        if (index == baseIndex) {
            foundCrc = baseCrc;
            return true;
        }
        if (index < baseIndex || !cursor.moveTo(index, readableIndex)) {
            return false;
        }
        foundCrc = cursor.chainCrc();
        return true;
    }

    /** Whether the run consists of exactly as many whole records of that term as the message states. */
    private boolean isWhole(AppendRequest request, int startOffset) {
        int offset = startOffset;
        int endOffset = startOffset + request.entryBytes();
        membershipCount = 0;
        for (int i = 0; i < request.entryCount(); i++) {
            int recordBytes = RecordLayout.recordBytesWithin(view, offset, endOffset);
            if (recordBytes < 0 || RecordLayout.term(view, offset) != request.entryTerm()) {
                return false;
            }
            if (RecordLayout.kind(view, offset) == NodeMailboxes.KIND_MEMBERSHIP) {
                membershipCount++;
            }
            offset += recordBytes;
        }
        return offset == endOffset;
    }

    /**
     * Entries up to the base are in the snapshot; the entry at the base must have the base's checksum, and the rest
     * must continue it.
     */
    private boolean isChainedFromBase(AppendRequest request, int startOffset) {
        if (request.lastIndex() <= baseIndex) {
            return true;
        }
        int offset = startOffset;
        int recordCrc = baseCrc;
        for (long index = request.prevIndex() + 1; index <= request.lastIndex(); index++) {
            int writtenCrc = RecordLayout.chainCrc(view, offset);
            boolean isRight = index < baseIndex
                    || writtenCrc == (index == baseIndex ? baseCrc : chain.crcOf(recordCrc, index, view, offset));
            if (!isRight) {
                return false;
            }
            recordCrc = index < baseIndex ? recordCrc : writtenCrc;
            offset += RecordLayout.recordBytes(RecordLayout.payloadBytes(view, offset));
        }
        checkedCrc = recordCrc;
        return true;
    }

    private boolean isChained(AppendRequest request, int startOffset, int prevCrc) {
        int offset = startOffset;
        checkedCrc = prevCrc;
        for (int i = 1; i <= request.entryCount(); i++) {
            int recordCrc = RecordLayout.chainCrc(view, offset);
            if (recordCrc != chain.crcOf(checkedCrc, request.prevIndex() + i, view, offset)) {
                return false;
            }
            checkedCrc = recordCrc;
            offset += RecordLayout.recordBytes(RecordLayout.payloadBytes(view, offset));
        }
        return true;
    }
}
