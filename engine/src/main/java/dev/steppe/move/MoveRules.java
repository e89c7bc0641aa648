package dev.steppe.move;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.pipeline.JobGate;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.reconcile.JobMoves;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import dev.steppe.state.VerifyView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Whether an allocation may move. The leader, the planners and the search use the same rules, and so does apply below
 * level 5. Stateless, any thread.
 */
public final class MoveRules {
    private MoveRules() {}

    /**
     * Why the allocation cannot move to any node; null if it can. {@code isPaced} is whether the move must keep to its
     * group's {@code migrate} limits.
     */
    public static @Nullable CodedReason obstacle(StateReads state, Allocation row, boolean isPaced) {
        return isMoving(state, row) && !row.isTerminal()
                ? ReasonCode.ALREADY_MOVING.reason()
                : obstacleOfJob(state, row, isPaced);
    }

    /** Whether the allocation has a move under way, or is the successor in a pair. */
    static boolean isMoving(StateReads state, Allocation row) {
        return MovesUnderWay.of(state, row.id()) != null || MovesUnderWay.isIn(Phase.PAIRED, state, row.previous());
    }

    /** Like {@link #obstacle}, but ignores the moves that are under way. */
    static @Nullable CodedReason obstacleOfJob(StateReads state, Allocation row, boolean isPaced) {
        JobVersion job = state.job(row.slot().job());
        if (row.isTerminal()
                || job == null
                || job.stopped()
                || row.history().transition().migrate()) {
            return ReasonCode.ALLOCATION_ENDING.reason();
        } else if (job.spec().type().isOnEveryNode()) {
            return ReasonCode.ON_EVERY_NODE.reason();
        } else if (row.origin().canary() || !(row.origin().isOf(job) || keepsItsVersion(state, row, job))) {
            return ReasonCode.UPDATE_UNFINISHED.reason();
        } else if (JobGate.of(state, job.key()).isClosed()) {
            return ReasonCode.JOB_HELD.reason();
        }
        boolean isPinned = job.spec().type() != JobType.SERVICE
                || job.spec()
                                .group(row.slot().group())
                                .orElseThrow()
                                .policies()
                                .migrate()
                                .maxParallel()
                        < 1;
        return isPaced && isPinned ? ReasonCode.NOT_MIGRATABLE.reason() : null;
    }

    /**
     * Whether the successor may keep the allocation's version. A drain does not wait for an update: the successor runs
     * the same earlier version, if a plan can place that.
     */
    private static boolean keepsItsVersion(StateReads state, Allocation row, JobVersion job) {
        return isDrained(state, row)
                && row.origin().jobCreateIndex() == job.indexes().createIndex()
                && state.jobVersion(job.key(), row.origin().jobVersion()) != null
                && job.spec().group(row.slot().group()).isPresent();
    }

    /** Why the node of the live allocation keeps it from moving now; null if it does not. */
    static @Nullable CodedReason obstacleOfNode(StateReads state, Allocation row) {
        if (!Successor.isConnected(state, row)) {
            return ReasonCode.SOURCE_NOT_READY.reason();
        }
        return DisconnectTimeouts.hasToReconnect(row) ? ReasonCode.NOT_RECONNECTED.reason() : null;
    }

    /** Why the move, which has begun, must not get its successor; null if it may. */
    public static @Nullable CodedReason obstacleOfBegun(StateReads state, Allocation row, StoredMove move) {
        CodedReason obstacle = obstacleOfJob(state, row, !move.terms().isForced());
        return obstacle == null ? obstacleOfNode(state, row) : obstacle;
    }

    /** Whether a plan on this state may place the successor. The leader has begun the move on an earlier state. */
    public static boolean mayPlace(StateReads state, JobMoves.Next next) {
        Allocation row = next.allocation();
        StoredMove move = Objects.requireNonNull(StoredMove.of(state, row.id()));
        NodeRow target = state.node(move.toNodeId());
        return obstacleOfBegun(state, row, move) == null
                && (target == null || DisruptionBudget.isConnected(target))
                && (next.startsFirst() ? Disruption.allowsTwoAtOnce(state, row) : mayStopFirst(state, row, move));
    }

    /** Whether the node of the allocation is being drained. */
    public static boolean isDraining(VerifyView state, Allocation row) {
        NodeRow node = state.node(row.nodeId());
        return node != null && node.eligibility() == NodeRow.Eligibility.DRAINING;
    }

    /** Whether a drain moves the allocation. Below level 5 it marks allocations instead. */
    public static boolean isDrained(StateReads state, Allocation row) {
        return isDraining(state, row) && state.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET);
    }

    /** Whether a drain waits for this move of the allocation, whoever has requested it. */
    public static boolean servesDrain(StateReads state, Allocation row, StoredMove move) {
        return move.terms().isOfDrain() || isDrained(state, row);
    }

    /** Whether the move was to leave a draining node, whose drain has been canceled since. */
    public static boolean hasLostItsDrain(VerifyView state, Allocation row, StoredMove move) {
        return move.terms().equals(StoredMove.Terms.OF_DRAIN) && !isDraining(state, row);
    }

    /** Whether the move may leave its group without a serving allocation. */
    public static boolean allowsOutage(VerifyView state, Allocation row, StoredMove move) {
        return move.terms().isOfDrain() ? isDraining(state, row) : move.terms().allowsOutage();
    }

    /**
     * Whether the move, which has begun, may stop its allocation first: either an outage is allowed, or another replica
     * of the group serves. The budget does not ensure this, since it ignores an allocation whose health is open, and a
     * gang that restarts whole. Below level 5, apply reverts such a move by itself. A drain that was canceled stops
     * nothing more.
     */
    public static boolean mayStopFirst(VerifyView state, Allocation row, StoredMove move) {
        if (hasLostItsDrain(state, row, move)) {
            return false;
        } else if (allowsOutage(state, row, move) || !state.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            return true;
        }
        for (AllocationCursor other = state.cursorOfJob(row.slot().job()); other.nextLive(other.position() + 1); ) {
            if (other.group().equals(row.slot().group())
                    && DisruptionBudget.serves(other, state.node(other.nodeId()), state.allocationFields(other.id()))
                    && MovesUnderWay.of(state, other.id()) == null
                    && !MovesUnderWay.isOnTrial(state, other)) {
                return true;
            }
        }
        return false;
    }
}
