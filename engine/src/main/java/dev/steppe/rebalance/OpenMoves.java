package dev.steppe.rebalance;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The stored moves that the leader still has to look after, by job and by node. Owned by {@link MoveRunner}. */
final class OpenMoves {
    private static final Comparator<Item> ORDER = Comparator.comparingLong(item -> item.position);

    /** A move is given up after so long without progress: time for a few successors that are late. */
    private static final long STALL_MS = 1_800_000;
    /** The reasons of waits for an earlier move, which has a time bound of its own. */
    private static final Set<ReasonCode> FOR_EARLIER_MOVES =
            Set.of(ReasonCode.TARGET_NOT_LEFT, ReasonCode.TARGET_NEEDED_EARLIER, ReasonCode.SIBLING_MOVES_FIRST);

    private final Map<AllocationId, Item> byId = new HashMap<>(); // look-up only
    private final Map<JobKey, OfJob> jobs = new HashMap<>(); // look-up only
    private final Map<String, OfNode> nodes = new HashMap<>(); // look-up only

    /** All moves that are not over. */
    final NavigableSet<Item> open = newSet();

    final NavigableSet<Item> underWay = newSet();
    /** The moves that are done, and keep the room that they have made for a job. */
    final NavigableSet<Item> keeping = newSet();

    /** One move. The runner changes its copy of the row when it proposes a change, and reads it again from views. */
    static final class Item {
        final AllocationId id;
        final long position;
        final OfJob job;
        final OfNode source;
        final OfNode target;
        final NodeAmounts amounts;
        private StoredMove move;
        private long modifyIndex;
        /** Log time at which the move last had a prospect; -1 before its first wait. */
        private long prospectMs = -1;

        private List<NavigableSet<Item>> lines = List.of();

        private Item(Allocation row, NodeAmounts amounts, StoredMove move, OfJob job, OfNode source, OfNode target) {
            id = row.id();
            position = move.position();
            this.amounts = amounts;
            this.move = move;
            this.job = job;
            this.source = source;
            this.target = target;
        }

        StoredMove move() {
            return move;
        }

        List<Party> parties() {
            return List.of(job, source, target);
        }

        /** Whether the allocation still has its part of the source. */
        boolean isToLeave() {
            return isToArrive() || move.phase() == Phase.PAIRED;
        }

        /** Whether the successor is still to be placed. */
        boolean isToArrive() {
            return move.phase() == Phase.WAITING || move.phase().isPlacing();
        }

        /** Notes that the move waits for this reason. Returns whether it has waited too long without a prospect. */
        boolean hasStalled(CodedReason reason, long nowMs) {
            // Only room that a job or a drain needs is worth holding until a time limit, which may be days away.
            boolean isNeeded = move.terms().roomFor() != null || move.terms().isOfDrain();
            boolean hasProspect = !job.underWay.isEmpty()
                    || !target.underWay.isEmpty()
                    || FOR_EARLIER_MOVES.contains(reason.code())
                    || (isNeeded && reason.code().equals(ReasonCode.TARGET_AWAITS_LIMITED_WORK));
            prospectMs = hasProspect || prospectMs < 0 ? nowMs : prospectMs;
            return nowMs - prospectMs >= STALL_MS;
        }

        /** Removes the move from the lines in which it waits, and adds it to {@code newLines}. */
        void waitIn(List<NavigableSet<Item>> newLines) {
            lines.forEach(line -> line.remove(this));
            lines = newLines;
            lines.forEach(line -> line.add(this));
        }
    }

    /** The moves of a job or a node. */
    static class Party {
        /** The moves that are not over. */
        final NavigableSet<Item> open = newSet();

        final NavigableSet<Item> underWay = newSet();
        /** The line of the moves that wait for the job's budget, or for the pace of the target. */
        final NavigableSet<Item> forTurn = newSet();
        /** The line of the moves whose target cannot accept their successor yet. */
        final NavigableSet<Item> forRoom = newSet();
        /**
         * Log time of the last begin or end of one of the moves; -1 until a round of the runner has seen that event.
         */
        long progressMs = -1;

        private int itemCount;
    }

    static final class OfJob extends Party {
        final JobKey key;

        private OfJob(JobKey key) {
            this.key = key;
        }
    }

    static final class OfNode extends Party {
        final String id;
        /** The failed moves to this node, by position. */
        private final TreeMap<Long, Item> failed = new TreeMap<>();

        int arrivingCount;
        /** The amounts needed by the moves to this node that hold their room and have no successor yet. */
        NodeAmounts promised = NodeAmounts.NONE;
        /** The amounts that are still to leave this node, less the amounts that are still to arrive. */
        NodeAmounts relief = NodeAmounts.NONE;

        private long successIndex;

        private OfNode(String id) {
            this.id = id;
        }

        /** How many moves to this node have failed since the last successful move. */
        long failureCount() {
            failed.values().removeIf(item -> item.modifyIndex < successIndex);
            return failed.size();
        }
    }

    static NavigableSet<Item> newSet() {
        return new TreeSet<>(ORDER);
    }

    void clear() {
        byId.clear();
        jobs.clear();
        nodes.clear();
        open.clear();
        underWay.clear();
        keeping.clear();
    }

    boolean isEmpty() {
        return open.isEmpty() && keeping.isEmpty();
    }

    @Nullable
    Item item(AllocationId id) {
        return byId.get(id);
    }

    @Nullable
    OfJob job(JobKey key) {
        return jobs.get(key);
    }

    @Nullable
    OfNode node(String nodeId) {
        return nodes.get(nodeId);
    }

    /** Follows the row of the allocation's move. Returns its item; null if there is no such row, or none is needed. */
    @Nullable
    Item read(AllocationId id, StateView view) {
        StoredMove move = StoredMove.of(view, id);
        Allocation row = view.allocation(id);
        if (move != null && move.phase() == Phase.UNTRACKED) {
            move = move.isWaiting(view.cursorAt(id)) ? move.in(Phase.WAITING) : null;
        }
        Item item = byId.get(id);
        if (item != null && (move == null || row == null || move.position() != item.position)) {
            count(item, -1);
            item.waitIn(List.of());
            byId.remove(id);
            leave(item);
            item = null;
        }
        if (move == null || row == null) {
            return null;
        }
        if (item == null) {
            OfJob job = jobs.computeIfAbsent(row.slot().job(), OfJob::new);
            OfNode source = nodes.computeIfAbsent(row.nodeId(), OfNode::new);
            item = new Item(
                    row,
                    NodeAmounts.of(row, view),
                    move,
                    job,
                    source,
                    nodes.computeIfAbsent(move.toNodeId(), OfNode::new));
            byId.put(id, item);
            item.parties().forEach(party -> party.itemCount++);
            count(item, 1);
        }
        item.modifyIndex =
                Objects.requireNonNull(StoredMove.TABLE.stored(view, id)).modifyIndex();
        if (move.phase() == Phase.DONE && (move.terms().roomFor() == null || move.holdsRoom())) {
            item.target.successIndex = Math.max(item.target.successIndex, item.modifyIndex);
        }
        change(item, move);
        return item;
    }

    private void leave(Item item) {
        item.parties().forEach(party -> party.itemCount--);
        jobs.computeIfPresent(item.job.key, (key, job) -> isUnused(job) ? null : job);
        nodes.computeIfPresent(item.source.id, (id, node) -> isUnused(node) ? null : node);
        nodes.computeIfPresent(item.target.id, (id, node) -> isUnused(node) ? null : node);
    }

    private static boolean isUnused(Party party) {
        return party.itemCount == 0;
    }

    /** Replaces the copy of the row. */
    void change(Item item, StoredMove move) {
        count(item, -1);
        item.move = move;
        count(item, 1);
        if (move.phase() != Phase.WAITING) {
            item.waitIn(List.of());
            item.prospectMs = -1;
        }
    }

    /** Adds (1) or removes (-1) the move wherever its phase counts. */
    private void count(Item item, int sign) {
        Phase phase = item.move.phase();
        NodeAmounts amounts = item.amounts.times(sign);
        for (Party party : item.parties()) {
            enter(party.open, item, sign > 0 && !phase.isOver());
            enter(party.underWay, item, sign > 0 && phase.isUnderWay());
        }
        enter(open, item, sign > 0 && !phase.isOver());
        enter(underWay, item, sign > 0 && phase.isUnderWay());
        enter(keeping, item, sign > 0 && phase.isOver() && item.move.holdsRoom());
        item.target.failed.compute(
                item.position, (position, before) -> sign > 0 && phase == Phase.FAILED ? item : null);
        item.target.arrivingCount += phase.isUnderWay() ? sign : 0;
        if (item.isToArrive()) {
            item.target.relief = item.target.relief.minus(amounts);
            item.target.promised = item.move.holdsRoom() ? item.target.promised.plus(amounts) : item.target.promised;
        }
        if (item.isToLeave()) {
            item.source.relief = item.source.relief.plus(amounts);
        }
    }

    private static void enter(Set<Item> set, Item item, boolean isMember) {
        if (isMember) {
            set.add(item);
        } else {
            set.remove(item);
        }
    }
}
