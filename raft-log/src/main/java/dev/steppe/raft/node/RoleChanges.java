package dev.steppe.raft.node;

import org.jspecify.annotations.Nullable;

/**
 * Role changes that the apply agent has yet to receive. It may be busy with a snapshot for minutes while leaderships
 * change and its mailbox is full; then the latest change of each kind waits here, in this order: proposals with unknown
 * outcome, another leader, leadership of this member. A leadership that ended before it could be reported is never
 * reported. Owned by the consensus agent.
 */
final class RoleChanges {
    private final MessageWriter toApply;
    private boolean isAbandonDue;
    private long abandonedIndex;
    private @Nullable Leadership following;
    private @Nullable Leadership leading;

    /** A role in a term; {@code noOpIndex} is 0 unless this member leads. */
    private record Leadership(long term, int leaderId, long noOpIndex) {}

    RoleChanges(MessageWriter toApply) {
        this.toApply = toApply;
    }

    /** A leadership ended: the outcome of everything after {@code index} is unknown. */
    void abandonBehind(long index) {
        abandonedIndex = isAbandonDue ? Math.min(abandonedIndex, index) : index;
        isAbandonDue = true;
        hasSentAll();
    }

    /** This member leads, and its no-op entry is at {@code noOpIndex}. */
    void leads(long term, int memberId, long noOpIndex) {
        leading = new Leadership(term, memberId, noOpIndex);
        hasSentAll();
    }

    /** Another member leads, or no leader is known. */
    void follows(long term, int leaderId) {
        leading = null;
        following = new Leadership(term, leaderId, 0);
        hasSentAll();
    }

    /**
     * Sends the changes that fit into the mailbox; true if all were sent. No proposal may be announced until all were
     * sent.
     */
    boolean hasSentAll() {
        if (isAbandonDue) {
            isAbandonDue = !toApply.offer(NodeMailboxes.ABANDON, abandonedIndex, 0, 0, 0);
        }
        if (!isAbandonDue && following != null && isSent(following)) {
            following = null;
        }
        if (!isAbandonDue && following == null && leading != null && isSent(leading)) {
            leading = null;
        }
        return !isAbandonDue && following == null && leading == null;
    }

    private boolean isSent(Leadership leadership) {
        return toApply.offer(NodeMailboxes.ROLE, leadership.term(), leadership.leaderId(), leadership.noOpIndex(), 0);
    }
}
