package dev.steppe.raft.recovery;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.BaseFile;
import dev.steppe.raft.log.FrameHeader;
import dev.steppe.raft.log.HardStateFile;
import dev.steppe.raft.log.IdentityFile;
import dev.steppe.raft.log.LogConfig;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.LogRecovery;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.log.RecoveryVerdict;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.log.SegmentLayout;
import dev.steppe.raft.message.MembershipCodec;
import dev.steppe.raft.node.SnapshotAgent;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotProgress;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.snapshot.SnapshotWriter;
import dev.steppe.raft.storage.PrepareVerdict;
import dev.steppe.raft.storage.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the directory of a new group or a backup, file by file, with the identity file under its temporary name.
 * Owned by one thread.
 */
final class NewDirectory {
    private static final long FORCE_EVERY_BYTES = 4 << 20;
    private static final int BATCH_LIMIT_BYTES = 1 << 24;

    private final UnnamedDirectory directory;
    private final LogIdentity identity;
    private final Start start;
    /** The membership that replaces all earlier memberships; null if they are kept. */
    private final @Nullable UnsafeBuffer membership;

    private NewDirectory(
            StorageDirectory directory, LogIdentity identity, Start start, @Nullable UnsafeBuffer membership) {
        this.directory = new UnnamedDirectory(directory);
        this.identity = identity;
        this.start = start;
        this.membership = membership;
    }

    /** Initial hard state and identity of the new directory; {@code incarnation} is the last one used. */
    record Start(long directoryId, long incarnation, long term, int votedFor, QuarantineReason quarantineReason) {}

    /** Prepares the directory of a new group that has just elected its only member in {@code newTerm}. */
    static NewDirectory ofGroup(
            StorageDirectory directory, NewGroup wanted, ForceNewClusterVerdict.Rescued rescued, long newTerm) {
        int memberId = rescued.memberId();
        Membership alone = Membership.of(
                List.of(new Membership.Server(memberId, rescued.directoryId(), wanted.host(), wanted.port())),
                List.of());
        UnsafeBuffer membership = new UnsafeBuffer(new byte[MembershipCodec.lengthOf(alone)]);
        new MembershipCodec().encode(alone, membership, 0);
        Start start = new Start(rescued.directoryId(), 0, newTerm, memberId, QuarantineReason.NONE);
        return new NewDirectory(directory, new LogIdentity(wanted.clusterId(), memberId), start, membership);
    }

    /** Prepares the directory of a backup, which belongs to the same member of the same group. */
    static NewDirectory ofBackup(StorageDirectory directory, LogIdentity identity, Start start) {
        return new NewDirectory(directory, identity, start, null);
    }

    /** Passes every entry to be kept to a visitor. */
    interface Entries {
        void forEach(LogInspection.EntryVisitor visitor) throws OperatingFault;
    }

    /**
     * Creates everything except the final name of the identity file; false, with incomplete content, if the disk is
     * full. The entries are read before the content of the snapshot.
     *
     * @param reader of the snapshot, null if there is none
     */
    boolean make(@Nullable SnapshotReader reader, int segmentBytes, Entries entries) throws OperatingFault {
        LogPosition snapshot = positionOf(reader == null ? null : reader.header());
        boolean isSpace =
                make(IdentityFile.FILE_NAME, IdentityFile.FILE_BYTES, IdentityFile.head(identity, start.directoryId()))
                        && make(
                                HardStateFile.FILE_NAME,
                                HardStateFile.FILE_BYTES,
                                HardStateFile.head(identity, start.quarantineReason()))
                        && make(BaseFile.FILE_NAME, BaseFile.FILE_BYTES, BaseFile.head(identity, 1, snapshot))
                        && make(SegmentLayout.nameOf(1), segmentBytes, SegmentLayout.head(identity, 1, 0, segmentBytes))
                        && copyLog(snapshot, segmentBytes, entries);
        return isSpace && (reader == null || copySnapshot(reader));
    }

    private boolean make(String name, int lengthBytes, ByteBuffer head) throws OperatingFault {
        return directory.prepare(name, lengthBytes, head) == PrepareVerdict.PREPARED;
    }

    private boolean copySnapshot(SnapshotReader reader) throws OperatingFault {
        SnapshotHeader old = reader.header();
        byte[] servers = membership == null ? old.membership() : membership.byteArray();
        SnapshotHeader header = new SnapshotHeader(
                identity.clusterId(), old.position(), old.stateHash(), servers, old.sessions(), old.origin());
        try (SnapshotWriter writer =
                new SnapshotWriter(directory, header, new SnapshotCopy(reader), FORCE_EVERY_BYTES)) {
            SnapshotProgress progress = SnapshotProgress.IN_PROGRESS;
            while (progress == SnapshotProgress.IN_PROGRESS) {
                progress = writer.step();
            }
            return progress == SnapshotProgress.DONE;
        }
    }

    private boolean copyLog(LogPosition snapshot, int segmentBytes, Entries entries) throws OperatingFault {
        int spaceBytes = segmentBytes - SegmentLayout.FRAMES_OFFSET - FrameHeader.BYTES;
        LogConfig config = new LogConfig(segmentBytes, Math.min(spaceBytes, BATCH_LIMIT_BYTES));
        RecoveryVerdict verdict = LogRecovery.open(directory, identity, config, () -> 1, snapshot);
        if (verdict instanceof RecoveryVerdict.NoSpace) {
            return false;
        }
        if (!(verdict instanceof RecoveryVerdict.Clean clean)) {
            throw new OperatingFault("the disk cannot read what was just written: " + verdict + "; check the disk");
        }
        try (OpenLog open = clean.open()) {
            EntryCopy copy = new EntryCopy(open.log(), membership == null);
            entries.forEach(copy);
            if (membership != null) {
                copy.found(start.term(), membership);
            }
            copy.end();
            open.hardStateFile().store(start.term(), start.votedFor(), start.quarantineReason(), start.incarnation());
            return !copy.isFull();
        }
    }

    /** Reads everything back and compares it with {@code wanted}. */
    void verify(LogPosition snapshot, EntryDigest wanted) throws OperatingFault {
        LogPosition found =
                positionOf(verifiedSnapshots(directory, identity.clusterId()).newest());
        EntryDigest digest = new EntryDigest(found);
        LogInspection inspection = LogInspection.of(directory, found, digest);
        boolean isSame = found.equals(snapshot)
                && inspection.verdict() == LogInspection.Verdict.CLEAN
                && digest.count() == wanted.count()
                && digest.value() == wanted.value();
        if (!isSame) {
            throw new OperatingFault(
                    "the disk returns other data than was just written: " + inspection + "; check the disk");
        }
    }

    /** The snapshots in {@code directory}, after verifying each of them. */
    static SnapshotStore verifiedSnapshots(StorageDirectory directory, long clusterId) throws OperatingFault {
        SnapshotStore store = SnapshotStore.open(directory, clusterId);
        boolean isMore = true;
        while (isMore) {
            isMore = store.verifyNext();
        }
        return store;
    }

    /** The log position of a snapshot's last entry; {@link LogPosition#ORIGIN} without a snapshot. */
    static LogPosition positionOf(@Nullable SnapshotHeader header) {
        return header == null ? LogPosition.ORIGIN : SnapshotAgent.logPosition(header.position());
    }
}
