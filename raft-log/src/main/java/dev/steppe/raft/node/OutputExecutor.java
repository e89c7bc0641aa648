package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.MembershipCodec;
import dev.steppe.raft.quorum.Membership;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Executes the output of one step of the core in order: hard state, log, messages, apply, answers. Owned by the
 * consensus agent.
 */
final class OutputExecutor {
    private final NodeMailboxes mailboxes;
    private final MessageOutbox messageOutbox;
    private final MessageWriter toLog;
    private final MessageWriter toApply;
    private final RoleChanges roles;
    private final MembershipCodec memberships = new MembershipCodec();
    private final UnsafeBuffer membershipBytes = new UnsafeBuffer(new byte[MembershipCodec.BYTES_MAX]);
    private boolean leads;
    private long noOpIndex;
    private long sentApplyIndex;

    OutputExecutor(NodeMailboxes mailboxes, MessageOutbox outbox) {
        this.mailboxes = mailboxes;
        this.messageOutbox = outbox;
        toLog = new MessageWriter(mailboxes.log);
        toApply = new MessageWriter(mailboxes.apply);
        roles = new RoleChanges(toApply);
    }

    /**
     * Whether the log's mailbox is sure to accept a message of {@code length} bytes and still has capacity for every
     * control message, which consists of numbers only.
     */
    boolean hasSpaceInLog(int length) {
        return hasSpaceInPresentLog(length) || (mailboxes.log.grow() && hasSpaceInPresentLog(length));
    }

    private boolean hasSpaceInPresentLog(int length) {
        int defaultMaxBytes = mailboxes.log.presentMaxBytes();
        if (length > defaultMaxBytes) {
            // The message comes from a member with higher limits; it is accepted if the mailbox has its full size.
            return defaultMaxBytes == mailboxes.log.messageMaxBytes()
                    && mailboxes.log.waitingBytes() < 2L * defaultMaxBytes
                    && mailboxes.log.hasSpaceForLong(length);
        }
        return mailboxes.log.waitingBytes() + 2L * length < 4L * defaultMaxBytes;
    }

    /** Passes a command to the log, where it gets the next index; only after {@link #hasSpaceInLog}. */
    void passCommand(int kind, DirectBuffer buffer, int offset, int length) {
        int type = switch (kind) {
            case NodeMailboxes.KIND_COMMAND -> NodeMailboxes.COMMAND;
            case NodeMailboxes.KIND_SESSION_OPEN -> NodeMailboxes.SESSION_OPEN;
            case NodeMailboxes.KIND_SESSION_CLOSE -> NodeMailboxes.SESSION_CLOSE;
            case NodeMailboxes.KIND_SESSION_COMMAND -> NodeMailboxes.SESSION_COMMAND;
            default -> throw Invariant.broken("entries of this kind cannot be proposed", kind);
        };
        if (!mailboxes.log.offer(type, buffer, offset, length)) {
            throw Invariant.broken(
                    "the log's mailbox is full: length, waiting bytes", length, mailboxes.log.waitingBytes());
        }
    }

    /** Tells the apply agent which proposal waits for the entry at {@code index}. */
    void expect(int slotId, long index, long term) {
        toApply.send(NodeMailboxes.EXPECT, slotId, index, term);
    }

    /** Executes {@code output}; the records of an arrived run begin at {@code recordsOffset} of {@code records}. */
    void perform(RaftOutput output, RaftCore core, DirectBuffer records, int recordsOffset, int recordsBytes) {
        if (output.hardSequence() != 0) {
            mailboxes.hardState.publish(new NodeMailboxes.HardState(
                    output.hardSequence(),
                    output.hardTerm(),
                    output.hardVotedFor(),
                    output.hardQuarantine(),
                    output.hardIncarnation()));
            mailboxes.logSignal.raise();
        }
        if (output.truncateFromIndex() != 0) {
            toLog.send(NodeMailboxes.TRUNCATE, output.truncateFromIndex(), 0, 0);
            messageOutbox.readable(Math.min(messageOutbox.readableIndex(), output.truncateFromIndex() - 1));
        }
        switch (output.appendSource()) {
            case ARRIVED -> passRecords(output.skipCount(), records, recordsOffset, recordsBytes);
            case NO_OP -> {
                noOpIndex = output.appendFirstIndex();
                toLog.send(NodeMailboxes.NO_OP, output.appendTerm(), 0, 0);
            }
            case MEMBERSHIP -> passMembership(output.appendMembership());
            case NONE, PROPOSED -> {}
        }
        if (output.installIndex() != 0) {
            request(new SnapshotRequest.Restore(output.installIndex()));
        }
        for (int i = 0; i < output.messageCount(); i++) {
            messageOutbox.put(output.message(i), core);
        }
        notifyApply(core);
        if (output.roleChanged()) {
            reportRole(core, output.truncateFromIndex());
        }
        for (int i = 0; i < output.readCount(); i++) {
            toApply.send(NodeMailboxes.READ, output.readId(i), output.readIndex(i), 0);
        }
    }

    /** Lets the apply agent proceed as far as entries are committed and readable here. */
    void notifyApply(RaftCore core) {
        if (!roles.hasSentAll()) {
            return;
        }
        long applicable = Math.min(core.commitIndex(), messageOutbox.readableIndex());
        boolean hasSpace = mailboxes.apply.waitingBytes() < mailboxes.apply.messageMaxBytes();
        if (applicable > sentApplyIndex && hasSpace) {
            toApply.send(NodeMailboxes.APPLY, applicable, 0, 0);
            sentApplyIndex = applicable;
        }
    }

    /** The state was restored up to {@code index}, and the log continues after it. */
    void restored(long index) {
        sentApplyIndex = Math.max(sentApplyIndex, index);
    }

    /**
     * Keeps the files of the snapshots that end at {@code indexes}, which are being sent; false if the request does not
     * fit into the mailbox now.
     */
    boolean keepSnapshots(List<Long> indexes) {
        // Half of the mailbox is reserved for the request to restore the state, which must not be lost.
        return mailboxes.snapshotRequests.waitingCount() < mailboxes.snapshotRequests.capacityCount() / 2
                && mailboxes.snapshotRequests.offer(new SnapshotRequest.Keep(indexes));
    }

    /**
     * Lets the log delete whole segments up to {@code index}; false if the message does not fit into the mailbox now.
     */
    boolean dropPrefix(long index) {
        return toLog.offer(NodeMailboxes.DROP_PREFIX, index, 0, 0, 0);
    }

    /** As {@link #dropPrefix}, ahead of everything queued for the log, because the disk needs the space. */
    void dropPrefixAtOnce(long index) {
        mailboxes.urgentPrefixIndex.set(index);
        mailboxes.logSignal.raise();
    }

    /** Restarts the log after {@code position}. */
    void reset(LogPosition position) {
        if (!toLog.offer(
                NodeMailboxes.RESET, position.index(), position.term(), position.chainCrc(), position.logTimeMs())) {
            throw Invariant.broken("the log's mailbox is full: waiting bytes", mailboxes.log.waitingBytes());
        }
    }

    private void passMembership(Membership membership) {
        int length = memberships.encode(membership, membershipBytes, 0);
        if (!mailboxes.log.offer(NodeMailboxes.MEMBERSHIP, membershipBytes, 0, length)) {
            throw Invariant.broken(
                    "the log's mailbox is full: length, waiting bytes", length, mailboxes.log.waitingBytes());
        }
    }

    private void request(SnapshotRequest request) {
        if (!mailboxes.snapshotRequests.offer(request)) {
            throw Invariant.broken(
                    "too many requests for snapshots: waiting", mailboxes.snapshotRequests.waitingCount());
        }
    }

    /** This member has stopped for good: its waiting requests are completed. */
    void stop(RaftCore core) {
        messageOutbox.silence();
        roles.abandonBehind(core.commitIndex());
        roles.follows(core.term(), -1);
    }

    /** Sends the apply agent the role changes that did not fit into its mailbox before; true if all were sent. */
    boolean hasSentRoles() {
        return roles.hasSentAll();
    }

    private void reportRole(RaftCore core, long truncateFromIndex) {
        boolean leadsNow = core.role() == Role.LEADER;
        if (leads && !leadsNow) {
            // A single message of a new leader may end a leadership, replace its entries and commit the replacements.
            long ownIndex = truncateFromIndex == 0 ? Long.MAX_VALUE : truncateFromIndex - 1;
            roles.abandonBehind(Math.min(core.commitIndex(), ownIndex));
        }
        leads = leadsNow;
        if (leadsNow) {
            roles.leads(core.term(), core.leaderId(), noOpIndex);
        } else {
            roles.follows(core.term(), core.leaderId());
        }
    }

    private void passRecords(int skipCount, DirectBuffer records, int recordsOffset, int recordsBytes) {
        int offset = recordsOffset;
        for (int i = 0; i < skipCount; i++) {
            offset += recordBytesAt(records, offset);
        }
        int length = recordsOffset + recordsBytes - offset;
        if (!mailboxes.log.offer(NodeMailboxes.RECORDS, records, offset, length)) {
            throw Invariant.broken(
                    "the log's mailbox is full: length, waiting bytes", length, mailboxes.log.waitingBytes());
        }
    }

    private static int recordBytesAt(DirectBuffer records, int offset) {
        int payloadBytes = records.getInt(offset, ByteOrder.LITTLE_ENDIAN) & RecordLayout.PAYLOAD_MAX_BYTES;
        return RecordLayout.recordBytes(payloadBytes);
    }
}
