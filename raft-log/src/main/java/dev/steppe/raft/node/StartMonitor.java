package dev.steppe.raft.node;

import dev.steppe.raft.api.StartStatus;
import dev.steppe.raft.api.StartStatus.Awaited;
import dev.steppe.raft.api.StartStatus.Reason;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Which first voters have answered a member with an empty directory. Owned by the consensus agent. */
final class StartMonitor {
    private static final long UNKNOWN = -1;

    private final NodeMailboxes mailboxes;
    private final boolean isBlank;
    private final boolean[] haveAnswered = new boolean[NodeMailboxes.MEMBER_ID_MAX + 1];
    private final boolean[] haveBegun = new boolean[NodeMailboxes.MEMBER_ID_MAX + 1];
    /** Since when a member has been connected without a response. */
    private final long[] silentSinceNs = new long[NodeMailboxes.MEMBER_ID_MAX + 1];

    /** @param isBlank whether the member starts as a first voter with an empty directory */
    StartMonitor(NodeMailboxes mailboxes, boolean isBlank) {
        this.mailboxes = mailboxes;
        this.isBlank = isBlank;
        Arrays.fill(silentSinceNs, UNKNOWN);
    }

    void received(BootstrapReply reply) {
        haveAnswered[reply.fromMember()] = reply.isEmpty();
        haveBegun[reply.fromMember()] = !reply.isEmpty();
    }

    StartStatus status(RaftCore core, long nowNs) {
        boolean isWaiting = isBlank
                && core.isQuarantined()
                && core.membershipIndex() == 0
                && core.logTerms().lastIndex() == 0
                && core.snapshotIndex() == 0;
        if (!isWaiting) {
            return StartStatus.BEGUN;
        }
        int ownId = core.settings().memberId();
        List<Awaited> awaited = new ArrayList<>();
        for (Membership.Server voter : core.membership().voters()) {
            if (voter.memberId() != ownId && !haveAnswered[voter.memberId()]) {
                awaited.add(awaited(voter, core, nowNs));
            }
        }
        return new StartStatus(awaited);
    }

    private Awaited awaited(Membership.Server voter, RaftCore core, long nowNs) {
        int id = voter.memberId();
        if (mailboxes.links.get(id) == null) {
            silentSinceNs[id] = UNKNOWN;
            NodeMailboxes.Refusal refusal = mailboxes.refusals.get(id);
            Reason reason = refusal == null || !refusal.isAnswered() ? Reason.NO_CONNECTION : Reason.OTHER_GROUP;
            String message = refusal == null ? "no connection to member " + id + " yet" : refusal.message();
            return new Awaited(id, voter.address(), reason, message);
        }
        silentSinceNs[id] = silentSinceNs[id] == UNKNOWN ? nowNs : silentSinceNs[id];
        // The voter would have answered within a heartbeat: a member ignores every directory but the one that it knows.
        boolean isStranger = nowNs - silentSinceNs[id] > 2 * core.electionMinNs();
        if (haveBegun[id] || isStranger) {
            int ownId = core.settings().memberId();
            String message = "the group of member " + id + " has begun with another data directory of member " + ownId
                    + ": start with that directory, or remove member " + ownId + " and add it as a learner";
            return new Awaited(id, voter.address(), Reason.OTHER_DIRECTORY, message);
        }
        return new Awaited(
                id, voter.address(), Reason.NO_ANSWER, "member " + id + " is connected and has not answered yet");
    }
}
