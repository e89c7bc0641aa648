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
    private static final Comparator<TrackedMove> ORDER = Comparator.comparingLong(tracked -> tracked.position);

    /** A move is given up after so long without progress: time for a few successors that are late. */
    private static final long STALL_MS = 1_800_000;
    /** The reasons of waits for an earlier move, which has a time bound of its own. */
    private static final Set<ReasonCode> FOR_EARLIER_MOVES =
            Set.of(ReasonCode.TARGET_NOT_LEFT, ReasonCode.TARGET_NEEDED_EARLIER, ReasonCode.SIBLING_MOVES_FIRST);

    private final Map<AllocationId, TrackedMove> byId = new HashMap<>(); // look-up only
    private final Map<JobKey, OfJob> jobs = new HashMap<>(); // look-up only
    private final Map<String, OfNode> nodes = new HashMap<>(); // look-up only

    /** All moves that are not over. */
    final NavigableSet<TrackedMove> open = newSet();

    final NavigableSet<TrackedMove> underWay = newSet();
    /** The moves that are done, and keep the room that they have made for a job. */
    final NavigableSet<TrackedMove> keeping = newSet();

    /** One move. The runner changes its copy of the row when it proposes a change, and reads it again from views. */
    static final class TrackedMove {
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

        private List<NavigableSet<TrackedMove>> lines = List.of();

        private TrackedMove(
                Allocation row, NodeAmounts amounts, StoredMove move, OfJob job, OfNode source, OfNode target) {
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

        List<Participant> participants() {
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
        void waitIn(List<NavigableSet<TrackedMove>> newLines) {
            lines.forEach(line -> line.remove(this));
            lines = newLines;
            lines.forEach(line -> line.add(this));
        }
    }

    /** The moves of a job or a node. */
    static class Participant {
        /** The moves that are not over. */
        final NavigableSet<TrackedMove> open = newSet();

        final NavigableSet<TrackedMove> underWay = newSet();
        /** The line of the moves that wait for the job's budget, or for the pace of the target. */
        final NavigableSet<TrackedMove> forTurn = newSet();
        /** The line of the moves whose target cannot accept their successor yet. */
        final NavigableSet<TrackedMove> forRoom = newSet();
        /**
         * Log time of the last begin or end of one of the moves; -1 until a round of the runner has seen that event.
         */
        long progressMs = -1;

        private int trackedCount;
    }

    static final class OfJob extends Participant {
        final JobKey key;

        private OfJob(JobKey key) {
            this.key = key;
        }
    }

    static final class OfNode extends Participant {
        final String id;
        /** The failed moves to this node, by position. */
        private final TreeMap<Long, TrackedMove> failed = new TreeMap<>();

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
            failed.values().removeIf(tracked -> tracked.modifyIndex < successIndex);
            return failed.size();
        }
    }

    static NavigableSet<TrackedMove> newSet() {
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
    TrackedMove tracked(AllocationId id) {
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

    /** Follows the row of the allocation's move. Returns the tracked move; null if no such row exists or is needed. */
    @Nullable
    TrackedMove read(AllocationId id, StateView view) {
        StoredMove move = StoredMove.of(view, id);
        Allocation row = view.allocation(id);
        if (move != null && move.phase() == Phase.UNTRACKED) {
            move = move.isWaiting(view.cursorAt(id)) ? move.in(Phase.WAITING) : null;
        }
        TrackedMove tracked = byId.get(id);
        if (tracked != null && (move == null || row == null || move.position() != tracked.position)) {
            count(tracked, -1);
            tracked.waitIn(List.of());
            byId.remove(id);
            leave(tracked);
            tracked = null;
        }
        if (move == null || row == null) {
            return null;
        }
        if (tracked == null) {
            OfJob job = jobs.computeIfAbsent(row.slot().job(), OfJob::new);
            OfNode source = nodes.computeIfAbsent(row.nodeId(), OfNode::new);
            tracked = new TrackedMove(
                    row,
                    NodeAmounts.of(row, view),
                    move,
                    job,
                    source,
                    nodes.computeIfAbsent(move.toNodeId(), OfNode::new));
            byId.put(id, tracked);
            tracked.participants().forEach(participant -> participant.trackedCount++);
            count(tracked, 1);
        }
        tracked.modifyIndex =
                Objects.requireNonNull(StoredMove.TABLE.stored(view, id)).modifyIndex();
        if (move.phase() == Phase.DONE && (move.terms().roomFor() == null || move.holdsRoom())) {
            tracked.target.successIndex = Math.max(tracked.target.successIndex, tracked.modifyIndex);
        }
        change(tracked, move);
        return tracked;
    }

    private void leave(TrackedMove tracked) {
        tracked.participants().forEach(participant -> participant.trackedCount--);
        jobs.computeIfPresent(tracked.job.key, (key, job) -> isUnused(job) ? null : job);
        nodes.computeIfPresent(tracked.source.id, (id, node) -> isUnused(node) ? null : node);
        nodes.computeIfPresent(tracked.target.id, (id, node) -> isUnused(node) ? null : node);
    }

    private static boolean isUnused(Participant participant) {
        return participant.trackedCount == 0;
    }

    /** Replaces the copy of the row. */
    void change(TrackedMove tracked, StoredMove move) {
        count(tracked, -1);
        tracked.move = move;
        count(tracked, 1);
        if (move.phase() != Phase.WAITING) {
            tracked.waitIn(List.of());
            tracked.prospectMs = -1;
        }
    }

    /** Adds (1) or removes (-1) the move wherever its phase counts. */
    private void count(TrackedMove tracked, int sign) {
        Phase phase = tracked.move.phase();
        NodeAmounts amounts = tracked.amounts.times(sign);
        for (Participant participant : tracked.participants()) {
            enter(participant.open, tracked, sign > 0 && !phase.isOver());
            enter(participant.underWay, tracked, sign > 0 && phase.isUnderWay());
        }
        enter(open, tracked, sign > 0 && !phase.isOver());
        enter(underWay, tracked, sign > 0 && phase.isUnderWay());
        enter(keeping, tracked, sign > 0 && phase.isOver() && tracked.move.holdsRoom());
        tracked.target.failed.compute(
                tracked.position, (position, before) -> sign > 0 && phase == Phase.FAILED ? tracked : null);
        tracked.target.arrivingCount += phase.isUnderWay() ? sign : 0;
        if (tracked.isToArrive()) {
            tracked.target.relief = tracked.target.relief.minus(amounts);
            tracked.target.promised =
                    tracked.move.holdsRoom() ? tracked.target.promised.plus(amounts) : tracked.target.promised;
        }
        if (tracked.isToLeave()) {
            tracked.source.relief = tracked.source.relief.plus(amounts);
        }
    }

    private static void enter(Set<TrackedMove> set, TrackedMove tracked, boolean isMember) {
        if (isMember) {
            set.add(tracked);
        } else {
            set.remove(tracked);
        }
    }
}
