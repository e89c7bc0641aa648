package dev.steppe.raft.api;

import dev.steppe.raft.api.ProgressStatus.Feeding;
import dev.steppe.raft.api.ProgressStatus.FollowerProgress;
import dev.steppe.raft.api.RaftStatus.Role;

/**
 * The numbers of a {@link RaftStatus} under stable names, for metrics collectors: read them when the collector scrapes.
 * Times are in seconds; a name that ends in {@code _total} only grows while the server runs. The catalog of
 * {@code engine/docs/operate/monitoring.md#metrics} explains each number.
 */
public final class RaftGauges {
    /** The number is about the member itself, not one of its followers. */
    static final int OWN = 0;

    private RaftGauges() {}

    /** Receives the numbers. */
    @FunctionalInterface
    public interface Sink {
        /**
         * Receives one number.
         *
         * @param followerId the follower that the number is about, as a label; {@link #OWN} for the member itself
         */
        void gauge(String name, int followerId, double value);
    }

    /** Passes every number that {@code status} contains to {@code sink}. */
    public static void read(RaftStatus status, Sink sink) {
        Own own = (name, value) -> sink.gauge("steppe_raft_" + name, OWN, value);
        readIndexes(status, own);
        readTiming(status.timing(), own);
        readSnapshots(status, own);
        own.gauge("leader", status.role() == Role.LEADER ? 1 : 0);
        own.gauge("stopped", status.role() == Role.STOPPED ? 1 : 0);
        own.gauge("removed", status.group().isRemoved() ? 1 : 0);
        own.gauge("quarantined", status.group().isQuarantined() ? 1 : 0);
        own.gauge("disk_full", status.disk().isFull() ? 1 : 0);
        own.gauge("disk_short", status.disk().isShort() ? 1 : 0);
        for (FollowerProgress follower : status.progress().followers()) {
            Own its = (name, value) -> sink.gauge("steppe_raft_follower_" + name, follower.memberId(), value);
            readFollower(follower, its);
        }
    }

    private interface Own {
        void gauge(String name, double value);

        default void count(String name, long value) {
            gauge(name, (double) value);
        }
    }

    private static void readIndexes(RaftStatus status, Own own) {
        own.count("term", status.term());
        own.count("last_index", status.indexes().lastIndex());
        own.count("forced_index", status.indexes().forcedIndex());
        own.count("commit_index", status.indexes().commitIndex());
        own.count("applied_index", status.indexes().appliedIndex());
        own.count("apply_lag_entries", status.indexes().applyLag());
        own.gauge("apply_lag_seconds", status.progress().applyLagMs() / 1e3);
    }

    private static void readTiming(RaftStatus.TimingStatus timing, Own own) {
        own.count("elections_total", timing.elections());
        own.gauge("election_timeout_seconds", timing.electionTimeoutMs() / 1e3);
        own.gauge("broadcast_p50_seconds", timing.broadcastP50Us() / 1e6);
        own.gauge("broadcast_p99_seconds", timing.broadcastP99Us() / 1e6);
        own.gauge("broadcast_p999_seconds", timing.broadcastP999Us() / 1e6);
    }

    private static void readSnapshots(RaftStatus status, Own own) {
        own.count("first_index", status.group().firstIndex());
        own.count("snapshot_index", status.group().snapshotIndex());
        own.count(
                "snapshots_refused_total", status.progress().snapshotFailures().refusedCount());
        own.count("snapshots_failed_total", status.progress().snapshotFailures().failedCount());
    }

    private static void readFollower(FollowerProgress follower, Own its) {
        its.gauge("voter", follower.isVoter() ? 1 : 0);
        its.count("match_index", follower.matchIndex());
        its.count("feeding", numberOf(follower.feeding()));
        its.count("snapshot_sent_bytes", follower.sentBytes());
        its.count("snapshot_total_bytes", follower.totalBytes());
        if (follower.silentMs() >= 0) {
            its.gauge("silent_seconds", follower.silentMs() / 1e3);
        }
        if (follower.roundTripUs() >= 0) {
            its.gauge("round_trip_seconds", follower.roundTripUs() / 1e6);
        }
    }

    private static int numberOf(Feeding feeding) {
        return switch (feeding) {
            case PROBING -> 0;
            case REPLICATING -> 1;
            case SNAPSHOT -> 2;
        };
    }
}
