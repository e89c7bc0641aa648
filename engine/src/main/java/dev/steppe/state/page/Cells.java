package dev.steppe.state.page;

import org.jspecify.annotations.Nullable;

/**
 * The columns of one row on their way into or out of a page. A number has two cells of 32 bits, of which the second is
 * 0 if the number fits an {@code int}; pages do not store cells that are 0. Reused by one thread.
 */
public final class Cells {
    /** Most columns of numbers in a table. */
    public static final int NUMBERS_MAX = Integer.SIZE / 2;

    /** Most columns of texts in a table. */
    public static final int TEXTS_MAX = 2;

    private final int[] cells = new int[Integer.SIZE];
    private final @Nullable String[] texts = new String[TEXTS_MAX];
    private int mask;

    /** Sets all numbers to 0 and all texts to null. */
    public void clear() {
        mask = 0;
        texts[0] = null;
        texts[1] = null;
    }

    public void putNumber(int column, long value) {
        int low = (int) value;
        int high = (int) ((value - low) >> Integer.SIZE);
        cells[2 * column] = low;
        cells[2 * column + 1] = high;
        int present = (low == 0 ? 0 : 1) | (high == 0 ? 0 : 2);
        mask = (mask & ~(3 << (2 * column))) | (present << (2 * column));
    }

    public long number(int column) {
        return number(cell(2 * column), cell(2 * column + 1));
    }

    /** The number that has these two cells. */
    static long number(int low, int high) {
        return ((long) high << Integer.SIZE) + low;
    }

    public void putText(int column, @Nullable String text) {
        texts[column] = text;
    }

    public @Nullable String text(int column) {
        return texts[column];
    }

    /** One bit for each cell that is not 0. */
    public int mask() {
        return mask;
    }

    /** The cell with bit {@code cell} of the {@link #mask()}. */
    public int cell(int cell) {
        return (mask & 1 << cell) == 0 ? 0 : cells[cell];
    }

    /** Loads the cells with a bit in {@code stored} from {@code source}; all others become 0, and the texts null. */
    void load(int stored, int[] source, int offset) {
        int present = 0;
        int from = offset;
        for (int left = stored; left != 0; left &= left - 1) {
            int value = source[from++];
            cells[Integer.numberOfTrailingZeros(left)] = value;
            present |= value == 0 ? 0 : left & -left;
        }
        clear();
        mask = present;
    }

    /** Number of texts up to the last that is not null. */
    int textCount() {
        return texts[1] != null ? 2 : texts[0] != null ? 1 : 0;
    }
}
