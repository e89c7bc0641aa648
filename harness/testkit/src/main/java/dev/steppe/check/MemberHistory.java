package dev.steppe.check;

import dev.steppe.fault.Coverage;
import dev.steppe.fault.CoverageMark;
import dev.steppe.raft.core.LogTerms;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.RaftLog;
import dev.steppe.raft.node.NodeInspection;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.snapshot.SnapshotHeader;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the checkers have observed of one member, across restarts. */
final class MemberHistory {
    private static final int ENTRY_COUNT = 1 << 9;

    final int memberId;
    /** The running member; null while it is stopped. */
    @Nullable
    NodeInspection inspection;

    /** Whether the member cannot be opened any more. */
    boolean isOut;

    /** The data directory that last sent a frame for this member; 0 before the first frame. */
    long directoryId;

    private final CommitHistory commits;
    private final Map<Long, Integer> votes = new TreeMap<>();
    private int[] crcs = new int[ENTRY_COUNT];
    private long[] terms = new long[ENTRY_COUNT];
    private long lastIndex;
    private long baseIndex;
    private long forcedIndex;
    private long lostIndex;
    private long commitIndex;
    private long verifiedIndex;
    private long highestTerm;
    private long conflictCutCount;
    private long installCount;
    private long leaderTerm;
    private long membershipIndex;
    private boolean isQuarantined;
    private Taint taint = Taint.NONE;

    /** Whether a fault was injected that may have lost forced data. */
    private enum Taint {
        NONE,
        /** The directory was read in full since the fault; any damage found is repaired when the quarantine ends. */
        READ,
        /**
         * The directory was not read since the fault, so the damage is undetected, even if the member is quarantined.
         */
        UNREAD
    }

    MemberHistory(int memberId, CommitHistory commits) {
        this.memberId = memberId;
        this.commits = commits;
    }

    /** The member restarted with what is on its disk. */
    void opened(NodeInspection born) {
        RaftCore core = born.core();
        taint = isTainted() ? Taint.READ : Taint.NONE;
        long durableIndex = forcedIndex;
        int durableCrc = crcs[(int) durableIndex];
        int coveredIndex = (int) Math.min(durableIndex, born.log().base().index());
        int coveredCrc = crcs[coveredIndex];
        InvariantViolated.unless(
                isTainted() || core.term() >= highestTerm,
                "R6",
                "the term fell in a restart: member, term before, after",
                memberId,
                highestTerm,
                core.term());
        inspection = born;
        isOut = false;
        commitIndex = 0;
        verifiedIndex = 0;
        leaderTerm = 0;
        lastIndex = 0;
        look(born);
        membershipIndex = core.membershipIndex();
        boolean isWhole = lastIndex >= durableIndex && crcs[(int) durableIndex] == durableCrc;
        // A snapshot that was stored just before a crash replaces a log that has diverged from the committed one.
        boolean isSuperseded = crcs[coveredIndex] != coveredCrc;
        InvariantViolated.unless(
                isWhole || isSuperseded || isTainted(),
                "R8",
                "what was forced is gone after a restart: member, forced before, last now",
                memberId,
                durableIndex,
                lastIndex);
    }

    /** The process died. A truncation in progress may still remove forced entries. */
    void died() {
        NodeInspection dead = inspection;
        inspection = null;
        if (dead != null) {
            LogTerms shape = dead.core().logTerms();
            forcedIndex = Math.min(forcedIndex, shape.lastIndex());
            while (forcedIndex > shape.baseIndex() && shape.termAt(forcedIndex) != terms[(int) forcedIndex]) {
                forcedIndex--;
            }
        }
    }

    /** Checks what has changed; called after each turn of one of the member's agents. */
    void look(NodeInspection now) {
        RaftCore core = now.core();
        isQuarantined = core.isQuarantined();
        InvariantViolated.unless(
                core.term() >= highestTerm || isTainted(),
                "R6",
                "the term fell: member, before, now",
                memberId,
                highestTerm,
                core.term());
        noteVote(now.file().term(), now.file().votedFor());
        lookAtLog(now, core);
        highestTerm = Math.max(highestTerm, now.file().term());
        InvariantViolated.unless(
                core.commitIndex() >= commitIndex,
                "R6",
                "the commit index fell: member, before, now",
                memberId,
                commitIndex,
                core.commitIndex());
        commitIndex = core.commitIndex();
    }

    /** Records the entries that the member considers committed, as far as its log has them. */
    void verify(NodeInspection now) {
        LogTerms shape = now.core().logTerms();
        while (verifiedIndex < commitIndex) {
            long index = verifiedIndex + 1;
            // The log lags behind the core: it may not yet have stored or truncated what the core has decided.
            if (index > lastIndex || index <= shape.baseIndex() || !shape.has(index, terms[(int) index])) {
                break;
            }
            commits.committed(
                    index, terms[(int) index], crcs[(int) index], now.core().term());
            verifiedIndex = index;
        }
    }

    /** Records a vote, sent or stored; a member has one vote per term, also across restarts (R7). */
    void noteVote(long term, int votedFor) {
        if (votedFor > 0) {
            Integer before = votes.putIfAbsent(term, votedFor);
            InvariantViolated.unless(
                    before == null || before == votedFor || isTainted(),
                    "R7",
                    "a second vote in one term: member, term, voted for",
                    memberId,
                    term,
                    votedFor);
        }
    }

    /**
     * A leader may append a membership that changes one voter, after the previous one and an entry of its own term are
     * committed (R11).
     */
    void checkMembership(RaftCore core, Coverage coverage) {
        long index = core.membershipIndex();
        if (index <= membershipIndex || core.role() != Role.LEADER) {
            coverage.met(CoverageMark.MEMBERSHIP_CUT, index < membershipIndex ? 1 : 0);
            membershipIndex = index;
            return;
        }
        coverage.met(CoverageMark.MEMBERSHIP_APPENDED);
        InvariantViolated.unless(
                membershipIndex <= core.commitIndex(),
                "R11",
                "two memberships are not committed: member, first, second",
                memberId,
                membershipIndex,
                index);
        InvariantViolated.unless(
                core.logTerms().has(core.commitIndex(), core.term()),
                "R11",
                "a membership before an entry of the leader's term is committed: member, committed, membership",
                memberId,
                core.commitIndex(),
                index);
        Membership before =
                core.membershipAt(Math.max(membershipIndex, core.logTerms().baseIndex()));
        InvariantViolated.unless(
                changedVoters(before, core.membership()) <= 1,
                "R11",
                "more than one voter changed at once: member, membership before, now",
                memberId,
                membershipIndex,
                index);
        membershipIndex = index;
    }

    private static int changedVoters(Membership before, Membership now) {
        int count = 0;
        for (Membership.Server server : before.voters()) {
            count += now.isVoter(server.memberId()) ? 0 : 1;
        }
        for (Membership.Server server : now.voters()) {
            count += before.isVoter(server.memberId()) ? 0 : 1;
        }
        return count;
    }

    /** Whether this member has forced the entry and is not quarantined. */
    boolean holds(long index, int crc) {
        return !isOut && !isQuarantined && hasForced(index, crc);
    }

    /** Whether this member has forced the entry. */
    boolean hasForced(long index, int crc) {
        return forcedIndex >= index && (index == 0 || crcs[(int) index] == crc);
    }

    /** As {@link #hasForced}; index and term identify an entry and all entries before it (R3). */
    boolean hasForcedOfTerm(long index, long term) {
        return forcedIndex >= index && (index == 0 || terms[(int) index] == term);
    }

    /** Whether the member may have acknowledged the entry from a directory that no longer exists. */
    boolean mayHaveSaid(long index) {
        return index <= lostIndex;
    }

    /** Whether this member can cast a valid vote in {@code membership}. */
    boolean mayVote(Membership membership) {
        return !isOut && !isQuarantined && isVoter(membership);
    }

    /** Whether the member's data directory belongs to a voter of {@code membership}. */
    boolean isVoter(Membership membership) {
        return membership.isVoter(memberId) && (directoryId == 0 || membership.isVoter(memberId, directoryId));
    }

    /** A fault that may have lost forced data was just injected. */
    void taint() {
        taint = Taint.UNREAD;
    }

    boolean isTainted() {
        return taint != Taint.NONE;
    }

    /** The quarantine ended, which repaired any damage found at the last start. */
    void healed() {
        taint = taint == Taint.UNREAD ? Taint.UNREAD : Taint.NONE;
    }

    boolean isQuarantined() {
        return isQuarantined;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** The commit index at the last check. */
    long commitIndex() {
        return commitIndex;
    }

    long forcedIndex() {
        return forcedIndex;
    }

    /** How often a follower truncated entries that conflicted with a leader's. */
    long conflictCutCount() {
        return conflictCutCount;
    }

    /** How often the log was replaced by a leader's snapshot. */
    long installCount() {
        return installCount;
    }

    /** The last entry that was compacted away. */
    long baseIndex() {
        return baseIndex;
    }

    /** The term in which the member led at the last check; 0 if it did not. */
    long leaderTerm() {
        return leaderTerm;
    }

    /** The member became leader of {@code term}. */
    void leads(long term) {
        leaderTerm = term;
    }

    /** The disk was replaced by an empty one: entries, votes and directory identity are gone. */
    void wiped() {
        lostIndex = Math.max(lostIndex, forcedIndex);
        lastIndex = 0;
        baseIndex = 0;
        forcedIndex = 0;
        highestTerm = 0;
        directoryId = 0;
        isQuarantined = false;
        taint = Taint.NONE;
        isOut = false;
        votes.clear();
    }

    private void lookAtLog(NodeInspection now, RaftCore core) {
        RaftLog log = now.log();
        SnapshotHeader newest = now.snapshots().newest();
        long standingIndex = newest == null ? 0 : newest.position().index();
        long last = log.lastIndex();
        baseIndex = log.base().index();
        InvariantViolated.unless(
                baseIndex <= Math.max(standingIndex, Math.max(core.snapshotIndex(), core.commitIndex())),
                "R12",
                "the log begins behind what a snapshot stands for: member, base, snapshot",
                memberId,
                baseIndex,
                core.snapshotIndex());
        long common = Math.min(last, lastIndex);
        while (common > baseIndex && isOther(log, common)) {
            common--;
        }
        if (common <= baseIndex) {
            common = baseIndex;
            beginBehind(log.base(), core);
        }
        if (common < lastIndex) {
            noteCut(common, core);
        }
        for (long index = common + 1; index <= last; index++) {
            ensure(index);
            terms[(int) index] = log.termAt(index);
            crcs[(int) index] = log.chainCrcAt(index);
            commits.wrote(index, terms[(int) index], crcs[(int) index]);
        }
        lastIndex = last;
        forcedIndex = log.forcedIndex();
        InvariantViolated.unless(forcedIndex <= last, "R8", "forced beyond the log: forced, last", forcedIndex, last);
    }

    /**
     * Whether the entry at {@code index} differs from the recorded one; a single flipped bit does not count as a
     * difference.
     */
    private boolean isOther(RaftLog log, long index) {
        boolean isCrcOther = log.chainCrcAt(index) != crcs[(int) index];
        return isCrcOther && (!isTainted() || log.termAt(index) != terms[(int) index]);
    }

    /** The log starts after a snapshot, which must contain committed entries only (R12). */
    private void beginBehind(LogPosition base, RaftCore core) {
        long index = base.index();
        if (index == 0) {
            return;
        }
        InvariantViolated.unless(
                index <= commits.committedIndex()
                        && base.term() == commits.committedTerm(index)
                        && base.chainCrc() == commits.committedCrc(index),
                "R12",
                "a snapshot stands for what is not committed: member, its index, its term",
                memberId,
                index,
                base.term());
        ensure(index);
        for (long i = 1; i <= index; i++) {
            terms[(int) i] = commits.committedTerm(i);
            crcs[(int) i] = commits.committedCrc(i);
        }
        if (lastIndex < index && inspection != null && lastIndex > 0) {
            installCount++;
            InvariantViolated.unless(
                    core.role() != Role.LEADER || leaderTerm != core.term(),
                    "R12",
                    "a leader installed a snapshot: member, term, index",
                    memberId,
                    core.term(),
                    index);
        }
        lastIndex = Math.max(lastIndex, index);
        verifiedIndex = Math.max(verifiedIndex, index);
    }

    private void noteCut(long common, RaftCore core) {
        conflictCutCount++;
        boolean leadsSince =
                core.role() == Role.LEADER && leaderTerm == core.term() && terms[(int) lastIndex] == leaderTerm;
        InvariantViolated.unless(
                !leadsSince, "R2", "a leader cut its own log: member, term, kept", memberId, leaderTerm, common);
        InvariantViolated.unless(
                common >= verifiedIndex,
                "R8",
                "a committed entry was cut: member, committed, kept",
                memberId,
                verifiedIndex,
                common);
    }

    private void ensure(long index) {
        int place = Math.toIntExact(index);
        if (place >= crcs.length) {
            crcs = Arrays.copyOf(crcs, 2 * place);
            terms = Arrays.copyOf(terms, 2 * place);
        }
    }
}
