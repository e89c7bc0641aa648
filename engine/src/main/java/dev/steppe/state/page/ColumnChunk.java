package dev.steppe.state.page;

import org.jspecify.annotations.Nullable;

/**
 * The columns of the rows in one chunk of a page, row after row. Has room only for the {@link Cells} that are not 0 in
 * at least one of its rows, so a column costs nothing where no row uses it.
 *
 * <p>A wider copy may replace a chunk that other threads read: its fields are final, and its rows equal.
 */
final class ColumnChunk {
    private static final int ROWS = Page.CHUNK_ROWS;
    private static final String[] NO_TEXTS = {};

    /** A chunk whose numbers are all 0 and whose texts are all null. */
    static final ColumnChunk EMPTY = new ColumnChunk();

    /** One bit for each cell that a row has. */
    private final int mask;

    private final int cellCount;
    private final int textCount;
    private final int[] cells;
    private final @Nullable String[] texts;

    private ColumnChunk() {
        mask = 0;
        cellCount = 0;
        textCount = 0;
        cells = new int[0];
        texts = NO_TEXTS;
    }

    /** A copy of {@code from} that has room for {@code row}. */
    ColumnChunk(ColumnChunk from, Cells row) {
        mask = from.mask | row.mask();
        cellCount = Integer.bitCount(mask);
        textCount = Math.max(from.textCount, row.textCount());
        cells = mask == from.mask ? from.cells.clone() : from.cellsWith(mask);
        texts = textCount == 0 ? NO_TEXTS : from.textsWith(textCount);
    }

    private int[] cellsWith(int widerMask) {
        int widerCount = Integer.bitCount(widerMask);
        int[] wider = new int[ROWS * widerCount];
        int from = 0;
        for (int left = mask; left != 0; left &= left - 1) {
            int to = Integer.bitCount(widerMask & (Integer.lowestOneBit(left) - 1));
            for (int row = 0; row < ROWS; row++) {
                wider[row * widerCount + to] = cells[row * cellCount + from];
            }
            from++;
        }
        return wider;
    }

    /**
     * A copy of the texts with room for more columns. Texts are stored column after column, so further columns follow
     * at the end.
     */
    private @Nullable String[] textsWith(int widerCount) {
        @Nullable String[] wider = new String[ROWS * widerCount];
        System.arraycopy(texts, 0, wider, 0, texts.length);
        return wider;
    }

    /** Bytes of its arrays; a reference counts as 4. */
    int arrayBytes() {
        return (cells.length + texts.length) * Integer.BYTES;
    }

    boolean hasRoomFor(Cells row) {
        return (row.mask() & ~mask) == 0 && row.textCount() <= textCount;
    }

    /** Overwrites row {@code at}; the chunk must {@linkplain #hasRoomFor have room}. */
    void write(int at, Cells row) {
        int to = at * cellCount;
        for (int left = mask; left != 0; left &= left - 1) {
            cells[to++] = row.cell(Integer.numberOfTrailingZeros(left));
        }
        for (int column = 0; column < textCount; column++) {
            texts[column * ROWS + at] = row.text(column);
        }
    }

    void read(int at, Cells row) {
        row.load(mask, cells, at * cellCount);
        for (int column = 0; column < textCount; column++) {
            row.putText(column, texts[column * ROWS + at]);
        }
    }

    long number(int at, int column) {
        int present = (mask >>> (2 * column)) & 3;
        return present == 0 ? 0 : storedNumber(at, column, present); // small enough to be inlined everywhere
    }

    private long storedNumber(int at, int column, int present) {
        int first = at * cellCount + Integer.bitCount(mask & ((1 << (2 * column)) - 1));
        return switch (present) {
            case 1 -> cells[first];
            case 2 -> Cells.number(0, cells[first]);
            default -> Cells.number(cells[first], cells[first + 1]);
        };
    }

    @Nullable
    String text(int at, int column) {
        return column < textCount ? texts[column * ROWS + at] : null;
    }
}
