package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.KeptRoom;
import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.RoomHolds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.move.StoredMove;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The room that the stored moves and the {@link KeptRoom} hold, by node ({@code engine/docs/internals/moves.md#room}).
 * It follows their rows whether or not jobs wait, so the view that frees room for a later move also holds it. Owned by
 * {@link JobQueue}.
 *
 * <p>A node keeps free the peak of what its moves need in their order. For example, 2 GB arrive, 3 GB leave and 4 GB
 * arrive: the sums are 2, -1 and 3, so 3 GB are held at first, and 4 GB once the departure has freed its part.
 */
final class MoveHolds {
    /** The peak is exact for so many next moves of a node; the later ones count by their sum. */
    private static final int PEAK_MOVES_MAX = 64;

    private static final String KEPT_ROOM_KEY = KeptRoom.TABLE.storedKey("");
    private static final MoveHold[] NO_HOLDS = new MoveHold[0];

    private final Map<AllocationId, Item> items = new HashMap<>(); // look-up only
    private final Map<String, NodeMoves> nodes = new HashMap<>(); // its order has no effect
    private final Set<String> changedNodeIds = new HashSet<>(); // its order has no effect
    private final Set<AllocationId> asking = new HashSet<>(); // look-up only
    /** A superset of the jobs on whose priority a hold depends. */
    private final Set<JobKey> ranked = new HashSet<>(); // look-up only

    private final BitSet changed = new BitSet();
    private final BitSet held = new BitSet();
    private @Nullable MoveHold[] byOrdinal = NO_HOLDS;
    /** The job of the kept room, by node. */
    private final Map<String, JobKey> kept = new HashMap<>(); // its order has no effect

    private @Nullable StateView view;
    private @Nullable QueueView ownView;
    private int lowestPriority = Integer.MAX_VALUE;

    /** A move with the amounts and ports of its allocation. */
    private record Item(StoredMove move, String fromNodeId, NodeAmounts amounts, List<Integer> ports, JobKey job) {
        boolean hasArrived() {
            return move.phase() == Phase.PAIRED || hasLeft();
        }

        boolean hasLeft() {
            return move.phase() == Phase.STARTING || move.phase() == Phase.DONE;
        }
    }

    /** The moves from and to one node. */
    private static final class NodeMoves {
        /** The arrivals and departures that are still to come, by position. */
        private final TreeMap<Long, Item> coming = new TreeMap<>();

        /** The departures that hold what the node has freed, by position. */
        private final TreeMap<Long, Item> holding = new TreeMap<>();

        private NodeAmounts comingSum = NodeAmounts.NONE; // arrivals less departures
        private NodeAmounts freedSum = NodeAmounts.NONE; // past departures less past arrivals
        private int itemCount;
    }

    /** Starts from all rows of the view; null = this server does not lead. */
    void reset(@Nullable StateView newView) {
        view = newView;
        items.clear();
        asking.clear();
        ranked.clear();
        lowestPriority = Integer.MAX_VALUE;
        nodes.clear();
        held.clear();
        byOrdinal = NO_HOLDS;
        ownView = null;
        kept.clear();
        if (newView != null) {
            readKeptRoom(newView);
            StoredMove.TABLE.keys(newView).forEach(id -> read(id, newView));
            publish(newView);
        }
    }

    /** Follows the next view. Returns the ordinals whose holds have changed, which are valid until the next call. */
    BitSet onView(StateView before, StateView after) {
        view = after;
        changed.clear();
        List<String> keys = after.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            AllocationId id = StoredMove.TABLE.keyOf(keys.get(i));
            if (id != null) {
                read(id, after);
            } else if (keys.get(i).equals(KEPT_ROOM_KEY)) {
                readKeptRoom(after);
            }
        }
        if (!held.isEmpty() && FreedNodes.isRenumbered(before, after)) {
            changed.or(held);
            held.clear();
            byOrdinal = NO_HOLDS;
            changedNodeIds.addAll(nodes.keySet());
            changedNodeIds.addAll(kept.keySet());
        }
        if (!ranked.isEmpty() && after.journal().hasJobs() && hasPriorityChanged(before, after)) {
            rereadPurged(after);
            changedNodeIds.addAll(nodes.keySet());
            changedNodeIds.addAll(kept.keySet());
        }
        if (!changedNodeIds.isEmpty()) {
            publish(after);
        }
        return changed;
    }

    private boolean hasPriorityChanged(StateView before, StateView after) {
        return after.journal().jobs().stream()
                .anyMatch(job -> ranked.contains(job) && priorityOf(job, before, 0) != priorityOf(job, after, 0));
    }

    /** No successor of a purged job arrives, and the leader ends its moves only later. */
    private void rereadPurged(StateView current) {
        items.keySet().stream()
                .filter(id -> specOf(Objects.requireNonNull(items.get(id)).job, current) == null)
                .sorted()
                .toList()
                .forEach(id -> read(id, current));
    }

    private static int priorityOf(JobKey key, StateView current, int ifAbsent) {
        Job job = specOf(key, current);
        return job == null ? ifAbsent : job.priority();
    }

    private void readKeptRoom(StateView current) {
        changedNodeIds.addAll(kept.keySet());
        kept.clear();
        KeptRoom room = KeptRoom.of(current);
        if (room != null) {
            room.nodeIds().forEach(nodeId -> kept.put(nodeId, room.job()));
            changedNodeIds.addAll(room.nodeIds());
        }
    }

    private void read(AllocationId id, StateView current) {
        Item before = items.remove(id);
        if (before != null) {
            count(before, -1);
        }
        StoredMove move = StoredMove.of(current, id);
        Allocation row = current.allocation(id);
        Job job = row == null ? null : specOf(row.slot().job(), current);
        if (job != null && move != null && !move.holdsRoom() && move.isWaiting(current.cursorAt(id))) {
            asking.add(id);
            lowestPriority = Math.min(lowestPriority, job.priority());
        } else if (asking.remove(id) && asking.isEmpty()) {
            lowestPriority = Integer.MAX_VALUE;
        }
        if (move != null && row != null && (move.holdsRoom() || move.phase() == Phase.DONE)) {
            TaskGroup group = job == null ? null : job.group(row.slot().group()).orElse(null);
            Item item = new Item(
                    move,
                    row.nodeId(),
                    NodeAmounts.of(row, current),
                    group == null ? List.of() : NodeAmounts.of(group).staticPorts(),
                    row.slot().job());
            if (job != null || item.hasArrived()) {
                items.put(id, item);
                count(item, 1);
            }
        }
    }

    private static @Nullable Job specOf(@Nullable JobKey key, StateView current) {
        JobVersion job = key == null ? null : current.job(key);
        return job == null ? null : job.spec();
    }

    /** Adds (1) or removes (-1) the move on both of its nodes. */
    private void count(Item item, int sign) {
        count(item.move.toNodeId(), item, sign, item.amounts.times(sign), item.hasArrived());
        NodeMoves source = count(item.fromNodeId, item, sign, item.amounts.times(-sign), item.hasLeft());
        if (item.move.holdsRoom()) {
            enter(source.holding, item, sign);
        }
    }

    private NodeMoves count(String nodeId, Item item, int sign, NodeAmounts growth, boolean isPast) {
        NodeMoves node = nodes.computeIfAbsent(nodeId, _ -> new NodeMoves());
        if (isPast) {
            node.freedSum = node.freedSum.minus(growth);
        } else {
            node.comingSum = node.comingSum.plus(growth);
            enter(node.coming, item, sign);
        }
        node.itemCount += sign;
        if (node.itemCount == 0) {
            nodes.remove(nodeId);
        }
        changedNodeIds.add(nodeId);
        return node;
    }

    private static void enter(Map<Long, Item> byPosition, Item item, int sign) {
        byPosition.compute(item.move.position(), (position, before) -> sign > 0 ? item : null);
    }

    private void publish(StateView current) {
        @Nullable MoveHold[] next = Arrays.copyOf(byOrdinal, current.nodeCount());
        for (String nodeId : changedNodeIds) {
            NodeRow row = current.node(nodeId);
            NodeMoves node = nodes.get(nodeId);
            JobKey keptFor = kept.get(nodeId);
            MoveHold hold = row == null || (node == null && keptFor == null)
                    ? null
                    : holdOf(Objects.requireNonNullElseGet(node, NodeMoves::new), keptFor, row, current);
            // The job that gets the room has to look at each step, also if the hold stays the same.
            if (row != null
                    && (!Objects.equals(hold, next[row.ordinal()]) || (hold != null && hold.roomFor() != null))) {
                next[row.ordinal()] = hold;
                held.set(row.ordinal(), hold != null);
                changed.set(row.ordinal());
            }
        }
        changedNodeIds.clear();
        byOrdinal = held.isEmpty() ? NO_HOLDS : next;
        if (held.isEmpty()) {
            ranked.clear();
        }
    }

    private @Nullable MoveHold holdOf(NodeMoves node, @Nullable JobKey keptFor, NodeRow row, StateView current) {
        NodeAmounts sum = NodeAmounts.NONE;
        NodeAmounts peak = node.comingSum.max(NodeAmounts.NONE);
        SortedSet<Integer> ports = new TreeSet<>();
        int priority = 0;
        Iterator<Item> next = node.coming.values().iterator();
        for (int i = 0; i < PEAK_MOVES_MAX && next.hasNext(); i++) {
            Item item = next.next();
            boolean isArrival = item.move.toNodeId().equals(row.node().id());
            sum = isArrival ? sum.plus(item.amounts) : sum.minus(item.amounts);
            peak = peak.max(sum);
            ports.addAll(isArrival ? item.ports : List.of());
            priority = Math.max(priority, priorityOf(item.job, current, 0));
            ranked.add(item.job);
        }
        NodeAmounts claimedPorts = new NodeAmounts(0, 0, 0, 0, 0, 0, List.copyOf(ports), NamedAmounts.NONE);
        Item departure =
                node.holding.isEmpty() ? null : node.holding.lastEntry().getValue();
        JobKey movedFor = departure == null ? null : departure.move.terms().roomFor();
        JobKey roomFor = movedFor == null ? keptFor : movedFor;
        NodeAmounts all = departure == null ? peak : peak.max(node.freedSum);
        if (roomFor != null) {
            all = NodeAmounts.capacityOf(row.node()); // The job also needs what was free before.
            priority = Math.max(priority, priorityOf(roomFor, current, Integer.MAX_VALUE));
            ranked.add(roomFor);
        }
        all = all.plus(claimedPorts);
        return all.equals(NodeAmounts.NONE) ? null : new MoveHold(peak.plus(claimedPorts), all, roomFor, priority);
    }

    /** A lower bound for the priorities of the jobs whose moves hold no room yet, and so compete with waiting jobs. */
    int lowestPriority() {
        return lowestPriority;
    }

    /** The holds by ordinal; empty if there are none, and never written again. */
    @Nullable
    MoveHold[] byOrdinal() {
        return byOrdinal;
    }

    /** The ordinals of the nodes with a hold. Read-only. */
    BitSet ordinals() {
        return held;
    }

    /** What planners work on while no job waits; null if nothing is held. The same object for the same view. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // Each change of the holds makes a new object.
    QueueView viewOfTheirOwn(RoomHolds roomHolds) {
        StateView current = view;
        if (current == null || (held.isEmpty() && roomHolds.isEmpty())) {
            ownView = null;
        } else if (ownView == null
                || ownView.view().index() != current.index()
                || ownView.claims().roomHolds() != roomHolds) {
            ownView = new QueueView(
                    current, Claims.none(current.index()).beside(byOrdinal).beside(roomHolds));
        }
        return ownView;
    }

    /** Whether {@link #viewOfTheirOwn} has returned this object. */
    @SuppressWarnings("ReferenceEquality") // Claims have no other equality.
    boolean isOwnView(QueueView published) {
        return published == ownView;
    }
}
