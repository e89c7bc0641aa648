package dev.steppe.raft.node;

import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.transport.Link;

/**
 * Detects members whose directory was replaced by an older copy of itself. Such a member has lost votes and entries
 * that it acknowledged, and cannot know it. This member can, as long as its process runs: it remembers the latest
 * incarnation of each directory, from links and messages, and as a leader how much each follower has acknowledged. A
 * copy is detected
 *
 * <ul>
 *   <li>by an incarnation older than the latest one;
 *   <li>by a reply to this leader that lacks entries which the directory had acknowledged to it, in any incarnation.
 * </ul>
 *
 * <p>Messages of such a member are ignored. It is told that its incarnation is outdated, takes a later one, and is
 * repaired like a damaged member. Owned by the consensus agent; allocates only to send such a message.
 */
final class IncarnationTracker {
    /** Earlier builds do not understand that their incarnation is outdated. */
    private static final int SUPPORTED_SINCE_VERSION = 1;

    private final StateHashChecker.Self self;
    private final NodeMailboxes mailboxes;
    private final MessageOutbox messageOutbox;
    private final Directory[] directories = new Directory[NodeMailboxes.MEMBER_ID_MAX + 1];
    private long polledNs;

    /** The directory that represents a member, its latest incarnation, and what it acknowledged to this leader. */
    private static final class Directory {
        private long id;
        private long incarnation;
        private long ackedTerm;
        private long ackedIncarnation;
        private long ackedIndex;
        /** The last round that had begun when the acknowledgement arrived; replies to later rounds must include it. */
        private long ackedRoundId;

        void begin(long newId, long newIncarnation) {
            id = newId;
            incarnation = newIncarnation;
            ackedTerm = 0;
        }

        void acked(AppendReply reply, long index, long roundId) {
            ackedTerm = reply.term();
            ackedIncarnation = reply.incarnation();
            ackedIndex = index;
            ackedRoundId = roundId;
        }
    }

    IncarnationTracker(StateHashChecker.Self self, NodeMailboxes mailboxes, MessageOutbox outbox) {
        this.self = self;
        this.mailboxes = mailboxes;
        this.messageOutbox = outbox;
        for (int id = 0; id < directories.length; id++) {
            directories[id] = new Directory();
        }
    }

    /** Reads incarnations from the links; once per heartbeat. */
    void poll(RaftCore core, long nowNs) {
        if (nowNs - polledNs < core.settings().times().heartbeatNs()) {
            return;
        }
        polledNs = nowNs;
        Membership membership = core.membership();
        for (int i = 0; i < membership.serverCount(); i++) {
            int id = membership.memberId(i);
            Link link = id == self.memberId() ? null : mailboxes.links.get(id);
            if (link != null) {
                note(id, link.peer().directoryId(), link.peer().incarnation(), core);
            }
        }
    }

    /**
     * Whether the sender's directory is an older copy of itself; then the sender is told so, and its message must be
     * ignored.
     */
    boolean isOver(RaftMessage message, RaftCore core) {
        int id = message.fromMember();
        Directory directory = directories[id];
        // The incarnation may be later than that of the link: a member that is told that its incarnation is outdated
        // takes the next.
        boolean isCoreMessage = message instanceof AppendReply || message instanceof VoteRequest;
        if (isCoreMessage) {
            note(id, message.directoryId(), message.incarnation(), core);
        }
        if (directory.id != message.directoryId()) {
            return false;
        }
        if (message.incarnation() == directory.incarnation
                && message instanceof AppendReply reply
                && core.role() == Role.LEADER
                && reply.term() == core.term()
                && reply.requesterIncarnation() == core.incarnation()
                && lacksEntries(directory, reply, core)
                && understandsOutdated(id)) {
            directory.begin(directory.id, reply.incarnation() + 1);
        }
        if (message.incarnation() >= directory.incarnation) {
            return false;
        }
        // The message names no term, because the present term may not be forced yet.
        messageOutbox.send(new BootstrapReply(self.in(0, core), directory.id, directory.incarnation, 1, false), id);
        return true;
    }

    /** Records an incarnation, unless another directory represents that member. */
    private void note(int id, long directoryId, long incarnation, RaftCore core) {
        Directory directory = directories[id];
        if (directory.id != directoryId) {
            if (directoryId == 0 || !core.membership().admits(id, directoryId)) {
                return;
            }
            directory.begin(directoryId, incarnation);
        }
        directory.incarnation = Math.max(directory.incarnation, incarnation);
    }

    /**
     * Whether {@code reply} shows that entries are missing which the directory had acknowledged in this term. Only this
     * leader could have had them truncated, and it never does. A reply to a round that began before the acknowledgement
     * arrived proves nothing: it may have been in flight.
     */
    private static boolean lacksEntries(Directory directory, AppendReply reply, RaftCore core) {
        boolean isSameIncarnation = reply.incarnation() == directory.ackedIncarnation;
        if (directory.ackedTerm != reply.term() || (!isSameIncarnation && !reply.counts())) {
            // Nothing is known about this term, or the member itself knows that its directory is incomplete.
            directory.acked(reply, 0, core.roundId());
            return false;
        }
        if (reply.roundId() > directory.ackedRoundId) {
            long ackedIndex = directory.ackedIndex;
            boolean isMissing = reply.accepted()
                    ? isSameIncarnation && reply.matchIndex() < ackedIndex
                    : (reply.conflictTerm() == 0 ? reply.conflictIndex() : reply.refusedPrevIndex()) <= ackedIndex;
            if (isMissing) {
                return true;
            }
        }
        if (reply.accepted() && reply.matchIndex() > directory.ackedIndex) {
            directory.acked(reply, reply.matchIndex(), core.roundId());
        }
        return false;
    }

    private boolean understandsOutdated(int id) {
        Link link = mailboxes.links.get(id);
        return link != null && link.peerVersion() >= SUPPORTED_SINCE_VERSION;
    }
}
