package dev.steppe.raft.recovery;

import dev.steppe.base.Api;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.log.IdentityFile;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.LogInspection.HardState;
import dev.steppe.raft.log.LogInspection.Verdict;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.node.EmptyHashFile;
import dev.steppe.raft.node.SkipFile;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the data directory of a running member. Used once, by one thread; has no effect on the server except the
 * additional reads.
 *
 * <p>A backup is a data directory of the same member, with its newest snapshot and every later entry that was forced
 * when the backup began. It is marked as an older copy: a server that starts there neither votes nor counts until a
 * leader has restored it. A new group can be created from it as from any other directory ({@link ForceNewCluster}).
 *
 * <p>Snapshots and segments may be removed while they are read. So each record is copied before its checksum is
 * compared, and if anything is missing or cut short the backup starts again. The identity file gets its name last,
 * after everything was forced and read back, so an incomplete copy is never mistaken for a backup.
 */
@Api
public final class LogBackup {
    private static final int ATTEMPTS_MAX = 10;
    private static final String MISFIT =
            "the files of the log do not fit together: they are damaged, or a copy that was taken while a server"
                    + " wrote, or their server removes them faster than they can be read; back up another member";

    private final StorageDirectory source;
    private final StorageDirectory target;

    private LogBackup(StorageDirectory source, StorageDirectory target) {
        this.source = source;
        this.target = target;
    }

    /**
     * Backs up {@code running}, the data directory of a server that may be running, even in this process, into
     * {@code target}. Reads and writes everything, so it takes as long as the disks need for that.
     *
     * @param target a new or an empty directory
     * @throws OperatingFault if one of them cannot be read or written
     */
    public static BackupVerdict take(Path running, Path target) throws OperatingFault {
        if (!isEmpty(target)) {
            return new BackupVerdict.Refused(target + " is not empty: name a new directory for each backup");
        }
        try (ReadOnlyDirectory source = ReadOnlyDirectory.openRunning(running)) {
            if (LogInspection.identityOf(source) == null) {
                return unknown();
            }
            if (!(FileDirectory.hold(target) instanceof DirectoryVerdict.Held held)) {
                return new BackupVerdict.Refused("another process uses " + target + ": name a new directory");
            }
            try (StorageDirectory directory = held.directory()) {
                return take(source, directory);
            }
        }
    }

    private static boolean isEmpty(Path path) throws OperatingFault {
        if (!Files.exists(path)) {
            return true;
        }
        try (Stream<Path> content = Files.list(path)) {
            return content.findAny().isEmpty();
        } catch (IOException fault) {
            throw new OperatingFault("cannot list " + path + ": name a new directory", fault);
        }
    }

    /**
     * Like {@link #take(Path, Path)}, with directories that the caller has opened.
     *
     * @param source only read; it need not be locked
     * @param target locked, and without any file
     */
    public static BackupVerdict take(StorageDirectory source, StorageDirectory target) throws OperatingFault {
        if (LogInspection.identityOf(source) == null) {
            return unknown();
        }
        if (!target.names().isEmpty()) {
            return new BackupVerdict.Refused("the directory for the backup is not empty: it holds "
                    + target.names().get(0) + "; name a new one");
        }
        return new LogBackup(source, target).run();
    }

    private BackupVerdict run() throws OperatingFault {
        for (int attempt = 1; true; attempt++) {
            try {
                BackupVerdict verdict = attempt();
                if (verdict != null) {
                    return verdict;
                }
                if (attempt == ATTEMPTS_MAX) {
                    return new BackupVerdict.Refused(MISFIT);
                }
            } catch (OperatingFault fault) {
                if (attempt == ATTEMPTS_MAX) {
                    throw fault;
                }
            }
            for (String name : target.names()) {
                target.delete(name);
            }
        }
    }

    private static BackupVerdict unknown() {
        return new BackupVerdict.Refused("the directory has no readable member identity:"
                + " name the data directory of a server that has been started");
    }

    /**
     * Makes one attempt at the backup. Returns null if anything was missing, perhaps because the server has removed it
     * meanwhile.
     */
    private @Nullable BackupVerdict attempt() throws OperatingFault {
        NewDirectory.Start initial;
        LogIdentity identity;
        try (StorageFile file = source.open(IdentityFile.FILE_NAME)) {
            IdentityFile found = IdentityFile.read(file);
            if (found == null) {
                return null;
            }
            identity = found.identity();
            initial = new NewDirectory.Start(found.directoryId(), found.incarnation(), 0, 0, QuarantineReason.RESTORED);
        }
        SnapshotStore store = SnapshotStore.open(source, identity.clusterId());
        boolean isMore = true;
        while (isMore && store.newest() == null) {
            isMore = store.verifyNext();
        }
        try (SnapshotReader reader = store.read()) {
            return copy(identity, initial, reader);
        }
    }

    private @Nullable BackupVerdict copy(
            LogIdentity identity, NewDirectory.Start initial, @Nullable SnapshotReader reader) throws OperatingFault {
        LogPosition snapshot = NewDirectory.positionOf(reader == null ? null : reader.header());
        LogInspection found = LogInspection.ofRunning(source, snapshot, (index, segment, recordOffset) -> {});
        HardState hardState = found.hardState();
        if (found.verdict() == Verdict.DAMAGED || hardState == null) {
            return null;
        }
        if (hardState.quarantine().equals(QuarantineReason.DAMAGED.name())
                || hardState.quarantine().equals(QuarantineReason.RESTORED.name())) {
            return new BackupVerdict.Refused(
                    "this member waits to be refilled by its leader: back up another one, or this one later");
        }
        if (found.lastIndex() == 0 && snapshot.index() == 0) {
            return new BackupVerdict.Refused("there is no entry to back up yet");
        }
        int segmentBytes = found.segments().stream()
                .mapToInt(LogInspection.Segment::lengthBytes)
                .max()
                .orElseThrow();
        NewDirectory.Start start = new NewDirectory.Start(
                initial.directoryId(),
                initial.incarnation(),
                hardState.term(),
                hardState.votedFor(),
                initial.quarantineReason());
        NewDirectory made = NewDirectory.ofBackup(target, identity, start);
        Entries entries = new Entries(identity.clusterId(), snapshot);
        List<SkippedEntry> skipped = SkipFile.read(source, identity.clusterId());
        if (!made.make(reader, segmentBytes, entries)
                || (!skipped.isEmpty() && !SkipFile.write(target, identity.clusterId(), skipped))
                || !EmptyHashFile.copy(source, identity.clusterId(), target, identity.clusterId())) {
            return new BackupVerdict.Refused(
                    "the disk has no space for the backup; delete the incomplete backup and free some space");
        }
        return entries.isWhole ? entries.verified(identity) : null;
    }

    /** The entries after a snapshot; checked while they are copied, and again after they were written. */
    private final class Entries implements NewDirectory.Entries {
        private final long clusterId;
        private final LogPosition snapshot;
        private boolean isWhole;
        private int chainCrc;

        Entries(long clusterId, LogPosition snapshot) {
            this.clusterId = clusterId;
            this.snapshot = snapshot;
        }

        @Override
        public void forEach(LogInspection.EntryVisitor visitor) throws OperatingFault {
            CheckedRecords records = new CheckedRecords(clusterId, snapshot, visitor);
            isWhole = LogInspection.ofRunning(source, snapshot, records).verdict() != Verdict.DAMAGED;
            chainCrc = records.chainCrc();
        }

        BackupVerdict verified(LogIdentity identity) throws OperatingFault {
            LogPosition found = NewDirectory.positionOf(
                    NewDirectory.verifiedSnapshots(target, clusterId).newest());
            int[] lastCrc = {snapshot.chainCrc()};
            long[] last = {snapshot.index(), snapshot.term()};
            LogInspection inspection =
                    LogInspection.of(new UnnamedDirectory(target), found, (index, segment, recordOffset) -> {
                        lastCrc[0] = RecordLayout.chainCrc(segment, recordOffset);
                        last[0] = index;
                        last[1] = RecordLayout.term(segment, recordOffset);
                    });
            if (!found.equals(snapshot) || inspection.verdict() != Verdict.CLEAN || lastCrc[0] != chainCrc) {
                throw new OperatingFault(
                        "the disk returns other data than was just written: " + inspection + "; check the disk");
            }
            target.rename(IdentityFile.UNFINISHED_NAME, IdentityFile.FILE_NAME);
            return new BackupVerdict.BackedUp(clusterId, identity.memberId(), snapshot.index(), last[0], last[1]);
        }
    }
}
