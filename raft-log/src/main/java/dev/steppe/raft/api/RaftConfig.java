package dev.steppe.raft.api;

import dev.steppe.raft.storage.WriteStrategy;
import java.util.List;

/**
 * Configuration of one member of one group. The member list only defines the initial group: after the first membership
 * change, the membership in the log applies.
 *
 * @param clusterId identity of the group, never equal for two groups; salts every checksum
 * @param region name of the region; checked in every handshake
 * @param memberId which of {@code members} this server is
 * @param members the first voters: 1, 3, 5 or 7; for a joining server, the present voters, 1 to 7, and itself
 * @param timing time-outs
 * @param limits sizes
 * @param options settings with defaults
 */
public record RaftConfig(
        long clusterId,
        String region,
        int memberId,
        List<Member> members,
        Timing timing,
        Limits limits,
        Options options) {

    /** Refuses voter counts other than 1, 3, 5 or 7, duplicate ids, and a member id that is not in the list. */
    public RaftConfig {
        members = List.copyOf(members);
        int count = members.size();
        boolean isSteady = count == 1 || count == 3 || count == 5 || count == 7;
        if (options.isJoining() ? count < 2 || count > 8 : !isSteady) {
            throw new IllegalArgumentException("a group has 1, 3, 5 or 7 voters, not " + count);
        }
        if (members.stream().mapToInt(Member::id).distinct().count() != count) {
            throw new IllegalArgumentException("two members share an id in " + members);
        }
        if (members.stream().noneMatch(member -> member.id() == memberId)) {
            throw new IllegalArgumentException("member " + memberId + " is not in " + members);
        }
    }

    /** Creates a configuration with {@link Options#DEFAULT}. */
    public RaftConfig(long clusterId, String region, int memberId, List<Member> members, Timing timing, Limits limits) {
        this(clusterId, region, memberId, members, timing, limits, Options.DEFAULT);
    }

    /** Returns a copy of this configuration with other options. */
    public RaftConfig with(Options newOptions) {
        return new RaftConfig(clusterId, region, memberId, members, timing, limits, newOptions);
    }

    /** The initial voters of the group, as far as this server knows. */
    public List<Member> firstVoters() {
        return options.isJoining()
                ? members.stream().filter(member -> member.id() != memberId).toList()
                : members;
    }

    /** Longest payload of one entry, in bytes. */
    public int maxEntryBytes() {
        return limits.maxEntryBytes();
    }

    /**
     * Time-outs in milliseconds.
     *
     * @param heartbeatMs interval of heartbeats from an idle leader
     * @param electionMinMs shortest election time-out; each attempt draws one between this and {@code electionMaxMs}
     * @param isAutomatic the leader chooses the group's shortest time-out between {@code electionMinMs} and
     *     {@code electionMaxMs} from its broadcast time, starting at {@code electionMaxMs}; the longest is then twice
     *     the chosen one. A lease is never longer than the lowest {@code electionMinMs} that any member has reported to
     *     the leader, so the times may be changed server by server, with one exception: a server that restarts with a
     *     shorter time-out and is cut off from its leader from the start can help to elect another leader before the
     *     old lease ends. Where that matters, change the times while leases are off
     */
    public record Timing(long heartbeatMs, long electionMinMs, long electionMaxMs, boolean isAutomatic) {
        /** Heartbeat 100 ms, election 1 to 2 s. */
        public static final Timing DEFAULT = new Timing(100, 1_000, 2_000);

        /** Fixed time-outs. */
        public Timing(long heartbeatMs, long electionMinMs, long electionMaxMs) {
            this(heartbeatMs, electionMinMs, electionMaxMs, false);
        }

        /** The shortest time-out chosen from 500 ms to 5 s, with a heartbeat of 100 ms. */
        public static Timing automatic() {
            return new Timing(100, 500, 5_000, true);
        }

        /** Refuses times that cannot keep a leader: two heartbeats must fit into the shortest election time-out. */
        public Timing {
            if (heartbeatMs < 1 || electionMinMs < 2 * heartbeatMs || electionMaxMs <= electionMinMs) {
                throw new IllegalArgumentException("times must satisfy 1 <= heartbeat, 2 x heartbeat <= election min"
                        + " < election max: " + heartbeatMs + ", " + electionMinMs + ", " + electionMaxMs);
            }
        }
    }

    /**
     * Sizes in bytes. They may change from one start to the next, and members may differ: each member stores, applies
     * and sends every entry of the log, even one longer than its own limit for new commands. Queues and buffers start
     * small and grow on demand up to these limits, so an idle member takes a few MiB.
     *
     * @param segmentBytes length of a new log segment, a power of two from 64 KiB to 1 GiB; longer if an entry needs it
     * @param maxEntryBytes longest payload of an entry that this member proposes; in a group of several members also
     *     limited by the transport's frame length
     * @param inFlightBytes most bytes in flight to one follower
     * @param proposalQueueBytes capacity of the queue of proposals that wait to be appended
     */
    public record Limits(int segmentBytes, int maxEntryBytes, int inFlightBytes, int proposalQueueBytes) {
        /** 64 MiB segments, 1 MiB entries, 4 MiB in flight, 8 MiB of queued proposals. */
        public static final Limits DEFAULT = new Limits(64 << 20, 1 << 20, 4 << 20, 8 << 20);

        /** For tests and demos with many servers on one machine: 4 MiB segments, the others in proportion. */
        public static final Limits SMALL = new Limits(4 << 20, 1 << 20, 2 << 20, 4 << 20);

        /**
         * For simulations with many servers in one heap: 64 KiB segments, so that the log is often truncated at its
         * beginning, and 4 KiB entries. One server takes less than 1 MiB besides its disk.
         */
        public static final Limits TINY = new Limits(64 << 10, 4 << 10, 64 << 10, 64 << 10);

        /** Refuses sizes that contradict each other. */
        public Limits {
            if (Integer.bitCount(segmentBytes) != 1 || segmentBytes < 64 << 10 || segmentBytes > 1 << 30) {
                throw new IllegalArgumentException(
                        "segment bytes must be a power of two from 64 KiB to 1 GiB: " + segmentBytes);
            }
            if (maxEntryBytes < 1 || maxEntryBytes > segmentBytes / 4) {
                throw new IllegalArgumentException(
                        "sizes must satisfy 1 <= entry <= segment / 4: " + maxEntryBytes + ", " + segmentBytes);
            }
            if (inFlightBytes < maxEntryBytes || proposalQueueBytes / 2 < maxEntryBytes) {
                throw new IllegalArgumentException(
                        "inFlightBytes must hold one entry of maxEntryBytes, and proposalQueueBytes two: "
                                + inFlightBytes + ", " + proposalQueueBytes);
            }
        }
    }

    /**
     * Settings with good defaults.
     *
     * @param snapshots when snapshots are taken and the log before them is truncated
     * @param maxClockDriftPpm largest difference in rate between the monotonic clocks of two servers, in millionths,
     *     for lease reads, which need no round to a majority; -1, the default, confirms each read with a majority and
     *     needs no clock. With leases, a leader whose machine was suspended confirms reads again as soon as its wall
     *     clock shows the elapsed time. A virtual machine whose host suspends it without correcting its clock on resume
     *     cannot detect this: its first reads may then return stale state. Leave -1 where that can happen
     * @param voterRoundTripMaxMs a server with a longer round trip is not made a voter; {@link #ANY_DISTANCE} for no
     *     limit
     * @param sessionMaxCount most client sessions open at once, 1..65536
     * @param isJoining this server is not one of the first voters; it waits until a leader contacts it
     * @param strategy how entries are written to their segment; the bytes are the same, so members may differ, and one
     *     member from one start to the next
     */
    public record Options(
            Snapshots snapshots,
            int maxClockDriftPpm,
            long voterRoundTripMaxMs,
            int sessionMaxCount,
            boolean isJoining,
            WriteStrategy strategy) {
        /** No limit to a voter's round trip. */
        public static final long ANY_DISTANCE = Long.MAX_VALUE;

        /** ReadIndex only, voters within 10 ms, 4,096 sessions, not joining, positional writes. */
        public static final Options DEFAULT = new Options(Snapshots.DEFAULT, -1, 10, 4_096, false);

        /** Refuses numbers out of range. */
        public Options {
            if (maxClockDriftPpm < -1 || maxClockDriftPpm >= 1_000_000) {
                throw new IllegalArgumentException("clock drift must be -1 or 0..999999 ppm: " + maxClockDriftPpm);
            }
            if (voterRoundTripMaxMs < 1 || sessionMaxCount < 1 || sessionMaxCount > 65_536) {
                throw new IllegalArgumentException(
                        "voterRoundTripMaxMs must be positive, and sessionMaxCount 1..65536: " + voterRoundTripMaxMs
                                + ", " + sessionMaxCount);
            }
        }

        /** Creates options with positional writes. */
        public Options(
                Snapshots snapshots,
                int maxClockDriftPpm,
                long voterRoundTripMaxMs,
                int sessionMaxCount,
                boolean isJoining) {
            this(
                    snapshots,
                    maxClockDriftPpm,
                    voterRoundTripMaxMs,
                    sessionMaxCount,
                    isJoining,
                    WriteStrategy.POSITIONAL);
        }

        /** Returns a copy of these options for a server that joins an existing group. */
        public Options joining() {
            return new Options(snapshots, maxClockDriftPpm, voterRoundTripMaxMs, sessionMaxCount, true, strategy);
        }

        /** Returns a copy of these options with other snapshot settings. */
        public Options with(Snapshots newSnapshots) {
            return new Options(
                    newSnapshots, maxClockDriftPpm, voterRoundTripMaxMs, sessionMaxCount, isJoining, strategy);
        }

        /** Returns a copy of these options with another write strategy. */
        public Options with(WriteStrategy newStrategy) {
            return new Options(
                    snapshots, maxClockDriftPpm, voterRoundTripMaxMs, sessionMaxCount, isJoining, newStrategy);
        }

        /** Returns a copy of these options with lease reads enabled. */
        public Options withLease(int newMaxClockDriftPpm) {
            return new Options(
                    snapshots, newMaxClockDriftPpm, voterRoundTripMaxMs, sessionMaxCount, isJoining, strategy);
        }

        /** Returns a copy of these options with another limit on a voter's round trip. */
        public Options withVotersWithin(long newVoterRoundTripMaxMs) {
            return new Options(
                    snapshots, maxClockDriftPpm, newVoterRoundTripMaxMs, sessionMaxCount, isJoining, strategy);
        }
    }

    /**
     * When a snapshot is taken, and how much of the log is kept before it.
     *
     * @param everyBytes takes a snapshot after so many bytes of log since the last one; 0 = only on request
     * @param keptBytes log before a snapshot that is kept, so that a slow follower need not be sent the snapshot
     * @param pinnedMaxBytes most bytes of log kept while a learner catches up or a member is restored from a snapshot;
     *     in the latter case at least twice the length of that snapshot. The snapshot files being sent are kept as
     *     well, one for each member being restored
     */
    public record Snapshots(long everyBytes, long keptBytes, long pinnedMaxBytes) {
        /** Every 256 MiB, 64 MiB kept, 1 GiB for learners. */
        public static final Snapshots DEFAULT = new Snapshots(256L << 20, 64L << 20, 1L << 30);

        /** Refuses negative lengths, and a limit for learners that is below {@code keptBytes}. */
        public Snapshots {
            if (everyBytes < 0 || keptBytes < 0 || pinnedMaxBytes < keptBytes) {
                throw new IllegalArgumentException(
                        "lengths must satisfy 0 <= everyBytes, 0 <= keptBytes <= pinnedMaxBytes: " + everyBytes + ", "
                                + keptBytes + ", " + pinnedMaxBytes);
            }
        }
    }
}
