package dev.steppe.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.codec.AnyRecords;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the table with slots, which are the form of every job that is not plain. */
final class JobPagesTest {
    private static final JobKey WEB = JobKey.of("web");

    private final Random random = new Random(31);
    private final AnyRecords any = new AnyRecords(random);
    private final JobVersion sample = any.next(JobVersion.class);
    private final StagedSpec staged = any.next(StagedSpec.class);
    private final JobPages pages = new JobPages();
    private final TreeMap<JobKey, JobSlot> expected = new TreeMap<>();
    private int nextOrdinal;

    private JobVersion plain(JobKey key) {
        Job spec = Job.of(key.id()).withType(random.nextBoolean() ? JobType.BATCH : JobType.SYSTEM);
        return sample.toBuilder()
                .spec(spec)
                .specHash(random.nextLong())
                .stable(random.nextBoolean())
                .stopped(random.nextBoolean())
                .tag("")
                .build();
    }

    private static JobSlot slotOf(JobVersion version) {
        return JobSlot.empty(version.key()).withAll(List.of(version), null);
    }

    private static List<Object> contentOf(JobSlot slot) {
        return Arrays.asList(
                slot.key(),
                slot.versions(),
                slot.staged(),
                ordinals(slot.allocations()),
                ordinals(slot.evaluations()),
                ordinals(slot.deployments()),
                slot.lastLaunchMs());
    }

    private static List<Integer> ordinals(OrdinalRun run) {
        return IntStream.range(0, run.rowCount()).mapToObj(run::at).toList();
    }

    private static void assertReadsAsItsSlot(JobRow row) {
        JobSlot slot = row.slot();
        assertEquals(slot.stable(), row.stable());
        assertEquals(slot.history(), row.history());
        for (JobVersion version : slot.versions()) {
            for (int miss = 0; miss < 3; miss++) {
                long createIndex = version.indexes().createIndex() + (miss & 1);
                long number = version.version() + (miss & 2);
                assertEquals(slot.version(number), row.version(number));
                assertEquals(slot.version(createIndex, number), row.version(createIndex, number));
            }
        }
    }

    @Test
    void returnsAndHashesEveryFieldOfAVersion() {
        for (int round = 0; round < 10; round++) {
            JobVersion row = any.next(JobVersion.class).toBuilder()
                    .spec(Job.of("web"))
                    .tag("")
                    .build();
            for (AnyRecords.Change<JobVersion> change : any.changes(row)) {
                JobPages table = new JobPages();
                table.create(change.value());
                assertEquals(change.value(), table.find(change.value().key()).current());
                if (!change.member().startsWith("spec.")) { // The specification enters by its own hash.
                    assertNotEquals(
                            ColumnHashes.of(slotOf(row)), ColumnHashes.of(slotOf(change.value())), change.member());
                }
            }
        }
    }

    /** Servers of different builds compare their hashes. */
    @Test
    void keepsTheHashOfAPlainVersion() {
        JobVersion version = new JobVersion(Job.of("web"), 1, 2, 3, true, false, 4, new JobVersion.Indexes(5, 6, 7, 8));
        assertEquals(0x2EE6_BCEF_B334_4C1AL, ColumnHashes.of(slotOf(version)));
    }

    @Test
    void keepsOnlyTheSpecificationOfASmallJobAndTheRecordsOfALargeOne() {
        JobVersion version = plain(WEB);
        pages.hashColumns(true);
        pages.create(version);
        pages.addEvaluation(WEB, 7);
        pages.addDeployment(WEB, 8);
        pages.addAllocations(WEB, 100, 16);
        pages.putPlacementIndex(WEB, 9);
        assertSame(version.spec(), pages.rows().at(0));
        long hash = pages.hashSum();

        pages.addAllocations(WEB, 116, 1);
        assertInstanceOf(JobSlot.class, pages.rows().at(0));
        assertEquals(hash, pages.hashSum());
    }

    @Test
    void findsJobsInTheOrderOfTheirRowsAndOutOfIt() {
        IntStream.range(0, 8).forEach(number -> pages.create(plain(JobKey.of("job-" + number))));
        pages.put(JobSlot.empty(JobKey.of("job-3")));
        pages.removeIfEmpty(JobKey.of("job-3"));
        for (int number : new int[] {0, 1, 2, 3, 4, 5, 7, 0, 1, 8, 6, 7, 8}) {
            JobKey key = JobKey.of("job-" + number);
            JobRow row = pages.find(key);
            assertEquals(number == 3 || number == 8 ? null : key, row == null ? null : row.key());
        }
    }

    @Test
    void keepsEarlierRowsAndTheSumOfHashesWhateverIsWritten() {
        List<Runnable> checks = new ArrayList<>();
        for (int batch = 0; batch < 90; batch++) {
            boolean hashesColumns = batch % 30 >= 10;
            pages.hashColumns(hashesColumns);
            for (int job = random.nextInt(30); job > 0; job--) {
                String id = "job-" + random.nextInt(10 + 5 * batch);
                for (int write = random.nextInt(6); write >= 0; write--) {
                    write(JobKey.of(id));
                }
            }
            pages.endBatch();
            checks.add(checkOf(pages.rows(), pages.index(), new TreeMap<>(expected)));
            Function<JobSlot, Long> hash = hashesColumns ? ColumnHashes::of : RowHash::of;
            assertEquals(expected.values().stream().map(hash).reduce(0L, Long::sum), pages.hashSum());
            assertEquals(
                    expected.values().stream()
                            .filter(slot -> slot.current() != null
                                    && slot.current().spec().type().isOnEveryNode())
                            .map(JobSlot::key)
                            .toList(),
                    List.copyOf(pages.onEveryNode()));
        }
        checks.forEach(Runnable::run);
    }

    private static Runnable checkOf(Rows<Object> rows, JobIndex index, Map<JobKey, JobSlot> slots) {
        return () -> {
            assertEquals(slots.size(), rows.rowCount());
            JobRow row = new JobRow(rows);
            slots.forEach((key, slot) -> {
                assertEquals(
                        contentOf(slot),
                        contentOf(row.at(rows, index.find(key, rows)).slot()));
                assertReadsAsItsSlot(row);
            });
        };
    }

    private void write(JobKey key) {
        JobSlot slot = expected.getOrDefault(key, JobSlot.empty(key));
        if (!expected.containsKey(key) && random.nextInt(5) > 0) {
            JobVersion version = plain(key);
            pages.create(version);
            expected.put(key, slotOf(version));
            return;
        }
        JobSlot next = random.nextInt(4) > 0 ? extended(slot) : replaced(slot);
        if (next.isEmpty()) {
            pages.removeIfEmpty(key);
            expected.remove(key);
        } else {
            expected.put(key, next);
        }
    }

    /** Makes one of the changes for which a plain row needs no slot, in the table and in {@code slot}. */
    private JobSlot extended(JobSlot slot) {
        int first = nextOrdinal + random.nextInt(8) / 7;
        nextOrdinal = first + 1;
        JobVersion current = slot.current();
        switch (random.nextInt(5)) {
            case 0 -> {
                pages.addEvaluation(slot.key(), first);
                return slot.withEvaluation(first);
            }
            case 1 -> {
                pages.addDeployment(slot.key(), first);
                return slot.withDeployment(first);
            }
            case 2 -> {
                assertEquals(current != null, pages.putPlacementIndex(slot.key(), first));
                return current == null ? slot : slot.with(current.withPlacementIndex(first), unused -> true);
            }
            default -> {
                nextOrdinal += random.nextInt(10);
                pages.addAllocations(slot.key(), first, nextOrdinal - first);
                return slot.withAllocations(first, nextOrdinal - first);
            }
        }
    }

    /** Replaces versions or rows, in the table and in {@code slot}. */
    private JobSlot replaced(JobSlot slot) {
        JobSlot stored = pages.slotOf(slot.key());
        if (random.nextBoolean()) {
            pages.putRows(stored.withRows(OrdinalRun.EMPTY, OrdinalRun.EMPTY, OrdinalRun.EMPTY));
            return slot.withRows(OrdinalRun.EMPTY, OrdinalRun.EMPTY, OrdinalRun.EMPTY);
        }
        List<JobVersion> versions = IntStream.range(0, random.nextInt(3))
                .mapToObj(age -> plain(slot.key()).toBuilder()
                        .version(9 - age)
                        .tag(random.nextInt(6) == 0 ? "golden" : "")
                        .build())
                .toList();
        StagedSpec newStaged = random.nextInt(6) == 0 ? staged : null;
        long launchMs = versions.isEmpty() ? 0 : random.nextInt(6) / 5;
        pages.put(stored.withAll(versions, newStaged).withLaunch(launchMs));
        return slot.withAll(versions, newStaged).withLaunch(launchMs);
    }
}
