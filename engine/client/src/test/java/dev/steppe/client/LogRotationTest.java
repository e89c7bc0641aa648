package dev.steppe.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.files.LogRotator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a {@link LogRotator} writes and a {@link TaskLog} reads. */
final class LogRotationTest {
    @TempDir
    private Path directory;

    private Path logs;
    private Path first;

    @BeforeEach
    void createDirectory() throws IOException {
        logs = Files.createDirectory(directory.resolve("logs"));
        first = logs.resolve("t.stdout.0");
    }

    private void write(int maxFiles, long maxFileBytes, String text) throws IOException {
        try (LogRotator rotator = new LogRotator(first, maxFiles, maxFileBytes)) {
            rotator.write(UTF_8.encode(text));
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(logs)) {
            return files.filter(file -> file.toString().contains("t.stdout."))
                    .sorted()
                    .toList();
        }
    }

    private static String lines(int count) {
        return IntStream.range(0, count).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());
    }

    @Test
    void filesHoldWholeLinesWithinTheLimitsAndAFollowerMissesNothing() throws IOException {
        String text = lines(400);
        TaskLog log = new TaskLog(first, 300);
        StringBuilder followed = new StringBuilder();
        try (LogRotator rotator = new LogRotator(first, 3, 100)) {
            for (int at = 0; at < text.length(); at += 37) {
                rotator.write(ByteBuffer.wrap(text.getBytes(UTF_8), at, Math.min(37, text.length() - at)));
                followed.append(new String(log.read(followed.length(), 1_000), UTF_8));
                assertTrue(files().size() <= 3, files().toString());
            }
        }
        assertEquals(text, followed.toString());
        assertEquals(text.length(), log.endOffset());
        StringBuilder kept = new StringBuilder();
        for (Path file : files()) {
            String content = Files.readString(file);
            assertTrue(content.length() <= 100 && content.startsWith("line ") && content.endsWith("\n"), content);
            kept.append(content);
        }
        assertEquals(text.substring((int) log.startOffset()), kept.toString());
    }

    @Test
    void aLineWithoutEndIsDividedAtTheLimit() throws IOException {
        write(2, 10, "x".repeat(35));
        assertEquals(List.of(logs.resolve("t.stdout.2"), logs.resolve("t.stdout.3")), files());
        TaskLog.Chunk chunk = new TaskLog(first, 20).next(3, 100);
        assertEquals("t.stdout.2 20 10", chunk.fileName() + " " + chunk.offset() + " " + chunk.bytes().length);
    }

    @Test
    void aLaterRunGoesOnInTheNewestFile() throws IOException {
        write(1, 20, "0123456789\nab\n");
        write(1, 20, "cd\n");
        assertEquals(List.of(logs.resolve("t.stdout.1")), files());
        assertEquals("ab\ncd\n", new String(new TaskLog(first, 20).read(11, 100), UTF_8));
    }

    @Test
    void onlyTheEndOfAFileThatWasNeverRotatedIsRead() throws IOException {
        Files.writeString(first, "\0".repeat(100) + "torn\nold\n");
        write(2, 8, "new\n");
        TaskLog log = new TaskLog(first, 16);
        assertEquals("old\nnew\n", new String(log.read(log.startOffset(), 100), UTF_8));
    }

    @Test
    void noLinkIsFollowed() throws IOException {
        Path outside = Files.writeString(directory.resolve("outside"), "untouched");
        Files.createSymbolicLink(first, outside);
        Files.createSymbolicLink(logs.resolve(".t.stdout-offset"), outside);
        write(2, 100, "out\n");
        assertEquals("out\n", new String(new TaskLog(first, 200).read(0, 100), UTF_8));
        assertEquals("untouched", Files.readString(outside));

        Path elsewhere = Files.move(logs, directory.resolve("elsewhere"));
        Files.createSymbolicLink(logs, elsewhere);
        assertThrows(IOException.class, () -> write(2, 100, "more\n"));
    }
}
