package dev.steppe.state;

import dev.steppe.model.node.Node;
import dev.steppe.state.table.NodeChanges;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a view, divided into <em>parts</em> by their values of some targets, such as {@code ${meta.rack}}. What
 * depends only on these values is computed once for each part, however the nodes differ otherwise. Following a new view
 * costs what changed. Owned by one {@link NodePartitions}.
 *
 * <p>The numbers of parts and the order of their nodes depend on the views seen before, so no result may depend on
 * them. A part may be empty.
 */
public final class NodePartition {
    /** No node, or no part. */
    public static final int NONE = -1;

    private static final int EMPTY_PARTS_MIN = 64; // so many empty parts are always kept

    private final List<Function<Node, @Nullable String>> targets;
    private final boolean isOfClass;
    private final Map<List<@Nullable String>, Integer> byValues = new HashMap<>(); // never iterated
    private final IntArrayList listed = new IntArrayList();
    private final BitSet lackingParts = new BitSet();
    private int[] ofClass = {};
    private int[] ofNode = {};
    private int[] next = {}; // by node: the list of its part
    private int[] previous = {};
    private int[] first = {}; // by part
    private int[] sizes = {};
    private int nodeCount;
    private long nodeHash;
    private @Nullable NodeChanges shown;

    /** Creates a partition; {@code isOfClass} is whether all nodes of one computed class have the same values. */
    NodePartition(List<Function<Node, @Nullable String>> targets, boolean isOfClass) {
        this.targets = targets;
        this.isOfClass = isOfClass;
    }

    /** Updates the partition to the nodes of this view. */
    void show(StateView view) {
        NodeChanges before = shown;
        shown = view.nodes().changes();
        if (before != null && nodeHash == view.nodeHash()) {
            return;
        }
        nodeHash = view.nodeHash();
        int count = view.nodes().nodeCount();
        listed.clear();
        boolean isListed = before != null && shown.addSince(before, listed);
        if (!isListed || partCount() > 2 * count + EMPTY_PARTS_MIN) {
            clear();
            listed.clear();
        }
        while (nodeCount > count) {
            unlink(--nodeCount);
        }
        for (int i = 0; i < listed.size(); i += NodeChanges.FIELD_COUNT) {
            int ordinal = listed.getInt(i);
            if (ordinal < nodeCount) {
                unlink(ordinal);
                link(ordinal, partOn(ordinal, view));
            }
        }
        ofNode = grown(ofNode, count);
        next = grown(next, count);
        previous = grown(previous, count);
        for (; nodeCount < count; nodeCount++) {
            link(nodeCount, partOn(nodeCount, view));
        }
    }

    private void clear() {
        byValues.clear();
        Arrays.fill(ofClass, NONE);
        nodeCount = 0;
    }

    private int partOn(int ordinal, StateView view) {
        if (!isOfClass) {
            return partOf(view.nodeAt(ordinal).node());
        }
        NodeColumns.Page page = view.nodes().page(ordinal >>> NodeColumns.PAGE_SHIFT);
        int nodeClass = page.nodeClass()[ordinal & (NodeColumns.PAGE_ROWS - 1)];
        ofClass = grown(ofClass, nodeClass + 1);
        if (ofClass[nodeClass] == NONE) {
            ofClass[nodeClass] = partOf(view.nodeAt(ordinal).node());
        }
        return ofClass[nodeClass];
    }

    private int partOf(Node node) {
        List<@Nullable String> values = new ArrayList<>(targets.size());
        targets.forEach(target -> values.add(target.apply(node)));
        int part = partCount();
        Integer known = byValues.putIfAbsent(values, part);
        if (known != null) {
            return known;
        }
        first = grown(first, part + 1);
        sizes = grown(sizes, part + 1);
        first[part] = NONE;
        sizes[part] = 0;
        lackingParts.set(part, values.contains(null));
        return part;
    }

    private void link(int ordinal, int part) {
        ofNode[ordinal] = part;
        previous[ordinal] = NONE;
        next[ordinal] = first[part];
        if (first[part] != NONE) {
            previous[first[part]] = ordinal;
        }
        first[part] = ordinal;
        sizes[part]++;
    }

    private void unlink(int ordinal) {
        int part = ofNode[ordinal];
        if (previous[ordinal] == NONE) {
            first[part] = next[ordinal];
        } else {
            next[previous[ordinal]] = next[ordinal];
        }
        if (next[ordinal] != NONE) {
            previous[next[ordinal]] = previous[ordinal];
        }
        sizes[part]--;
    }

    private static int[] grown(int[] numbers, int length) {
        if (length <= numbers.length) {
            return numbers;
        }
        int[] longer = Arrays.copyOf(numbers, Math.max(length, numbers.length + numbers.length / 2));
        Arrays.fill(longer, numbers.length, longer.length, NONE);
        return longer;
    }

    /** The number of targets. */
    public int targetCount() {
        return targets.size();
    }

    /** The number of parts; all part numbers are below it. */
    public int partCount() {
        return byValues.size();
    }

    /** The part of a node. */
    public int partOfNode(int ordinal) {
        return ofNode[ordinal];
    }

    /** The part of all nodes of a computed class; {@link #NONE} if they may differ, or if there is none. */
    public int partOfClass(int nodeClass) {
        return nodeClass < ofClass.length ? ofClass[nodeClass] : NONE;
    }

    /** The part with these values of the targets, or {@link #NONE}. */
    public int partWith(List<String> values) {
        return byValues.getOrDefault(values, NONE);
    }

    /** Whether a target does not resolve on the nodes of the part. */
    public boolean lacksValue(int part) {
        return lackingParts.get(part);
    }

    /** The number of nodes in the part. */
    public int sizeOf(int part) {
        return sizes[part];
    }

    /** The first node of the part, or {@link #NONE}. */
    public int firstOf(int part) {
        return first[part];
    }

    /** The next node of the same part, or {@link #NONE}. */
    public int after(int ordinal) {
        return next[ordinal];
    }
}
