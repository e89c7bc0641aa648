package dev.steppe.state.table;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.PageCopies;
import dev.steppe.state.page.RowTable;
import dev.steppe.state.page.Rows;
import org.jspecify.annotations.Nullable;

/**
 * The writer of the stored allocations ({@link AllocationRow}): finds a shape for each row, and maintains the sum of
 * their hashes. Owned by the thread of the transaction.
 */
public final class AllocationPages {
    /** How many rows before and after a row are searched for its shape. At worst, only this many rows share a shape. */
    private static final int NEIGHBOUR_ROWS = 64;

    /**
     * The most shapes that a search compares. Rows with devices or reschedule attempts all have different shapes, so
     * their search should end early.
     */
    private static final int COMPARISONS_MAX = 4;

    private final RowTable<AllocationShape> table = new RowTable<>();
    private final AllocationRow reader = new AllocationRow(table.rows());
    private final Cells scratch = new Cells();
    private final HeldPorts ports = new HeldPorts();
    private boolean hashesShapes;
    private long hashSum;
    private long shapesBytes;
    private long originChangeCount;
    private NamedAmounts limitUsage = NamedAmounts.NONE;
    private long lastTerm;
    private long lastSequence;

    /** The current rows. Immutable once their batch has ended. */
    public Rows<AllocationShape> rows() {
        return table.rows();
    }

    /** How often a row was replaced by one of another origin. */
    public long originChangeCount() {
        return originChangeCount;
    }

    /** The amounts of the region's limits held by the rows that have not ended on their clients. */
    public NamedAmounts limitUsage() {
        return limitUsage;
    }

    /** False only if no row on the node holds this port, apart from rows that have ended on their clients. */
    public boolean mayHoldPort(String nodeId, int number) {
        return ports.mayHave(nodeId, number);
    }

    /** Sum of the hashes of all rows, modulo 2^64. */
    public long hashSum() {
        return hashSum;
    }

    /** Estimated heap of the shapes of all rows; see {@link RowSize}. */
    public long shapesBytes() {
        return shapesBytes;
    }

    /** Cost of copies so far. */
    public PageCopies copies() {
        return table.copies();
    }

    /** The id of the row that was appended last, even if it was removed since; null if there was none. */
    public @Nullable AllocationId lastId() {
        return rows().ordinalCount() == 0 ? null : new AllocationId(lastTerm, lastSequence);
    }

    /** The row at {@code ordinal}, which must exist; valid until the next call of this table. */
    AllocationRow at(int ordinal) {
        reader.seek(table.rows(), ordinal);
        return reader;
    }

    /** Chooses whether a row is hashed as shape and columns, or as a record. A change costs O(rows). */
    public void hashShapes(boolean isWanted) {
        if (hashesShapes != isWanted) {
            hashesShapes = isWanted;
            hashSum = 0;
            rows().forEachOrdinal(ordinal -> hashSum += hashAt(ordinal));
        }
    }

    /** Adds a row, whose id must be above all previous ones, and returns its ordinal. */
    public int append(AllocationDraft row) {
        return append(row, shapeOf(row, Rows.ABSENT));
    }

    /**
     * Adds a live row for each of the placements [{@code from}, {@code to}): {@code row} with their ordinals and
     * scores, and with consecutive ids. Returns the ordinal of the first.
     */
    public int append(AllocationDraft row, PlaceColumns places, int from, int to) {
        if (row.isTerminal()) {
            throw Invariant.broken("a newly placed allocation is terminal: term, sequence", row.term, row.sequence);
        }
        AllocationShape shape = shapeOf(row, Rows.ABSENT);
        int first = append(row.place(places.ordinal(from), places.score(from)), shape);
        for (int place = from + 1; place < to; place++) {
            append(row.id(row.term, row.sequence + 1).place(places.ordinal(place), places.score(place)), shape);
        }
        return first;
    }

    private int append(AllocationDraft row, AllocationShape shape) {
        int ordinal = table.append(row.term, row.sequence, shape, row.cells, !row.isTerminal());
        hashSum += hashOfWritten(ordinal, row, shape);
        retain(shape);
        if (holdsPorts(shape)) {
            ports.count(at(ordinal), 1);
        }
        lastTerm = row.term;
        lastSequence = row.sequence;
        return ordinal;
    }

    /** Replaces the row at {@code ordinal}, which has the same id, node and ports. */
    public void replace(int ordinal, AllocationDraft row) {
        hashSum -= hashAt(ordinal);
        AllocationShape shape = shapeOf(row, ordinal);
        AllocationShape before = table.rows().at(ordinal);
        originChangeCount += before.origin.equals(shape.origin) ? 0 : 1;
        retain(shape);
        release(before);
        if (holdsPorts(before) != holdsPorts(shape)) {
            ports.count(at(ordinal), holdsPorts(shape) ? 1 : -1);
        }
        table.replace(ordinal, shape, row.cells, !row.isTerminal());
        hashSum += hashOfWritten(ordinal, row, shape);
    }

    /** Removes the row at {@code ordinal}, which must exist. */
    public void remove(int ordinal) {
        hashSum -= hashAt(ordinal);
        AllocationShape shape = table.rows().at(ordinal);
        release(shape);
        if (holdsPorts(shape)) {
            ports.count(at(ordinal), -1);
        }
        table.remove(ordinal);
    }

    private static boolean holdsPorts(AllocationShape shape) {
        return !shape.held.ports().isEmpty() && !shape.status.client().isTerminal();
    }

    private static boolean holdsLimits(AllocationShape shape) {
        return !shape.held.limits().isEmpty() && !shape.status.client().isTerminal();
    }

    private void retain(AllocationShape shape) {
        if (holdsLimits(shape)) {
            limitUsage = limitUsage.plus(shape.held.limits());
        }
        if (shape.rowCount++ == 0) {
            shapesBytes += RowSize.of(shape);
        }
    }

    private void release(AllocationShape shape) {
        if (holdsLimits(shape)) {
            limitUsage = limitUsage.minus(shape.held.limits());
        }
        if (--shape.rowCount == 0) {
            shapesBytes -= RowSize.of(shape);
        }
    }

    /** Ends the batch and returns the ordinals of the written rows that still exist, ascending, each once. */
    public int[] endBatch() {
        return table.endBatch();
    }

    private long hashAt(int ordinal) {
        return hashesShapes ? at(ordinal).hash(scratch) : RowHash.of(at(ordinal).record());
    }

    private long hashOfWritten(int ordinal, AllocationDraft row, AllocationShape shape) {
        return hashesShapes ? RowHash.of(row.term, row.sequence, shape, row.cells) : hashAt(ordinal);
    }

    /** @param ordinal of the row; {@link Rows#ABSENT} if it is new */
    private AllocationShape shapeOf(AllocationDraft row, int ordinal) {
        AllocationShape shape = row.latestShape;
        if (shape == null || !shape.isOf(row)) {
            boolean beginsPlan = ordinal == Rows.ABSENT && shape != null && !shape.isOfSamePlan(row);
            shape = beginsPlan
                    ? null
                    : ofNeighbour(row, ordinal == Rows.ABSENT ? rows().ordinalCount() - 1 : ordinal, -1);
            if (shape == null && ordinal != Rows.ABSENT) {
                shape = ofNeighbour(row, ordinal + 1, 1);
            }
            shape = shape == null ? new AllocationShape(row) : shape;
            row.latestShape = shape;
        }
        return shape;
    }

    /** The shape of {@code row} if a row from {@code from} on has it. The rows of a plan are adjacent. */
    private @Nullable AllocationShape ofNeighbour(AllocationDraft row, int from, int direction) {
        Rows<AllocationShape> rows = rows();
        AllocationShape compared = null;
        int comparisonCount = 0;
        for (int distance = 0; distance < NEIGHBOUR_ROWS && comparisonCount < COMPARISONS_MAX; distance++) {
            AllocationShape shape = rows.orNull(from + direction * distance);
            if (shape != null && shape != compared) {
                if (!shape.isOfSamePlan(row)) {
                    return null;
                }
                if (shape.isOf(row)) {
                    return shape;
                }
                compared = shape;
                comparisonCount++;
            }
        }
        return null;
    }
}
