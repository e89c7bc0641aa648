package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.machine.StateMachine;
import dev.steppe.raft.core.CoreSettings;
import dev.steppe.raft.core.LogTerms;
import dev.steppe.raft.core.MembershipHistory;
import dev.steppe.raft.core.Quarantine;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.StoredSnapshot;
import dev.steppe.raft.log.EntryCursor;
import dev.steppe.raft.log.LogConfig;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.LogRecovery;
import dev.steppe.raft.log.RecoveryVerdict;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.message.MembershipCodec;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.snapshot.OutgoingSnapshot;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.storage.LatchedDirectory;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.runtime.FailStop;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a member from its directory: the newest valid snapshot, the log after it, term and vote. A damaged log is
 * moved aside and replaced from the other members; a member that is the only voter by the latest membership left in its
 * directory refuses to start with a damaged log. Used once, by the thread that opens the node.
 *
 * <p>Before the files of a damaged log move, {@code vault} records the quarantine, in a new file if necessary. An empty
 * log then begins after the newest snapshot, in an unused generation. {@code base} is created last; until then the
 * directory remains damaged.
 */
final class NodeRecovery {
    private final RaftConfig config;
    private final NodeSizes sizes;
    private final SnapshotStore store;
    private final OpenLog open;
    private final Membership first;
    private final MembershipCodec memberships = new MembershipCodec();
    private long discardedTailBytes;
    private String damage = "";

    private NodeRecovery(RaftConfig config, SnapshotStore store, OpenLog open, Membership first) {
        this.config = config;
        this.store = store;
        this.open = open;
        this.first = first;
        sizes = NodeSizes.of(config.limits());
    }

    /**
     * Recovers the directory. Reads its snapshots and its whole log, and blocks for as long as the disk needs for that.
     */
    static NodeRecovery open(RaftConfig config, StorageDirectory raw, NodeWorld world) throws OperatingFault {
        StorageDirectory directory = new LatchedDirectory(raw, FailStop.of(world.haltSwitch())::isStopped);
        SnapshotStore store = SnapshotStore.open(directory, config.clusterId());
        while (store.verifyNext()) {
            // Each step examines one part, until every file is known to be valid or not.
        }
        LogPosition position = positionOf(store);
        LogIdentity identity = new LogIdentity(config.clusterId(), config.memberId());
        LogConfig log = NodeSizes.of(config.limits()).log(config);
        RecoveryVerdict verdict = LogRecovery.open(directory, identity, log, world.entropy(), position);
        String damage = "";
        Membership first = configured(config);
        if (verdict instanceof RecoveryVerdict.Damaged damaged
                && damaged.reason() != RecoveryVerdict.Reason.OTHER_FORMAT) {
            first = latestKnown(directory, store, first);
            boolean isAlone = first.voterCount() == 1 && first.memberId(0) == config.memberId();
            if (!isAlone) {
                damage = damaged.filePosition() + " is damaged: " + damaged.reason() + "; what was left is set aside";
                verdict = LogRecovery.setAside(directory, identity, log, world.entropy(), position);
            }
        }
        OpenLog open = openLogOf(verdict, config.memberId(), store.refusals());
        NodeRecovery recovery = new NodeRecovery(config, store, open, first);
        recovery.damage = damage;
        recovery.discardedTailBytes = verdict instanceof RecoveryVerdict.TornTail torn ? torn.discardedBytes() : 0;
        return recovery;
    }

    RaftConfig config() {
        return config;
    }

    OpenLog open() {
        return open;
    }

    SnapshotStore store() {
        return store;
    }

    long discardedTailBytes() {
        return discardedTailBytes;
    }

    /** Why the directory was moved aside; empty if it was not. */
    String damage() {
        return damage;
    }

    /** The core in the recovered state. */
    RaftCore core(long seed) throws OperatingFault {
        StoredSnapshot snapshot = snapshot();
        LogPosition base = open.log().base();
        LogTerms terms = new LogTerms(sizes.strideBytes(), base.index(), base.term());
        // The membership before the snapshot is never needed; after it, the entries of the log contain it. If they were
        // lost, the last membership that they contained is preferred to the snapshot's, because it shows which members
        // to dial.
        boolean isFirst = base.index() == 0 || !damage.isEmpty();
        Membership atBase = isFirst || snapshot == null ? first : snapshot.membership();
        MembershipHistory history = new MembershipHistory(base.index(), atBase);
        readLog(terms, history);
        // The log may be ahead of the hard state file: then this member learned a later term from entries, stored the
        // entries first, and sent nothing since. It has not voted in that term.
        long term = Math.max(open.hardStateFile().term(), terms.lastTerm());
        int votedFor =
                term == open.hardStateFile().term() ? open.hardStateFile().votedFor() : CoreSettings.NOBODY;
        RaftCore.Recovered recovered =
                new RaftCore.Recovered(term, votedFor, quarantine(history.latest()), terms, history, snapshot);
        return new RaftCore(settings(), recovered, seed, 0);
    }

    /** The configured membership with which the group begins. */
    static Membership configured(RaftConfig config) {
        List<Membership.Server> voters = config.firstVoters().stream()
                .map(member -> new Membership.Server(member.id(), 0, member.host(), member.port()))
                .toList();
        return Membership.of(voters, List.of());
    }

    /**
     * The latest membership that a damaged directory still shows: by its last valid membership entry, by its snapshot,
     * or if neither is left by the configuration.
     */
    private static Membership latestKnown(StorageDirectory directory, SnapshotStore store, Membership configured)
            throws OperatingFault {
        byte[] bytes = LogInspection.lastOf(directory, positionOf(store), NodeMailboxes.KIND_MEMBERSHIP);
        SnapshotHeader header = store.newest();
        if (bytes == null && header != null) {
            bytes = header.membership();
        }
        Membership known =
                bytes == null ? null : new MembershipCodec().decode(new UnsafeBuffer(bytes), 0, bytes.length);
        return known == null ? configured : known;
    }

    private boolean isAlone(Membership latest) {
        return latest.voterCount() == 1 && latest.memberId(0) == config.memberId();
    }

    private CoreSettings settings() {
        RaftConfig.Timing timing = config.timing();
        CoreSettings.Times times = new CoreSettings.Times(
                TimeUnit.MILLISECONDS.toNanos(timing.heartbeatMs()),
                TimeUnit.MILLISECONDS.toNanos(timing.electionMinMs()),
                TimeUnit.MILLISECONDS.toNanos(timing.electionMaxMs()),
                timing.isAutomatic());
        return new CoreSettings(
                config.memberId(),
                open.directoryId(),
                open.incarnation(),
                times,
                config.limits().inFlightBytes(),
                config.options().maxClockDriftPpm());
    }

    private Quarantine quarantine(Membership latest) {
        return switch (open.hardStateFile().quarantine()) {
            case NONE -> Quarantine.NONE;
            case DOUBTFUL -> Quarantine.DOUBTFUL;
            case DAMAGED -> Quarantine.DAMAGED;
            // The group has only ever had this member: no other member remembers more or could repair it.
            case RESTORED -> isAlone(latest) && config.members().size() == 1 ? Quarantine.NONE : Quarantine.RESTORED;
            // A joining server does not consider itself a voter; where it counts as one, a leader has pinned its
            // directory.
            case BLANK -> config.options().isJoining() ? Quarantine.NONE : Quarantine.BLANK;
        };
    }

    private @Nullable StoredSnapshot snapshot() throws OperatingFault {
        SnapshotHeader header = store.newest();
        if (header == null) {
            return null;
        }
        byte[] bytes = header.membership();
        Membership membership = memberships.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        if (membership == null) {
            throw new OperatingFault("the newest snapshot contains a membership that this version cannot read");
        }
        try (OutgoingSnapshot sender = store.send()) {
            long totalBytes = sender == null ? 0 : sender.totalBytes();
            return new StoredSnapshot(
                    header.position().index(), header.position().term(), totalBytes, membership);
        }
    }

    private void readLog(LogTerms terms, MembershipHistory history) throws OperatingFault {
        try (EntryCursor cursor = open.log().openCursor()) {
            long lastIndex = open.log().lastIndex();
            for (long index = terms.baseIndex() + 1; index <= lastIndex; index++) {
                cursor.moveTo(index, lastIndex);
                terms.append(cursor.term(), 1, cursor.recordBytes());
                if (cursor.kind() == NodeMailboxes.KIND_MEMBERSHIP) {
                    Membership membership =
                            memberships.decode(cursor.buffer(), cursor.payloadOffset(), cursor.payloadBytes());
                    if (membership == null) {
                        throw new OperatingFault(
                                "entry " + index + " contains a membership that this version cannot read");
                    }
                    history.push(index, membership);
                }
            }
        }
    }

    private static LogPosition positionOf(SnapshotStore store) {
        SnapshotHeader header = store.newest();
        return header == null ? LogPosition.ORIGIN : SnapshotAgent.logPosition(header.position());
    }

    private static OpenLog openLogOf(RecoveryVerdict verdict, int memberId, List<String> refusals)
            throws OperatingFault {
        if (verdict instanceof RecoveryVerdict.Clean clean) {
            return clean.open();
        }
        if (verdict instanceof RecoveryVerdict.TornTail torn) {
            return torn.open();
        }
        String lost = verdict instanceof RecoveryVerdict.Damaged ? String.join("; ", refusals) : "";
        throw new OperatingFault("member " + memberId + " cannot use its directory: " + message(verdict)
                + (lost.isEmpty() ? "" : " (" + lost + ")"));
    }

    private static String message(RecoveryVerdict verdict) {
        if (verdict instanceof RecoveryVerdict.Damaged damaged
                && damaged.reason() == RecoveryVerdict.Reason.OTHER_FORMAT) {
            return "it is in a format of another version of this program; nothing was changed, start that version";
        }
        if (verdict instanceof RecoveryVerdict.Damaged damaged) {
            return damaged.filePosition() + " is damaged (" + damaged.reason()
                    + "); nothing was changed. This member is the only voter, so nobody else has its state: keep the"
                    + " directory, and start from a backup of it";
        }
        if (verdict instanceof RecoveryVerdict.Foreign foreign) {
            return "it belongs to member " + foreign.found().memberId() + " of cluster "
                    + foreign.found().clusterId() + "; nothing was changed, check the path";
        }
        if (verdict instanceof RecoveryVerdict.NoSpace noSpace) {
            return "the disk has no space for " + noSpace.fileName() + " of " + noSpace.neededBytes()
                    + " bytes; free space and start again";
        }
        throw Invariant.broken("recovery returned no log, and its verdict names no failure", verdict.toString());
    }

    /** The replica of {@code machine} at the newest snapshot. */
    <R> Replica<R> restored(StateMachine<R> machine) throws OperatingFault {
        Membership first = configured(config());
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[MembershipCodec.lengthOf(first)]);
        new MembershipCodec().encode(first, bytes, 0);
        long clusterId = config().clusterId();
        Replica<R> replica =
                new Replica<>(machine, clusterId, bytes.byteArray(), SkipFile.read(open().directory(), clusterId));
        SnapshotHeader newest = store().newest();
        long snapshotIndex = newest == null ? 0 : newest.position().index();
        long formerIndex = EmptyHashFile.formerSnapshotIndex(
                open().directory(), clusterId, replica.hashKind().emptyHash(), snapshotIndex);
        SnapshotReader reader = store().read();
        if (reader != null) {
            replica.restore(reader, formerIndex >= snapshotIndex);
        }
        return replica;
    }
}
