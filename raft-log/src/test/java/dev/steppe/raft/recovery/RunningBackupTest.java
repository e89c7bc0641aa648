package dev.steppe.raft.recovery;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.StartsProcesses;
import dev.steppe.raft.recovery.BackupVerdict.BackedUp;
import dev.steppe.realdisk.AcknowledgedEntries;
import dev.steppe.realdisk.RecoveredDirectory;
import dev.steppe.realdisk.ServerChild;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a process that constantly writes, takes snapshots and reuses its old segments. */
@StartsProcesses
final class RunningBackupTest {
    private static final int BACKUP_COUNT = 3;

    private final AcknowledgedEntries acknowledged = new AcknowledgedEntries();

    @TempDir
    private Path folder;

    @Test
    void containEveryCommandAcknowledgedBeforeTheyBegan() throws Exception {
        Path data = folder.resolve("data");
        List<BackedUp> backups = new ArrayList<>();
        try (ServerChild child =
                ServerChild.start(List.of(), folder, acknowledged, data, "positional", "load", 1_000)) {
            for (int i = 0; i < BACKUP_COUNT; i++) {
                child.awaitAcks(300);
                long acknowledgedIndex = acknowledged.lastIndex();
                BackupVerdict verdict = LogBackup.take(data, folder.resolve("backup-" + i));
                BackedUp backup = assertInstanceOf(BackedUp.class, verdict, verdict::toString);
                assertTrue(backup.snapshotIndex() > 0 && backup.lastIndex() >= acknowledgedIndex, backup::toString);
                backups.add(backup);
            }
            child.awaitAcks(300);
            child.kill();
            child.verifyWords();
        }
        for (int i = 0; i < BACKUP_COUNT; i++) {
            RecoveredDirectory.verify(
                    folder.resolve("backup-" + i),
                    acknowledged.upTo(backups.get(i).lastIndex()));
        }
        RecoveredDirectory.verify(data, acknowledged);
    }
}
