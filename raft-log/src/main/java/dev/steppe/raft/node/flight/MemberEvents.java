package dev.steppe.raft.node.flight;

import dev.steppe.raft.api.ProgressStatus.FollowerProgress;
import dev.steppe.raft.core.Latency;
import dev.steppe.runtime.CallbackFault;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Event;

/**
 * Records the events of one member, and calls its {@link EntryWatch}. Any thread; costs a check while nothing is
 * recorded.
 */
public final class MemberEvents {
    private final int memberId;
    private final EntryWatch entries;

    /** Creates the recorder of the member {@code memberId}, without an {@link EntryWatch}. */
    public MemberEvents(int memberId) {
        this(memberId, EntryWatch.NONE);
    }

    /** Creates the recorder of the member {@code memberId}. */
    public MemberEvents(int memberId, EntryWatch entries) {
        this.memberId = memberId;
        this.entries = entries;
    }

    /** The log wrote a batch; see {@link EntryWatch#written}. */
    public void written(long lastIndex, int byteCount) {
        try {
            entries.written(memberId, lastIndex, byteCount);
        } catch (Throwable e) {
            CallbackFault.threw(entries, e);
        }
    }

    /** The log was forced; see {@link EntryWatch#forced}. */
    public void forced(long tookNs) {
        try {
            entries.forced(memberId, tookNs);
        } catch (Throwable e) {
            CallbackFault.threw(entries, e);
        }
    }

    /** A leader's commit index has advanced; see {@link EntryWatch#committed}. */
    public void committed(long index) {
        try {
            entries.committed(memberId, index);
        } catch (Throwable e) {
            CallbackFault.threw(entries, e);
        }
    }

    /** This member requests votes, for the {@code electionCount}-th time. */
    public void election(long term, long electionCount) {
        RaftEvents.Election event = new RaftEvents.Election();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.term = term;
            event.electionCount = electionCount;
            event.commit();
        }
    }

    /** The role of this member, or the leader that it knows, has changed; {@code leaderId} is -1 for none. */
    public void leadership(long term, int leaderId, String role) {
        RaftEvents.Leadership event = new RaftEvents.Leadership();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.term = term;
            event.leaderId = leaderId;
            event.role = role;
            event.commit();
        }
    }

    /** A measurement window of append to quorum has ended. */
    public void broadcast(Latency latency) {
        latency("broadcast", latency);
    }

    /** A measurement window of forces of the log has ended. */
    public void force(Latency latency) {
        latency("force", latency);
    }

    /** The disk has no space for more of the log, or has again. */
    public void diskFull(boolean isFull) {
        RaftEvents.DiskFull event = new RaftEvents.DiskFull();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.isFull = isFull;
            event.commit();
        }
    }

    /** Records that less disk space is free than the log and the next snapshot need, or that enough is free again. */
    public void diskShort(boolean isShort, long freeBytes, long neededBytes) {
        RaftEvents.DiskShort event = new RaftEvents.DiskShort();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.isShort = isShort;
            event.freeBytes = freeBytes;
            event.neededBytes = neededBytes;
            event.commit();
        }
    }

    /** The storage medium of the data directory cannot be determined; it is treated as a disk. */
    public void unknownMedium() {
        RaftEvents.UnknownMedium event = new RaftEvents.UnknownMedium();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.commit();
        }
    }

    /** Records that a snapshot at {@code index} was {@code taken} or {@code received}. */
    public void snapshot(String what, long index) {
        snapshot(what, index, "");
    }

    /** A snapshot at {@code index} was {@code refused} for lack of space, or has {@code failed}, for this reason. */
    public void snapshot(String what, long index, String reason) {
        RaftEvents.Snapshot event = new RaftEvents.Snapshot();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.what = what;
            event.index = index;
            event.reason = reason;
            event.commit();
        }
    }

    /**
     * A chunk of the snapshot at {@code index} leaves for another member, from {@code offsetBytes} to
     * {@code sentBytes}. Recorded once for each hundredth of {@code totalBytes}.
     */
    public void snapshotSent(int toMember, long index, long offsetBytes, long sentBytes, long totalBytes) {
        RaftEvents.SnapshotSent event = new RaftEvents.SnapshotSent();
        long stepBytes = Math.max(1, totalBytes / 100);
        if (isWanted(event) && offsetBytes / stepBytes != sentBytes / stepBytes) {
            event.memberId = memberId;
            event.toMember = toMember;
            event.index = index;
            event.sentBytes = sentBytes;
            event.totalBytes = totalBytes;
            event.commit();
        }
    }

    /** The progress of a follower of this leader. */
    public void follower(FollowerProgress follower) {
        RaftEvents.Follower event = new RaftEvents.Follower();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.followerId = follower.memberId();
            event.isVoter = follower.isVoter();
            event.matchIndex = follower.matchIndex();
            event.silentMs = follower.silentMs();
            event.feeding = follower.feeding().name();
            event.sentBytes = follower.sentBytes();
            event.totalBytes = follower.totalBytes();
            event.roundTripUs = follower.roundTripUs();
            event.commit();
        }
    }

    /** How far the state machine is behind; the oldest entry that it lacks has been committed for {@code lagNs}. */
    public void applyLag(long commitIndex, long appliedIndex, long lagNs) {
        RaftEvents.ApplyLag event = new RaftEvents.ApplyLag();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.commitIndex = commitIndex;
            event.appliedIndex = appliedIndex;
            event.lagMs = TimeUnit.NANOSECONDS.toMillis(lagNs);
            event.commit();
        }
    }

    /** The membership committed at {@code index} does not contain this server. */
    public void removed(long index) {
        RaftEvents.Removed event = new RaftEvents.Removed();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.index = index;
            event.commit();
        }
    }

    /** This member neither votes nor counts, or does again. */
    public void quarantine(String state, String reason) {
        RaftEvents.Quarantine event = new RaftEvents.Quarantine();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.state = state;
            event.reason = reason;
            event.commit();
        }
    }

    /** The shortest election timeout is {@code shortestNs} from now on. */
    public void electionTimeout(long shortestNs) {
        RaftEvents.ElectionTimeout event = new RaftEvents.ElectionTimeout();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.shortest = shortestNs;
            event.commit();
        }
    }

    /** The membership that this member uses is at {@code index} of the log. */
    public void membership(long index, String servers) {
        RaftEvents.Membership event = new RaftEvents.Membership();
        if (isWanted(event)) {
            event.memberId = memberId;
            event.index = index;
            event.servers = servers;
            event.commit();
        }
    }

    private void latency(String what, Latency latency) {
        RaftEvents.LatencyWindow event = new RaftEvents.LatencyWindow();
        if (latency.count() > 0 && isWanted(event)) {
            event.memberId = memberId;
            event.what = what;
            event.count = latency.count();
            event.p50 = latency.p50Ns();
            event.p99 = latency.p99Ns();
            event.p999 = latency.p999Ns();
            event.max = latency.maxNs();
            event.commit();
        }
    }

    private static boolean isWanted(Event event) {
        return event.isEnabled();
    }
}
