package dev.steppe.realdisk.denied;

import dev.steppe.processes.StartsProcesses;
import dev.steppe.realdisk.AcknowledgedEntries;
import dev.steppe.realdisk.LoopDisk;
import dev.steppe.realdisk.RecoveredDirectory;
import dev.steppe.realdisk.ServerChild;
import dev.steppe.realdisk.SystemTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A file system that becomes read only under a server, as ext4 does when it finds an error in itself
 * ({@code raft-log/FAULTS.md#storage}). What had been written and not forced is then in memory only, and whether a
 * force says so depends on the file system; the record is compared after the memory is gone.
 */
@StartsProcesses
final class ReadOnlyDiskTest {
    private static final String[] REASONS = {"Read-only file system", "Input/output error"};

    @TempDir
    private Path folder;

    @Test
    void stopsTheServerAndKeepsWhatItAcknowledged() throws Exception {
        denyWrites("positional", 1);
    }

    @Test
    @Tag("extended")
    void doesSoAtManyMomentsAndByBothStrategies() throws Exception {
        denyWrites("positional", 10);
        denyWrites("mapped", 10);
    }

    private void denyWrites(String strategy, int times) throws Exception {
        AcknowledgedEntries acknowledged = new AcknowledgedEntries();
        try (LoopDisk disk = LoopDisk.create(folder)) {
            Path data = disk.mountPoint().resolve("data");
            for (int time = 0; time < times; time++) {
                try (ServerChild child = start(data, strategy, acknowledged)) {
                    child.awaitAcks(100 + 37 * time);
                    disk.denyWrites();
                    ExitMessages.verifyFault(child, "cannot ", REASONS);
                    child.verifyWords();
                }
                try (ServerChild child = start(data, strategy, acknowledged)) {
                    ExitMessages.verifyRefusal(child, "cannot hold " + data, REASONS);
                }
                disk.mend();
                RecoveredDirectory.verify(data, acknowledged);
            }
        }
        SystemTools.print(times + " times read only by the " + strategy + " strategy, " + acknowledged.count()
                + " acknowledged commands, none lost");
    }

    private ServerChild start(Path data, String strategy, AcknowledgedEntries acknowledged) throws IOException {
        return ServerChild.start(List.of(), folder, acknowledged, data, strategy, "load", 1_000);
    }
}
