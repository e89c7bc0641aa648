package dev.steppe.state.page;

import java.util.function.IntConsumer;

/**
 * {@link #ROWS} rows, the unit of copy-on-write. Written only by the thread and in the batch that created it; immutable
 * once that batch has ended, and then any thread may read it.
 *
 * <p>A page keeps the columns that change in chunks of {@link #CHUNK_ROWS} rows, and a copy shares each chunk until it
 * writes there: a batch that changes one row copies an eighth of a page.
 *
 * @param <P> the subclass itself
 */
public abstract class Page<P extends Page<P>> {
    /** log2 of {@link #ROWS}. */
    public static final int SHIFT = 8;

    /** Rows in a page. */
    public static final int ROWS = 1 << SHIFT;

    /** log2 of {@link #CHUNK_ROWS}. */
    protected static final int CHUNK_SHIFT = 5;

    /** Rows of a chunk. */
    protected static final int CHUNK_ROWS = 1 << CHUNK_SHIFT;

    /** Chunks of a page. */
    protected static final int CHUNKS = ROWS / CHUNK_ROWS;

    private static final int MASK = ROWS - 1;

    private final long batch;
    private final long[] written = new long[ROWS / Long.SIZE];
    private int copiedBytes;

    /** An empty page that batch {@code batch} may write. */
    protected Page(long batch) {
        this.batch = batch;
    }

    /** A copy with equal rows that {@code newBatch} may write. */
    protected abstract P copy(long newBatch);

    /** Notes that this page has duplicated arrays of another one; a reference counts as 4 bytes. */
    protected final void noteCopied(int arrayBytes) {
        copiedBytes += arrayBytes;
    }

    final int copiedBytes() {
        return copiedBytes;
    }

    /** Page of the row {@code ordinal}. */
    public static int pageOf(int ordinal) {
        return ordinal >> SHIFT;
    }

    /** Position of the row {@code ordinal} in its page. */
    public static int placeOf(int ordinal) {
        return ordinal & MASK;
    }

    /** An object that no other page or copy has, and that does not keep the rows alive. */
    final Object mark() {
        return written;
    }

    final boolean isOf(long otherBatch) {
        return batch == otherBatch;
    }

    final void noteWritten(int place) {
        written[place >> 6] |= 1L << place;
    }

    /** Number of rows written in the page's batch. */
    final int writtenCount() {
        int count = 0;
        for (long word : written) {
            count += Long.bitCount(word);
        }
        return count;
    }

    /** Appends the ordinals of the written rows to {@code rows} from {@code from} on; returns the new end. */
    final int listWritten(int firstRow, int[] rows, int from) {
        int end = from;
        for (int word = 0; word < written.length; word++) {
            for (long left = written[word]; left != 0; left &= left - 1) {
                rows[end++] = firstRow + (word << 6) + Long.numberOfTrailingZeros(left);
            }
        }
        return end;
    }

    static void forEachBit(long[] bits, IntConsumer visitor) {
        for (int word = 0; word < bits.length; word++) {
            for (long left = bits[word]; left != 0; left &= left - 1) {
                visitor.accept((word << 6) + Long.numberOfTrailingZeros(left));
            }
        }
    }
}
