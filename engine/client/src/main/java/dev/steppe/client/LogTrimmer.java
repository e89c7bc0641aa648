package dev.steppe.client;

import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.LogFiles;
import dev.steppe.client.machine.EventLoop;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Frees the disk blocks of old output that is not rotated: that of tasks which an earlier release started, and of
 * drivers that only append. It makes a hole at the beginning of the file, so no line is lost between a copy and a
 * truncation. A rotated file never grows long enough for that. The more a task writes, the sooner its files are looked
 * at again. Owned by the client's thread; workers free the blocks.
 */
final class LogTrimmer {
    private static final System.Logger LOG = System.getLogger(LogTrimmer.class.getName());
    private static final long BLOCK_BYTES = 4_096;
    private static final long LOOK_MIN_MS = 1_000;
    private static final long LOOK_MAX_MS = 10_000;
    private static final long FALLOCATE_MAX_S = 60;
    /** A hole is made when this part of what is kept has been written on top. */
    private static final int SPARE_PART = 10;

    /** Checks which file it has opened, since a task that is root can put a link in its place at any moment. */
    private static final String PUNCH_HOLE = """
            exec 3< "$1"
            [ "$(readlink /proc/self/fd/3)" = "$(readlink -f "${1%/*/*}")${1#"${1%/*/*}"}" ] || exit 1
            exec fallocate --punch-hole --offset "$2" --length "$3" /proc/self/fd/3
            """;

    private final ClientParts parts;
    private final Supplier<Map<Path, Long>> logs;
    private Map<Path, Seen> seen = new HashMap<>();
    private EventLoop.@Nullable Timer timer;

    /**
     * A file when it was last looked at.
     *
     * @param freedBytes length of the hole at its beginning
     */
    private record Seen(long lengthBytes, long freedBytes, long atMs) {}

    /** @param logs the files that tasks write to now, with how much of each is kept */
    LogTrimmer(ClientParts parts, Supplier<Map<Path, Long>> logs) {
        this.parts = parts;
        this.logs = logs;
    }

    /** Looks from now on, unless it does already. */
    void begin() {
        if (timer == null) {
            look();
        }
    }

    /** Looks at all files, and again when the fastest of them may have grown too long. */
    void look() {
        parts.loop().cancel(timer);
        long nowMs = parts.loop().nowMs();
        long againMs = LOOK_MAX_MS;
        Map<Path, Seen> found = new HashMap<>();
        for (Map.Entry<Path, Long> log : logs.get().entrySet()) {
            Path file = log.getKey();
            long maxBytes = Math.max(BLOCK_BYTES, log.getValue());
            Seen before = seen.getOrDefault(file, new Seen(0, 0, nowMs));
            Seen now = trimmed(file, maxBytes, before, nowMs);
            found.put(file, now);
            long grownBytes = now.lengthBytes - before.lengthBytes;
            long spareBytes = maxBytes + maxBytes / SPARE_PART - (now.lengthBytes - now.freedBytes);
            long passedMs = nowMs - before.atMs;
            if (grownBytes > 0 && passedMs > 0) {
                againMs =
                        Math.min(againMs, Math.max(LOOK_MIN_MS, (long) ((double) spareBytes * passedMs / grownBytes)));
            } else if (grownBytes > 0) {
                againMs = LOOK_MIN_MS; // Seen for the first time: nothing is known of its pace.
            }
        }
        seen = found;
        timer = found.isEmpty() ? null : parts.loop().after(againMs, this::look);
    }

    /** Looks a last time at the files of an allocation that has ended. */
    void finish(Map<Path, Long> ended) {
        ended.forEach((file, maxBytes) -> trimmed(file, Math.max(BLOCK_BYTES, maxBytes), new Seen(0, 0, 0), 0));
    }

    private Seen trimmed(Path file, long maxBytes, Seen before, long nowMs) {
        long lengthBytes = parts.machine().onHost(file.toFile()::length, 0L);
        long oldBytes = (lengthBytes - maxBytes) / BLOCK_BYTES * BLOCK_BYTES;
        if (oldBytes - before.freedBytes < maxBytes / SPARE_PART) {
            return new Seen(lengthBytes, before.freedBytes, nowMs);
        }
        parts.workers().execute(() -> free(file, before.freedBytes, oldBytes));
        return new Seen(lengthBytes, oldBytes, nowMs);
    }

    /** Java cannot make holes. */
    private static void free(Path file, long fromBytes, long toBytes) {
        String[] command = {
            "/bin/sh",
            "-c",
            PUNCH_HOLE,
            "trim",
            file.toAbsolutePath().toString(),
            "" + fromBytes,
            "" + (toBytes - fromBytes)
        };
        try {
            LogFiles.open(file).close();
            Process process = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(FALLOCATE_MAX_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                LOG.log(
                        Level.WARNING,
                        "{0} grows without limit: fallocate is missing, or cannot free a part of it",
                        file);
            }
        } catch (EscapingPathException e) {
            LOG.log(Level.WARNING, "{0} is not trimmed: its task has replaced it by a link", file);
        } catch (IOException e) {
            LOG.log(Level.WARNING, file + " cannot be trimmed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
