package dev.steppe.raft.recovery;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.AppendVerdict;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.RaftLog;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.node.NodeMailboxes;
import dev.steppe.raft.storage.PrepareVerdict;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends the entries of one log to another, with the same indexes, terms, times and payloads. For a new group,
 * memberships of the old group are replaced by empty entries, because its servers do not belong to the new one. Owned
 * by one thread.
 */
final class EntryCopy implements LogInspection.EntryVisitor {
    private static final int BATCH_BYTES = 64 << 10;

    private final RaftLog log;
    private final boolean keepsMemberships;
    private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
    private long term;
    private long logTimeMs;
    private boolean isFull;

    /** Appends to {@code log}, whose end the first entry must continue. */
    EntryCopy(RaftLog log, boolean keepsMemberships) {
        this.log = log;
        this.keepsMemberships = keepsMemberships;
        logTimeMs = log.base().logTimeMs();
    }

    /** True if the disk was full; nothing more was appended from then on. */
    boolean isFull() {
        return isFull;
    }

    @Override
    public void entry(long index, ByteBuffer segment, int recordOffset) throws OperatingFault {
        int kind = RecordLayout.kind(segment, recordOffset);
        boolean isDropped = kind == NodeMailboxes.KIND_MEMBERSHIP && !keepsMemberships;
        int payloadBytes = isDropped ? 0 : RecordLayout.payloadBytes(segment, recordOffset);
        payload.wrap(segment, recordOffset + RecordLayout.HEADER_BYTES, payloadBytes);
        begin(RecordLayout.term(segment, recordOffset), RecordLayout.logTimeMs(segment, recordOffset));
        append(isDropped ? NodeMailboxes.KIND_NO_OP : kind, payload, payloadBytes);
        if (!isFull && log.batchLastIndex() != index) {
            throw Invariant.broken("an entry would get another index: old, new", index, log.batchLastIndex());
        }
    }

    /** Appends the first membership of the new group, in its first term. */
    void found(long newTerm, DirectBuffer membership) throws OperatingFault {
        begin(newTerm, logTimeMs);
        append(NodeMailboxes.KIND_MEMBERSHIP, membership, membership.capacity());
    }

    /** Forces everything. */
    void end() throws OperatingFault {
        log.writeBatch();
        log.force();
    }

    private void begin(long newTerm, long newLogTimeMs) throws OperatingFault {
        boolean isSame = newTerm == term && newLogTimeMs == logTimeMs;
        if (!isSame || log.batchBytes() >= BATCH_BYTES) {
            log.writeBatch();
            log.beginBatch(newTerm, newLogTimeMs);
            term = newTerm;
            logTimeMs = newLogTimeMs;
        }
    }

    private void append(int kind, DirectBuffer buffer, int payloadBytes) throws OperatingFault {
        AppendVerdict verdict = isFull ? AppendVerdict.APPENDED : log.appendEntry(kind, buffer, 0, payloadBytes);
        if (verdict == AppendVerdict.APPENDED) {
            return;
        }
        log.writeBatch();
        isFull = log.prepareNext() == PrepareVerdict.NO_SPACE;
        if (!isFull && log.appendEntry(kind, buffer, 0, payloadBytes) != AppendVerdict.APPENDED) {
            throw Invariant.broken("an entry does not fit into a new segment: bytes", payloadBytes);
        }
    }
}
