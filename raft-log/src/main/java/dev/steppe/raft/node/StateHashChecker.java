package dev.steppe.raft.node;

import dev.steppe.raft.core.HashKind;
import dev.steppe.raft.core.MemberStateHashes;
import dev.steppe.raft.core.MemberStateHashes.Divergence;
import dev.steppe.raft.core.MemberStateHashes.DivergentMember;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.StateHashHistory;
import dev.steppe.raft.message.RaftMessage.HashMismatch;
import dev.steppe.raft.message.RaftMessage.HashReport;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.quorum.Membership;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the members compare their states: each reports the hash of its state at every mark to its leader, the leader
 * informs any member that differs from the majority, and that member halts; see
 * {@code engine/docs/internals/checks.md}. The messages bypass the core: they decide nothing in Raft, and the next mark
 * makes up for a lost one. Members whose releases compute hashes differently are compared once all use the same way.
 *
 * <p>Where commands were skipped, another member may have applied them, and the next mark may be days away. So while
 * there is a member that has skipped any, the states are compared at rest as well: every second it reports the hash at
 * the entry that it applied last, and where the leader has another hash, all members report. Owned by the consensus
 * agent.
 */
final class StateHashChecker {
    /** Peers of earlier versions do not state how they compute hashes, and do not know that there are several ways. */
    private static final int KINDS_SINCE = 1;

    private static final long AT_REST_EVERY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Self self;
    private final MessageOutbox messageOutbox;
    private final HashKind kind;
    private final StateHashHistory history = new StateHashHistory();
    private final MemberStateHashes.Report memberHash = new MemberStateHashes.Report();
    private final MemberStateHashes hashes = new MemberStateHashes();
    private final MemberStateHashes atRest = new MemberStateHashes();
    private long comparedTerm;
    private long appliedIndex;
    private long appliedHash;
    private boolean isAtRestWanted;
    private boolean hasSkipped;
    /** The latest report about the state at rest. */
    private long reportedIndex;

    private long reportedHash;
    private long reportedNs;
    private long warnedTerm;
    private final long[] incarnations = new long[NodeMailboxes.MEMBER_ID_MAX + 1];

    /** The identity of this member. */
    record Self(int memberId, long directoryId) {
        /** This member as the sender of a message in {@code term}. */
        Sender in(long term, RaftCore core) {
            return new Sender(memberId, directoryId, core.incarnation(), term);
        }
    }

    /** Creates the checker of a member whose state machine computes hashes by {@code kind}. */
    StateHashChecker(Self self, MessageOutbox outbox, HashKind kind) {
        this.self = self;
        this.messageOutbox = outbox;
        this.kind = kind;
    }

    /**
     * The state of this member has the hash {@code hash} at the mark {@code index}.
     *
     * @return why this member must halt; null if it need not
     */
    @Nullable
    String marked(long index, long hash, RaftCore core) {
        history.note(index, hash);
        if (core.role() == Role.LEADER) {
            return compare(new HashReport(self.in(core.term(), core), index, hash, kind.id()), core);
        }
        // A term may be sent only once it is forced; the next report makes up for one that is left out.
        boolean knowsKinds = messageOutbox.peerVersion(core.leaderId()) >= KINDS_SINCE;
        if (core.leaderId() > 0 && core.isHardStateForced() && (knowsKinds || kind.version() == 0)) {
            long kindId = knowsKinds ? kind.id() : 0;
            messageOutbox.sendAlong(new HashReport(self.in(core.term(), core), index, hash, kindId), core.leaderId());
        }
        return null;
    }

    /** The state has the hash {@code hash} at {@code index}, the last entry by now. */
    void applied(long index, long hash, boolean newHasSkipped) {
        appliedIndex = index;
        appliedHash = hash;
        hasSkipped = newHasSkipped;
    }

    /** Starts a comparison of the states at rest, if commands were skipped or a report has shown a difference. */
    void poll(RaftCore core, long nowNs) {
        boolean isDue = (hasSkipped || isAtRestWanted) && nowNs - reportedNs >= AT_REST_EVERY_NS;
        if (!isDue || !core.isHardStateForced()) {
            return;
        }
        reportedNs = nowNs;
        isAtRestWanted = false;
        if (core.role() != Role.LEADER) {
            reportAtRest(core.leaderId(), core);
            return;
        }
        atRest.clear();
        for (Membership.Server server : core.membership().servers()) {
            reportAtRest(server.memberId(), core);
        }
    }

    private void reportAtRest(int toMember, RaftCore core) {
        reportedIndex = appliedIndex;
        reportedHash = appliedHash;
        if (toMember != self.memberId() && messageOutbox.peerVersion(toMember) >= KINDS_SINCE && appliedIndex > 0) {
            messageOutbox.send(
                    new HashReport(self.in(core.term(), core), appliedIndex, appliedHash, kind.id()), toMember);
        }
    }

    /** Handles the hash of another member; returns why this member must halt, or null. */
    @Nullable
    String onReport(HashReport report, RaftCore core) {
        if (report.term() != core.term()) {
            return null;
        }
        if (core.role() != Role.LEADER) {
            if (report.fromMember() == core.leaderId() && report.index() == appliedIndex && core.isHardStateForced()) {
                reportAtRest(core.leaderId(), core);
            }
            return null;
        }
        if (!isOfPresentIncarnation(report, core)) {
            return null;
        }
        incarnations[report.fromMember()] = report.incarnation();
        if (!StateHashHistory.isMark(report.index())) {
            return onReportAtRest(report, core);
        }
        if (history.has(report.index())) {
            long hash = history.hashAt(report.index());
            String message = compare(new HashReport(self.in(core.term(), core), report.index(), hash, kind.id()), core);
            if (message != null) {
                return message;
            }
        }
        return compare(report, core);
    }

    /**
     * The kind of the hash in {@code report}. An older build does not report it; as far as can be told, such a build
     * hashes as this one does if this one uses hash version 0.
     */
    private long kindOf(HashReport report) {
        int peerVersion = messageOutbox.peerVersion(report.fromMember());
        boolean isOther = report.fromMember() != self.memberId();
        boolean isOlder = isOther && peerVersion >= 0 && peerVersion < KINDS_SINCE;
        return isOlder && kind.version() == 0 ? kind.id() : report.hashKind();
    }

    private @Nullable String onReportAtRest(HashReport report, RaftCore core) {
        if (report.index() != appliedIndex) {
            return null;
        }
        HashReport own = new HashReport(self.in(core.term(), core), appliedIndex, appliedHash, kind.id());
        String message = compare(own, atRest, core);
        if (message == null) {
            message = compare(report, atRest, core);
        }
        boolean isEqual = report.stateHash() == appliedHash || kindOf(report) != kind.id();
        isAtRestWanted = !isEqual; // Reports of the other members decide which state is right.
        if (message == null && !isEqual && warnedTerm != core.term()) {
            warnedTerm = core.term();
            System.getLogger("dev.steppe")
                    .log(
                            System.Logger.Level.WARNING,
                            "the states of members " + self.memberId() + " and " + report.fromMember()
                                    + " differ at entry " + appliedIndex + ", as after a command that only one of them"
                                    + " has skipped; a member that differs from a majority of the voters"
                                    + " will be stopped");
        }
        return message;
    }

    /**
     * Whether the report comes from the directory that represents the member, in the incarnation known to the core;
     * others do not count.
     */
    private static boolean isOfPresentIncarnation(HashReport report, RaftCore core) {
        return core.membership().admits(report.fromMember(), report.directoryId())
                && report.incarnation() == core.incarnationOf(report.fromMember());
    }

    /**
     * The leader reports that this member differs; returns why it must halt, or null if the message is not from its
     * leader.
     */
    @Nullable
    String onVerdict(HashMismatch verdict, RaftCore core) {
        boolean isOfLeader = verdict.fromMember() == core.leaderId()
                && verdict.term() == core.term()
                && verdict.requesterIncarnation() == core.incarnation();
        boolean isOfMark = history.has(verdict.index()) && history.hashAt(verdict.index()) == verdict.reportedHash();
        boolean isOfThisState =
                isOfMark || (verdict.index() == reportedIndex && verdict.reportedHash() == reportedHash);
        return isOfLeader && isOfThisState
                ? message(verdict.index(), verdict.reportedHash(), verdict.majorityHash())
                : null;
    }

    private @Nullable String compare(HashReport report, RaftCore core) {
        if (comparedTerm != core.term()) {
            comparedTerm = core.term();
            hashes.clear();
        }
        return compare(report, hashes, core);
    }

    private @Nullable String compare(HashReport report, MemberStateHashes with, RaftCore core) {
        int memberId = report.fromMember();
        // A quarantined member is compared with the majority, but is not part of it.
        boolean isVoter = core.membership().isVoter(memberId) && (memberId == self.memberId() || core.counts(memberId));
        int voterCount = core.membership().voterCount();
        memberHash.set(memberId, isVoter, report.stateHash()).hashedAs(kindOf(report));
        Divergence divergence = with.take(report.index(), memberHash, voterCount);
        return divergence == null ? null : report(divergence, core);
    }

    private @Nullable String report(Divergence divergence, RaftCore core) {
        String own = null;
        for (DivergentMember odd : divergence.members()) {
            if (odd.memberId() == self.memberId()) {
                own = divergence.hasMajority()
                        ? message(divergence.index(), odd.hash(), divergence.majorityHash())
                        : "no majority has the same state at entry " + divergence.index() + ", here it has the hash "
                                + Long.toHexString(odd.hash());
            } else if (divergence.hasMajority()) {
                HashMismatch verdict = new HashMismatch(
                        self.in(core.term(), core),
                        incarnations[odd.memberId()],
                        divergence.index(),
                        divergence.majorityHash(),
                        odd.hash());
                messageOutbox.send(verdict, odd.memberId());
            }
        }
        return own;
    }

    private static String message(long index, long ownHash, long majorityHash) {
        return "the state at entry " + index + " has the hash " + Long.toHexString(ownHash)
                + " here, but a majority has " + Long.toHexString(majorityHash)
                + "; this server is not used any more, keep its directory and find out why";
    }
}
