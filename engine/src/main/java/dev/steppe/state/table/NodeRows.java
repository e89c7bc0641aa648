package dev.steppe.state.table;

import dev.steppe.base.Invariant;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.page.NameIndex;
import dev.steppe.state.page.PageTree;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The nodes of one state: rows, columns, and the live allocations of each node. Immutable once its batch has ended. */
public final class NodeRows implements NodeColumns {
    private final PageTree<NodePage> tree;
    private final NameIndex<String> ordinals;
    /** Classes by number; from {@link #classCount} on, the writer may have added classes of later states. */
    private final @Nullable NodeClass[] classes;

    private final int classCount;
    private final int nodeCount;
    private final NodeChanges changes;

    private final NodeHints hints;

    /** Creates a table without nodes. */
    NodeRows() {
        hints = NodeHints.NONE;
        changes = NodeChanges.UNKNOWN;
        tree = PageTree.empty();
        ordinals = NameIndex.empty();
        classes = new NodeClass[0];
        classCount = 0;
        nodeCount = 0;
    }

    private NodeRows(
            NodeRows from, PageTree<NodePage> tree, NameIndex<String> ordinals, int nodeCount, NodeChanges changes) {
        hints = from.hints;
        classes = from.classes;
        classCount = from.classCount;
        this.changes = changes;
        this.tree = tree;
        this.ordinals = ordinals;
        this.nodeCount = nodeCount;
    }

    private NodeRows(NodeRows from, @Nullable NodeClass[] classes, int classCount) {
        hints = from.hints;
        changes = NodeChanges.UNKNOWN;
        tree = from.tree;
        ordinals = from.ordinals;
        nodeCount = from.nodeCount;
        this.classes = classes;
        this.classCount = classCount;
    }

    private NodeRows(NodeRows from, NodeHints hints) {
        this.hints = hints;
        changes = from.changes;
        tree = from.tree;
        ordinals = from.ordinals;
        nodeCount = from.nodeCount;
        classes = from.classes;
        classCount = from.classCount;
    }

    /** These rows with hints for all of them. O(nodes). */
    NodeRows withNewHints() {
        return new NodeRows(this, NodeHints.of(this));
    }

    /** These rows with other pages; {@code newOrdinals} may have one more node. */
    NodeRows with(PageTree<NodePage> newTree, NameIndex<String> newOrdinals) {
        int newCount = newOrdinals == ordinals ? nodeCount : nodeCount + 1;
        return new NodeRows(this, newTree, newOrdinals, newCount, NodeChanges.UNKNOWN);
    }

    /** These rows without the last one, whose node may have moved to another ordinal. */
    NodeRows without(PageTree<NodePage> newTree, NameIndex<String> newOrdinals) {
        return new NodeRows(this, newTree, newOrdinals, nodeCount - 1, NodeChanges.UNKNOWN);
    }

    /** These rows with one more class, which gets the next number; only for the newest rows. Amortised O(1). */
    NodeRows withClass(NodeClass newClass) {
        @Nullable
        NodeClass[] capacity =
                classCount < classes.length ? classes : Arrays.copyOf(classes, Math.max(16, classCount * 2));
        capacity[classCount] = newClass;
        return new NodeRows(this, capacity, classCount + 1);
    }

    /** These rows at the end of their batch. */
    NodeRows with(NodeChanges newChanges) {
        return new NodeRows(this, tree, ordinals, nodeCount, newChanges);
    }

    PageTree<NodePage> tree() {
        return tree;
    }

    /** Number of classes, which are numbered from 0. */
    public int classCount() {
        return classCount;
    }

    /** The class with this number, which must exist. */
    public NodeClass classAt(int number) {
        NodeClass nodeClass = number < classCount ? classes[number] : null;
        if (nodeClass == null) {
            throw Invariant.broken("no node class has this number: number, classes", number, classCount);
        }
        return nodeClass;
    }

    @Override
    public int nodeCount() {
        return nodeCount;
    }

    @Override
    public NodePage page(int pageIndex) {
        return tree.page(pageIndex);
    }

    @Override
    public NodeChanges changes() {
        return changes;
    }

    /** Ordinals of nodes by their ids. */
    public NameIndex<String> ordinals() {
        return ordinals;
    }

    /** The node with this id, or null. */
    public @Nullable NodeRow node(String nodeId) {
        int hint = hints.ordinalOf(nodeId);
        if (hint >= 0 && hint < nodeCount) {
            NodePage page = pageOf(hint);
            if (page.id(NodePage.placeOf(hint)).equals(nodeId)) {
                return page.row(NodePage.placeOf(hint));
            }
        }
        int ordinal = ordinals.get(nodeId);
        return ordinal == NameIndex.ABSENT ? null : at(ordinal);
    }

    /**
     * Writes to {@code byRow}, which is empty, the nodes of {@code places} that the hints find; skips a placement on
     * the same node as the one before.
     *
     * <p>A look-up is a chain of five cache misses. Each loop follows a part of the chain for all placements, so that
     * the processor waits for many of them at once.
     */
    @SuppressWarnings({"ReferenceEquality", "StringEquality"}) // An equal id only costs another look-up.
    public void findHinted(PlaceColumns places, @Nullable NodeRow[] byRow) {
        for (int row = 0; row < byRow.length; row++) {
            if (row == 0 || places.nodeId(row) != places.nodeId(row - 1)) {
                int hint = hints.ordinalOf(places.nodeId(row));
                byRow[row] = hint >= 0 && hint < nodeCount ? at(hint) : null;
            }
        }
        for (int row = 0; row < byRow.length; row++) {
            NodeRow node = byRow[row];
            if (node != null
                    && idAt(node.ordinal()).hashCode() != places.nodeId(row).hashCode()) {
                byRow[row] = null;
            }
        }
        for (int row = 0; row < byRow.length; row++) {
            NodeRow node = byRow[row];
            if (node != null && !idAt(node.ordinal()).equals(places.nodeId(row))) {
                byRow[row] = null;
            }
        }
    }

    /** The node at this ordinal, which must exist. */
    public NodeRow at(int ordinal) {
        return pageOf(ordinal).row(NodePage.placeOf(ordinal));
    }

    /** The id of that node, without reading its row. */
    public String idAt(int ordinal) {
        return pageOf(ordinal).id(NodePage.placeOf(ordinal));
    }

    /** The page of this ordinal. */
    public NodePage pageOf(int ordinal) {
        return tree.page(NodePage.pageOf(ordinal));
    }

    /** Whether any node is in the pool. Mostly reads one node, but reads all nodes if the pool has none. */
    public boolean hasNodeIn(String pool) {
        int hint = hints.ordinalIn(pool);
        boolean isFound =
                hint >= 0 && hint < nodeCount && at(hint).node().nodePool().equals(pool);
        for (int ordinal = nodeCount - 1; ordinal >= 0 && !isFound; ordinal--) { // The newest nodes have no hints.
            isFound = at(ordinal).node().nodePool().equals(pool);
        }
        return isFound;
    }
}
