package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.waiting.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is kept of a task's output. */
final class TaskLogTest {
    private static final int LINES = 600_000;

    @TempDir
    private Path directory;

    private static long blocksBytes(Path file) throws Exception {
        Process stat = new ProcessBuilder("stat", "-c", "%b", file.toString()).start();
        String blocks = new String(stat.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return 512 * Long.parseLong(blocks.strip());
    }

    @Test
    void theNewestLinesStayAndTheDiskIsFreed() throws Exception {
        String logs = ", 'LogConfig': {'MaxFiles': 1, 'MaxFileSizeMB': 1}";
        String script = "trap 'exit 0' TERM; seq " + LINES + "; while :; do sleep 0.05; done";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    ClientFixture.job("service", ClientFixture.script("main", script, logs)), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            TaskLog log = fixture.client()
                    .log(id, "main", false)
                    .toCompletableFuture()
                    .get();
            long wholeBytes = 4_088_895; // all numbers, each with a line feed
            Eventually.equal(wholeBytes, log::endOffset);
            fixture.advanceUntil(10_000, () -> blocksBytes(log.file()), usedBytes -> usedBytes <= 2 << 20);
            assertEquals(wholeBytes, Files.size(log.file()), "every byte keeps its position");
            String kept = new String(log.read(log.startOffset(), 2 << 20), StandardCharsets.UTF_8);
            int first = Integer.parseInt(kept.substring(0, kept.indexOf('\n')));
            StringBuilder expected = new StringBuilder();
            for (int i = first; i <= LINES; i++) {
                expected.append(i).append('\n');
            }
            assertEquals(expected.toString(), kept);
            assertTrue(kept.length() > (1 << 20) - 10, "less is kept than the job wants: " + kept.length());
        }
    }

    @Test
    void nothingIsReadBeforeATaskWrites() throws Exception {
        TaskLog log = new TaskLog(directory.resolve("none"), 10);
        assertEquals(0, log.startOffset());
        assertEquals(0, log.read(0, 10).length);
    }
}
