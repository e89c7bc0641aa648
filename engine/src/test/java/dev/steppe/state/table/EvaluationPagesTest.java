package dev.steppe.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.codec.AnyRecords;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.state.page.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class EvaluationPagesTest {
    private final Random random = new Random(29);
    private final AnyRecords any = new AnyRecords(random);
    private final EvaluationPages pages = new EvaluationPages();

    private Evaluation anyPlain() {
        return any.next(Evaluation.class).toBuilder()
                .failures(List.of())
                .blockage(Blockage.NONE)
                .build();
    }

    private static Map<Integer, Evaluation> records(Rows<Object> rows) {
        Map<Integer, Evaluation> records = new TreeMap<>();
        EvaluationRow reader = new EvaluationRow(rows);
        rows.forEachOrdinal(ordinal -> {
            reader.seek(ordinal);
            records.put(ordinal, reader.record());
            assertEquals(!reader.status().isTerminal(), rows.isOpen(ordinal));
        });
        return records;
    }

    private static void storesAndReturns(Evaluation row) {
        EvaluationPages table = new EvaluationPages();
        EvaluationRow stored = table.at(table.append(row, row.job()));
        assertEquals(row, stored.record());
        assertEquals(row.job(), stored.job());
        assertEquals(row.createIndex(), stored.createIndex());
        assertEquals(row.modifyIndex(), stored.modifyIndex());
    }

    @Test
    void returnsAndHashesEveryFieldOfAnyRecord() {
        for (int round = 0; round < 40; round++) {
            Evaluation row = round % 2 == 0 ? anyPlain() : any.next(Evaluation.class);
            for (AnyRecords.Change<Evaluation> change : any.changes(row)) {
                storesAndReturns(change.value());
                assertNotEquals(ColumnHashes.of(row), ColumnHashes.of(change.value()), change.member());
            }
        }
    }

    @Test
    void returnsNumbersAtTheBordersOfItsCells() {
        long[] borders = {0, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE};
        for (long first : borders) {
            for (long second : borders) {
                storesAndReturns(anyPlain().toBuilder()
                        .id(first)
                        .priority((int) first)
                        .createIndex(second)
                        .modifyIndex(first)
                        .build());
            }
        }
    }

    /** Servers of different builds compare their hashes, so the constants keep their order. */
    @Test
    void returnsEveryConstantAndKeepsItsHash() {
        Evaluation start =
                new Evaluation(1, JobKey.of("web"), 2, Trigger.JOB_REGISTER, Status.PENDING, 3, 4, 5, List.of(), 6, 7);
        long sum = 0;
        for (Trigger trigger : Trigger.values()) {
            for (JobType type : JobType.values()) {
                for (Status status : Status.values()) {
                    Evaluation row = start.toBuilder()
                            .trigger(trigger)
                            .type(type)
                            .status(status)
                            .nodeId(trigger + " " + type + " " + status)
                            .build();
                    storesAndReturns(row);
                    sum += trigger == Trigger.SWEEP ? 0 : ColumnHashes.of(row); // No release has that.
                }
            }
        }
        assertEquals(0xEFEC_0A5B_6133_1DF3L, sum);
    }

    @Test
    void keepsOnlyTheStoredKeyOfAPlainEvaluation() {
        Evaluation row = anyPlain();
        JobKey stored = new JobKey(row.job().namespace(), row.job().id());
        int ordinal = pages.append(row, stored);
        pages.replace(ordinal, row.withStatus(Status.CANCELED, 1, List.of(), 2));
        assertSame(stored, pages.rows().at(ordinal));
    }

    @Test
    void keepsEarlierRowsAndTheSumOfHashesWhateverIsWritten() {
        TreeMap<Integer, Evaluation> expected = new TreeMap<>();
        List<Map.Entry<Rows<Object>, Map<Integer, Evaluation>>> earlier = new ArrayList<>();
        for (int batch = 0; batch < 60; batch++) {
            boolean hashesColumns = batch % 20 >= 8;
            pages.hashColumns(hashesColumns);
            for (int write = random.nextInt(60); write > 0; write--) {
                write(expected);
            }
            pages.endBatch();
            earlier.add(Map.entry(pages.rows(), new TreeMap<>(expected)));
            long sum = expected.values().stream()
                    .mapToLong(row -> hashesColumns ? ColumnHashes.of(row) : RowHash.of(row))
                    .sum();
            assertEquals(sum, pages.hashSum());
        }
        earlier.forEach(view -> assertEquals(view.getValue(), records(view.getKey())));
    }

    private void write(NavigableMap<Integer, Evaluation> expected) {
        int next = pages.rows().ordinalCount();
        Integer known = expected.ceilingKey(random.nextInt(next + 1));
        Evaluation.Builder fresh = (random.nextInt(8) == 0 ? any.next(Evaluation.class) : anyPlain()).toBuilder();
        int dice = random.nextInt(10);
        if (known == null || dice < 5) {
            Evaluation row = fresh.id(next).build();
            expected.put(pages.append(row, row.job()), row);
        } else if (dice < 7) {
            expected.put(known, fresh.id(known).build());
            pages.replace(known, expected.get(known));
        } else if (dice < 9) {
            Evaluation completed = expected.get(known).withStatus(Status.COMPLETE, next, List.of(), next + 1);
            expected.put(known, completed.withBlockage(Blockage.NONE, completed.nodeId()));
            pages.at(known);
            pages.completeCurrent(known, next, next + 1);
        } else {
            pages.remove(known);
            expected.remove(known);
        }
    }
}
