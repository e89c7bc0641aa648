package dev.steppe.check;

import dev.steppe.fault.Coverage;
import dev.steppe.fault.CoverageMark;
import dev.steppe.raft.core.LogTerms;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.node.NodeInspection;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.transport.memory.FrameTap;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules for the replicated log in a simulated group. Called at every start, stop and agent turn of a member;
 * checks only the member concerned. {@link #tap} checks the frames.
 *
 * <ul>
 *   <li>R1: A term has at most one leader.
 *   <li>R2: A leader never truncates its own log.
 *   <li>R3: Two logs with the same term at an index are equal up to that index.
 *   <li>R4: A new leader has every committed entry, and commits entries of earlier terms only together with an entry of
 *       its own.
 *   <li>R5: All servers commit the same entry at each index.
 *   <li>R6: A server's term, commit index and applied index never decrease.
 *   <li>R7: A server votes for one candidate in a term, also across restarts.
 *   <li>R8: A committed entry has been forced by a majority, and is never truncated.
 *   <li>R9: Every majority that could elect a leader includes a server with each committed entry.
 *   <li>R10: A leader never believes that a follower has more than the follower has forced.
 *   <li>R11: At most one membership change is uncommitted. It changes one voter and follows a committed entry of the
 *       leader's term.
 *   <li>R12: A log begins no later than its snapshot ends. A snapshot contains only committed entries, and no leader
 *       installs a snapshot.
 *   <li>R13: No vote, term or acknowledgement leaves a server before it is forced.
 *   <li>R14: A server that may have lost data neither votes nor counts until a leader has restored it.
 * </ul>
 */
public final class RaftChecker {
    private final CommitHistory commits = new CommitHistory();
    private final List<MemberHistory> members;
    private final Map<Long, Integer> leaderOfTerm = new TreeMap<>();
    private final Map<Long, Match[]> matchesOfTerm = new TreeMap<>();
    private final FrameChecker checker;
    private final Coverage coverage;
    /** The membership at the last committed entry; null before the first. */
    private @Nullable Membership committedMembership;

    /** A peer's match index as the newest leader last knew it, in one incarnation of the peer. */
    private record Match(long incarnation, long index) {}

    /** Checks servers 1 to {@code serverCount}, whether or not they belong to the group. */
    public RaftChecker(long clusterId, int serverCount, Coverage coverage) {
        members = IntStream.rangeClosed(1, serverCount)
                .mapToObj(id -> new MemberHistory(id, commits))
                .toList();
        checker = new FrameChecker(clusterId, members);
        this.coverage = coverage;
    }

    /** Must be given every frame that is sent. */
    public FrameTap tap() {
        return checker;
    }

    /** A member opened its directory. */
    public void opened(int memberId, NodeInspection inspection) {
        MemberHistory member = member(memberId);
        member.opened(inspection);
        checkKept();
    }

    /** An agent of the member finished a turn; returns whether that ended the member's quarantine. */
    public boolean turned(int memberId, NodeInspection inspection) {
        MemberHistory member = member(memberId);
        RaftCore core = inspection.core();
        checker.noteCandidacy(member, core);
        boolean wasLeader = member.leaderTerm() == core.term();
        if (core.role() == Role.LEADER && !wasLeader) {
            begin(member, core);
        }
        boolean wasQuarantined = member.isQuarantined();
        long cutsBefore = member.conflictCutCount();
        long installsBefore = member.installCount();
        long baseBefore = member.baseIndex();
        long commitBefore = member.commitIndex();
        member.look(inspection);
        if (core.commitIndex() > commitBefore) {
            checkOwnTerm(wasLeader, core);
        }
        coverage.met(CoverageMark.CONFLICT_CUT, member.conflictCutCount() - cutsBefore);
        coverage.met(CoverageMark.SNAPSHOT_INSTALLED, member.installCount() - installsBefore);
        boolean isCompacted = member.baseIndex() > baseBefore && member.installCount() == installsBefore;
        coverage.met(CoverageMark.LOG_COMPACTED, isCompacted ? 1 : 0);
        boolean isHealed = wasQuarantined && !member.isQuarantined();
        if (isHealed) {
            coverage.met(CoverageMark.QUARANTINE_HEALED);
            member.healed();
        }
        long committedBefore = commits.committedIndex();
        member.verify(inspection);
        member.checkMembership(core, coverage);
        noteStrangers(member, core);
        if (commits.committedIndex() > committedBefore) {
            committedMembership = core.membershipAt(commits.committedIndex());
            checkDurable(core);
        }
        if (core.role() == Role.LEADER) {
            checkPeers(member, core);
        }
        return isHealed;
    }

    public void died(int memberId) {
        member(memberId).died();
    }

    /** A fault was injected into the member's disk that may have lost forced data. */
    public void tainted(int memberId) {
        member(memberId).taint();
    }

    /** Whether such a fault has been injected and not been repaired. */
    public boolean isTainted(int memberId) {
        return member(memberId).isTainted();
    }

    /** A member cannot open its directory any more. */
    public void out(int memberId) {
        member(memberId).isOut = true;
        checkKept();
    }

    /** The last entry committed by any member. */
    public long committedIndex() {
        return commits.committedIndex();
    }

    /**
     * Whether the group could lose this member's disk: everything that it ever forced is committed, and forced by a
     * majority without it.
     */
    public boolean isRedundant(int memberId) {
        MemberHistory history = member(memberId);
        long index = history.forcedIndex();
        if (index > commits.committedIndex()) {
            return false;
        }
        Membership membership = committedMembership;
        return membership == null
                || holders(membership, commits.committedIndex(), memberId) >= membership.majorityCount();
    }

    /** The committed membership; null before the first is committed. */
    public @Nullable Membership committedMembership() {
        return committedMembership;
    }

    /** A member has a new, empty disk. */
    public void wiped(int memberId) {
        member(memberId).wiped();
        checker.wiped(memberId);
        checkKept();
    }

    private void begin(MemberHistory member, RaftCore core) {
        Integer before = leaderOfTerm.putIfAbsent(core.term(), member.memberId);
        InvariantViolated.unless(
                before == null || before == member.memberId,
                "R1",
                "two leaders of one term: term, first, second",
                core.term(),
                before == null ? 0 : before,
                member.memberId);
        member.leads(core.term());
        coverage.met(CoverageMark.LEADER_ELECTED);
        long index = commits.committedBefore(core.term());
        boolean isComplete =
                index <= core.logTerms().baseIndex() || core.logTerms().has(index, commits.committedTerm(index));
        InvariantViolated.unless(
                isComplete,
                "R4",
                "a leader lacks a committed entry: term, committed index, own last",
                core.term(),
                index,
                core.logTerms().lastIndex());
        matchesOfTerm.clear();
        Match[] matches = new Match[members.size()];
        Arrays.fill(matches, new Match(0, 0));
        matchesOfTerm.put(core.term(), matches);
    }

    /** A leader commits only entries of its own term by counting replicas (Raft paper §5.4.2). */
    private static void checkOwnTerm(boolean wasLeader, RaftCore core) {
        InvariantViolated.unless(
                !wasLeader || core.role() != Role.LEADER || core.logTerms().has(core.commitIndex(), core.term()),
                "R4",
                "a leader commits an entry of an earlier term by counting: term, index",
                core.term(),
                core.commitIndex());
    }

    private void checkDurable(RaftCore core) {
        long index = commits.committedIndex();
        boolean isForced = isForced(core.membership(), index) || isForced(core.membershipAt(index), index);
        InvariantViolated.unless(
                isForced || core.role() != Role.LEADER,
                "R8",
                "committed, but not forced by a majority: index, how many have",
                index,
                forcers(core.membership(), index));
    }

    /**
     * Whether a majority has forced the entry. Members quarantined since then count, as they acknowledged it earlier.
     * Members with a disk fault get the benefit of the doubt.
     */
    private boolean isForced(Membership membership, long index) {
        int doubtfulCount = 0;
        for (MemberHistory member : members) {
            boolean isDoubtful = member.isTainted() && !member.hasForced(index, commits.committedCrc(index));
            doubtfulCount += isDoubtful && membership.isVoter(member.memberId) ? 1 : 0;
        }
        return forcers(membership, index) + doubtfulCount >= membership.majorityCount();
    }

    private int forcers(Membership membership, long index) {
        int count = 0;
        for (MemberHistory member : members) {
            count += member.isVoter(membership) && member.hasForced(index, commits.committedCrc(index)) ? 1 : 0;
        }
        return count;
    }

    /** Voters that lack a committed entry must not form a quorum (R9). */
    private void checkKept() {
        Membership membership = committedMembership;
        if (membership == null) {
            return;
        }
        long index = commits.committedIndex();
        int lackingCount = 0;
        for (MemberHistory member : members) {
            boolean lacks = member.mayVote(membership) && !member.holds(index, commits.committedCrc(index));
            lackingCount += lacks ? 1 : 0;
        }
        InvariantViolated.unless(
                lackingCount < membership.majorityCount(),
                "R9",
                "a quorum lacks a committed entry: index, members without it",
                index,
                lackingCount);
    }

    /** How many voters other than {@code exceptId} reliably have the entry. */
    private int holders(Membership membership, long index, int exceptId) {
        int crc = index == 0 ? 0 : commits.committedCrc(index);
        int count = 0;
        for (MemberHistory member : members) {
            boolean counts = member.memberId != exceptId && member.mayVote(membership) && member.holds(index, crc);
            count += counts ? 1 : 0;
        }
        return count;
    }

    private void checkPeers(MemberHistory leader, RaftCore core) {
        Match[] matches = matchesOfTerm.get(core.term());
        for (int i = 0; i < members.size(); i++) {
            MemberHistory peer = members.get(i);
            long match = peer == leader ? -1 : core.matchIndexOf(peer.memberId);
            if (match < 0) {
                forget(matches, i); // Not a member as this leader sees it; if it returns, its match index starts again.
                continue;
            }
            InvariantViolated.unless(
                    match < core.nextIndexOf(peer.memberId),
                    "R10",
                    "match not below next: member, match",
                    peer.memberId,
                    match);
            if (matches != null) { // Otherwise there is a later leader, of which this one does not know yet.
                matches[i] = checkedMatch(core, peer, matches[i], new Match(core.incarnationOf(peer.memberId), match));
            }
        }
    }

    private static void forget(Match @Nullable [] matches, int ordinal) {
        if (matches != null) {
            matches[ordinal] = new Match(0, 0);
        }
    }

    private void noteStrangers(MemberHistory member, RaftCore core) {
        Membership membership = committedMembership;
        if (membership == null) {
            return;
        }
        boolean isVoter = membership.isVoter(member.memberId);
        boolean isKnown = membership.isVoter(member.memberId, member.directoryId);
        coverage.met(CoverageMark.WIPED_SPOKE, isVoter && !isKnown && member.directoryId != 0 ? 1 : 0);
        boolean isOutside = membership.ordinalOf(member.memberId) < 0;
        boolean campaigns = core.role() == Role.PRE_CANDIDATE || core.role() == Role.CANDIDATE;
        coverage.met(CoverageMark.REMOVED_CAMPAIGNED, isOutside && campaigns ? 1 : 0);
    }

    private Match checkedMatch(RaftCore leader, MemberHistory peer, Match before, Match now) {
        boolean isNewLife = now.incarnation() != before.incarnation();
        InvariantViolated.unless(
                isNewLife || now.index() >= before.index(),
                "R10",
                "a match fell: member, before, now",
                peer.memberId,
                before.index(),
                now.index());
        if (now.equals(before)) {
            return before;
        }
        InvariantViolated.unless(
                peer.isTainted()
                        || peer.hasForcedOfTerm(now.index(), termAt(leader, now.index()))
                        || peer.mayHaveSaid(now.index()),
                "R10",
                "a match beyond what is forced: member, match, forced",
                peer.memberId,
                now.index(),
                peer.forcedIndex());
        return now;
    }

    /**
     * The term of the entry that the leader has at {@code index}. Only the core knows it: a member can be elected
     * before its log has stored or truncated what it accepted as a follower.
     */
    private long termAt(RaftCore leader, long index) {
        LogTerms terms = leader.logTerms();
        return index < terms.baseIndex() ? commits.committedTerm(index) : terms.termAt(index);
    }

    private MemberHistory member(int memberId) {
        return members.get(memberId - 1);
    }
}
