package dev.steppe.raft.node;

import dev.steppe.raft.core.BroadcastTimer;
import dev.steppe.raft.core.CoreSettings;
import dev.steppe.raft.core.ElectionTimeoutRule;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.message.RaftMessage.ElectionTimeoutReport;
import dev.steppe.raft.quorum.Membership;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Determines the shortest election timeout of this member where it is adapted while the group runs: a leader derives it
 * from its measured broadcast time and repeats it to all members, since messages may be lost; a follower adopts its
 * leader's value. A shortened timeout stays for at least one measurement window. These messages bypass the core, which
 * only receives the chosen value.
 *
 * <p>Conversely, each member tells its leader the shortest timeout that it ever uses, adaptive or not, because members
 * may be configured differently while an operator changes them one by one. Owned by the consensus agent.
 */
final class AdaptiveElectionTimeout {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(1);

    private final StateHashChecker.Self self;
    private final TimingMonitor monitor;
    private final MessageOutbox messageOutbox;
    private long polledNs;
    private long reportedTerm;
    private long reportedNs;
    private long fellNs;

    AdaptiveElectionTimeout(StateHashChecker.Self self, TimingMonitor watch, MessageOutbox outbox) {
        this.self = self;
        this.monitor = watch;
        this.messageOutbox = outbox;
    }

    /** The input for the core at {@code nowNs}; null if there is none. */
    @Nullable
    RaftInput poll(RaftCore core, long nowNs) {
        CoreSettings.Times times = core.settings().times();
        if (!times.isChosen() || core.role() != Role.LEADER || nowNs - polledNs < POLL_NS) {
            return null;
        }
        polledNs = nowNs;
        boolean mayFall = nowNs - fellNs >= BroadcastTimer.WINDOW_NS;
        long chosenNs = new ElectionTimeoutRule(times.electionMinNs(), times.electionMaxNs())
                .chosenNs(core.electionMinNs(), monitor.report().broadcast(), mayFall);
        sendToAll(chosenNs, core);
        if (chosenNs < core.electionMinNs()) {
            fellNs = nowNs;
        }
        return inputOf(chosenNs, core);
    }

    /**
     * A leader of {@code leaderTerm} requests a reply. Before the first reply, and then periodically, this member tells
     * the leader the minimum time for which it will support no other candidate, because a reply may extend the leader's
     * lease.
     */
    void onLeaderRequest(int leaderId, long leaderTerm, RaftCore core, long nowNs) {
        boolean isNewTerm = leaderTerm > reportedTerm;
        boolean isDue = leaderTerm == reportedTerm && nowNs - reportedNs >= REPORT_NS;
        if (isNewTerm || isDue) {
            reportedTerm = leaderTerm;
            reportedNs = nowNs;
            // The report is valid in every term, so it names none. It must not wait until the present term is forced,
            // because the reply would overtake it.
            ElectionTimeoutReport message = new ElectionTimeoutReport(
                    self.in(0, core), core.settings().times().electionMinNs());
            if (isNewTerm) {
                messageOutbox.send(message, leaderId);
            } else {
                messageOutbox.sendAlong(message, leaderId);
            }
        }
    }

    /** The input for the core after a timing message of another member; null if there is none. */
    @Nullable
    RaftInput onElectionTimeoutReport(ElectionTimeoutReport message, RaftCore core) {
        if (core.role() == Role.LEADER && core.membership().admits(message.fromMember(), message.directoryId())) {
            return new RaftInput.ElectionTimeoutReported(message.electionMinNs());
        }
        boolean isOfLeader = message.fromMember() == core.leaderId()
                && message.term() == core.term()
                && core.membership().admits(message.fromMember(), message.directoryId());
        return isOfLeader ? inputOf(core.settings().times().bounded(message.electionMinNs()), core) : null;
    }

    private static @Nullable RaftInput inputOf(long chosenNs, RaftCore core) {
        return chosenNs == core.electionMinNs() ? null : new RaftInput.ElectionTimeoutChosen(chosenNs);
    }

    private void sendToAll(long chosenNs, RaftCore core) {
        ElectionTimeoutReport message = new ElectionTimeoutReport(self.in(core.term(), core), chosenNs);
        Membership membership = core.membership();
        for (int i = 0; i < membership.serverCount(); i++) {
            if (membership.memberId(i) != self.memberId()) {
                messageOutbox.send(message, membership.memberId(i));
            }
        }
    }
}
