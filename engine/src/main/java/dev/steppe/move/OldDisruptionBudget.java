package dev.steppe.move;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.reconcile.JobMoves;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The budget of drains and moves below apply level 5. A drain counts an unhealthy allocation as lacking only if a move
 * or the active deployment has put it in the place of another. It replays old logs, and never changes. Created for one
 * state, and used by one thread.
 */
public final class OldDisruptionBudget {
    private final StateReads state;
    private final JobVersion job;
    private final JobMoves moves;
    private final Predicate<AllocationId> isTaken;
    private final @Nullable Deployment active;
    private final Map<String, Tally> tallies = new HashMap<>(); // by group; look-up only
    private final Set<AllocationId> onTrial = new HashSet<>(); // look-up only

    /** The live allocations of one group that stay. */
    private static final class Tally {
        /** The names that have a healthy allocation. */
        private final BitSet serving = new BitSet();

        /** The names on which a drain may rely. */
        private final BitSet settled = new BitSet();

        /** The number of settled allocations, less those that the drain has taken. */
        private int settledCount;

        private boolean isDrained;
    }

    /**
     * Creates the budget. {@code isTaken} accepts the allocations that are told to leave by entries which the state
     * lacks.
     */
    public OldDisruptionBudget(StateReads state, JobVersion job, Predicate<AllocationId> isTaken) {
        this.state = state;
        this.job = job;
        moves = MovesUnderWay.ofJob(state, job.key());
        this.isTaken = isTaken;
        active = state.activeDeployment(job);
        moves.pairs().forEach(pair -> onTrial.add(pair.successor()));
        // A canary has the name of an allocation that stops at its promotion.
        boolean countsNames = state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS);
        for (AllocationCursor row = state.cursorOfJob(job.key()); row.nextLive(row.position() + 1); ) {
            Tally tally = tallyOf(row.group());
            NodeRow node = state.node(row.nodeId());
            tally.isDrained |= node != null && node.eligibility() == NodeRow.Eligibility.DRAINING;
            if (isSettled(row) && !(countsNames && tally.settled.get(row.ordinal()))) {
                tally.settled.set(row.ordinal());
                tally.settledCount++;
            }
            if (isServing(row)) {
                tally.serving.set(row.ordinal());
            }
        }
    }

    private Tally tallyOf(String group) {
        return tallies.computeIfAbsent(group, _ -> new Tally());
    }

    private boolean stays(AllocationCursor row) {
        NodeRow node = state.node(row.nodeId());
        AllocationId id = row.id();
        return node != null
                && (node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING)
                && !row.transition().migrate()
                && !isTaken.test(id)
                && !moves.leaving().contains(id)
                && !onTrial.contains(id);
    }

    private boolean isServing(AllocationCursor row) {
        return row.status().health() == Health.HEALTHY && row.status().client() == ClientStatus.RUNNING && stays(row);
    }

    /**
     * Whether a drain may rely on the allocation. A replacement counts from the report of its health on, so that the
     * next allocation waits for it.
     */
    private boolean isSettled(AllocationCursor row) {
        return row.status().health() != Health.UNKNOWN
                && row.status().client() != ClientStatus.UNKNOWN
                && !hasUnhealthyReplacement(row)
                && !competesWithReplacement(row)
                && stays(row);
    }

    /** Whether the active deployment or a move has put an unhealthy allocation in the place of another. */
    private boolean hasUnhealthyReplacement(AllocationCursor row) {
        if (row.status().health() != Health.UNHEALTHY || !state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)) {
            return false;
        }
        AllocationId previousId = row.previous();
        if (previousId == null) {
            return false;
        }
        Allocation previous = state.allocation(previousId);
        return (previous != null && previous.status().cause() == StopCause.MOVED)
                || (active != null && row.origin().deploymentId() == active.id());
    }

    /**
     * Whether the allocation's client is back, and a planner is about to stop either the allocation or its replacement.
     * The two count as one.
     */
    private static boolean competesWithReplacement(AllocationCursor row) {
        return !row.hasPlainHistory()
                && row.history().next() != null
                && DisconnectTimeouts.hasToReconnect(row.record());
    }

    /** How many other names of its group have a healthy allocation that stays. */
    int servingCountBeside(Allocation row) {
        BitSet serving = tallyOf(row.slot().group()).serving;
        return serving.cardinality() - (serving.get(row.slot().ordinal()) ? 1 : 0);
    }

    /** Whether the live allocation may move now. */
    boolean allowsMove(Allocation row) {
        TaskGroup own = job.spec().group(row.slot().group()).orElse(null);
        if (own == null
                || active != null
                || !row.origin().isOf(job)
                || DisconnectTimeouts.hasToReconnect(row)
                || tallyOf(own.name()).isDrained) {
            return false;
        }
        for (TaskGroup group : job.spec().groups()) {
            if (group.count() > tallyOf(group.name()).serving.cardinality()
                    && !group.name().equals(own.name())) {
                return false;
            }
        }
        return own.count() - 1 - servingCountBeside(row)
                < own.policies().migrate().maxParallel();
    }

    /**
     * Takes the live allocation for a drain, if its group can spare it. An allocation that is already moving leaves by
     * that move.
     */
    public boolean takeForDrain(AllocationCursor row) {
        TaskGroup group = job.spec().group(row.group()).orElse(null);
        Tally tally = tallyOf(row.group());
        if (group == null || moves.leaving().contains(row.id())) {
            return false;
        } else if (onTrial.contains(row.id()) || hasUnhealthyReplacement(row)) {
            return true; // It counts as lacking already.
        } else if (group.count() - tally.settledCount
                >= group.policies().migrate().maxParallel()) {
            return false;
        }
        tally.settledCount--;
        return true;
    }
}
