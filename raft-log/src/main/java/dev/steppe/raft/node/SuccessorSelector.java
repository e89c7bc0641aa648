package dev.steppe.raft.node;

import dev.steppe.raft.core.CoreSettings;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.ApplyLag;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.transport.Link;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Decides which voter should lead next, as far as this member can tell. A leader whose state machine is far behind
 * accepts commands but answers none. So such a member refuses when its leader asks it to take over, and leaves
 * elections to the others for {@value #DEFERRALS_MAX} timeouts in a row; then it becomes a candidate, since the others
 * may be no better.
 *
 * <p>A state machine is far behind while it has not applied what was committed one shortest election timeout ago, or,
 * after a start, what was committed by then. Only the member itself can measure that, and reports it to its leader.
 *
 * <p>Owned by the consensus agent.
 */
final class SuccessorSelector {
    /** No member has this id. */
    static final int NOBODY = 0;

    private static final int DEFERRALS_MAX = 2;
    /** An idle leader asks for one reply in each heartbeat. */
    private static final int SILENT_HEARTBEATS = 3;

    private static final int LAG_SINCE_VERSION = 1;
    private static final long LAG_EVERY_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /**
     * How long a member's report of its apply lag is valid, in addition to the heartbeats that trigger the next report.
     */
    private static final long LAG_HOLDS_NS = 4 * LAG_EVERY_NS;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final StateHashChecker.Self self;
    private final NodeMailboxes mailboxes;
    private final MessageOutbox messageOutbox;
    private final long[] receivedNs = new long[NodeMailboxes.MEMBER_ID_MAX + 1];
    private final long[] lagNs = new long[NodeMailboxes.MEMBER_ID_MAX + 1];
    private long nowNs;
    private long appliedIndex;
    private boolean hasFollowed;
    /** The commit index at some moment; it must be applied one shortest election timeout later. */
    private long markedIndex;

    private long markedNs;
    private long dueIndex;
    private long dueNs;
    private long reportedNs = NEVER;
    private long deferredNs = NEVER;
    private int deferralCount;

    /** Creates the selector of a member whose state machine starts after {@code restoredIndex}. */
    SuccessorSelector(StateHashChecker.Self self, NodeMailboxes mailboxes, MessageOutbox outbox, long restoredIndex) {
        this.self = self;
        this.mailboxes = mailboxes;
        this.messageOutbox = outbox;
        appliedIndex = restoredIndex;
        Arrays.fill(receivedNs, NEVER);
        Arrays.fill(lagNs, NEVER);
    }

    /** Sets the time of the following calls. */
    void at(long newNowNs) {
        nowNs = newNowNs;
    }

    /** This member's state machine has applied entries up to {@code index}. */
    void applied(long index) {
        appliedIndex = index;
    }

    /** A message of that member has arrived. */
    void received(int memberId) {
        receivedNs[memberId] = nowNs;
    }

    /** That member reports that its state machine is far behind. */
    void onLag(ApplyLag lag, RaftCore core) {
        if (core.membership().admits(lag.fromMember(), lag.directoryId())) {
            lagNs[lag.fromMember()] = nowNs;
        }
    }

    /** Measures this member's state machine, and informs the leader if it is far behind. */
    void poll(RaftCore core) {
        boolean isFollowing = core.role() == Role.FOLLOWER && core.leaderId() != CoreSettings.NOBODY;
        if (!hasFollowed && isFollowing && core.commitIndex() > appliedIndex) {
            hasFollowed = true;
            markedIndex = core.commitIndex();
            dueIndex = markedIndex;
            dueNs = nowNs + core.settings().times().heartbeatNs();
            markedNs = nowNs;
        } else if (nowNs - markedNs >= core.electionMinNs()) {
            dueIndex = markedIndex;
            dueNs = nowNs;
            markedIndex = core.commitIndex();
            markedNs = nowNs;
        }
        if (isFollowing && isBehind() && nowNs - reportedNs >= LAG_EVERY_NS && core.isHardStateForced()) {
            reportedNs = nowNs;
            Link link = mailboxes.links.get(core.leaderId());
            if (link != null && link.peerVersion() >= LAG_SINCE_VERSION) {
                messageOutbox.send(new ApplyLag(self.in(core.term(), core), appliedIndex), core.leaderId());
            }
        }
    }

    /** Whether this member's state machine is far behind. */
    boolean isBehind() {
        return appliedIndex < dueIndex && nowNs >= dueNs;
    }

    /** Whether another member has recently reported that its state machine is far behind. */
    boolean isBehind(int memberId, RaftCore core) {
        return memberId > 0 && memberId < lagNs.length && nowNs - lagNs[memberId] < LAG_HOLDS_NS + silentNs(core);
    }

    /**
     * Whether this member, whose election timeout has expired, leaves the election to the others; counts the call as a
     * deferral.
     */
    boolean defers(RaftCore core) {
        if (core.role() != Role.FOLLOWER || core.isQuarantined() || !isBehind()) {
            return false;
        }
        boolean isInARow = nowNs - deferredNs <= core.settings().times().longestNs();
        deferralCount = isInARow ? deferralCount + 1 : 1;
        deferredNs = nowNs;
        return deferralCount <= DEFERRALS_MAX;
    }

    /**
     * Among the voters whose state machine is not far behind, the voter that has forced most of this leader's log; the
     * smallest id breaks a tie. {@link #NOBODY} if there is none, or if too few voters answer to elect it.
     */
    int successor(RaftCore core) {
        Membership membership = core.membership();
        int best = NOBODY;
        int answeringCount = membership.isVoter(self.memberId()) ? 1 : 0;
        for (int i = 0; i < membership.voterCount(); i++) {
            int id = membership.memberId(i);
            if (id == self.memberId() || !responds(id, core) || !core.counts(id)) {
                continue;
            }
            answeringCount++;
            if (!isBehind(id, core) && (best == NOBODY || core.matchIndexOf(id) > core.matchIndexOf(best))) {
                best = id;
            }
        }
        return answeringCount >= membership.majorityCount() ? best : NOBODY;
    }

    private boolean responds(int id, RaftCore core) {
        Link link = mailboxes.links.get(id);
        return link != null
                && core.membership().admits(id, link.peer().directoryId())
                && nowNs - receivedNs[id] < silentNs(core);
    }

    private static long silentNs(RaftCore core) {
        return SILENT_HEARTBEATS * core.settings().times().heartbeatNs();
    }
}
