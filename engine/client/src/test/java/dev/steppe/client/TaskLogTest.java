package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is kept of a task's output. */
@StartsProcesses
final class TaskLogTest {
    private static final int LINES = 600_000;
    /** All numbers, each with a line feed. */
    private static final long WHOLE_BYTES = 4_088_895;

    @TempDir
    private Path directory;

    private static long blocksBytes(Path file) throws Exception {
        Process stat = new ProcessBuilder("stat", "-c", "%b", file.toString()).start();
        String blocks = new String(stat.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return 512 * Long.parseLong(blocks.strip());
    }

    private static void assertEndsWithWholeLines(TaskLog log, int minBytes) throws Exception {
        String kept = new String(log.read(log.startOffset(), 4 << 20), StandardCharsets.UTF_8);
        StringBuilder expected = new StringBuilder();
        for (int i = Integer.parseInt(kept.substring(0, kept.indexOf('\n'))); i <= LINES; i++) {
            expected.append(i).append('\n');
        }
        assertEquals(expected.toString(), kept);
        assertTrue(kept.length() >= minBytes && kept.length() <= log.maxBytes(), "kept: " + kept.length());
    }

    private static TaskLog run(ClientFixture fixture, int maxFiles, String command) throws Exception {
        String logs = ", 'LogConfig': {'MaxFiles': " + maxFiles + ", 'MaxFileSizeMB': 1}";
        String script = "trap 'exit 0' TERM; " + command + "; while :; do sleep 0.05; done";
        AllocationId id =
                fixture.run(ClientFixture.job("service", ClientFixture.script("main", script, logs)), "web", Held.NONE);
        fixture.await(id, ClientStatus.RUNNING);
        TaskLog log =
                fixture.client().log(id, "main", false).toCompletableFuture().get();
        Eventually.equal(WHOLE_BYTES, log::endOffset);
        return log;
    }

    @Test
    void theNewestFilesStay() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            TaskLog log = run(fixture, 2, "seq " + LINES);
            assertEquals("main.stdout.3", log.next(0, 1).fileName());
            assertEndsWithWholeLines(log, 1 << 20);
        }
    }

    /** As a task of an earlier release, or of a driver that does not rotate. */
    @Test
    void aFileThatIsOnlyAppendedToLosesItsBeginning() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            TaskLog log = run(fixture, 1, "seq " + LINES + " >> $NOMAD_ALLOC_DIR/logs/main.stdout.0");
            fixture.advanceUntil(10_000, () -> blocksBytes(log.file()), usedBytes -> usedBytes <= 2 << 20);
            assertEquals(WHOLE_BYTES, Files.size(log.file()), "every byte keeps its position");
            assertEndsWithWholeLines(log, (1 << 20) - 10);
        }
    }

    @Test
    void suchAFileIsTrimmedWhenItsAllocationEnds() throws Exception {
        String logs = ", 'LogConfig': {'MaxFiles': 1, 'MaxFileSizeMB': 1}";
        String script = "seq " + LINES + " >> $NOMAD_ALLOC_DIR/logs/main.stdout.0";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    ClientFixture.job("batch", ClientFixture.script("main", script, logs)), "web", Held.NONE);
            fixture.await(id, ClientStatus.COMPLETE);
            Path file = fixture.directory(id).resolve("alloc/logs/main.stdout.0");
            Eventually.value(() -> blocksBytes(file), usedBytes -> usedBytes <= 2 << 20);
        }
    }

    @Test
    void nothingIsReadBeforeATaskWrites() throws Exception {
        TaskLog log = new TaskLog(directory.resolve("none"), 10);
        assertEquals(0, log.startOffset());
        assertEquals(0, log.read(0, 10).length);
    }
}
