package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.archive.Archive;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.state.StateSamples;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills processes with SIGKILL while they write to the archive. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ArchiveKillTest {
    /** Afterwards enough rows are written to touch the whole file, so that any lock left behind would be found. */
    private static final int ROWS_AFTER = 20_000;

    private final SplittableRandom random = new SplittableRandom(Long.getLong("steppe.seed", System.nanoTime()));

    @TempDir
    private Path directory;

    @Test
    @Tag("extended")
    void leavesNoLockBehind() throws Exception {
        killAfter("archive", 20);
        try (Archive archive = new Archive(directory, 1, ArchivingProcess.HISTORY)) {
            archive.open();
            for (int i = 0; i < ROWS_AFTER; i++) {
                archive.recorder()
                        .collected(
                                List.of(CollectedAllocation.of(StateSamples.allocation(
                                        AllocationId.of(2, i, 0), StateSamples.job("j", 1, 10), 0, "n", i))),
                                i,
                                ApplyRule.NEWEST_LEVEL);
            }
            assertNull(archive.fault());
            assertEquals(ROWS_AFTER, archive.rowCount());
        }
    }

    @Test
    void losesNothingThatLeftTheState() throws Exception {
        List<AllocationId> gone = new ArrayList<>();
        for (String line : killAfter("engine", 3 * ArchivingProcess.COUNT)) {
            String[] words = line.split(" ", -1);
            gone.add(new AllocationId(Long.parseLong(words[1]), Long.parseLong(words[2])));
        }
        try (Engine engine = Engine.open(ArchivingProcess.config(directory))) {
            gone.addAll(ArchivingProcess.runOnce(engine, JobKey.of("last")));
            assertTrue(gone.size() >= 3 * ArchivingProcess.COUNT, "rows " + gone.size());
            for (AllocationId id : gone) {
                assertTrue(engine.findCollected(id).isPresent(), () -> "lost " + id);
            }
        }
    }

    /**
     * Kills a child process at a random moment after it has printed {@code lineCount} lines; returns everything it
     * printed.
     */
    private List<String> killAfter(String what, int lineCount) throws Exception {
        List<String> said = new ArrayList<>();
        Process child = start(what);
        try (BufferedReader out = child.inputReader(StandardCharsets.UTF_8)) {
            String line = out.readLine();
            for (; line != null && said.size() < lineCount; line = out.readLine()) {
                said.add(line);
            }
            LockSupport.parkNanos(random.nextLong(1, 50_000_000)); // The random moment; nothing waits for it.
            child.toHandle().destroyForcibly(); // SIGKILL; the process itself would close the pipe as well.
            child.waitFor();
            for (; line != null; line = out.readLine()) {
                said.add(line);
            }
        } finally {
            child.destroyForcibly();
        }
        assertTrue(said.size() >= lineCount, () -> "it ended by itself and said " + said);
        said.remove(said.size() - 1); // The last line may be incomplete.
        return said;
    }

    private Process start(String what) throws IOException {
        return JavaCommand.of(ArchivingProcess.class)
                .options("-Xmx256m")
                .arguments(what, directory)
                .builder()
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
