package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.log.LogConfig;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.LogRecovery;
import dev.steppe.raft.log.RecoveryVerdict;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.node.SkipFile;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code steppe log skip}. */
final class SkipCommandTest {
    private static final long CLUSTER_ID = 77;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path parent;

    private Path data = Path.of("");

    /** Three commands in terms 1 to 3. */
    @BeforeEach
    void fill() throws OperatingFault {
        data = parent.resolve("data");
        try (OpenLog open = open()) {
            for (int term = 1; term <= 3; term++) {
                open.log().beginBatch(term, term);
                open.log().appendEntry(1, new UnsafeBuffer(new byte[100]), 0, 100);
                open.log().writeBatch();
            }
        }
    }

    private OpenLog open() throws OperatingFault {
        RecoveryVerdict verdict = LogRecovery.open(
                ((DirectoryVerdict.Held) FileDirectory.hold(data)).directory(),
                new LogIdentity(CLUSTER_ID, 2),
                new LogConfig(1 << 16, 8_192),
                () -> 5,
                LogPosition.ORIGIN);
        return ((RecoveryVerdict.Clean) verdict).open();
    }

    private int skip(Path directory, int index, int term) {
        return CommandRun.execute(
                out, err, "log", "skip", "--index", "" + index, "--term", "" + term, directory.toString());
    }

    private List<SkippedEntry> skipped() throws OperatingFault {
        try (ReadOnlyDirectory directory = ReadOnlyDirectory.open(data)) {
            return SkipFile.read(directory, CLUSTER_ID);
        }
    }

    @Test
    void notesOneEntryAndSaysWhatElseToDo() throws OperatingFault {
        assertEquals(0, skip(data, 3, 3), err::toString);
        assertEquals(0, skip(data, 2, 2), err::toString);
        assertTrue(
                out.toString().contains("skips entry 2 of term 2. Do the same on every other member"), out::toString);
        assertEquals(List.of(new SkippedEntry(2, 2), new SkippedEntry(3, 3)), skipped());
    }

    @Test
    void rejectsMissingDirectory() throws OperatingFault {
        assertRefused(Console.ERROR_EXIT_CODE, data, 2, 3, "entry 2 is of term 2, not of 3");
        assertRefused(Console.ERROR_EXIT_CODE, data, 9, 3, "its log ends with 3");
        assertRefused(Console.USAGE_EXIT_CODE, data, 0, 3, "the index and term of an entry must be 1 or more");
        assertRefused(Console.ERROR_EXIT_CODE, parent.resolve("none"), 2, 2, "is no directory");
        assertRefused(Console.ERROR_EXIT_CODE, parent, 2, 2, "the directory has no readable member identity");
        try (OpenLog running = open()) {
            assertEquals(3, running.log().lastIndex());
            assertRefused(Console.ERROR_EXIT_CODE, data, 2, 2, "a server runs on");
        }
        assertEquals(List.of(), skipped());
    }

    private void assertRefused(int exitCode, Path directory, int index, int term, String part) {
        err.getBuffer().setLength(0);
        assertEquals(exitCode, skip(directory, index, term));
        assertTrue(err.toString().contains(part), err::toString);
    }
}
