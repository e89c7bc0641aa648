package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.raft.log.LogConfig;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.LogRecovery;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.log.RecoveryVerdict;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code steppe log backup} on a directory in use. */
final class BackupCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path parent;

    private String data = "";
    private String backup = "";
    private OpenLog open;

    @BeforeEach
    void run() throws OperatingFault {
        data = parent.resolve("data").toString();
        backup = parent.resolve("backup").toString();
        DirectoryVerdict held = FileDirectory.hold(Path.of(data));
        RecoveryVerdict verdict = LogRecovery.open(
                ((DirectoryVerdict.Held) held).directory(),
                new LogIdentity(77, 2),
                new LogConfig(1 << 16, 8_192),
                () -> 5,
                LogPosition.ORIGIN);
        open = ((RecoveryVerdict.Clean) verdict).open();
        open.hardStateFile().store(7, 2, QuarantineReason.NONE);
        append(3);
    }

    @AfterEach
    void stop() throws OperatingFault {
        open.close();
    }

    private void append(int count) throws OperatingFault {
        for (int i = 0; i < count; i++) {
            open.log().beginBatch(3, 3);
            open.log().appendEntry(1, new UnsafeBuffer(new byte[100]), 0, 100);
            open.log().writeBatch();
        }
        open.log().force();
    }

    private int run(String... arguments) {
        return CommandRun.execute(out, err, List.of(arguments));
    }

    @Test
    void copiesWhatARunningServerHasForced() throws IOException, OperatingFault {
        assertEquals(0, run("log", "backup", data, "--to", backup, "--json"), err::toString);
        assertEquals(
                "{\"schema\":\"steppe/log-backup/v1\",\"clusterId\":\"0x4d\",\"memberId\":2,"
                        + "\"snapshotIndex\":0,\"lastIndex\":3,\"lastTerm\":3}",
                new ObjectMapper().readTree(out.toString()).toString());
        append(10);
        out.getBuffer().setLength(0);
        assertEquals(0, run("log", "inspect", backup), err::toString);
        assertTrue(out.toString().startsWith("clean: entries 1 to 3"), out::toString);
        assertTrue(out.toString().contains("term 7, vote for 2, quarantine restored"), out::toString);
    }

    @Test
    void createsNewGroupFromBackup() {
        assertEquals(0, run("log", "backup", data, "--to", backup), err::toString);
        String fresh = parent.resolve("fresh").toString();
        assertEquals(
                0,
                run("log", "recover", "--unsafe-new-cluster", backup, "--to", fresh, "--address", "host:4647"),
                err::toString);
        assertTrue(out.toString().contains("all entries up to 3 (term 3) of cluster 0x4d"), out::toString);
    }

    @Test
    void overwritesNoEarlierBackup() throws IOException {
        assertEquals(0, run("log", "backup", data, "--to", backup), err::toString);
        byte[] before = Files.readAllBytes(Path.of(backup, "vault"));
        assertEquals(Console.ERROR_EXIT_CODE, run("log", "backup", data, "--to", backup));
        assertTrue(err.toString().contains("is not empty: name a new directory for each backup"), err::toString);
        assertEquals(before.length, Files.readAllBytes(Path.of(backup, "vault")).length);
    }
}
