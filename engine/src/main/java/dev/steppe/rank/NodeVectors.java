package dev.steppe.rank;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.table.NodeChanges;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The ready nodes in a {@link VectorTree}, indexed by all values that decide whether groups of one {@link Layout} fit
 * them and how full they are then. Nodes without a free part of a needed amount or device are left out. Before each
 * search it reads the nodes that have changed since the last. Owned by one {@link NodeVectorsCache}.
 */
final class NodeVectors {
    // The fields of a vector.
    static final int ORDINAL = 0;
    static final int CLASS = 1;
    /** Twice the hash of the pool's name, plus 1 if the node has GPUs. */
    static final int POOL = 2;
    /** A lower bound of the node's number of allocations of the group that is searched for. */
    static final int OWN_COUNT = 3;
    /**
     * Whether the node is before, in or after the planner's shard. This field only keeps the nodes of a section
     * together.
     */
    private static final int SECTION = 4;

    private static final int DIMENSIONS = 5;

    // The fields of a dimension, from fieldOf on.
    static final int FREE = 0;
    static final int CAPACITY = 1;
    /** The free fraction of the capacity, by {@link #partOf}, plus {@link #PART_OFFSET}. */
    static final int PART = 2;

    // The fields of a layout with cores or devices, from partsField on. Devices of all models count together.
    static final int CORE_MHZ = 0;
    static final int FREE_THOUSANDTHS = 1;
    static final int WHOLE_DEVICES = 2;
    static final int EMPTIEST_DEVICE = 3;

    /** The result of {@link #partOf} for an amount that is the whole capacity. */
    static final long WHOLE = 1L << 28;

    /**
     * The offset that saves the tree from dividing remainders below a 64th, which few requests fit. The tree divides
     * values by their ratio. That keeps nearly full nodes away from nodes with room, and halves the visits of a linear
     * scale.
     */
    static final long PART_OFFSET = WHOLE / 64;

    private final NodeSearch nodes;
    private final Layout layout;
    private final VectorTree tree;
    private final long[] vector;
    private final BitSet outdated = new BitSet();
    private final BitSet planned = new BitSet(); // read with the placements and stops of the current plan
    private final IntArrayList counted = new IntArrayList(); // whose OWN_COUNT is not 0; a node may repeat
    private final IntArrayList listed = new IntArrayList();
    private long countedGroup;
    private @Nullable NodeChanges shown;

    /**
     * The kinds of resources that groups need. Their scored <em>dimensions</em> are CPU, memory, the named amounts, and
     * perhaps the disk.
     */
    record Layout(List<String> names, boolean scoresDisk, boolean hasCores, boolean hasDevices) {
        int dimensionCount() {
            return 2 + names.size() + (scoresDisk ? 1 : 0);
        }

        int partsField() {
            return fieldOf(dimensionCount());
        }
    }

    NodeVectors(NodeSearch nodes, Layout layout) {
        this.nodes = nodes;
        this.layout = layout;
        vector = new long[layout.partsField() + (layout.hasCores || layout.hasDevices ? EMPTIEST_DEVICE + 1 : 0)];
        tree = new VectorTree(delays());
    }

    /**
     * The delay of each field: the tree divides by pool, section and own count first, then by the free parts, and by
     * class and ordinal last.
     */
    private int[] delays() {
        int[] delays = new int[vector.length];
        Arrays.fill(delays, DIMENSIONS, delays.length, VectorTree.AFTER);
        for (int dimension = 0; dimension < layout.dimensionCount(); dimension++) {
            delays[fieldOf(dimension) + CAPACITY] += 1; // It matters less to the score than the free part.
            delays[fieldOf(dimension) + FREE] += VectorTree.AFTER; // It follows from the other two.
        }
        delays[CLASS] = 3 * VectorTree.AFTER;
        delays[ORDINAL] = 4 * VectorTree.AFTER;
        return delays;
    }

    static int fieldOf(int dimension) {
        return DIMENSIONS + (PART + 1) * dimension;
    }

    /** The amount divided by the capacity, rounded down, from 0 to {@link #WHOLE}. */
    static long partOf(long amount, long capacity) {
        return amount <= 0 ? 0 : amount >= capacity ? WHOLE : (long) ((double) amount / capacity * WHOLE);
    }

    Layout layout() {
        return layout;
    }

    /** The plan has placed or stopped an allocation on the node. */
    void touch(int ordinal) {
        outdated.set(ordinal);
    }

    void discardPlan() {
        outdated.or(planned);
        planned.clear();
    }

    /**
     * The tree under {@code proposal}, whose columns the search has.
     *
     * @param group identifies the group that has these {@code marks}
     */
    VectorTree tree(ProposedState proposal, long group, NodeMarks marks) {
        NodeChanges before = shown;
        shown = proposal.view().nodes().changes();
        listed.clear();
        if (before == null || !shown.addSince(before, listed)) {
            outdated.set(0, nodes.nodeCount());
        }
        for (int i = 0; i < listed.size(); i += NodeChanges.FIELD_COUNT) {
            outdated.set(listed.getInt(i));
        }
        while (group != countedGroup && !counted.isEmpty()) {
            int ordinal = counted.popInt();
            if (!outdated.get(ordinal)) {
                setOwnCount(ordinal, 0);
            }
        }
        countedGroup = group;
        for (int i = outdated.nextSetBit(0); i >= 0 && i < nodes.nodeCount(); i = outdated.nextSetBit(i + 1)) {
            if (nodes.isEligible(i) && read(i, proposal)) {
                put(i, marks.allocationCount(i));
            } else {
                tree.remove(i);
            }
            if (proposal.isChangedOn(i)) {
                planned.set(i);
            }
        }
        outdated.clear();
        return tree;
    }

    /** Corrects {@link #OWN_COUNT}, which is otherwise written only when the node changes. */
    void setOwnCount(int ordinal, int count) {
        if (tree.read(ordinal, vector)) {
            put(ordinal, count);
        }
    }

    private void put(int ordinal, int ownCount) {
        vector[OWN_COUNT] = ownCount;
        tree.put(ordinal, vector);
        if (ownCount > 0) {
            counted.addInt(ordinal);
        }
    }

    /** Fills {@link #vector}; false if the node is left out. */
    private boolean read(int ordinal, ProposedState proposal) {
        StateView view = proposal.view();
        vector[ORDINAL] = ordinal;
        vector[CLASS] = nodes.nodeClass(ordinal);
        PoolPart part = nodes.poolPartOf(ordinal);
        vector[POOL] = 2L * part.pool().hashCode() + (part.hasGpus() ? 1 : 0);
        vector[SECTION] = ordinal < nodes.nearFrom() ? 0 : ordinal < nodes.nearTo() ? 1 : 2;
        set(0, nodes.freeCpuMhz(ordinal), nodes.capacityCpuMhz(ordinal));
        set(1, nodes.freeMemoryMb(ordinal), nodes.capacityMemoryMb(ordinal));
        NamedAmounts free = layout.names.isEmpty() ? NamedAmounts.NONE : proposal.freeAmounts(ordinal);
        for (int i = 0; i < layout.names.size(); i++) {
            String name = layout.names.get(i);
            if (free.get(name) <= 0) {
                return false;
            }
            set(2 + i, free.get(name), view.amountsOf(ordinal).get(name));
        }
        if (layout.scoresDisk) {
            int diskMb = view.nodeAt(ordinal).node().capacity().diskMb();
            set(layout.dimensionCount() - 1, nodes.freeDiskMb(ordinal), diskMb);
        }
        if (layout.hasCores) {
            int coreMhz = view.nodeAt(ordinal).node().equipment().cores().coreMhz();
            vector[layout.partsField() + CORE_MHZ] = Math.max(0, coreMhz);
        }
        return !layout.hasDevices || readDevices(ordinal, proposal);
    }

    private void set(int dimension, long free, long capacity) {
        int at = fieldOf(dimension);
        vector[at + FREE] = free;
        vector[at + CAPACITY] = capacity;
        vector[at + PART] = partOf(free, capacity) + PART_OFFSET;
    }

    private boolean readDevices(int ordinal, ProposedState proposal) {
        Node node = proposal.view().nodeAt(ordinal).node();
        int groupCount = node.equipment().devices().size();
        if (groupCount == 0) {
            return false;
        }
        DeviceCapacity capacity = DeviceCapacity.of(node, new int[groupCount]);
        for (Held held : proposal.heldOn(ordinal)) {
            capacity.take(held);
        }
        int wholeCount = 0;
        int most = 0;
        for (int group = 0; group < groupCount; group++) {
            wholeCount += capacity.wholeCount(group);
            for (int thousandths : capacity.free(group)) {
                most = Math.max(most, thousandths);
            }
        }
        int at = layout.partsField();
        vector[at + FREE_THOUSANDTHS] = capacity.freeThousandths();
        vector[at + WHOLE_DEVICES] = wholeCount;
        vector[at + EMPTIEST_DEVICE] = most;
        return capacity.freeThousandths() != 0;
    }
}
