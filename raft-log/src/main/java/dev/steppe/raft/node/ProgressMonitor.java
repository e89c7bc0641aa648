package dev.steppe.raft.node;

import dev.steppe.raft.api.ProgressStatus;
import dev.steppe.raft.api.ProgressStatus.Feeding;
import dev.steppe.raft.api.ProgressStatus.FollowerProgress;
import dev.steppe.raft.api.ProgressStatus.SnapshotFailures;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RoundTrips;
import dev.steppe.raft.node.flight.MemberEvents;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The progress of followers, state machine and snapshots, for the status and the flight recorder. Allocates only when
 * queried. Owned by the consensus agent.
 */
final class ProgressMonitor {
    private static final long NOTES_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NEVER = Long.MIN_VALUE;

    private final int memberId;
    private final RoundTrips roundTrips;
    private final MemberEvents events;
    private final CommitTimes commits = new CommitTimes();
    private final long[] receivedNs = new long[NodeMailboxes.MEMBER_ID_MAX + 1];
    private SnapshotFailures failures = SnapshotFailures.NONE;
    private long notedNs = -NOTES_NS;
    private long leaderHeardNs = NEVER;
    private boolean hasBelonged;
    private boolean isRemoved;
    private boolean isRemovalReported;

    ProgressMonitor(RaftConfig config, TimingMonitor monitor) {
        memberId = config.memberId();
        roundTrips = monitor.roundTrips();
        events = monitor.notes();
        // A joining server belongs to the group only once it has learned that it was added.
        hasBelonged = !config.options().isJoining();
        Arrays.fill(receivedNs, NEVER);
    }

    /** A message of that member has arrived. */
    void received(int otherId, long nowNs) {
        receivedNs[otherId] = nowNs;
    }

    /** A snapshot has failed. */
    void failed(SnapshotEvent.Failed failed) {
        failures = new SnapshotFailures(
                failures.refusedCount() + (failed.isForSpace() ? 1 : 0),
                failures.failedCount() + (failed.isForSpace() ? 0 : 1),
                failed.index(),
                failed.reason());
    }

    /** The present progress. */
    ProgressStatus poll(RaftCore core, long appliedIndex, long nowNs) {
        long lagNs = commits.ageNs(core.commitIndex(), appliedIndex, nowNs);
        boolean wasRemoved = isRemoved;
        isRemoved = isRemovalReported || hasLeft(core);
        List<FollowerProgress> followers = core.role() == Role.LEADER ? followers(core, nowNs) : List.of();
        if (isRemoved && !wasRemoved) {
            events.removed(core.commitIndex());
        }
        if (nowNs - notedNs >= NOTES_NS) {
            notedNs = nowNs;
            events.applyLag(core.commitIndex(), appliedIndex, lagNs);
            followers.forEach(events::follower);
        }
        return new ProgressStatus(
                followers, TimeUnit.NANOSECONDS.toMillis(lagNs), failures, leaderSilentMs(core, nowNs));
    }

    private long leaderSilentMs(RaftCore core, long nowNs) {
        if (core.role() == Role.LEADER) {
            leaderHeardNs = nowNs;
        } else if (core.leaderId() > 0) {
            leaderHeardNs = Math.max(leaderHeardNs, receivedNs[core.leaderId()]);
        }
        return leaderHeardNs == NEVER ? -1 : TimeUnit.NANOSECONDS.toMillis(nowNs - leaderHeardNs);
    }

    /** Whether this server belonged to the group and was removed, as of the last {@link #poll}. */
    boolean isRemoved() {
        return isRemoved;
    }

    /** Whether a member of the group has reported the removal of this member. */
    void onRemovalReported(boolean newIsReported) {
        isRemovalReported = newIsReported;
    }

    /**
     * Whether the log shows that this member was removed. A leader sees its own removal in the log. A server that was
     * disconnected meanwhile has to be told.
     */
    private boolean hasLeft(RaftCore core) {
        long directoryId = core.settings().directoryId();
        boolean belongs = core.membership().admits(memberId, directoryId);
        hasBelonged |= belongs;
        long committedIndex = Math.max(core.commitIndex(), core.logTerms().baseIndex());
        return hasBelonged && !belongs && !core.membershipAt(committedIndex).admits(memberId, directoryId);
    }

    private List<FollowerProgress> followers(RaftCore core, long nowNs) {
        Membership membership = core.membership();
        List<FollowerProgress> followers = new ArrayList<>(membership.serverCount());
        for (int i = 0; i < membership.serverCount(); i++) {
            int id = membership.memberId(i);
            if (id != memberId) {
                followers.add(follower(id, core, nowNs));
            }
        }
        return followers;
    }

    private FollowerProgress follower(int id, RaftCore core, long nowNs) {
        boolean isSent = core.sendingIndexOf(id) != 0;
        // Lost entries are sent again only once the follower replies.
        boolean isHeard = receivedNs[id] != NEVER && nowNs - receivedNs[id] < core.electionMinNs();
        Feeding others = core.isStreamingTo(id) && isHeard ? Feeding.REPLICATING : Feeding.PROBING;
        long roundTripNs = roundTrips.medianNs(id);
        return new FollowerProgress(
                id,
                core.membership().isVoter(id),
                core.matchIndexOf(id),
                receivedNs[id] == NEVER ? -1 : TimeUnit.NANOSECONDS.toMillis(nowNs - receivedNs[id]),
                isSent ? Feeding.SNAPSHOT : others,
                isSent ? core.sentBytesOf(id) : 0,
                isSent ? core.restoringBytesOf(id) : 0,
                roundTripNs < 0 ? -1 : TimeUnit.NANOSECONDS.toMicros(roundTripNs));
    }

    /** When entries were seen to be committed, for some indexes that are not applied yet; the oldest is always kept. */
    private static final class CommitTimes {
        private static final int MAX_COUNT = 32;

        private final long[] indexes = new long[MAX_COUNT];
        private final long[] seenNs = new long[MAX_COUNT];
        private int count;

        /** For how long the first entry after {@code appliedIndex} has been known to be committed; 0 if it is not. */
        long ageNs(long commitIndex, long appliedIndex, long nowNs) {
            int appliedCount = 0;
            while (appliedCount < count && indexes[appliedCount] <= appliedIndex) {
                appliedCount++;
            }
            keepFrom(appliedCount);
            if (commitIndex <= appliedIndex) {
                return 0;
            }
            if (count == 0 || indexes[count - 1] < commitIndex) {
                if (count == MAX_COUNT) {
                    thin();
                }
                indexes[count] = commitIndex;
                seenNs[count++] = nowNs;
            }
            return nowNs - seenNs[0];
        }

        private void keepFrom(int first) {
            count -= first;
            System.arraycopy(indexes, first, indexes, 0, count);
            System.arraycopy(seenNs, first, seenNs, 0, count);
        }

        /** Halves the list by merging neighbouring pairs; each pair keeps the later index and the earlier time. */
        private void thin() {
            count = MAX_COUNT / 2;
            for (int i = 0; i < count; i++) {
                indexes[i] = indexes[2 * i + 1];
                seenNs[i] = seenNs[2 * i];
            }
        }
    }
}
