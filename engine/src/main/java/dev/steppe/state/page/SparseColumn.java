package dev.steppe.state.page;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An optional object for each ordinal of a table. Only the chunks and pages with a value exist, so rows without values
 * cost nothing. Immutable once its batch has ended; then any thread may read it.
 *
 * @param <T> type of the values, which are immutable
 */
public final class SparseColumn<T> {
    private final PageTree<ValuePage<T>> tree;

    private SparseColumn(PageTree<ValuePage<T>> tree) {
        this.tree = tree;
    }

    /** The value at {@code ordinal}, which is not negative; null if there is none. */
    public @Nullable T at(int ordinal) {
        ValuePage<T> page = tree.find(Page.pageOf(ordinal));
        return page == null ? null : page.at(Page.placeOf(ordinal));
    }

    /**
     * The writer of a column. Owned by the thread of the transaction.
     *
     * @param <T> type of the values
     */
    public static final class Writer<T> {
        private final PageWriter<ValuePage<T>> pages = new PageWriter<>(ValuePage::new);
        private SparseColumn<T> column = new SparseColumn<>(pages.tree());

        /** The current values. */
        public SparseColumn<T> column() {
            if (column.tree != pages.tree()) {
                column = new SparseColumn<>(pages.tree());
            }
            return column;
        }

        /** Stores a value, or removes it for null. */
        public void put(int ordinal, @Nullable T value) {
            ValuePage<T> page = pages.own(Page.pageOf(ordinal));
            page.put(Page.placeOf(ordinal), value);
            if (page.valueCount == 0) {
                pages.drop(Page.pageOf(ordinal));
            }
        }

        /** Ends the batch: later writes leave the current column as it is. */
        public void endBatch() {
            pages.endBatch();
        }

        /** Cost of copies so far. */
        public PageCopies copies() {
            return pages.copies();
        }
    }

    private static final class ValuePage<T> extends Page<ValuePage<T>> {
        private static final @Nullable Object[] NO_VALUES = new Object[CHUNK_ROWS];

        private final @Nullable Object[][] chunks;
        /** One bit for each chunk that no other page has. */
        private int ownChunks;

        private int valueCount;

        private ValuePage(long batch) {
            super(batch);
            chunks = new Object[CHUNKS][];
            Arrays.fill(chunks, NO_VALUES);
        }

        private ValuePage(long batch, ValuePage<T> from) {
            super(batch);
            chunks = from.chunks.clone();
            valueCount = from.valueCount;
            noteCopied(CHUNKS * Integer.BYTES);
        }

        @Override
        protected ValuePage<T> copy(long newBatch) {
            return new ValuePage<>(newBatch, this);
        }

        @SuppressWarnings("unchecked") // only put() stores values, and it accepts only values of type T
        private @Nullable T at(int place) {
            return (T) chunks[place >> CHUNK_SHIFT][place & (CHUNK_ROWS - 1)];
        }

        private void put(int place, @Nullable T value) {
            int chunk = place >> CHUNK_SHIFT;
            valueCount += (value == null ? 0 : 1) - (at(place) == null ? 0 : 1);
            if ((ownChunks & 1 << chunk) == 0) {
                ownChunks |= 1 << chunk;
                chunks[chunk] = chunks[chunk].clone();
                noteCopied(CHUNK_ROWS * Integer.BYTES);
            }
            chunks[chunk][place & (CHUNK_ROWS - 1)] = value;
            if (value == null && Arrays.equals(chunks[chunk], NO_VALUES)) {
                ownChunks &= ~(1 << chunk);
                chunks[chunk] = NO_VALUES;
            }
        }
    }
}
