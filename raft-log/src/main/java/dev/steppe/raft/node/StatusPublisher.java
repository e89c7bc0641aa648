package dev.steppe.raft.node;

import dev.steppe.raft.api.ProgressStatus;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.RaftStatus.Broadcast;
import dev.steppe.raft.api.RaftStatus.DiskStatus;
import dev.steppe.raft.api.RaftStatus.Durability;
import dev.steppe.raft.api.RaftStatus.GroupStatus;
import dev.steppe.raft.api.RaftStatus.Indexes;
import dev.steppe.raft.api.RaftStatus.Role;
import dev.steppe.raft.api.RaftStatus.TimingStatus;
import dev.steppe.raft.core.Latency;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.TimingReport;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.runtime.Published;
import java.util.concurrent.TimeUnit;

/**
 * Publishes the status of this member. Owned by the consensus agent; a new status is created when the role changes,
 * when the agent has no work, and otherwise once per millisecond, to avoid garbage for each command.
 */
final class StatusPublisher {
    private static final long STATUS_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMING_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final RaftConfig config;
    private final Durability durability;
    private final TimingMonitor monitor;
    private final StartMonitor start;
    private final ProgressMonitor progressMonitor;
    private final Published<RaftStatus> published;
    private volatile boolean leads;
    private volatile boolean isDiskFull;
    private SnapshotEvent.Space space = new SnapshotEvent.Space(false, 0);
    private TimingReport timing;
    private ProgressStatus progress = ProgressStatus.NONE;
    private long nowNs;
    private long timingNs;
    private long statusNs;
    private long appliedIndex;
    private long stateHash;
    private boolean isStopped;

    StatusPublisher(
            RaftConfig config,
            Durability durability,
            TimingMonitor watch,
            StartMonitor start,
            RaftCore core,
            long stateHash) {
        this.start = start;
        this.config = config;
        this.durability = durability;
        this.monitor = watch;
        this.stateHash = stateHash;
        timing = watch.report();
        progressMonitor = new ProgressMonitor(config, watch);
        published = new Published<>(newStatus(core));
    }

    /** The newest status. Any thread. */
    RaftStatus status() {
        return published.get();
    }

    /** Whether this member leads, as of its last step. Any thread. */
    boolean leads() {
        return leads;
    }

    /** Whether new commands must wait because the disk has no space for more of the log. Any thread. */
    boolean isDiskFull() {
        return isDiskFull;
    }

    /** The disk has no space for more of the log, or has again. */
    void diskFull(boolean isFull, RaftCore core) {
        isDiskFull = isFull;
        published.publish(newStatus(core));
    }

    /** The disk space for log and snapshots has changed. */
    void space(SnapshotEvent.Space newSpace, RaftCore core) {
        space = newSpace;
        published.publish(newStatus(core));
    }

    /** Whether this member was removed from its group. */
    void removed(boolean newIsRemoved) {
        progressMonitor.onRemovalReported(newIsRemoved);
    }

    /** A voter has answered whether the group is new. */
    void received(BootstrapReply reply) {
        start.received(reply);
    }

    /** A message of that member has arrived. */
    void received(int memberId) {
        progressMonitor.received(memberId, nowNs);
    }

    /** A snapshot has failed. */
    void snapshotFailed(SnapshotEvent.Failed failed, RaftCore core) {
        progressMonitor.failed(failed);
        poll(core);
    }

    void applied(long index, long hash) {
        appliedIndex = index;
        stateHash = hash;
    }

    void roleChanged(RaftCore core) {
        leads = core.role() == RaftCore.Role.LEADER;
        poll(core);
    }

    /** Publishes a new status if there are changes and it is due. */
    void publish(RaftCore core, long newNowNs, boolean isIdle) {
        nowNs = newNowNs;
        if (!isIdle && nowNs - statusNs < STATUS_NS) {
            return;
        }
        statusNs = nowNs;
        boolean timingDue = nowNs - timingNs >= TIMING_NS;
        if (timingDue) {
            timingNs = nowNs;
            timing = monitor.report();
            progress = progressMonitor.poll(core, appliedIndex, nowNs);
        }
        Indexes seen = published.own().indexes();
        boolean isSame = seen.lastIndex() == core.logTerms().lastIndex()
                && seen.forcedIndex() == core.forcedIndex()
                && seen.commitIndex() == core.commitIndex()
                && seen.appliedIndex() == appliedIndex;
        if (!isSame || timingDue) {
            published.publish(newStatus(core));
        }
    }

    /** This member has stopped; its last status remains. */
    void stopped(RaftCore core) {
        isStopped = true;
        leads = false;
        timing = monitor.report();
        published.publish(newStatus(core));
    }

    private void poll(RaftCore core) {
        progress = progressMonitor.poll(core, appliedIndex, nowNs);
        published.publish(newStatus(core));
    }

    private RaftStatus newStatus(RaftCore core) {
        Indexes indexes =
                new Indexes(core.logTerms().lastIndex(), core.forcedIndex(), core.commitIndex(), appliedIndex);
        TimingStatus timingStatus = new TimingStatus(
                broadcastOf(timing.broadcast()),
                TimeUnit.NANOSECONDS.toMillis(timing.electionTimeoutNs()),
                core.electionCount(),
                TimeUnit.NANOSECONDS.toMillis(timing.meanTimeBetweenLossesNs()),
                timing.verdict() != TimingReport.Verdict.OK);
        int leaderId = isStopped ? -1 : core.leaderId();
        Role role = isStopped ? Role.STOPPED : roleOf(core.role());
        return new RaftStatus(
                config.memberId(),
                role,
                core.term(),
                leaderId,
                indexes,
                stateHash,
                durability,
                timingStatus,
                groupOf(core),
                new DiskStatus(isDiskFull, space.isShort(), space.refusedCount(), space.missingBytes()),
                start.status(core, statusNs),
                progress);
    }

    private GroupStatus groupOf(RaftCore core) {
        return new GroupStatus(
                core.membershipIndex(),
                core.membership(),
                core.isQuarantined(),
                core.quarantinedVoterCount(),
                core.snapshotIndex(),
                core.logTerms().baseIndex() + 1,
                progressMonitor.isRemoved(),
                QuarantineReport.message(core));
    }

    private static Broadcast broadcastOf(Latency latency) {
        return new Broadcast(latency.p50Ns() / 1_000.0, latency.p99Ns() / 1_000.0, latency.p999Ns() / 1_000.0);
    }

    private static Role roleOf(RaftCore.Role role) {
        return switch (role) {
            case FOLLOWER -> Role.FOLLOWER;
            case PRE_CANDIDATE -> Role.PRE_CANDIDATE;
            case CANDIDATE -> Role.CANDIDATE;
            case LEADER -> Role.LEADER;
        };
    }
}
