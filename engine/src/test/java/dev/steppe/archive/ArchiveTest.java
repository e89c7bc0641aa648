package dev.steppe.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateSamples;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive without threads: the caller writes the rows itself. */
final class ArchiveTest {
    private static final Job JOB = StateSamples.job("j", 1, 10);
    private static final long CLUSTER = 7;
    private static final int ROWS_EACH = 3;
    private static final int ENTRIES = 60;
    private static final int SNAPSHOT_AT = 25;
    /** Deletes some of the collected rows, by number and by age. */
    private static final HistoryLimits FEW = new HistoryLimits(100, 0);

    private static final HistoryLimits YOUNG = new HistoryLimits(1_000, 20_000);

    @TempDir
    private Path directory;

    @Test
    void findsWhatWasCollectedAsItWas() throws OperatingFault {
        try (Archive archive = open("a", YOUNG)) {
            tell(archive, 0, 1);
            assertEquals(Optional.of(row(0, 1)), archive.find(row(0, 1).id(), 0));
            assertEquals(Optional.empty(), archive.find(AllocationId.of(9, 9, 9), 0));
        }
    }

    @Test
    void dropsTheOldestByNumberAndByAge() throws OperatingFault {
        try (Archive few = open("few", FEW);
                Archive young = open("young", YOUNG)) {
            tell(few, 0, ENTRIES);
            tell(young, 0, ENTRIES);
            assertEquals(FEW.rowCountMax(), few.rowCount());
            assertFinds(few, ENTRIES * ROWS_EACH - 100);
            assertFinds(young, (ENTRIES - 1 - 20) * ROWS_EACH);
        }
    }

    /** A region without work collects nothing, and so deletes nothing: only lookups check the age. */
    @Test
    void doesNotFindWhatIsTooOldThoughNothingWasCollectedSince() throws OperatingFault {
        try (Archive archive = open("a", YOUNG)) {
            tell(archive, 0, 2);
            long firstEndMs = YOUNG.ageMaxMs();
            assertEquals(Optional.of(row(0, 0)), archive.find(row(0, 0).id(), firstEndMs));
            assertEquals(Optional.empty(), archive.find(row(0, 0).id(), firstEndMs + 1));
            assertEquals(Optional.of(row(1, 0)), archive.find(row(1, 0).id(), firstEndMs + 1));
        }
    }

    /** Row {@code first} and all later ones are found, earlier ones are not. */
    private static void assertFinds(Archive archive, int first) {
        for (int i = 0; i < ENTRIES * ROWS_EACH; i++) {
            Allocation row = row(i / ROWS_EACH, i % ROWS_EACH);
            assertEquals(i < first ? Optional.empty() : Optional.of(row), archive.find(row.id(), 0), "row " + i);
        }
    }

    /** Closed cleanly, not closed at all, and on another server: the same bytes after snapshot and log. */
    @Test
    void isTheSameKeptAndMadeAnew() throws Exception {
        for (HistoryLimits limits : List.of(FEW, YOUNG)) {
            String name = "limits" + limits.rowCountMax();
            byte[] snapshot;
            byte[] expected;
            try (Archive archive = open(name, limits)) {
                tell(archive, 0, SNAPSHOT_AT);
                snapshot = bytes(archive);
                tell(archive, SNAPSHOT_AT, ENTRIES);
                expected = bytes(archive);
            }
            assertTrue(Files.exists(directory.resolve(name).resolve("closed")));
            byte[] kept = recovered(name, limits, snapshot);
            assertArrayEquals(expected, kept);
            Files.delete(directory.resolve(name).resolve("closed"));
            byte[] madeAnew = recovered(name, limits, snapshot);
            assertArrayEquals(expected, madeAnew);
            assertArrayEquals(expected, recovered(name + "-other", limits, snapshot));
        }
    }

    private byte[] recovered(String name, HistoryLimits limits, byte[] snapshot) throws OperatingFault {
        try (Archive archive = new Archive(directory.resolve(name), CLUSTER, limits)) {
            archive.recorder().restore(ImageBytes.source(snapshot, 777));
            tell(archive, SNAPSHOT_AT, ENTRIES);
            return bytes(archive);
        }
    }

    @Test
    void keepsNothingThatWasNotClosedCleanly() throws Exception {
        Archive killed = open("a", YOUNG);
        tell(killed, 0, 5);
        Path copy = directory.resolve("b");
        Files.createDirectory(copy);
        for (String file : ArchiveFiles.NAMES) {
            Files.copy(directory.resolve("a").resolve(file), copy.resolve(file));
        }
        killed.close();
        try (Archive next = open("b", YOUNG)) {
            assertEquals(0, next.rowCount());
            assertEquals(Optional.empty(), next.find(row(0, 0).id(), 0));
        }
        try (Archive next = open("a", YOUNG)) {
            assertEquals(5 * ROWS_EACH, next.rowCount());
        }
    }

    @Test
    void keepsNothingThatWasAbandoned() throws Exception {
        Archive abandoned = open("a", YOUNG);
        tell(abandoned, 0, 5);
        abandoned.abandon();
        assertEquals(Optional.empty(), abandoned.find(row(0, 0).id(), 0));
        try (Archive next = open("a", YOUNG)) {
            assertEquals(0, next.rowCount());
        }
    }

    /** Two processes, after the older one has lost the lock of the server's directory. */
    @Test
    void leavesTheFilesOfWhoeverTookTheDirectoryAlone() throws Exception {
        Archive older = open("a", YOUNG);
        tell(older, 0, 5);
        for (String file : ArchiveFiles.NAMES) {
            Files.delete(directory.resolve("a").resolve(file));
            Files.writeString(directory.resolve("a").resolve(file), "of the newer one");
        }
        older.close();
        assertFalse(Files.exists(directory.resolve("a").resolve("closed")), "the newer one has it open");
        for (String file : ArchiveFiles.NAMES) {
            assertEquals(
                    "of the newer one", Files.readString(directory.resolve("a").resolve(file)));
        }
    }

    @Test
    void keepsItsRowsThoughItIsOpenedAndClosedOnAnInterruptedThread() throws Exception {
        for (int i = 0; i < 3; i++) {
            Thread.currentThread().interrupt();
            Archive archive = open("a", YOUNG);
            assertTrue(Thread.interrupted());
            assertEquals((long) i * ROWS_EACH, archive.rowCount());
            tell(archive, 0, i + 1);
            Thread.currentThread().interrupt();
            archive.close();
            assertTrue(Thread.interrupted());
            assertNull(archive.fault());
        }
    }

    @Test
    void keepsNothingOfAnotherClusterOrSize() throws Exception {
        for (HistoryLimits limits : List.of(YOUNG, FEW)) {
            try (Archive archive = open("a", YOUNG)) {
                tell(archive, 0, 5);
            }
            long clusterId = limits.equals(YOUNG) ? CLUSTER + 1 : CLUSTER;
            try (Archive archive = new Archive(directory.resolve("a"), clusterId, limits)) {
                archive.open();
                assertEquals(0, archive.rowCount());
            }
        }
    }

    @Test
    void deletesRowsOfADivergedHistory() throws Exception {
        try (Archive archive = open("a", YOUNG)) {
            tell(archive, 0, 10);
        }
        try (Archive archive = open("a", YOUNG)) {
            tell(archive, 0, 4);
            Allocation other = row(100, 0);
            collect(archive, List.of(other), 4_000);
            assertEquals(Optional.of(other), archive.find(other.id(), 0));
            assertEquals(Optional.of(row(3, 2)), archive.find(row(3, 2).id(), 0));
            assertEquals(Optional.empty(), archive.find(row(4, 0).id(), 0));
            assertEquals(Optional.empty(), archive.find(row(9, 2).id(), 0));
            assertEquals(4 * ROWS_EACH + 1, archive.rowCount());
        }
    }

    /** A server without an archive stores no positions, so a server that restores its snapshot counts from 0. */
    @Test
    void goesOnAfterASnapshotOfAServerThatKeepsNothing() throws Exception {
        byte[] others;
        try (Archive other = open("other", FEW)) {
            tell(other, 0, 1);
            others = bytes(other);
        }
        for (byte[] snapshot : List.of(new byte[0], others)) {
            try (Archive archive = open("a" + snapshot.length, FEW)) {
                tell(archive, 0, ENTRIES);
                archive.recorder().restore(ImageBytes.source(snapshot, 777));
                tell(archive, ENTRIES, ENTRIES + 1);
                assertEquals(
                        Optional.of(row(ENTRIES, 0)),
                        archive.find(row(ENTRIES, 0).id(), 0));
                assertEquals(
                        snapshot.length == 0,
                        archive.find(row(ENTRIES - 1, 0).id(), 0).isPresent());
                assertEquals(snapshot.length == 0 ? FEW.rowCountMax() : 2 * ROWS_EACH, archive.rowCount());
            }
        }
    }

    /** The other server's archive had failed; rows kept here before are still found. */
    @Test
    void keepsItsOwnRowsWhenASnapshotHasNone() throws Exception {
        byte[] empty = new byte[Integer.BYTES + Long.BYTES];
        empty[Integer.BYTES] = (byte) (50 * ROWS_EACH);
        try (Archive archive = open("a", FEW)) {
            tell(archive, 0, 40);
            archive.recorder().restore(ImageBytes.source(empty, 777));
            assertEquals(100, archive.rowCount());
            tell(archive, 50, ENTRIES);
            assertEquals(Optional.of(row(39, 2)), archive.find(row(39, 2).id(), 0));
            assertEquals(Optional.empty(), archive.find(row(16, 1).id(), 0));
            assertEquals(Optional.of(row(16, 2)), archive.find(row(16, 2).id(), 0));
        }
    }

    @Test
    void leavesOutWhatIsTooLargeAndGoesOn() throws Exception {
        HistoryLimits limits = new HistoryLimits(10, 0);
        byte[] snapshot;
        try (Archive archive = open("a", limits)) {
            tell(archive, 0, 1);
            collect(archive, List.of(large(row(1, 0), 4 << 20), row(1, 1)), 1_000);
            collect(archive, List.of(large(row(2, 0), 4 << 20)), 2_000);
            assertNull(archive.fault());
            assertEquals(2, archive.refusedCount());
            snapshot = bytes(archive);
            assertKeepsAllButTheLarge(archive);
        }
        for (String name : List.of("a", "b")) {
            try (Archive archive = open(name, limits)) {
                archive.recorder().restore(ImageBytes.source(snapshot, 777));
                assertArrayEquals(snapshot, bytes(archive));
                assertKeepsAllButTheLarge(archive);
            }
        }
    }

    private static void assertKeepsAllButTheLarge(Archive archive) {
        assertEquals(ROWS_EACH + 1, archive.rowCount());
        assertEquals(Optional.of(row(0, 0)), archive.find(row(0, 0).id(), 0));
        assertEquals(Optional.empty(), archive.find(row(1, 0).id(), 0));
        assertEquals(Optional.of(row(1, 1)), archive.find(row(1, 1).id(), 0));
    }

    @Test
    void dropsTheOldestWhenItsFilesAreFull() throws Exception {
        try (Archive archive = open("a", new HistoryLimits(10, 0))) {
            assertNull(archive.fault());
            for (int i = 0; i < 10; i++) {
                collect(archive, List.of(large(row(i, 0), 1_500)), 1_000);
            }
            assertNull(archive.fault());
            assertTrue(archive.find(row(0, 0).id(), 0).isEmpty());
            assertTrue(archive.find(row(9, 0).id(), 0).isPresent());
        }
    }

    /** The same allocation on a node whose name has this length. */
    private static Allocation large(Allocation row, int nameLength) {
        return new Allocation(
                row.id(),
                row.slot(),
                "n".repeat(nameLength),
                row.origin(),
                row.resources(),
                null,
                0,
                row.status(),
                1,
                1);
    }

    private Archive open(String name, HistoryLimits limits) throws OperatingFault {
        Archive archive = new Archive(directory.resolve(name), CLUSTER, limits);
        archive.open();
        return archive;
    }

    /** Passes on what entries {@code from..to} of the log collect: one entry a second, each with rows. */
    private static void tell(Archive archive, int from, int to) {
        for (int entry = from; entry < to; entry++) {
            List<Allocation> rows = new ArrayList<>();
            for (int i = 0; i < ROWS_EACH; i++) {
                rows.add(row(entry, i));
            }
            collect(archive, rows, entry * 1_000L);
        }
    }

    private static void collect(Archive archive, List<Allocation> rows, long timeMs) {
        archive.recorder()
                .collected(rows.stream().map(CollectedAllocation::of).toList(), timeMs, ApplyRule.NEWEST_LEVEL);
    }

    private static Allocation row(int entry, int position) {
        return StateSamples.allocation(
                AllocationId.of(1, entry + 1, position), JOB, position, "node-" + entry, entry + 1);
    }

    private static byte[] bytes(Archive archive) throws OperatingFault {
        return ImageBytes.of(archive.recorder().capture());
    }
}
