package dev.steppe.state.page;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A page of {@link Rows}: ids in two columns, the objects of the rows, their other columns, and a bit for each open
 * row. A full page has a slot for each of its places. A page that lost most of its rows is packed: only the rows that
 * remained then have a slot, in the same order.
 *
 * <p>Ids never change, so copies of a page share the id columns. Only the newest copy appends, behind the end that the
 * others see, like {@link OrdinalRun}; packing allocates new columns. Pages whose ids all have the same high part share
 * that column as well.
 */
final class RowPage<T> extends Page<RowPage<T>> {
    private static final long[] NO_IDS = {};

    long[] high;
    long[] low;
    final long[] open;

    /** One bit for each place with a row. */
    final long[] taken;

    /** The columns, by chunk and slot. A chunk is created with its first row. */
    private ColumnChunk[] columns;

    private @Nullable Object[][] rows;

    /** One bit for each place with a slot; null unless the page is packed. Never changes, so copies share it. */
    private long @Nullable [] slotted;

    /** The number of slots that were ever written. */
    private int usedCount;

    /** The number of slots that older copies may read. Later slots are written in place, even in shared arrays. */
    private final int sharedCount;

    /** One bit for each chunk that no other copy has. */
    private int ownChunks;

    /** An empty page; {@code high} is set with its first row. */
    RowPage(long batch) {
        super(batch);
        high = NO_IDS;
        low = new long[ROWS];
        columns = new ColumnChunk[CHUNKS];
        rows = new Object[CHUNKS][];
        open = new long[ROWS / Long.SIZE];
        taken = new long[ROWS / Long.SIZE];
        sharedCount = 0;
    }

    private RowPage(long batch, RowPage<T> from) {
        super(batch);
        high = from.high;
        low = from.low;
        columns = from.columns;
        rows = from.rows;
        open = from.open.clone();
        taken = from.taken.clone();
        slotted = from.slotted;
        usedCount = from.usedCount;
        sharedCount = from.usedCount;
        noteCopied(2 * ROWS / Byte.SIZE);
    }

    @Override
    protected RowPage<T> copy(long newBatch) {
        return new RowPage<>(newBatch, this);
    }

    /** The first place from {@code from} on with an open row; {@link #ROWS} if there is none. */
    int nextOpen(int from) {
        for (int place = from; place < ROWS; place = (place | (Long.SIZE - 1)) + 1) {
            long rest = open[place >> 6] >>> place;
            if (rest != 0) {
                return place + Long.numberOfTrailingZeros(rest);
            }
        }
        return ROWS;
    }

    /** The row in a slot that has one. */
    @SuppressWarnings("unchecked") // only put() stores rows, and it accepts only rows of type T
    @Nullable
    T rowIn(int slot) {
        return (T) rows[slot >> CHUNK_SHIFT][slot & (CHUNK_ROWS - 1)];
    }

    /** The chunk with the columns of a slot that has a row. */
    ColumnChunk columnsOf(int slot) {
        return columns[slot >> CHUNK_SHIFT];
    }

    static int placeInChunk(int slot) {
        return slot & (CHUNK_ROWS - 1);
    }

    /** Overwrites a slot that was written before. */
    private void write(int slot, @Nullable T row, Cells cells) {
        int chunk = slot >> CHUNK_SHIFT;
        if (slot < sharedCount && (ownChunks & 1 << chunk) == 0) {
            copyChunk(chunk, cells);
        }
        writeInPlace(slot, row, cells);
    }

    private void copyChunk(int chunk, Cells cells) {
        ownListsOfChunks();
        ownChunks |= 1 << chunk;
        noteCopied(columns[chunk].arrayBytes() + CHUNK_ROWS * Integer.BYTES);
        columns[chunk] = new ColumnChunk(columns[chunk], cells);
        rows[chunk] = rows[chunk].clone();
    }

    private void writeInPlace(int slot, @Nullable T row, Cells cells) {
        int chunk = slot >> CHUNK_SHIFT;
        if (!columns[chunk].hasRoomFor(cells)) {
            columns[chunk] = new ColumnChunk(columns[chunk], cells);
        }
        columns[chunk].write(placeInChunk(slot), cells);
        rows[chunk][placeInChunk(slot)] = row;
    }

    private void ownListsOfChunks() {
        if (ownChunks == 0) {
            columns = columns.clone();
            rows = rows.clone();
            noteCopied(2 * CHUNKS * Integer.BYTES);
        }
    }

    /** Whether half of the slots are free, so that {@link #pack} is worthwhile. */
    boolean isSparse() {
        return rowCount() <= slotCount() / 2;
    }

    /** Slot of the row at {@code place}; -1 if there is no row. */
    int slotOf(int place) {
        int word = place >> 6;
        long bit = 1L << place;
        if ((taken[word] & bit) == 0) {
            return -1;
        }
        return slotted == null ? place : rankIn(slotted, place);
    }

    /** Number of rows before that place. */
    int rankOf(int place) {
        return rankIn(taken, place);
    }

    private static int rankIn(long[] places, int place) {
        int word = place >> 6;
        int rank = Long.bitCount(places[word] & ((1L << place) - 1));
        for (int i = 0; i < word; i++) {
            rank += Long.bitCount(places[i]);
        }
        return rank;
    }

    /** Number of slots with an id, from 0; in a page that still grows, the slots behind its end have none. */
    int slotCount() {
        return low.length;
    }

    /** Place of the row in {@code slot}; -1 if it was removed. */
    int placeOfSlot(int slot) {
        int place = slotted == null ? slot : placeIn(slotted, slot);
        return (taken[place >> 6] & 1L << place) == 0 ? -1 : place;
    }

    /** Place of the row that has {@code rank} rows before it in this page. */
    int placeOfRow(int rank) {
        return placeIn(taken, rank);
    }

    private static int placeIn(long[] places, int rank) {
        int left = rank;
        int word = 0;
        while (left >= Long.bitCount(places[word])) {
            left -= Long.bitCount(places[word++]);
        }
        long bits = places[word];
        for (; left > 0; left--) {
            bits &= bits - 1;
        }
        return (word << 6) + Long.numberOfTrailingZeros(bits);
    }

    int rowCount() {
        int count = 0;
        for (long word : taken) {
            count += Long.bitCount(word);
        }
        return count;
    }

    /** Stores a row at the next place. */
    void append(long idHigh, long idLow, T row, Cells cells, boolean isOpen) {
        int place = usedCount++;
        if (placeInChunk(place) == 0 || high[place] != idHigh) {
            prepare(place, idHigh, cells);
        }
        low[place] = idLow;
        taken[place >> 6] |= 1L << place;
        open[place >> 6] |= isOpen ? 1L << place : 0;
        writeInPlace(place, row, cells);
    }

    /** Begins a chunk, and gives the page a column of its own if the high part of ids changes in it. */
    private void prepare(int place, long idHigh, Cells cells) {
        if (placeInChunk(place) == 0) {
            columns[place >> CHUNK_SHIFT] = new ColumnChunk(ColumnChunk.EMPTY, cells);
            rows[place >> CHUNK_SHIFT] = new Object[CHUNK_ROWS];
        }
        if (high[place] != idHigh) {
            high = high.clone();
            Arrays.fill(high, place, ROWS, idHigh);
        }
    }

    /** Replaces the row at a place, which must exist. */
    void replace(int place, T row, Cells cells, boolean isOpen) {
        int word = place >> 6;
        long bit = 1L << place;
        open[word] = isOpen ? open[word] | bit : open[word] & ~bit;
        write(slotOf(place), row, cells);
    }

    /** Removes the row at a place, which must exist. Its id keeps its slot until the page is packed. */
    void remove(int place, Cells scratch) {
        int slot = slotOf(place);
        taken[place >> 6] &= ~(1L << place);
        open[place >> 6] &= ~(1L << place);
        erase(slot, scratch);
    }

    /** Shrinks the arrays to the remaining rows; only for a page that has been full. */
    void pack(Cells scratch) {
        long[] keptHigh = new long[rowCount()];
        long[] keptLow = new long[keptHigh.length];
        int count = 0;
        for (int place = 0; place < ROWS; place++) {
            int slot = slotOf(place);
            if (slot >= 0) {
                keptHigh[count] = high[slot];
                keptLow[count] = low[slot];
                columnsOf(slot).read(placeInChunk(slot), scratch);
                write(count++, rowIn(slot), scratch);
            }
        }
        high = keptHigh;
        low = keptLow;
        slotted = taken.clone();
        for (int slot = count; slot % CHUNK_ROWS != 0; slot++) {
            erase(slot, scratch); // A moved row must not stay reachable from its former slot.
        }
        ownListsOfChunks();
        int chunkCount = (count + CHUNK_ROWS - 1) >> CHUNK_SHIFT;
        Arrays.fill(columns, chunkCount, CHUNKS, null);
        Arrays.fill(rows, chunkCount, CHUNKS, null);
    }

    private void erase(int slot, Cells scratch) {
        scratch.clear();
        write(slot, null, scratch);
    }
}
