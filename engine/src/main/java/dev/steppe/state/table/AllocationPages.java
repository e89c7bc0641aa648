package dev.steppe.state.table;

import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.PageCopies;
import dev.steppe.state.page.RowTable;
import dev.steppe.state.page.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writer of the stored allocations: splits records into shapes and columns ({@link AllocationRow}), and maintains
 * the sum of their hashes. Owned by the thread of the transaction.
 */
public final class AllocationPages {
    private static final int RECENT_BITS = 12;
    private static final int GOLDEN = 0x9E3779B9; // 2^32 / golden ratio: spreads keys that are close

    private final RowTable<AllocationShape> table = new RowTable<>();
    private final AllocationRow reader = new AllocationRow(table.rows());
    private final Cells cells = new Cells();

    /** Shapes by {@link AllocationShape#keyOf}; a newer one replaces an older one, which only ends their sharing. */
    private final @Nullable AllocationShape[] recentShapes = new AllocationShape[1 << RECENT_BITS];

    private boolean hashesShapes;
    private long hashSum;

    /** The current rows. Immutable once their batch has ended. */
    public Rows<AllocationShape> rows() {
        return table.rows();
    }

    /** Sum of the hashes of all rows, modulo 2^64. */
    public long hashSum() {
        return hashSum;
    }

    /** Cost of copies so far. */
    public PageCopies copies() {
        return table.copies();
    }

    /** The row at {@code ordinal}, which must exist; valid until the next call of this table. */
    public AllocationRow at(int ordinal) {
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

    /**
     * Adds a row, whose id must be above all previous ones, and returns its ordinal.
     *
     * @param node its node, if that exists
     */
    public int append(Allocation row, @Nullable Node node) {
        AllocationShape shape = shapeOf(row);
        AllocationRow.split(row, shape, cells);
        if (node != null && shape.has(AllocationShape.HAS_PORT_COLUMNS)) {
            shareAddress(node.equipment().networks());
        }
        hashSum += hashOf(row, shape);
        return table.append(row.id().term(), row.id().sequence(), shape, cells, !row.isTerminal());
    }

    private void shareAddress(List<NodeNetwork> networks) {
        for (int network = 0; network < networks.size(); network++) {
            List<NodeNetwork.Address> addresses = networks.get(network).addresses();
            for (int i = 0; i < addresses.size(); i++) {
                AllocationRow.shareAddress(addresses.get(i).address(), cells);
            }
        }
    }

    /** Appends rows that differ from {@code first}, the row that was appended last, only in id and place. */
    public Siblings siblingsOf(Allocation first) {
        return new Siblings(first);
    }

    /** Appends the further plain placements of a group without records. Valid until the next call of the table. */
    public final class Siblings {
        private final AllocationShape shape;
        private final boolean isOpen;
        private final long term;
        private long sequence;

        private Siblings(Allocation first) {
            shape = shapeOf(first);
            isOpen = !first.isTerminal();
            term = first.id().term();
            sequence = first.id().sequence();
            AllocationRow.split(first, shape, cells);
        }

        /** Adds the row with the next id, and returns its ordinal in the table. */
        public int append(int slotOrdinal, int score, String nodeId) {
            AllocationRow.putPlace(slotOrdinal, score, nodeId, cells);
            int ordinal = table.append(term, ++sequence, shape, cells, isOpen);
            hashSum += hashesShapes ? RowHash.of(term, sequence, shape, cells) : hashAt(ordinal);
            return ordinal;
        }
    }

    /** Replaces the row at {@code ordinal}, which has the same id. */
    public void replace(int ordinal, Allocation row) {
        hashSum -= hashAt(ordinal);
        AllocationShape shape = reader.shape().isOf(row) ? reader.shape() : shapeOf(row);
        AllocationRow.split(row, shape, cells);
        hashSum += hashOf(row, shape);
        table.replace(ordinal, shape, cells, !row.isTerminal());
    }

    /** Removes the row at {@code ordinal}, which must exist. */
    public void remove(int ordinal) {
        hashSum -= hashAt(ordinal);
        table.remove(ordinal);
    }

    /** Ends the batch and returns the ordinals of the written rows that still exist, ascending, each once. */
    public int[] endBatch() {
        return table.endBatch();
    }

    /** The hash of {@code row} if rows are hashed as shapes and columns. */
    public static long hashAsShape(Allocation row) {
        AllocationShape shape = new AllocationShape(row);
        Cells columns = new Cells();
        AllocationRow.split(row, shape, columns);
        return RowHash.of(row.id().term(), row.id().sequence(), shape, columns);
    }

    private long hashAt(int ordinal) {
        return hashesShapes ? at(ordinal).hash(cells) : RowHash.of(at(ordinal).record());
    }

    /** For the row whose columns are in {@link #cells}. */
    private long hashOf(Allocation row, AllocationShape shape) {
        AllocationId id = row.id();
        return hashesShapes ? RowHash.of(id.term(), id.sequence(), shape, cells) : RowHash.of(row);
    }

    private AllocationShape shapeOf(Allocation row) {
        int position = (AllocationShape.keyOf(row) * GOLDEN) >>> (Integer.SIZE - RECENT_BITS);
        AllocationShape shape = recentShapes[position];
        if (shape == null || !shape.isOf(row)) {
            shape = new AllocationShape(row);
            recentShapes[position] = shape;
        }
        return shape;
    }
}
