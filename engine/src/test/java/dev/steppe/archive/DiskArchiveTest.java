package dev.steppe.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateSamples;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive of an agent: bounded in bytes, with details. */
final class DiskArchiveTest {
    private static final Job JOB = StateSamples.job("j", 1, 10);
    private static final long MIB = 1 << 20;
    /** A section of format 1 with {@code row(3, 20)}. */
    private static final String GOLDEN = "0100000001000000000000005b000000000000000000000003000000000000000280808004"
            + "0e64656661756c74026a026700086e6f6465020000001414d80400c0843d00000000080800000e6d61"
            + "6368696e659a01010a0c227801f399acb67b06ebaffed60e1da157cf55ce7d000048bc08e5";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 600, TaskStateKeys.VALUE_MAX_BYTES})
    void keepsTheNewestRowsWithinItsBytes(int tasksMaxBytes) throws Exception {
        int count = (int) (4 * MIB / (tasksMaxBytes + 1_000));
        try (Archive archive = start("a", MIB, new byte[0])) {
            for (int i = 0; i < count; i++) {
                archive.recorder().collected(List.of(row(i, tasksMaxBytes)), i, ApplyRule.NEWEST_LEVEL);
            }
            long sectionBytes = snapshot(archive).length;
            long filesBytes = Files.size(directory.resolve("a/rows")) + Files.size(directory.resolve("a/order"));
            assertTrue(filesBytes + 4 * sectionBytes <= MIB, filesBytes + " and " + sectionBytes);
            assertTrue(sectionBytes > MIB / 10, "the space is used: " + sectionBytes);
            int first = count - (int) archive.rowCount();
            assertEquals(ids(first, count), archive.ids(id -> true));
            for (int i = first; i < count; i++) {
                assertEquals(Optional.of(row(i, tasksMaxBytes)), archive.findWithDetails(id(i), 0));
            }
        }
    }

    @Test
    void readsTheRecordedSection() throws Exception {
        try (Archive archive = start("a", MIB, HexFormat.of().parseHex(GOLDEN))) {
            assertEquals(Optional.of(row(3, 20)), archive.findWithDetails(id(3), 0));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void keepsTheFieldsOfAnAllocationBeforeItsTaskStates(int number) {
        CollectedAllocation plain = row(number, 20);
        Fields fields = Fields.NONE.with(AllocationFields.MESSAGE, "oom");
        CollectedAllocation row = new CollectedAllocation(plain.row(), "machine", 77, plain.taskStates(), fields);

        byte[] bytes = new RowCodec().encode(row, 0, ApplyRule.NEWEST_LEVEL);

        assertEquals(row, RowCodec.decode(bytes));
        String form = number == 2 ? "12" : "11";
        assertTrue(HexFormat.of().formatHex(bytes).contains("6d616368696e659a01" + form + "020208066f6f6d"));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void storesTheCauseOfAStopAsTheLevelOfTheStateDoes(int level) throws Exception {
        Allocation.Status drained = Allocation.Status.of(
                Allocation.DesiredStatus.STOP,
                Allocation.ClientStatus.COMPLETE,
                Allocation.Health.UNKNOWN,
                StopCause.DRAINED);
        CollectedAllocation row = CollectedAllocation.of(row(0, 5).row().withStatus(drained, 9));
        try (Archive archive = start("a", MIB, new byte[0])) {
            archive.recorder().collected(List.of(row), 1, level);

            String section = new String(snapshot(archive), StandardCharsets.ISO_8859_1);

            assertEquals(level == 4, section.contains("its node is drained"));
            assertEquals(Optional.of(row), archive.findWithDetails(id(0), 0));
        }
    }

    @Test
    void keepsTheNewestRowsAtAnotherSize() throws Exception {
        byte[] snapshot = closedWith("a", 0, 600);
        try (Archive smaller = start("a", MIB, snapshot)) {
            assertTrue(smaller.find(id(0), 0).isEmpty());
            assertTrue(smaller.find(id(599), 0).isPresent());
        }
        try (Archive larger = start("a", 4 * MIB, snapshot)) {
            assertEquals(ids(0, 600), larger.ids(id -> true));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rows", "order", "closed"})
    void rebuildsAFileThatIsDamagedOrMissing(String name) throws Exception {
        byte[] snapshot = closedWith("a", 0, 600);
        Path file = directory.resolve("a").resolve(name);
        byte[] damaged = Files.readAllBytes(file);
        for (int i = damaged.length / 4; i < damaged.length; i += 7) {
            damaged[i]++;
        }
        Files.write(file, damaged);
        assertRebuilt(snapshot);
        Files.write(file, new byte[0]);
        assertRebuilt(snapshot);
        Files.delete(file);
        assertRebuilt(snapshot);
    }

    private void assertRebuilt(byte[] snapshot) throws OperatingFault {
        try (Archive archive = start("a", 2 * MIB, snapshot)) {
            assertArrayEquals(snapshot, snapshot(archive));
        }
    }

    @Test
    void endsOnlyItselfWhenItsFilesAreUnusable() throws Exception {
        Files.writeString(directory.resolve("file"), "not a folder");
        try (Archive unopened = start("file", MIB, new byte[0]);
                Archive truncated = start("a", MIB, new byte[0]);
                Archive overwritten = start("b", MIB, new byte[0])) {
            Files.write(directory.resolve("a/rows"), new byte[0]);
            Files.write(directory.resolve("b/order"), new byte[8_192], StandardOpenOption.WRITE);
            for (Archive archive : List.of(unopened, truncated, overwritten)) {
                collect(archive, 0, 3);
                assertEquals(Optional.empty(), archive.find(id(0), 0));
                assertEquals(HistorySection.HEAD_BYTES, snapshot(archive).length);
                assertNotNull(archive.fault());
            }
        }
    }

    /** The other server began its archive at row {@code first}. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 30, 50})
    void mergesTheSnapshotOfAServerThatCountsDifferently(int first) throws Exception {
        byte[] others = closedWith("other", first, 80);
        List<AllocationId> all = ids(Math.min(first, 10), 90);
        byte[] own;
        try (Archive archive = start("a", MIB, new byte[0])) {
            collect(archive, 10, 50);
            archive.recorder().restore(ImageBytes.source(others, 777));
            assertTrue(archive.recorder().exceedsSnapshot());
            collect(archive, 80, 90);
            own = snapshot(archive);
        }
        try (Archive kept = start("a", MIB, others);
                Archive rebuilt = start("b", MIB, own)) {
            collect(kept, 80, 90);
            assertEquals(all, kept.ids(id -> true));
            assertEquals(all, rebuilt.ids(id -> true));
        }
    }

    @Test
    void archivesAgainAfterAReleaseWithoutAnArchiveTookASnapshot() throws Exception {
        closedWith("a", 0, 2_000);
        try (Archive archive = start("a", 2 * MIB, new byte[0])) {
            collect(archive, 3_000, 3_001);
            assertTrue(archive.find(id(3_000), 0).isPresent());
        }
    }

    @Test
    void keepsTheLaterEndOfAnAllocationThatIsCollectedTwice() throws Exception {
        try (Archive archive = start("a", MIB, new byte[0])) {
            collect(archive, 0, 2);
            archive.recorder().collected(List.of(row(0, 5)), 2, ApplyRule.NEWEST_LEVEL);
            assertEquals(List.of(id(1), id(0)), archive.ids(id -> true));
            assertEquals(Optional.of(row(0, 5)), archive.findWithDetails(id(0), 0));
        }
    }

    private byte[] closedWith(String name, int from, int to) throws OperatingFault {
        try (Archive archive = start(name, 2 * MIB, new byte[0])) {
            collect(archive, from, to);
            return snapshot(archive);
        }
    }

    private Archive start(String name, long maxBytes, byte[] snapshot) throws OperatingFault {
        Archive archive = new Archive(directory.resolve(name), 1, maxBytes);
        archive.recorder().restore(ImageBytes.source(snapshot, 777));
        return archive;
    }

    private static byte[] snapshot(Archive archive) throws OperatingFault {
        return ImageBytes.of(archive.recorder().capture());
    }

    private static void collect(Archive archive, int from, int to) {
        for (int i = from; i < to; i++) {
            archive.recorder().collected(List.of(row(i, 600)), i, ApplyRule.NEWEST_LEVEL);
        }
    }

    private static List<AllocationId> ids(int from, int to) {
        return IntStream.range(from, to).mapToObj(DiskArchiveTest::id).toList();
    }

    private static AllocationId id(int number) {
        return AllocationId.of(1, number + 1, 0);
    }

    /** With task states that cannot be compressed; those of every other row are taken for compact ones. */
    private static CollectedAllocation row(int number, int tasksMaxBytes) {
        byte[] tasks = new byte[number * 7_919 % tasksMaxBytes];
        new Random(number).nextBytes(tasks);
        byte[] bytes = PackedTaskStates.verbatim(Opaque.of(tasks)).bytes();
        bytes[0] = (byte) (tasks.length == 0 ? 0 : 1 - number % 2);
        return new CollectedAllocation(
                StateSamples.allocation(id(number), JOB, 0, "node", number + 1),
                "machine",
                77,
                new TaskStatesRow(PackedTaskStates.wrap(bytes), 5, 6),
                Fields.NONE);
    }
}
