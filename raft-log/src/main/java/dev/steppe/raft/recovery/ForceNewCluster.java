package dev.steppe.raft.recovery;

import dev.steppe.base.Entropy;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.log.IdentityFile;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.LogInspection.Verdict;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.node.EmptyHashFile;
import dev.steppe.raft.node.SkipFile;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.storage.StorageDirectory;
import java.util.List;

/**
 * Creates the directory of a new group from that of one member of an old group. Used once, by one thread.
 *
 * <p>Every checksum of a log is salted with the identity of its group, and every handshake contains it. So the entries
 * are written again, under the new identity, into a new directory: every byte of one group is foreign to the other, and
 * no server of one can be made to follow the other. This is crash-safe because the old directory is not changed, and
 * because the identity file of the new one gets its name last, after everything was forced and read back: until then a
 * server that is started there finds no identity and refuses.
 *
 * <p>The new group begins as if this member had just been elected in an unused term, and had committed a membership of
 * itself alone, in the new directory.
 *
 * <p>Each entry keeps its index, term, time, kind and payload. Memberships become entries of kind 0, because their
 * servers do not belong to the new group. The snapshot and one final entry contain a membership of this member alone.
 * That entry's term is higher than any term that the member knew, and {@code vault} has the member's own vote in it.
 * {@code identity-unfinished} is written first, and renamed after {@code rescues} has its line.
 */
public final class ForceNewCluster {
    private final StorageDirectory source;
    private final StorageDirectory directory;
    private final NewGroup wanted;
    private final LogIdentity old;

    private ForceNewCluster(StorageDirectory source, StorageDirectory directory, LogIdentity old, NewGroup wanted) {
        this.source = source;
        this.directory = directory;
        this.old = old;
        this.wanted = wanted;
    }

    /**
     * Creates the group {@code wanted} in {@code target} from {@code source}. Reads everything, writes everything and
     * reads it again, so it takes as long as the disk needs for that.
     *
     * @param source directory of a stopped member; only read
     * @param target without any file
     * @param entropy draws the id of the new directory
     * @throws OperatingFault if one of them cannot be read or written; no server will start on {@code target}
     */
    public static ForceNewClusterVerdict rescue(
            StorageDirectory source, StorageDirectory target, NewGroup wanted, Entropy entropy) throws OperatingFault {
        LogIdentity old = LogInspection.identityOf(source);
        if (old == null) {
            return new ForceNewClusterVerdict.Refused("the directory has no readable member identity");
        }
        if (old.clusterId() == wanted.clusterId()) {
            return new ForceNewClusterVerdict.Refused("the new group needs an id of its own: " + "0x"
                    + Long.toHexString(old.clusterId()) + " is that of the old one");
        }
        if (!target.names().isEmpty()) {
            return new ForceNewClusterVerdict.Refused(
                    "the new directory is not empty: it holds " + target.names().get(0) + "; name another one");
        }
        return new ForceNewCluster(source, target, old, wanted).run(idOf(entropy.nextLong()));
    }

    private static long idOf(long drawn) {
        return drawn == 0 ? 1 : drawn;
    }

    private ForceNewClusterVerdict run(long directoryId) throws OperatingFault {
        SnapshotStore store = NewDirectory.verifiedSnapshots(source, old.clusterId());
        LogPosition snapshot = NewDirectory.positionOf(store.newest());
        EntryDigest digest = new EntryDigest(snapshot);
        LogInspection found = LogInspection.of(source, snapshot, digest);
        LogInspection.HardState hardState = found.hardState();
        if (found.verdict() == Verdict.DAMAGED || hardState == null) {
            return new ForceNewClusterVerdict.Refused(
                    found.filePosition() + " is damaged (" + found.reason() + "): take another member's directory");
        }
        if (hardState.quarantine().equals(QuarantineReason.DAMAGED.name())) {
            return new ForceNewClusterVerdict.Refused(
                    "this member was damaged and has not been refilled since: take another member's directory");
        }
        ForceNewClusterVerdict.Rescued rescued = new ForceNewClusterVerdict.Rescued(
                old.clusterId(),
                wanted.memberId() == 0 ? old.memberId() : wanted.memberId(),
                directoryId,
                snapshot.index(),
                snapshot.index() + digest.count(),
                digest.lastTerm(),
                found.verdict() == Verdict.TORN_TAIL);
        if (rescued.lastIndex() == 0) {
            return new ForceNewClusterVerdict.Refused("there is no entry to keep: begin a new group instead");
        }
        List<SkippedEntry> skipped = SkipFile.read(source, old.clusterId());
        long newTerm = Math.max(hardState.term(), digest.lastTerm()) + 1;
        NewDirectory made = NewDirectory.ofGroup(directory, wanted, rescued, newTerm);
        // The limits may have changed while the log grew, and every entry must fit.
        int segmentBytes = found.segments().stream()
                .mapToInt(LogInspection.Segment::lengthBytes)
                .max()
                .orElseThrow();
        boolean isMade;
        try (SnapshotReader reader = store.read()) {
            isMade = made.make(reader, segmentBytes, copy -> LogInspection.of(source, snapshot, copy))
                    && (skipped.isEmpty() || SkipFile.write(directory, wanted.clusterId(), skipped))
                    && EmptyHashFile.copy(source, old.clusterId(), directory, wanted.clusterId())
                    && RecoveryRecord.write(source, directory, wanted, rescued);
        }
        if (!isMade) {
            return new ForceNewClusterVerdict.Refused(
                    "the disk has no space for the new directory; delete it and free some space");
        }
        digest.empty(rescued.lastIndex() + 1, newTerm, digest.lastLogTimeMs());
        made.verify(snapshot, digest);
        directory.rename(IdentityFile.UNFINISHED_NAME, IdentityFile.FILE_NAME);
        return rescued;
    }
}
