package dev.steppe.raft.explore.member;

import static dev.steppe.raft.explore.message.RuleBroken.check;

import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.core.RaftOutput.TransferEnd;
import dev.steppe.raft.core.RaftOutput.TransferVerdict;
import dev.steppe.raft.explore.message.LogTree;
import dev.steppe.raft.explore.message.Packet;
import dev.steppe.raft.explore.symmetry.CoreFields;
import dev.steppe.raft.explore.symmetry.Groups;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;

/**
 * Rules about the replies of a member: votes, leaders to follow, accepted proposals, changes and reads, and the start
 * of elections and leaderships. Written from the papers, not from the core, because some mistakes only do harm in
 * longer runs than a search can reach.
 */
final class AnswerRules {
    private final Member before;
    private final int event;
    private final MemberDraft after;
    private final RaftCore was;
    private final RaftCore is;

    AnswerRules(Member before, int event, MemberDraft after) {
        this.before = before;
        this.event = event;
        this.after = after;
        was = before.core();
        is = after.core;
    }

    void apply() {
        Event kind = Event.of(event);
        if (kind == Event.CRASH || kind == Event.DAMAGE || kind == Event.WIPE) {
            return;
        }
        if (Event.of(event) == Event.DELIVER) {
            Packet packet = after.packets.get(event);
            if (packet.message() instanceof VoteRequest request) {
                checkVote(request);
            } else if (packet.message() instanceof AppendRequest request) {
                checkAppend(request);
            } else if (packet.message() instanceof AppendReply reply) {
                checkAnswer(reply);
            }
        }
        checkClients();
        checkTransfer();
        checkRole();
    }

    /** Whether a message comes from another directory than the one to which its sender is pinned here. */
    static boolean isFromUnknownDirectory(RaftCore core, RaftMessage message) {
        int ordinal = core.membership().ordinalOf(message.fromMember());
        long known = ordinal < 0 ? 0 : core.membership().server(ordinal).directoryId();
        return known != 0 && known != message.directoryId();
    }

    /** A message from another directory changes nothing and gets no reply. */
    private void checkAnswer(AppendReply reply) {
        int id = reply.fromMember();
        boolean isIgnored = is.matchIndexOf(id) == was.matchIndexOf(id)
                && is.nextIndexOf(id) == was.nextIndexOf(id)
                && after.requested.isEmpty();
        check(!isFromUnknownDirectory(was, reply) || isIgnored, "FU4 a strange directory is heard, of member", id);
    }

    private void checkVote(VoteRequest request) {
        boolean grants = false;
        for (int number : after.requested) {
            grants |= after.packets.get(number).message() instanceof VoteReply reply && reply.granted();
        }
        boolean isUpToDate = request.lastTerm() > was.logTerms().lastTerm()
                || (request.lastTerm() == was.logTerms().lastTerm()
                        && request.lastIndex() >= was.logTerms().lastIndex());
        boolean isEqual = request.lastTerm() == was.logTerms().lastTerm()
                && request.lastIndex() == was.logTerms().lastIndex();
        boolean areVoters = was.membership().isVoter(request.fromMember(), request.directoryId())
                && was.membership().isVoter(before.id(), was.settings().directoryId());
        boolean mayVote = isUpToDate && (areVoters || !isEqual);
        check(
                !grants || mayVote,
                "FU3 a vote of or for a non-member, or for a log that is behind, in term",
                request.term());
        boolean isDisturbed = before.isSticky() && was.leaderId() != request.fromMember() && !request.transfer();
        boolean isLater = request.preVote() || request.term() > was.term();
        check(!grants || !isDisturbed || !isLater, "a vote against a leader that is heard, in term", request.term());
        boolean isRepeated =
                !request.preVote() && request.term() == was.term() && was.votedFor() == request.fromMember();
        boolean mustGrant = isRepeated && mayVote && !was.isQuarantined();
        check(grants || !mustGrant, "a vote is not given again in term", request.term());
    }

    private void checkAppend(AppendRequest request) {
        if (request.term() < was.term()) {
            return;
        }
        boolean follows =
                is.role() == Role.FOLLOWER && is.leaderId() == request.fromMember() && is.term() == request.term();
        check(follows, "the leader of the term is not followed, of term", request.term());
        for (int number : after.requested) {
            boolean refuses = after.packets.get(number).message() instanceof AppendReply reply
                    && !reply.accepted()
                    && reply.refusedPrevIndex() <= was.commitIndex();
            check(!refuses, "R3 a leader is refused where all agree, up to", was.commitIndex());
        }
    }

    private void checkClients() {
        boolean led = was.role() == Role.LEADER;
        boolean isOpen = CoreFields.transferTarget(was) != 0;
        if (Event.of(event) == Event.PROPOSE) {
            check(
                    after.responses.isAccepted == (led && !isOpen),
                    "FU9 a proposal is not taken as it should be in term",
                    was.term());
        }
        boolean changes = after.responses.change == MembershipVerdict.ACCEPTED;
        boolean mayChange = led && hasCommittedOfTerm(was) && openChangeCount() == 1;
        check(!changes || mayChange, "FU1 a change that may not begin yet, in term", was.term());
        boolean reads = after.responses.readIndex >= 0;
        check(!reads || hasCommittedOfTerm(is), "C1 a read before an entry of the term is committed", is.term());
    }

    private static boolean hasCommittedOfTerm(RaftCore core) {
        return core.logTerms().termAt(core.commitIndex()) == core.term();
    }

    /** Membership changes in the log that were not committed before this event. */
    private int openChangeCount() {
        return after.logs.groupCount(after.log, was.commitIndex());
    }

    /** Every accepted transfer ends exactly once, at the latest with the leadership. */
    private void checkTransfer() {
        int open = CoreFields.transferTarget(was) != 0 ? 1 : 0;
        open += after.responses.transfer == TransferVerdict.ACCEPTED ? 1 : 0;
        open -= after.responses.transferEnd != TransferEnd.NONE ? 1 : 0;
        boolean isOpen = CoreFields.transferTarget(is) != 0;
        check(open == (isOpen ? 1 : 0), "FU9 an attempt to hand over has not one end: still open", open);
        check(!isOpen || is.role() == Role.LEADER, "FU9 a transfer continues after its leadership of term", was.term());
        boolean begins = is.role() == Role.LEADER && (was.role() != Role.LEADER || was.term() != is.term());
        check(!begins || !isOpen, "FU9 a leadership begins with a pending transfer, in term", is.term());
    }

    private void checkRole() {
        boolean stands = is.role() != Role.FOLLOWER && (is.role() != was.role() || is.term() != was.term());
        if (!stands) {
            return;
        }
        int group = after.logs.group(after.log);
        boolean votes = Groups.isVoter(group, before.id());
        boolean mayStand = votes || (openChange() >= 0 && Groups.isVoter(openChange(), before.id()));
        check(mayStand, "FU3 a non-voter starts an election in term", is.term());
        if (is.role() == Role.LEADER) {
            boolean isForced =
                    after.hardState.term() == is.term() && (!votes || after.hardState.votedFor() == before.id());
            check(isForced, "R13 a leadership begins before the own vote is forced, in term", is.term());
        }
    }

    /** The membership before the latest change, -1 if that is known to be committed. */
    private int openChange() {
        int at = after.log;
        while (after.logs.lastIndex(at) > is.commitIndex() && after.logs.lastKind(at) != LogTree.MEMBERSHIP) {
            at = after.logs.parent(at);
        }
        return after.logs.lastIndex(at) > is.commitIndex() ? after.logs.group(after.logs.parent(at)) : -1;
    }
}
