package dev.steppe.state.table;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.state.page.NameIndex;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Page;
import dev.steppe.state.page.PageCopies;
import dev.steppe.state.page.PageWriter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The writer of {@link NodeRows}: assigns ordinals and class numbers in order of appearance. Owned by the thread of the
 * transaction.
 */
public final class NodeTable {
    /** Hints are computed anew when more than one in so many nodes lacks its hint. */
    private static final int NODES_PER_UNHINTED = 16;

    private final PageWriter<NodePage> pages = new PageWriter<>(NodePage::new);
    private final Map<NodeClass, Integer> classNumbers = new HashMap<>(); // look-up only, never iterated
    private NodeRows rows = new NodeRows();
    private int unhintedCount;
    private NodeChanges changes = NodeChanges.UNKNOWN;
    private long rowWriteCount;
    private long hashSum;
    private long sizeBytes;
    private int limitingCount;
    /** The node whose class was computed last: nodes of one class are often registered in sequence. */
    private @Nullable Node latestNode;

    private int latestClass;

    @SuppressWarnings("UnusedVariable") // Keeps the compiler from removing the reads of a prefetch.
    private int prefetched;

    /** The current rows, with the writes of this batch. */
    public NodeRows rows() {
        return rows;
    }

    /** Sum of the hashes of all rows. */
    public long hashSum() {
        return hashSum;
    }

    /** Whether a node limits the number of its allocations. */
    public boolean hasAllocationLimits() {
        return limitingCount > 0;
    }

    private static int limitingCountOf(NodeRow row) {
        return row.node().equipment().allocationsMax() == 0 ? 0 : 1;
    }

    /** Estimated heap of all rows; see {@link RowSize}. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Cost of copies so far. */
    public PageCopies copies() {
        return pages.copies();
    }

    /** Stores a node with its status, eligibility and drains; a known id keeps its ordinal and create index. */
    public NodeRow put(Node node, NodeStatus status, NodeRow.Eligibility eligibility, Drains drains, long index) {
        NodeRow before = rows.node(node.id());
        if (before == null) {
            NodeRow row = new NodeRow(node, status, rows.nodeCount(), index, index, index, eligibility, drains);
            write(row, classOf(node));
            return row;
        }
        int ordinal = before.ordinal();
        boolean isSame = before.node().equals(node);
        NodeRow row = new NodeRow(
                node,
                status,
                ordinal,
                isSame ? before.specIndex() : index,
                before.createIndex(),
                index,
                eligibility,
                drains);
        write(row, isSame ? rows.pageOf(ordinal).nodeClass()[Page.placeOf(ordinal)] : classOf(node));
        return row;
    }

    private int classOf(Node node) {
        Node latest = latestNode;
        if (latest == null || !NodeClass.areAlike(latest, node)) {
            NodeClass traits = NodeClass.of(node);
            Integer number = classNumbers.get(traits);
            latestClass = number == null ? addClass(traits) : number;
            latestNode = node;
        }
        return latestClass;
    }

    /** Assigns the next number to {@code traits}, which must be new. */
    public int addClass(NodeClass traits) {
        int number = rows.classCount();
        if (classNumbers.putIfAbsent(traits, number) != null) {
            throw Invariant.broken("a node class was added twice: second number", number);
        }
        rows = rows.withClass(traits);
        sizeBytes += RowSize.NODE_CLASS_BYTES;
        return number;
    }

    /** Stores a row unchanged; its ordinal is an existing one or the next. */
    public void write(NodeRow row, int nodeClass) {
        int ordinal = row.ordinal();
        if (ordinal < 0 || ordinal > rows.nodeCount() || nodeClass < 0 || nodeClass >= rows.classCount()) {
            throw Invariant.broken(
                    "the ordinal or class of a node is out of range: ordinal, nodes, class",
                    ordinal,
                    rows.nodeCount(),
                    nodeClass);
        }
        boolean isNew = ordinal == rows.nodeCount();
        long hash = RowHash.of(row, nodeClass);
        NodePage page = pages.writable(ordinal);
        int place = Page.placeOf(ordinal);
        hashSum += hash - page.hash(place);
        limitingCount += limitingCountOf(row) - (isNew ? 0 : limitingCountOf(page.row(place)));
        sizeBytes += RowSize.of(row) - (isNew ? 0 : RowSize.of(page.row(place)));
        page.put(place, row, nodeClass, hash);
        rowWriteCount++;
        rows = rows.with(pages.tree(), isNew ? rows.ordinals().with(row.node().id(), ordinal) : rows.ordinals());
        if (isNew) {
            noteUnhinted();
        }
    }

    /** Notes that a node was added or moved. Amortised O(1). */
    private void noteUnhinted() {
        if (++unhintedCount > rows.nodeCount() / NODES_PER_UNHINTED) {
            unhintedCount = 0;
            rows = rows.withNewHints();
        }
    }

    /**
     * Removes a node without live allocations. The last node takes its ordinal, so that there are no gaps; readers that
     * cache by ordinal see both as changed, or a lower number of nodes.
     */
    public void remove(int ordinal) {
        int lastOrdinal = rows.nodeCount() - 1;
        NodePage page = pages.writable(ordinal);
        int place = Page.placeOf(ordinal);
        if (page.live(place).rowCount() > 0) {
            throw Invariant.broken("a node with live allocations was removed: ordinal", ordinal);
        }
        hashSum -= page.hash(place);
        sizeBytes -= RowSize.of(page.row(place));
        limitingCount -= limitingCountOf(page.row(place));
        NameIndex<String> ordinals =
                rows.ordinals().without(page.row(place).node().id());
        NodePage lastPage = pages.writable(lastOrdinal);
        int lastPlace = Page.placeOf(lastOrdinal);
        if (ordinal != lastOrdinal) {
            NodeRow moved = lastPage.row(lastPlace).at(ordinal);
            long hash = RowHash.of(moved, lastPage.nodeClass()[lastPlace]);
            hashSum += hash - lastPage.hash(lastPlace);
            page.move(lastPage, lastPlace, place, moved, hash);
            ordinals = ordinals.with(moved.node().id(), ordinal);
        }
        lastPage.clear(lastPlace);
        rowWriteCount++;
        if (lastPlace == 0) {
            pages.drop(Page.pageOf(lastOrdinal));
        }
        rows = rows.without(pages.tree(), ordinals);
        if (ordinal != lastOrdinal) {
            noteUnhinted();
        }
    }

    /** Loads the lists that {@link #take} extends into the processor's cache, which waits for many misses at once. */
    public void prefetchLive(@Nullable NodeRow[] nodes) {
        for (NodeRow node : nodes) {
            if (node != null) {
                OrdinalRun live = rows.pageOf(node.ordinal()).live(Page.placeOf(node.ordinal()));
                prefetched += live.rowCount() == 0 ? 0 : live.at(live.rowCount() - 1);
            }
        }
    }

    /**
     * Reserves {@code amount} for each of {@code count} live allocations, the rows of their table from {@code first}
     * on; the node must have that much free.
     */
    public void take(int ordinal, Resources amount, int first, int count) {
        page(ordinal).take(Page.placeOf(ordinal), amount, first, count);
    }

    /**
     * Reserves {@code amount} for an allocation that was placed earlier. The capacity of its node may have been reduced
     * below its resources.
     */
    public void takeAgain(int ordinal, Resources amount, int allocation) {
        page(ordinal).takeAgain(Page.placeOf(ordinal), amount, allocation);
    }

    /**
     * Reserves named amounts for each of {@code count} live allocations; a count of -1 releases the amounts of one
     * allocation.
     */
    public void takeAmounts(int ordinal, NamedAmounts amounts, int count) {
        if (!amounts.isEmpty()) {
            NodePage page = page(ordinal);
            int place = Page.placeOf(ordinal);
            page.setAmounts(place, page.amounts(place), page.freeAmounts(place).minus(amounts.times(count)));
        }
    }

    /** Releases the resources of an allocation that has ended. */
    public void giveBack(int ordinal, Resources amount, int allocation) {
        page(ordinal).giveBack(Page.placeOf(ordinal), amount, allocation);
    }

    /** Notes that an allocation, row {@code allocation} of its table, is shutting down on the node. */
    public void beginShutdown(int ordinal, int allocation) {
        page(ordinal).beginShutdown(Page.placeOf(ordinal), allocation);
    }

    /** Notes that an allocation that was shutting down has ended. */
    public void endShutdown(int ordinal, int allocation) {
        page(ordinal).endShutdown(Page.placeOf(ordinal), allocation);
    }

    /** Notes that an allocation was stopped before its client reported it, or that the client has reported it now. */
    public void noteWithdrawn(int ordinal, int allocation, boolean isWithdrawn) {
        page(ordinal).noteWithdrawn(Page.placeOf(ordinal), allocation, isWithdrawn);
    }

    /** Ends the batch and returns the ordinals whose row or usage was written and that still have a node. */
    public int[] endBatch() {
        int[] written = pages.endBatch();
        if (written.length > 0) {
            changes = changes.with(written, rows, rowWriteCount);
        }
        if (rows.changes() != changes) {
            rows = rows.with(changes);
        }
        int count = written.length;
        while (count > 0 && written[count - 1] >= rows.nodeCount()) {
            count--; // Its node was moved to another ordinal or removed.
        }
        return count == written.length ? written : Arrays.copyOf(written, count);
    }

    private NodePage page(int ordinal) {
        NodePage page = pages.writable(ordinal);
        if (rows.tree() != pages.tree()) {
            rows = rows.with(pages.tree(), rows.ordinals());
        }
        return page;
    }
}
