package dev.steppe.rank;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.table.NodeChanges;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A {@link NodeIndex} of the ready nodes whose classes are <em>states</em>: nodes of one state have equal capacities
 * and equal free amounts, disk aside, so they are equally full for every request. Costs nothing until it is first used,
 * and then reads the nodes that have changed since its last use. Owned by one {@link NodeSearch}.
 */
final class NodeStates {
    /** Leaves room for the number after the highest. */
    private static final int NUMBER_MASK = (1 << 30) - 1;

    private final NodeSearch nodes;
    private final boolean isOfDevices;
    private final NodeIndex index = new NodeIndex();
    private final Int2ObjectHashMap<Numbered> byNumber = new Int2ObjectHashMap<>(); // never iterated
    private final BitSet outdated = new BitSet();
    private final BitSet planned = new BitSet(); // read with the placements and stops of the current plan
    private final IntArrayList listed = new IntArrayList();
    private @Nullable Numbered[] ofNode = {};
    private @Nullable NodeChanges shown;

    private record State(
            int cpuMhz,
            int memoryMb,
            int coreMhz,
            int freeCpuMhz,
            int freeMemoryMb,
            NamedAmounts amounts,
            NamedAmounts freeAmounts,
            FreeDevices devices) {}

    /** Of all models together: the free thousandths, the whole devices, and the thousandths of the emptiest device. */
    private record FreeDevices(int thousandths, int wholeCount, int mostThousandths) {
        static final FreeDevices NONE = new FreeDevices(0, 0, 0);
    }

    private static final class Numbered {
        private final State state;
        private final int number;
        private int nodeCount;

        Numbered(State state, int number) {
            this.state = state;
            this.number = number;
        }
    }

    /** {@code isOfDevices}: whether states include devices, and nodes without a free part of one are left out. */
    NodeStates(NodeSearch nodes, boolean isOfDevices) {
        this.nodes = nodes;
        this.isOfDevices = isOfDevices;
    }

    /** The plan has placed or stopped an allocation on the node. */
    void touch(int ordinal) {
        if (shown != null) {
            outdated.set(ordinal);
        }
    }

    void discardPlan() {
        outdated.or(planned);
        planned.clear();
    }

    /** The index under {@code proposal}, whose columns the search has. */
    NodeIndex index(ProposedState proposal) {
        if (ofNode.length < nodes.capacityCount()) {
            ofNode = Arrays.copyOf(ofNode, nodes.capacityCount());
            index.grow(ofNode.length);
        }
        NodeChanges before = shown;
        shown = proposal.view().nodes().changes();
        listed.clear();
        if (before == null || !shown.addSince(before, listed)) {
            outdated.set(0, nodes.nodeCount());
        }
        for (int i = 0; i < listed.size(); i += NodeChanges.FIELD_COUNT) {
            outdated.set(listed.getInt(i));
        }
        for (int i = outdated.nextSetBit(0); i >= 0 && i < nodes.nodeCount(); i = outdated.nextSetBit(i + 1)) {
            move(i, nodes.isEligible(i) ? read(i, proposal) : null);
            if (proposal.isChangedOn(i)) {
                planned.set(i);
            }
        }
        outdated.clear();
        return index;
    }

    /** False if no node of this node's state has enough free devices, whatever their models. */
    boolean mayHaveDevices(int ordinal, GroupRequest needs) {
        FreeDevices free = Objects.requireNonNull(ofNode[ordinal]).state.devices;
        boolean isOneShare = needs.deviceRequestCount() == 1 && needs.wholeDeviceCount() == 0;
        return needs.wholeDeviceCount() <= free.wholeCount
                && needs.deviceThousandths() <= (isOneShare ? free.mostThousandths : free.thousandths);
    }

    /** Null if the node is left out. */
    private @Nullable State read(int ordinal, ProposedState proposal) {
        StateView view = proposal.view();
        Node node = view.nodeAt(ordinal).node();
        FreeDevices devices = isOfDevices ? freeDevices(node, ordinal, proposal) : FreeDevices.NONE;
        if (isOfDevices && devices.thousandths == 0) {
            return null;
        }
        NamedAmounts amounts = view.amountsOf(ordinal);
        return new State(
                node.capacity().cpuMhz(),
                node.capacity().memoryMb(),
                node.equipment().cores().coreMhz(),
                nodes.freeCpuMhz(ordinal),
                nodes.freeMemoryMb(ordinal),
                amounts,
                amounts.isEmpty() ? amounts : proposal.freeAmounts(ordinal),
                devices);
    }

    private static FreeDevices freeDevices(Node node, int ordinal, ProposedState proposal) {
        int groupCount = node.equipment().devices().size();
        if (groupCount == 0) {
            return FreeDevices.NONE;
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
        return new FreeDevices(capacity.freeThousandths(), wholeCount, most);
    }

    private void move(int ordinal, @Nullable State state) {
        Numbered before = ofNode[ordinal];
        Numbered now = state == null ? null : numbered(state);
        ofNode[ordinal] = now;
        if (now == null) {
            index.remove(ordinal);
        } else {
            now.nodeCount++;
            nodes.putInto(index, ordinal, now.number);
        }
        if (before != null && --before.nodeCount == 0) {
            byNumber.remove(before.number);
        }
    }

    /**
     * The number is the hash of the state unless that is taken, so that the order of a walk hardly depends on earlier
     * views. A state may get a second number after a collision, which costs one more visit.
     */
    private Numbered numbered(State state) {
        int number = state.hashCode() & NUMBER_MASK;
        Numbered known = byNumber.get(number);
        while (known != null && !known.state.equals(state)) {
            number = (number + 1) & NUMBER_MASK;
            known = byNumber.get(number);
        }
        if (known == null) {
            known = new Numbered(state, number);
            byNumber.put(number, known);
        }
        return known;
    }
}
