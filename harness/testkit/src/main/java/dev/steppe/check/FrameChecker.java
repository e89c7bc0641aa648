package dev.steppe.check;

import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.log.RaftLog;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.message.RaftMessageDecoder;
import dev.steppe.raft.node.NodeInspection;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.memory.FrameTap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;

/**
 * Checks every frame as it is sent: that the sender has forced what the frame claims (R13), that a quarantined sender
 * neither votes nor counts (R14), and that a server that disregards the current leader was told to by that leader (U9).
 */
final class FrameChecker implements FrameTap {
    private final RaftMessageDecoder decoder;
    private final List<MemberHistory> members;
    /** Terms of real votes, by request; pre-votes are not included. */
    private final Map<Ballot, Long> realBallots = new TreeMap<>();
    /**
     * The last candidacy of each member. A vote request may be sent after the candidacy has ended and the membership
     * changed.
     */
    private final Map<Integer, Candidacy> candidacies = new TreeMap<>();
    /** The terms in which a leader sent a member {@link TimeoutNow}, by member. */
    private final Map<Integer, Set<Long>> transfers = new TreeMap<>();

    private record Candidacy(long incarnation, long term, boolean asVoter) {}

    private record Ballot(int member, long incarnation, long ballotId) implements Comparable<Ballot> {
        @Override
        public int compareTo(Ballot other) {
            int order = Integer.compare(member, other.member);
            order = order != 0 ? order : Long.compare(incarnation, other.incarnation);
            return order != 0 ? order : Long.compare(ballotId, other.ballotId);
        }
    }

    FrameChecker(long clusterId, List<MemberHistory> members) {
        decoder = new RaftMessageDecoder(clusterId, RecordLayout.HEADER_BYTES);
        this.members = members;
    }

    /** Records a new candidacy; must be called after every turn in which one may have begun. */
    void noteCandidacy(MemberHistory member, RaftCore core) {
        Candidacy last = candidacies.get(member.memberId);
        long incarnation = core.settings().incarnation();
        boolean isNew = last == null || last.term() != core.term() || last.incarnation() != incarnation;
        if (core.role() == Role.CANDIDATE && isNew) {
            boolean asVoter =
                    core.membership().isVoter(member.memberId, core.settings().directoryId());
            candidacies.put(member.memberId, new Candidacy(incarnation, core.term(), asVoter));
        }
    }

    /** The member has a new disk, on which incarnations start again. */
    void wiped(int memberId) {
        candidacies.remove(memberId);
        realBallots.keySet().removeIf(ballot -> ballot.member() == memberId);
    }

    @Override
    public void sent(PeerIdentity from, PeerIdentity to, DirectBuffer buffer, int offset, int length) {
        if (decoder.decode(buffer, offset, length) != RaftMessageDecoder.Verdict.DECODED) {
            throw new InvariantViolated("R13", "member " + from.memberId() + " sends an undecodable frame");
        }
        MemberHistory member = members.get((int) from.memberId() - 1);
        NodeInspection sender = member.inspection;
        if (sender == null) {
            throw new InvariantViolated("R13", "member " + from.memberId() + " sends a frame although it is stopped");
        }
        RaftMessage message = decoder.message();
        member.directoryId = message.directoryId();
        noteCandidacy(member, sender.core());
        check(member, sender, message, (int) to.memberId());
        if (message instanceof TimeoutNow timeoutNow) {
            transfers
                    .computeIfAbsent((int) to.memberId(), id -> new TreeSet<>())
                    .add(timeoutNow.term());
        } else if (message instanceof VoteRequest request && request.transfer()) {
            checkTransfer(request);
        }
        QuarantineReason onDisk = sender.file().quarantine();
        if (sender.core().isQuarantined()
                || onDisk == QuarantineReason.DAMAGED
                || onDisk == QuarantineReason.DOUBTFUL) {
            checkQuarantined(member, message);
        }
    }

    private void check(MemberHistory member, NodeInspection sender, RaftMessage message, int toMember) {
        long durableTerm = Math.max(sender.file().term(), durableLogTerm(sender.log()));
        InvariantViolated.unless(
                message.term() <= durableTerm,
                "R13",
                "a term was sent before it was forced: member, sent, forced",
                member.memberId,
                message.term(),
                durableTerm);
        if (message instanceof AppendReply reply) {
            InvariantViolated.unless(
                    reply.matchIndex() <= sender.log().forcedIndex(),
                    "R13",
                    "an acknowledgement was sent before its force: member, sent, forced",
                    member.memberId,
                    reply.matchIndex(),
                    sender.log().forcedIndex());
        } else if (message instanceof VoteRequest request && !request.preVote()) {
            realBallots.put(
                    new Ballot(request.fromMember(), request.incarnation(), request.ballotId()), request.term());
            // A candidate that an uncommitted membership excludes does not vote for itself.
            if (new Candidacy(request.incarnation(), request.term(), true)
                    .equals(candidacies.get(request.fromMember()))) {
                voted(member, sender, request.term(), request.fromMember());
            }
        } else if (message instanceof VoteReply reply && reply.granted()) {
            Long term = realBallots.get(new Ballot(toMember, reply.requesterIncarnation(), reply.ballotId()));
            if (term != null) {
                voted(member, sender, term, toMember);
            }
        }
    }

    private void checkTransfer(VoteRequest request) {
        InvariantViolated.unless(
                !request.preVote()
                        && transfers
                                .getOrDefault(request.fromMember(), Set.of())
                                .contains(request.term() - 1),
                "U9",
                "requests votes despite a leader that did not transfer to it: member, term",
                request.fromMember(),
                request.term());
    }

    private static void checkQuarantined(MemberHistory member, RaftMessage message) {
        boolean counts = (message instanceof AppendReply reply && reply.counts())
                || (message instanceof VoteReply vote && vote.granted())
                || message instanceof VoteRequest;
        InvariantViolated.unless(
                !counts, "R14", "a quarantined member counts: member, term", member.memberId, message.term());
    }

    private static void voted(MemberHistory member, NodeInspection sender, long term, int candidate) {
        member.noteVote(term, candidate);
        boolean isForced = sender.file().term() > term
                || (sender.file().term() == term && sender.file().votedFor() == candidate);
        InvariantViolated.unless(
                isForced,
                "R13",
                "a vote was sent before it was forced: member, term, candidate",
                member.memberId,
                term,
                candidate);
    }

    private static long durableLogTerm(RaftLog log) {
        return log.forcedIndex() == 0 ? 0 : log.termAt(log.forcedIndex());
    }
}
