package dev.steppe.state.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.InvariantBroken;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

final class RowTableTest {
    /** A row of the reference implementation; the hash of the text is its hash. */
    private record Row(long high, long low, String text, boolean isOpen) {}

    private final RowTable<Row> table = new RowTable<>();
    /** By ordinal. */
    private final TreeMap<Integer, Row> rows = new TreeMap<>();

    private Row last = new Row(0, 0, "", false);

    @Test
    void refusesIdsThatDoNotAscend() {
        append(new Row(1, 5, "a", true));
        assertThrows(InvariantBroken.class, () -> append(new Row(1, 5, "b", true)));
        assertThrows(InvariantBroken.class, () -> append(new Row(0, 9, "b", true)));
        append(new Row(2, 0, "c", true));
    }

    @Test
    void findsConsecutiveIdsAcrossPagesGapsAndTerms() {
        for (int plan = 0; plan < 12; plan++) {
            for (int row = 0; row < 100 + plan; row++) {
                append(new Row(1 + plan / 5, (long) plan << 20 | row, "a", true));
            }
        }
        for (int ordinal = 256; ordinal < 700; ordinal++) { // One page goes, the next one is packed.
            table.remove(ordinal);
        }
        rows.forEach((ordinal, row) -> {
            int expected = ordinal >= 256 && ordinal < 700 ? Rows.ABSENT : ordinal;
            assertEquals(expected, table.rows().find(row.high, row.low));
            assertEquals(Rows.ABSENT, table.rows().find(row.high + 1, row.low));
            assertEquals(Rows.ABSENT, table.rows().find(row.high, row.low + 200));
        });
    }

    @Test
    void refusesToReplaceOrReadWhatIsNotThere() {
        assertThrows(InvariantBroken.class, () -> table.replace(0, new Row(1, 1, "a", true), 0, true));
        assertThrows(InvariantBroken.class, () -> table.rows().at(0));
        assertEquals(Rows.ABSENT, table.rows().find(0, 0));
    }

    @Test
    void namesWrittenRowsOnceInOrderOverManyPages() {
        for (int i = 0; i < 1_000; i++) {
            append(new Row(0, i, "a", false));
        }
        assertEquals(1_000, table.endBatch().length);
        for (int ordinal : new int[] {900, 3, 255, 256, 3, 900}) {
            table.replace(ordinal, rows.get(ordinal), 1, false);
        }
        assertArrayEquals(new int[] {3, 255, 256, 900}, table.endBatch());
        assertEquals(0, table.endBatch().length);
    }

    @Test
    void copiesAPageOnceABatch() {
        for (int i = 0; i < 1_000; i++) {
            append(new Row(0, i, "a", false));
        }
        assertEquals(new PageCopies(0, 0), table.copies()); // New pages do not count as copies.
        table.endBatch();
        for (int ordinal : new int[] {900, 3, 4, 255, 900}) {
            table.replace(ordinal, rows.get(ordinal), 1, false);
        }
        table.endBatch();
        assertEquals(2, table.copies().pageCount());
    }

    @Test
    void copiesADirectoryOnceABatch() {
        for (int i = 0; i < 1_000; i++) {
            append(new Row(0, i, "a", false));
        }
        table.endBatch();
        Rows<Row> before = table.rows();
        table.replace(0, rows.get(1), 1, false);
        table.endBatch();
        PageCopies ofOnePage = table.copies();
        table.replace(0, rows.get(2), 1, false);
        table.replace(256, rows.get(2), 1, false);
        table.endBatch();
        assertEquals(
                2 * ofOnePage.bytes() - (64 + 1) * 4,
                table.copies().since(ofOnePage).bytes());
        assertEquals(List.of(rows.get(0), rows.get(256)), List.of(before.at(0), before.at(256)));
    }

    @Test
    void copiesOneChunkForAReplacedRowAndNoneForANewRow() {
        for (int i = 0; i < 1_000; i++) {
            append(new Row(0, i, "a", false));
        }
        table.endBatch();
        int ordinal = table.append(0, 1_000, rows.get(0), Long.MAX_VALUE - 1, false);
        table.replace(ordinal, rows.get(1), Long.MAX_VALUE - 2, false);
        table.endBatch();
        PageCopies ofBitmaps = table.copies();
        assertEquals(new PageCopies(1, 64), ofBitmaps);
        table.replace(ordinal, rows.get(2), Long.MAX_VALUE - 3, false);
        table.endBatch();
        assertEquals(new PageCopies(1, 64 + 64 + 32 * 12), table.copies().since(ofBitmaps));
    }

    @Property(tries = 20, shrinking = ShrinkingMode.OFF)
    void agreesWithAListAndNeverChangesWhatWasRead(@ForAll long seed) {
        new RowTableTest().compareWithAList(new SplittableRandom(seed)); // jqwik uses one instance for all tries
    }

    private void compareWithAList(SplittableRandom random) {
        List<Rows<Row>> past = new ArrayList<>();
        List<List<Row>> expected = new ArrayList<>();
        TreeSet<Integer> written = new TreeSet<>();
        int removalShare = random.nextInt(6); // in tenths: from none to more than half
        for (int i = 0; i < 3_000; i++) {
            int draw = random.nextInt(10);
            if (draw < removalShare && !rows.isEmpty()) {
                written.remove(remove(random));
            } else {
                written.add(draw > 6 && !rows.isEmpty() ? replace(random) : appendNext(random));
            }
            if (random.nextInt(100) == 0) {
                assertArrayEquals(written.stream().mapToInt(Integer::intValue).toArray(), table.endBatch());
                written.clear();
                past.add(table.rows());
                expected.add(new ArrayList<>(rows.values()));
            }
        }
        assertEquals(rows.values().stream().mapToLong(RowTableTest::hash).sum(), table.hashSum());
        past.add(table.rows());
        expected.add(new ArrayList<>(rows.values()));
        for (int i = 0; i < past.size(); i++) {
            check(expected.get(i), past.get(i));
        }
    }

    private static void check(List<Row> expected, Rows<Row> actual) {
        List<Row> all = new ArrayList<>();
        List<Row> open = new ArrayList<>();
        RowRanks ranks = new RowRanks(actual);
        actual.forEachOrdinal(ordinal -> {
            Row row = actual.at(ordinal);
            assertEquals(all.size(), ranks.of(ordinal));
            assertEquals(ordinal, actual.ordinalOf(all.size()));
            all.add(row);
            assertEquals(ordinal, actual.find(row.high, row.low));
            assertEquals(Rows.ABSENT, actual.find(row.high, row.low + 1));
            assertEquals(hash(row), actual.hashAt(ordinal));
        });
        actual.forEachOpen(open::add);
        assertEquals(expected, all);
        assertEquals(expected.size(), actual.rowCount());
        assertEquals(actual.ordinalCount(), actual.ordinalOf(actual.rowCount()));
        assertEquals(expected.stream().filter(Row::isOpen).toList(), open);
    }

    @Test
    void givesTheCapacityOfRemovedRowsBack() {
        for (int i = 0; i < 256 * 300; i++) {
            append(new Row(0, i, "a", true));
        }
        for (int ordinal = 0; ordinal < 256 * 299; ordinal++) {
            if (ordinal % 2_560 != 7) {
                table.remove(ordinal);
            }
        }
        table.endBatch();
        Rows<Row> left = table.rows();
        assertEquals(30 + 256, left.rowCount());
        assertEquals(31, left.pages().rowCount());
        assertEquals(1, left.page(0).low.length);
        assertEquals(7, left.next(0));
        assertEquals(2_567, left.next(8));
        assertEquals(Rows.ABSENT, left.find(0, 9));
    }

    /** The ordinals of removed rows are not reported, and neither ordinals nor ids are reused. */
    @Test
    void removesARowWithoutReusingItsId() {
        append(new Row(1, 5, "a", true));
        table.remove(0);
        assertEquals(0, table.endBatch().length);
        assertEquals(0, table.hashSum());
        assertThrows(InvariantBroken.class, () -> table.remove(0));
        assertThrows(InvariantBroken.class, () -> append(new Row(1, 5, "a", true)));
        assertEquals(1, table.append(1, 6, new Row(1, 6, "b", true), 3, true));
    }

    private int appendNext(SplittableRandom random) {
        boolean isNextTerm = random.nextInt(50) == 0;
        long low = isNextTerm ? 2L * random.nextInt(5) : last.low + 2 + 2L * random.nextInt(5);
        return append(new Row(last.high + (isNextTerm ? 1 : 0), low, "r" + random.nextInt(99), random.nextBoolean()));
    }

    private int replace(SplittableRandom random) {
        int ordinal = any(random);
        Row before = table.rows().at(ordinal);
        Row after = new Row(before.high, before.low, "s" + random.nextInt(99), random.nextBoolean());
        table.replace(ordinal, after, hash(after), after.isOpen);
        rows.put(ordinal, after);
        return ordinal;
    }

    private int remove(SplittableRandom random) {
        int ordinal = any(random);
        table.remove(ordinal);
        rows.remove(ordinal);
        return ordinal;
    }

    /** Prefers old rows. */
    private int any(SplittableRandom random) {
        Integer ordinal = rows.ceilingKey(random.nextInt(1 + random.nextInt(rows.lastKey() + 1)));
        return ordinal == null ? rows.firstKey() : ordinal;
    }

    private int append(Row row) {
        int ordinal = table.append(row.high, row.low, row, hash(row), row.isOpen);
        rows.put(ordinal, row);
        last = row;
        return ordinal;
    }

    private static long hash(Row row) {
        return row.text.hashCode() * 31L + row.low;
    }
}
