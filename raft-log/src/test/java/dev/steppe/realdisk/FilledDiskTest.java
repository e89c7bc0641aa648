package dev.steppe.realdisk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A file system that another process fills completely while a server runs on it: it refuses commands while not even a
 * snapshot frees space, answers reads, keeps leading, and continues when there is space.
 */
@StartsProcesses
final class FilledDiskTest {
    private static final int PAYLOAD_BYTES = 2_000;
    private static final int PAUSE_MAX_NS = 30_000_000;
    private static final int READS = 3;

    private final AcknowledgedEntries acknowledged = new AcknowledgedEntries();

    @TempDir
    private Path folder;

    @Test
    void refusesAndResumesOnTmpfs() throws Exception {
        Path mountPoint = Files.createDirectory(folder.resolve("small"));
        int exitCode = SystemTools.exitCode("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", mountPoint.toString());
        SystemTools.print(exitCode == 0 ? "" : "skipped: this user may not mount a tmpfs, so no disk can be filled");
        Assumptions.assumeTrue(exitCode == 0, "this user may not mount a tmpfs");
        try {
            fillAndClear(mountPoint, 1);
        } finally {
            Eventually.holdsOnSlowSystem(
                    "no process to use " + mountPoint,
                    () -> SystemTools.exitCode("umount", mountPoint.toString()) == 0);
        }
    }

    @Test
    @Tag("extended")
    void refusesAndResumesOnExt4ManyTimes() throws Exception {
        try (LoopDisk disk = LoopDisk.create(folder)) {
            fillAndClear(disk.mountPoint(), 10);
        }
    }

    private void fillAndClear(Path mountPoint, int times) throws Exception {
        SplittableRandom random = new SplittableRandom(11);
        Path data = mountPoint.resolve("data");
        try (ServerChild child =
                ServerChild.start(List.of(), folder, acknowledged, data, "positional", "load", PAYLOAD_BYTES)) {
            for (int time = 0; time < times; time++) {
                child.awaitAcks(20 + random.nextInt(200));
                LockSupport.parkNanos(random.nextInt(PAUSE_MAX_NS)); // The random moment; nothing waits for it.
                meetFullDisk(child, mountPoint.resolve("filler"));
                child.awaitAcks(200);
            }
            child.stop();
            child.verifyWords();
            assertEquals(List.of(), RecoveredDirectory.unfinished(data));
        }
        RecoveredDirectory.verify(data, acknowledged);
        SystemTools.print(times + " times full, " + acknowledged.count() + " acknowledged commands, none lost");
    }

    private void meetFullDisk(ServerChild child, Path filler) throws Exception {
        String[] status = child.status();
        int fullCount = child.fullCount();
        int readCount = child.readCount();
        // The child reads only while it is refused, and a snapshot may end that: so the disk is kept full until then.
        fill(
                filler,
                () -> child.fullCount() > fullCount
                        && child.readCount() >= readCount + READS
                        && child.words().contains("is short of space"));
        assertEquals("LEADER", status[1]);
        assertEquals(status[2], child.status()[2], "a leader stepped down over a full disk");
        assertTrue(child.isAlive(), child::words);
        Files.delete(filler);
    }

    private interface Condition {
        boolean holds();
    }

    /** Takes all there is, and what the server gives back, until {@code isNoticed} holds. */
    private static void fill(Path filler, Condition isNoticed) throws IOException {
        try (OutputStream out = Files.newOutputStream(filler)) {
            Eventually.holdsOnSlowSystem(
                    "the server to refuse commands, answer reads and tell people that the disk is full", () -> {
                        takeAll(out, 64 << 10);
                        takeAll(out, 1);
                        return isNoticed.holds();
                    });
        }
    }

    private static void takeAll(OutputStream out, int pieceBytes) {
        byte[] piece = new byte[pieceBytes];
        boolean isSpace = true;
        while (isSpace) {
            try {
                out.write(piece);
            } catch (IOException noSpace) {
                // As wanted.
                isSpace = false;
            }
        }
    }
}
