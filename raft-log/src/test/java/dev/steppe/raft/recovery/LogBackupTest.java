package dev.steppe.raft.recovery;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.recovery.BackupVerdict.BackedUp;
import dev.steppe.raft.recovery.BackupVerdict.Refused;
import dev.steppe.raft.recovery.ForceNewClusterVerdict.Rescued;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a backup contains, what it can be used for, and what is refused as a backup. */
final class LogBackupTest {
    private static final long OFTEN = 32 << 10;

    private final MemoryDisk old = new MemoryDisk();
    private final MemoryDisk copy = new MemoryDisk();

    private static BackupVerdict backUp(MemoryDisk from, MemoryDisk to) throws OperatingFault {
        try (var source = from.hold();
                var target = to.hold()) {
            return LogBackup.take(source, target);
        }
    }

    private static void assertRefused(String part, BackupVerdict verdict) {
        String message = assertInstanceOf(Refused.class, verdict).sentence();
        assertTrue(message.contains(part), message);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, OFTEN})
    void holdsEveryEntryForANewGroupAndForAGroupOfOne(long everyBytes) throws OperatingFault {
        NavigableMap<Long, Long> before = LoneServer.run(old, LoneServer.config(LoneServer.OLD, everyBytes), 300);
        MemoryDisk untouched = old.copy();
        BackedUp backup = assertInstanceOf(BackedUp.class, backUp(old, copy));
        assertEquals(everyBytes > 0, backup.snapshotIndex() > 0);
        assertTrue(backup.lastIndex() >= before.lastKey());
        assertEquals(untouched.names(), old.names());
        untouched.names().forEach(name -> assertArrayEquals(untouched.content(name), old.content(name), name));
        MemoryDisk fresh = new MemoryDisk();
        assertInstanceOf(Rescued.class, LoneServer.rescue(copy, fresh, LoneServer.NEW));
        NavigableMap<Long, Long> after = LoneServer.run(fresh, LoneServer.config(LoneServer.NEW, everyBytes), 20);
        assertEquals(before, after.subMap(before.firstKey(), true, before.lastKey(), true));
        NavigableMap<Long, Long> inPlace = LoneServer.run(copy, LoneServer.config(LoneServer.OLD, everyBytes), 20);
        assertEquals(before, inPlace.subMap(before.firstKey(), true, before.lastKey(), true));
    }

    @Test
    void isMarkedAsAnOlderCopy() throws OperatingFault {
        LoneServer.run(old, LoneServer.config(LoneServer.OLD, 0), 10);
        backUp(old, copy);
        try (var directory = copy.hold()) {
            LogInspection inspection = LogInspection.of(directory, LogPosition.ORIGIN);
            assertEquals(LogInspection.Verdict.CLEAN, inspection.verdict());
            assertEquals("RESTORED", inspection.hardState().quarantine());
        }
    }

    @Test
    void skipsWhatItsMemberSkipped() throws OperatingFault {
        long index =
                LoneServer.run(old, LoneServer.config(LoneServer.OLD, 0), 10).lastKey();
        try (StorageDirectory directory = old.hold()) {
            assertNull(EntrySkip.skip(directory, new SkippedEntry(index, 1)));
        }
        assertInstanceOf(BackedUp.class, backUp(old, copy));
        NavigableMap<Long, Long> after = LoneServer.run(copy, LoneServer.config(LoneServer.OLD, 0), 0);
        assertEquals(9, after.size());
        assertFalse(after.containsKey(index));
    }

    @Test
    void isUnusableUntilItIsComplete() throws OperatingFault {
        LoneServer.run(old, LoneServer.config(LoneServer.OLD, OFTEN), 100);
        backUp(old, copy);
        int noneCount = 0;
        for (long step = 0; step < copy.stepCount(); step++) {
            MemoryDisk disk = new MemoryDisk();
            disk.crashAt(step);
            assertThrows(OperatingFault.class, () -> backUp(old, disk), "step " + step);
            old.killProgram();
            disk.losePower(PowerLossModel.KEEP_ALL);
            if (!disk.names().isEmpty() && !disk.names().contains("identity")) {
                noneCount++;
                assertThrows(OperatingFault.class, () -> LoneServer.run(disk, LoneServer.config(LoneServer.OLD, 0), 0));
            }
        }
        assertTrue(noneCount > 10, "steps tried: " + noneCount);
    }

    @Test
    void isRefusedIfItWouldBeIncomplete() throws OperatingFault {
        assertRefused("no readable member identity", backUp(old, copy));
        LoneServer.run(old, LoneServer.config(LoneServer.OLD, 0), 300);
        MemoryDisk small = new MemoryDisk();
        small.limitTo(50_000);
        assertRefused("no space", backUp(old, small));
        assertInstanceOf(BackedUp.class, backUp(old, copy));
        assertRefused("is not empty", backUp(old, copy));
        assertRefused("waits to be refilled", backUp(copy, new MemoryDisk()));
        String segment = old.names().stream()
                .filter(name -> name.startsWith("segments/"))
                .findFirst()
                .orElseThrow();
        old.flipBit(segment, 4_096 + 5_000, 3);
        assertRefused("do not fit together", backUp(old, new MemoryDisk()));
    }

    @Test
    void overwritesNothing(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("mine"), "kept");
        assertRefused("is not empty", LogBackup.take(folder.resolve("data"), folder));
        assertEquals("kept", Files.readString(file));
        assertThrows(OperatingFault.class, () -> LogBackup.take(folder.resolve("data"), folder.resolve("new")));
        Path stranger = Files.createDirectory(folder.resolve("stranger"));
        assertRefused("no readable member identity", LogBackup.take(stranger, folder.resolve("new")));
        assertTrue(Files.notExists(folder.resolve("new")));
    }
}
