package dev.steppe.rank.fragment;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.CapacityScore;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.table.NodeColumns;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The free capacity of every node under the current plan, including devices. Owned by one planner.
 *
 * <p>Nodes whose allocations have not changed since the last view are not read again. Changes are numbered, so that
 * users can tell which of their derived values are outdated.
 */
final class FleetCapacity {
    private static final int ROWS = NodeColumns.PAGE_ROWS;
    private static final Object NEVER_READ = new Object();

    private final DeviceKinds kinds = new DeviceKinds();
    private final DeviceStates states = new DeviceStates();
    private final DeviceStates wholesStates = new DeviceStates(); // never more than in states
    private final FreeColumns free = new FreeColumns();
    private CapacityScore latestScore = CapacityScore.OF_NOTHING;
    private NodeColumns.@Nullable Page[] pages = new NodeColumns.Page[0];
    private @Nullable NodeCapacity[] nodes = new NodeCapacity[0];
    private Object[] live = new Object[0];
    private long[] latest = new long[0]; // by node: number of its last change
    private long[] supply = new long[0];
    private int nodeCount;
    private int[] changed = new int[1 << 10];
    private long changeCount;
    private long equipmentCount;
    private long nodeHash;
    private int boundedCount;
    private final IntArrayList touched = new IntArrayList(); // nodes that the plan changed since the last catchUp
    private @Nullable ProposedState proposal;
    private boolean isViewRead;

    /** Starts an attempt; changes since the last view are read on demand. */
    void begin(ProposedState newProposal) {
        proposal = newProposal;
        isViewRead = false;
        touched.clear();
    }

    /** Records that the plan placed or stopped an allocation on the node; the proposal must be up to date. */
    void touch(int ordinal) {
        touched.addInt(ordinal);
    }

    /** Reads all changes since the last call. */
    void catchUp() {
        if (isViewRead && touched.isEmpty()) {
            return;
        }
        ProposedState now = Objects.requireNonNull(proposal);
        if (!isViewRead) {
            readView(now);
            isViewRead = true;
        }
        for (int i = 0; i < touched.size(); i++) {
            int ordinal = touched.getInt(i);
            read(ordinal, now);
            // The next view must be read again here, as it may differ from the plan.
            live[ordinal] = NEVER_READ;
            pages[ordinal >>> NodeColumns.PAGE_SHIFT] = null;
        }
        touched.clear();
    }

    private void readView(ProposedState proposal) {
        NodeColumns columns = proposal.view().nodes();
        if (columns.nodeCount() < nodeCount) {
            forget(columns.nodeCount());
        }
        boolean isSameFleet =
                nodeCount == columns.nodeCount() && nodeHash == proposal.view().nodeHash();
        nodeCount = columns.nodeCount();
        nodeHash = proposal.view().nodeHash();
        int pageCount = (nodeCount + ROWS - 1) >>> NodeColumns.PAGE_SHIFT;
        grow(pageCount);
        for (int i = 0; i < pageCount; i++) {
            NodeColumns.Page page = columns.page(i);
            if (page != pages[i]) {
                int first = i << NodeColumns.PAGE_SHIFT;
                int rows = Math.min(ROWS, nodeCount - first);
                for (int place = 0; place < rows; place++) {
                    if (!isSameFleet || live[first + place] != page.live(place)) {
                        readIfChanged(first + place, page.live(place), proposal);
                    }
                }
                pages[i] = page;
            }
        }
    }

    /** Removes nodes: those from {@code newCount} on are gone or have another ordinal now. */
    private void forget(int newCount) {
        for (int i = newCount; i < nodeCount; i++) {
            NodeCapacity gone = at(i);
            count(gone, -1);
            boundedCount -= isBounded(gone.node());
            nodes[i] = null;
            live[i] = NEVER_READ;
            pages[i >>> NodeColumns.PAGE_SHIFT] = null;
        }
        equipmentCount++;
        changeCount += changed.length + 1; // exceeds what remembers() accepts: users start over
    }

    private void grow(int pageCount) {
        if (pageCount > pages.length) {
            int capacity = Math.max(4, Math.max(pageCount, pages.length * 2));
            int known = live.length;
            pages = Arrays.copyOf(pages, capacity);
            nodes = Arrays.copyOf(nodes, capacity * ROWS);
            live = Arrays.copyOf(live, capacity * ROWS);
            latest = Arrays.copyOf(latest, capacity * ROWS);
            free.grow(capacity * ROWS);
            Arrays.fill(live, known, live.length, NEVER_READ);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A node that was registered again is another object and must be read again.
    private void readIfChanged(int ordinal, Object liveNow, ProposedState proposal) {
        Node node = proposal.view().nodeAt(ordinal).node();
        NodeCapacity capacity = nodes[ordinal];
        boolean isOther = capacity == null || capacity.node() != node;
        if (isOther) {
            replace(ordinal, capacity, node);
        }
        if (isOther || live[ordinal] != liveNow) {
            read(ordinal, proposal);
            live[ordinal] = liveNow;
        }
    }

    /** Reads a node that is new or was registered again. */
    private void replace(int ordinal, @Nullable NodeCapacity before, Node node) {
        NodeCapacity now = new NodeCapacity(node, kinds.of(node));
        free.fullness[ordinal] = scoreOf(node.capacity());
        free.deviceKind[ordinal] =
                now.devices().groupCount() == 1 ? now.devices().kind(0) : FreeColumns.MIXED;
        nodes[ordinal] = now;
        boundedCount += isBounded(node) - (before == null ? 0 : isBounded(before.node()));
        if (before == null
                || !before.node().equipment().devices().equals(node.equipment().devices())) {
            supply = Arrays.copyOf(supply, kinds.count());
            if (before != null) {
                count(before, -1);
            }
            count(now, 1);
            equipmentCount += node.equipment().devices().isEmpty() && before == null ? 0 : 1;
        }
    }

    /** The score for nodes of this capacity. Such nodes are often registered in a row, so they share one object. */
    private CapacityScore scoreOf(Resources capacity) {
        if (!latestScore.isOf(capacity.cpuMhz(), capacity.memoryMb())) {
            latestScore = new CapacityScore(capacity.cpuMhz(), capacity.memoryMb());
        }
        return latestScore;
    }

    private static int isBounded(Node node) {
        return node.equipment().allocationsMax() == 0 ? 0 : 1;
    }

    private void count(NodeCapacity capacity, int sign) {
        List<DeviceGroup> groups = capacity.node().equipment().devices();
        for (int i = 0; i < groups.size(); i++) {
            for (DeviceGroup.Instance instance : groups.get(i).instances()) {
                supply[capacity.devices().kind(i)] += instance.healthy() ? sign : 0;
            }
        }
    }

    private void read(int ordinal, ProposedState proposal) {
        NodeCapacity capacity = at(ordinal);
        List<Held> held = proposal.heldOn(ordinal);
        proposal.shuttingDownOn(ordinal).forEach(allocation -> held.add(allocation.held()));
        held.removeIf(parts -> parts.devices().isEmpty());
        if (!capacity.update(proposal.usedOn(ordinal), held)) {
            return; // The placement of the plan has been committed.
        }
        free.put(ordinal, capacity);
        number(ordinal);
        changed[(int) (changeCount & (changed.length - 1))] = ordinal;
        latest[ordinal] = changeCount;
        changeCount++;
    }

    /**
     * Renumbers the device states if most numbers are outdated; returns whether it did. Then everything stored by these
     * numbers must be discarded.
     */
    boolean renumberStates() {
        if (!states.areTooMany(nodeCount)) {
            return false;
        }
        states.forget();
        wholesStates.forget();
        for (int i = 0; i < nodeCount; i++) {
            number(i);
        }
        return true;
    }

    private void number(int ordinal) {
        DeviceCapacity devices = at(ordinal).devices();
        free.deviceState[ordinal] = states.of(devices.fingerprint());
        free.wholesState[ordinal] = wholesStates.of(devices.fingerprintOfWholes());
    }

    int nodeCount() {
        return nodeCount;
    }

    NodeCapacity at(int ordinal) {
        NodeCapacity capacity = nodes[ordinal];
        if (capacity == null) {
            throw new IndexOutOfBoundsException("no node " + ordinal + " of " + nodeCount);
        }
        return capacity;
    }

    /** The free capacity of all nodes; must not be modified. */
    FreeColumns free() {
        return free;
    }

    DeviceKinds kinds() {
        return kinds;
    }

    /** A copy of the number of healthy devices of each kind, free or not, whatever the status of their nodes. */
    long[] supply() {
        return Arrays.copyOf(supply, kinds.count());
    }

    /** The number of nodes that limit their number of allocations. */
    int boundedCount() {
        return boundedCount;
    }

    /** Increases with every change of {@link #supply}. */
    long equipmentCount() {
        return equipmentCount;
    }

    /** The number of node changes so far. */
    long changeCount() {
        return changeCount;
    }

    /** Whether {@link #changedAt} still has all changes from number {@code since} on. */
    boolean remembers(long since) {
        return changeCount - since <= changed.length;
    }

    /** The node of change number {@code change}; -1 if the node changed again later. */
    int changedAt(long change) {
        int ordinal = changed[(int) (change & (changed.length - 1))];
        return latest[ordinal] == change ? ordinal : -1;
    }
}
