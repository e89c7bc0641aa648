package dev.steppe.queue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.Claims;
import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.RoomHolds;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the free room that claims keep from a waiting job. A blocked evaluation does not show room that has come free
 * since, because a job is not planned again for room that is claimed. Used by one thread.
 *
 * <p>Example: both nodes were full at the job's last attempt, which recorded {@code cpu}. One node is idle now, and
 * reserved for a gang ahead. The job also waits for {@code its turn}.
 */
final class ClaimedRoomReport {
    /** After so many looks at a node, further jobs show only the reasons of their last attempts. */
    private static final long STEPS_MAX = 1_000_000;

    private static final int REQUIREMENT_SETS_MAX = 1_024;

    private final StateView view;
    private final Claims claims;
    private final FeasibilityMemo memo;
    private final long nowMs;
    private final Map<NodeAmounts, List<Room>> byNeed = new HashMap<>(); // look-up only
    private @Nullable List<Room> rooms; // null until they are needed
    private long stepCount;

    /** The free amounts of a ready node that has a claim. */
    private record Room(int ordinal, NodeAmounts free) {}

    /** On {@code nodeCount} nodes, claims of these kinds keep free room from an allocation. */
    record Claimed(Set<WaitKind> kinds, int nodeCount) {
        static final Claimed NONE = new Claimed(Set.of(), 0);
    }

    /** {@code checks} are those of the planners. {@code nowMs} is the present log time. */
    ClaimedRoomReport(QueueView leaders, PluginChecks checks, long nowMs) {
        view = leaders.view();
        claims = leaders.claims();
        memo = new FeasibilityMemo(REQUIREMENT_SETS_MAX, checks);
        this.nowMs = nowMs;
    }

    /** The claims in the way of the group's next allocation. It counts up to {@code nodeCountMax} nodes. */
    Claimed of(QueueEntry entry, TaskGroup group, int nodeCountMax) {
        if (entry.job.type().isOnEveryNode() || stepCount > STEPS_MAX) {
            return Claimed.NONE;
        }
        List<Room> fitting = byNeed.computeIfAbsent(NodeAmounts.of(group), this::roomsFor);
        try {
            // The count matters only if it can reach its limit.
            return fitting.isEmpty()
                    ? Claimed.NONE
                    : search(entry, group, fitting, fitting.size() < nodeCountMax ? 1 : nodeCountMax);
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException ofCheck) {
            return Claimed.NONE; // A planner reports a check that throws.
        }
    }

    private Claimed search(QueueEntry entry, TaskGroup group, List<Room> fitting, int nodeCountMax) {
        GroupFeasibility feasibility = memo.of(entry.job, group, view);
        Set<WaitKind> kinds = EnumSet.noneOf(WaitKind.class);
        int nodeCount = 0;
        for (int i = 0; i < fitting.size() && nodeCount < nodeCountMax; i++, stepCount++) {
            Room room = fitting.get(i);
            WaitKind kind = feasibility.meetsRequirements(room.ordinal) ? obstacleOn(room, entry, group) : null;
            if (kind != null) {
                kinds.add(kind);
                nodeCount++;
            }
        }
        return new Claimed(kinds, nodeCount);
    }

    /** The kind of claim that leaves too little of the room to an allocation of the group; null if none does. */
    private @Nullable WaitKind obstacleOn(Room room, QueueEntry entry, TaskGroup group) {
        JobKey job = entry.key();
        QueuePosition position = entry.positionAt(nowMs);
        NodeAmounts need = NodeAmounts.of(group).on(room.ordinal, view);
        MoveHold moves = claims.holdOn(room.ordinal);
        NodeAmounts left = moves == null ? room.free : room.free.minus(moves.against(job));
        if (!left.covers(need)) {
            return WaitKind.MOVES;
        }
        RoomHolds holds = claims.roomHolds();
        left = left.minus(holds.against(job, position, room.ordinal, view));
        NodeClaim claim = claims.on(room.ordinal);
        if (claim != null && left.covers(need)) {
            long runMs = group.policies().maxRunDurationMs();
            left = NodeClaim.spareBeside(
                    holds.binding(job, position, Purpose.PLACEMENT, room.ordinal, view),
                    left,
                    claim.reservations(),
                    holds.narrow(Promise.binding(claim.reservations(), job, position), job, room.ordinal, view),
                    runMs == 0 ? Long.MAX_VALUE : Ending.after(nowMs, runMs));
        }
        return left.covers(need) ? null : WaitKind.TURN;
    }

    private List<Room> roomsFor(NodeAmounts need) {
        if (rooms == null) {
            rooms = readRooms();
        }
        stepCount += rooms.size();
        return rooms.stream()
                .filter(room -> room.free.covers(need.on(room.ordinal, view)))
                .toList();
    }

    /** Grants are left out, since they last only until their jobs are planned. */
    private List<Room> readRooms() {
        List<Room> read = new ArrayList<>();
        BitSet held = claims.roomHolds().ordinals(view);
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeClaim claim = claims.on(ordinal);
            boolean isClaimed = held.get(ordinal)
                    || claims.holdOn(ordinal) != null
                    || (claim != null && !claim.reservations().isEmpty());
            if (isClaimed && view.nodeAt(ordinal).isReady()) {
                read.add(new Room(ordinal, NodeAmounts.freeOn(ordinal, view)));
            }
        }
        return read;
    }
}
