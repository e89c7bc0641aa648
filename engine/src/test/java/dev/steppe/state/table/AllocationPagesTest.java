package dev.steppe.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.AnyRecords;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.state.page.Rows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AllocationPagesTest {
    private static final long CREATED_MS = 1_000;

    private final Random random = new Random(23);
    private final AnyRecords any = new AnyRecords(random);
    private final AllocationPages pages = new AllocationPages();
    private final AllocationDraft draft = new AllocationDraft();

    private static Allocation placed(int row) {
        return new Allocation(
                AllocationId.of(2, 3, row),
                new Allocation.Slot(JobKey.of("web"), "front", row),
                "node-" + row,
                new Allocation.Origin(4, 5, 6),
                new Resources(7, 8, 9),
                null,
                row * 11,
                Allocation.Status.PENDING,
                10,
                10,
                Held.NONE,
                History.NONE.toBuilder()
                        .createTimeMs(CREATED_MS)
                        .modifyTimeMs(CREATED_MS)
                        .build());
    }

    private static Allocation withPorts(Allocation row, Held.Port... ports) {
        return row.toBuilder()
                .held(new Held(List.of(ports), List.of(), List.of(), 0))
                .build();
    }

    private static Held.Port port(int number, int to, String address) {
        return new Held.Port("http", number, to, address, false);
    }

    private static Map<Integer, Allocation> records(Rows<AllocationShape> rows) {
        Map<Integer, Allocation> records = new TreeMap<>();
        AllocationRow reader = new AllocationRow(rows);
        rows.forEachOrdinal(ordinal -> {
            reader.seek(ordinal);
            records.put(ordinal, reader.record());
        });
        return records;
    }

    @Test
    void knowsWhichPortsAreHeldUntilTheClientHasEndedTheRow() {
        Allocation inColumns = withPorts(placed(0), port(80, 80, "a"), port(81, 0, "a"));
        Allocation inShape = withPorts(placed(1), port(82, 0, "a"), port(83, 0, "b"));
        pages.append(draft.copy(inColumns));
        pages.append(draft.copy(inShape));
        assertEquals(List.of(List.of(80, 81), List.of(82, 83)), List.of(heldOn("node-0"), heldOn("node-1")));

        pages.replace(0, draft.copy(inColumns).status(stopped(Allocation.ClientStatus.RUNNING)));
        assertEquals(List.of(80, 81), heldOn("node-0"));

        pages.replace(0, draft.copy(inColumns).status(stopped(Allocation.ClientStatus.COMPLETE)));
        pages.remove(0);
        pages.remove(1);
        assertEquals(List.of(List.of(), List.of()), List.of(heldOn("node-0"), heldOn("node-1")));
    }

    @Test
    void stillKnowsAPortThatMoreRowsHaveHeldThanItCanCount() {
        Allocation row = withPorts(placed(0), port(80, 80, "a"));
        for (int count = 0; count < 256; count++) {
            pages.append(draft.copy(row.under(AllocationId.of(2, 3, count))));
        }
        for (int ordinal = 0; ordinal < 256; ordinal++) {
            assertTrue(pages.mayHoldPort("node-0", 80));
            pages.remove(ordinal);
        }
    }

    private static Allocation.Status stopped(Allocation.ClientStatus client) {
        return Allocation.Status.of(Allocation.DesiredStatus.STOP, client, Allocation.Health.UNKNOWN, "");
    }

    private List<Integer> heldOn(String nodeId) {
        return IntStream.range(70, 90)
                .filter(number -> pages.mayHoldPort(nodeId, number))
                .boxed()
                .toList();
    }

    private void storesAndReturns(Allocation record) {
        Allocation row = record.under(AllocationId.of(2, 3, pages.rows().ordinalCount()));
        AllocationRow stored = pages.at(pages.append(draft.copy(row)));
        assertEquals(row, stored.record());
        assertEquals(row.isTerminal(), stored.isTerminal());
        assertEquals(row.isShuttingDown(), stored.isShuttingDown());
        row.held().ports().forEach(port -> assertTrue(stored.holdsPort(port.number())));
    }

    /** Each row follows one that differs in a single field, whose shape it must not take for its own. */
    @Test
    void returnsEveryFieldOfAnyRecord() {
        for (int round = 0; round < 40; round++) {
            Allocation row = any.next(Allocation.class);
            row = round % 2 == 0 ? row : withPorts(row, port(80, 80, "a"), port(20_000, 8_080, "a"));
            for (AnyRecords.Change<Allocation> change : any.changes(row)) {
                storesAndReturns(row);
                storesAndReturns(change.value());
                assertNotEquals(ColumnHashes.of(row), ColumnHashes.of(change.value()), change.member());
            }
        }
    }

    @Test
    void returnsNumbersAtTheBordersOfItsCells() {
        long[] borders = {
            0, 1, -1, CREATED_MS, -CREATED_MS, 1L << 31, -(1L << 31), 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE
        };
        for (long created : borders) {
            for (long border : borders) {
                for (long value : new long[] {border, created + border}) {
                    History history = History.NONE.toBuilder()
                            .next(new AllocationId(value, border))
                            .tasks(new History.Tasks(value, false, value))
                            .createTimeMs(created)
                            .modifyTimeMs(value)
                            .build();
                    storesAndReturns(placed(0).toBuilder()
                            .previous(new AllocationId(border, value))
                            .score((int) value)
                            .createIndex(created)
                            .modifyIndex(value)
                            .history(history)
                            .build());
                }
            }
        }
    }

    @Test
    void returnsPortsThatDoNotFitItsColumns() {
        Held.Port highest = port(65_535, 0, "a");
        storesAndReturns(withPorts(placed(0), highest, highest, highest, highest));
        storesAndReturns(withPorts(placed(0), highest, highest, highest, highest, highest));
        storesAndReturns(withPorts(placed(0), highest, port(80, 0, "b")));
        storesAndReturns(withPorts(placed(0), port(65_536, 0, "a")));
        storesAndReturns(withPorts(placed(0), port(-1, -1, "a")));
        storesAndReturns(withPorts(placed(0), port(80, -1, "a")));
        storesAndReturns(withPorts(placed(0), port(0, 0, "")));
        assertFalse(pages.at(0).holdsPort(80));
    }

    @Test
    void sharesOneShapeAmongRunningReplacementsWithPorts() {
        Allocation.Status running = new Allocation.Status(
                Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY, "");
        for (int i = 0; i < 100; i++) {
            Allocation row = withPorts(placed(i), port(20_000 + i, 20_000 + i, "10.0.0." + i)).toBuilder()
                    .previous(AllocationId.of(1, 1, 7 * i))
                    .build();
            int ordinal = pages.append(draft.copy(row));
            History reported = row.history().withTasks(new History.Tasks(0, false, 2_000 + i), 3_000 + i);
            pages.replace(ordinal, draft.copy(row.with(row.origin(), running, reported, 20 + i)));
            pages.endBatch();
            assertSame(pages.rows().at(0), pages.rows().at(ordinal));
        }
    }

    /** Rows come, change and go at random, so chunks are widened and copied, and pages are packed and dropped. */
    @Test
    void keepsEarlierRowsAndTheSumOfHashesWhateverIsWritten() {
        TreeMap<Integer, Allocation> expected = new TreeMap<>();
        List<Map.Entry<Rows<AllocationShape>, Map<Integer, Allocation>>> earlier = new ArrayList<>();
        for (int batch = 0; batch < 120; batch++) {
            boolean hashesShapes = batch % 40 >= 10;
            pages.hashShapes(hashesShapes);
            for (int write = random.nextInt(80); write > 0; write--) {
                write(expected, batch % 60 >= 30);
            }
            pages.endBatch();
            earlier.add(Map.entry(pages.rows(), new TreeMap<>(expected)));
            long sum = expected.values().stream()
                    .mapToLong(row -> hashesShapes ? ColumnHashes.of(row) : RowHash.of(row))
                    .sum();
            assertEquals(sum, pages.hashSum());
        }
        earlier.forEach(view -> assertEquals(view.getValue(), records(view.getKey())));
    }

    private void write(NavigableMap<Integer, Allocation> expected, boolean isShrinking) {
        int next = pages.rows().ordinalCount();
        Integer known = expected.ceilingKey(random.nextInt(next + 1));
        int dice = random.nextInt(10);
        if (known == null || dice < (isShrinking ? 1 : 7)) {
            Allocation row = random.nextInt(20) == 0
                    ? any.next(Allocation.class).under(placed(next).id())
                    : placed(next);
            expected.put(pages.append(draft.copy(row)), row);
        } else if (dice < (isShrinking ? 3 : 9)) {
            expected.put(known, any.next(Allocation.class).under(placed(known).id()));
            pages.replace(known, draft.copy(expected.get(known)));
        } else {
            pages.remove(known);
            expected.remove(known);
        }
    }

    /** A setter leaves nothing of the value before, so the hash does not depend on how a row came about. */
    @Test
    void storesADraftThatIsChangedAsTheRecordOfItsFields() {
        pages.hashShapes(true);
        Allocation first = placed(0);
        draft.copy(first);
        long hashSum = 0;
        for (int i = 0; i < 300; i++) {
            Allocation other = switch (random.nextInt(3)) {
                case 0 -> placed(i);
                case 1 -> withPorts(placed(i), port(20_000 + i, i % 2 * (20_000 + i), "10.0.0." + i));
                default -> any.next(Allocation.class);
            };
            Allocation row = placed(i).toBuilder()
                    .previous(other.previous())
                    .held(other.held())
                    .history(
                            other.history().toBuilder().createTimeMs(CREATED_MS).build())
                    .build();
            draft.id(row.id().term(), row.id().sequence())
                    .place(i, row.score())
                    .nodeId(row.nodeId())
                    .previous(row.previous())
                    .held(row.held())
                    .history(row.history().withTracker(History.Tracker.NONE))
                    .tracker(row.history().tracker());
            assertEquals(row, pages.at(pages.append(draft)).record());
            hashSum += ColumnHashes.of(row);
            assertEquals(hashSum, pages.hashSum());
        }
    }

    @Test
    void sharesShapesWhenTheReportsOfManyJobsInterleave() {
        List<Allocation> rows = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            rows.add(placed(i).toBuilder()
                    .slot(new Allocation.Slot(JobKey.of("job-" + i / 500), "front", i))
                    .build());
            pages.append(draft.copy(rows.get(i)));
        }
        Allocation.Status running = Allocation.Status.of(
                Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN, "");
        Collections.shuffle(rows, random);
        rows.forEach(row -> pages.replace(row.slot().ordinal(), draft.copy(row).status(running)));
        long shapeCount = IntStream.range(0, rows.size())
                .mapToObj(pages.rows()::at)
                .distinct()
                .count();
        assertTrue(shapeCount < rows.size() / 50, shapeCount + " shapes");
    }
}
