package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.core.LogTerms;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.core.RaftOutput;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.MembershipCodec;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.quorum.Membership;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The consensus agent's record of snapshots: the one being installed, those being sent, and how much of the log's
 * beginning may be deleted. Owned by the consensus agent.
 *
 * <p>When a follower has received a snapshot, the leader must still have the log after it. Otherwise the follower would
 * need the next snapshot, and so on for as long as commands arrive. So a leader keeps these entries until the follower
 * has caught up with them, as long as they take no more than the larger of
 * {@link RaftConfig.Snapshots#pinnedMaxBytes()} and {@value #SNAPSHOTS_OF_LOG} times the length of the snapshot. Beyond
 * that the follower gets the next snapshot as well.
 */
final class SnapshotTracker {
    private static final int SNAPSHOTS_OF_LOG = 2;

    private final RaftConfig.Snapshots policy;
    private final MembershipCodec memberships = new MembershipCodec();
    private @Nullable LogPosition received;
    private boolean keepsSuffix;
    private long prefixIndex;
    /** The disk is short of space: nothing before {@code prefixIndex} is kept for other members. */
    private boolean isUrgent;

    private long appliedIndex;
    private long droppedIndex;
    private List<Long> sentIndexes = List.of();
    private int restoringCount;

    SnapshotTracker(RaftConfig.Snapshots policy) {
        this.policy = policy;
    }

    /** A snapshot was received completely; the core is informed next. */
    void received(LogPosition position) {
        received = position;
    }

    /** The core has requested to install the received snapshot. */
    void installs(RaftOutput output) {
        keepsSuffix = output.installKeepsSuffix();
    }

    /** Whether the log keeps its entries after the snapshot that is being installed. */
    boolean keepsSuffix() {
        return keepsSuffix;
    }

    /** The position after which the log restarts. */
    LogPosition position(long index) {
        if (received == null || received.index() != index) {
            throw Invariant.broken("the restored snapshot is not the snapshot that was received: index", index);
        }
        return received;
    }

    /** Snapshots cover everything up to the given index. */
    void prefixMayGo(SnapshotEvent.Prefix prefix) {
        prefixIndex = prefix.index();
        isUrgent = prefix.isUrgent();
    }

    /** Entries up to {@code index} are applied here; true if more of the log may be deleted because of that. */
    boolean applied(long index) {
        appliedIndex = index;
        return isUrgent && droppedIndex < prefixIndex;
    }

    /**
     * Called after each duty cycle: keeps the files that are being sent, and releases entries that were kept for a
     * follower that no longer needs them. Allocates only when a transfer begins or ends.
     */
    void poll(RaftCore core, OutputExecutor executor) {
        Membership membership = core.membership();
        int sendingCount = 0;
        int newRestoringCount = 0;
        boolean isKept = true;
        for (int i = 0; i < membership.serverCount(); i++) {
            int memberId = membership.memberId(i);
            long index = core.sendingIndexOf(memberId);
            if (index != 0) {
                isKept &= sendingCount < sentIndexes.size() && sentIndexes.get(sendingCount) == index;
                sendingCount++;
            }
            newRestoringCount += core.restoringBytesOf(memberId) == 0 ? 0 : 1;
        }
        if (!isKept || sendingCount != sentIndexes.size()) {
            List<Long> indexes = sendingIndexes(core);
            // If the mailbox is full, the next duty cycle tries again.
            sentIndexes = executor.keepSnapshots(indexes) ? indexes : sentIndexes;
        }
        if (newRestoringCount < restoringCount) {
            dropPrefix(core, executor);
        }
        restoringCount = newRestoringCount;
    }

    private static List<Long> sendingIndexes(RaftCore core) {
        List<Long> indexes = new ArrayList<>();
        for (int i = 0; i < core.membership().serverCount(); i++) {
            long index = core.sendingIndexOf(core.membership().memberId(i));
            if (index != 0) {
                indexes.add(index);
            }
        }
        return List.copyOf(indexes);
    }

    /**
     * Deletes the entries at the beginning of the log that are neither kept for slow followers nor pinned for learners
     * and for receivers of a snapshot.
     */
    void dropPrefix(RaftCore core, OutputExecutor executor) {
        LogTerms terms = core.logTerms();
        long freeIndex = Math.min(prefixIndex, terms.lastIndex());
        if (isUrgent) {
            // A received snapshot may cover entries that are still being applied.
            long index = Math.min(freeIndex, appliedIndex);
            if (index > droppedIndex && index > terms.baseIndex()) {
                executor.dropPrefixAtOnce(index);
                droppedIndex = index;
            }
            return;
        }
        long index = indexBefore(terms, freeIndex, policy.keptBytes());
        if (core.role() == Role.LEADER) {
            long floor = indexBefore(terms, terms.lastIndex(), policy.pinnedMaxBytes());
            for (Membership.Server learner : core.membership().learners()) {
                long neededIndex = Math.max(core.matchIndexOf(learner.memberId()), floor);
                index = Math.min(index, Math.max(neededIndex, 0));
            }
            for (int i = 0; i < core.membership().serverCount(); i++) {
                index = Math.min(index, restoringIndex(core, core.membership().memberId(i)));
            }
        }
        if (index > droppedIndex && index > terms.baseIndex() && executor.dropPrefix(index)) {
            droppedIndex = index;
        }
    }

    /**
     * The index up to which the log may be deleted while a member is restored from a snapshot. There is no limit if the
     * member is not being restored, or if too much of the log would have to be kept.
     */
    private long restoringIndex(RaftCore core, int memberId) {
        long snapshotBytes = core.restoringBytesOf(memberId);
        if (snapshotBytes == 0) {
            return Long.MAX_VALUE;
        }
        LogTerms terms = core.logTerms();
        long index = core.restoringIndexOf(memberId);
        long mostBytes = Math.max(policy.pinnedMaxBytes(), SNAPSHOTS_OF_LOG * snapshotBytes);
        boolean isOfUse = index >= terms.baseIndex() && terms.bytesBetween(index, terms.lastIndex()) <= mostBytes;
        return isOfUse ? index : Long.MAX_VALUE;
    }

    /** The last index before {@code index} with about {@code byteCount} bytes of log between the two. */
    private static long indexBefore(LogTerms terms, long index, long byteCount) {
        long low = terms.baseIndex();
        long high = index;
        if (byteCount == 0 || high <= low) {
            return high;
        }
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (terms.bytesBetween(middle, index) >= byteCount) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * Adds the memberships in the run at {@code startOffset} to {@code arrived}; false if one cannot be decoded. The
     * run has been validated.
     */
    boolean readMemberships(RaftInput.Arrived arrived, AppendRequest request, DirectBuffer buffer, int startOffset) {
        int offset = startOffset;
        for (long index = request.prevIndex() + 1; index <= request.lastIndex(); index++) {
            int lengthAndKind = buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN);
            int payloadBytes = lengthAndKind & RecordLayout.PAYLOAD_MAX_BYTES;
            if (lengthAndKind >>> 24 == NodeMailboxes.KIND_MEMBERSHIP) {
                Membership membership = memberships.decode(buffer, offset + RecordLayout.HEADER_BYTES, payloadBytes);
                if (membership == null) {
                    return false;
                }
                arrived.with(index, membership);
            }
            offset += RecordLayout.recordBytes(payloadBytes);
        }
        return true;
    }
}
