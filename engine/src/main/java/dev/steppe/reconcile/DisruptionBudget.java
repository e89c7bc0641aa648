package dev.steppe.reconcile;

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
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How much of a job moves, drains and updates may disrupt together
 * ({@code engine/docs/operate/rebalancing.md#the-budget-of-a-job}). Created for one state, and used by one thread.
 *
 * <p>Nothing is stored: each of the three counts what the group lacks, whatever the cause, and takes another allocation
 * only while that is below its own {@code max_parallel}. So together they never pass the larger of the two limits. An
 * allocation counts as lacking from the begin of its move until its successor is healthy, also if it runs meanwhile.
 *
 * <p>For example, a group has count 6, {@code migrate.max_parallel} 1 and {@code update.max_parallel} 2. While one
 * allocation moves, a drain takes none. If a drain has taken one when an update begins, the update takes one more.
 *
 * <p>A move can always wait, so it is the strictest: it also yields to deployments, to drains and to the job's other
 * groups. A drain must get past an allocation that stays unhealthy for reasons of its own, and an update may be what
 * repairs it, so neither counts such an allocation.
 */
public final class DisruptionBudget {
    private final StateReads state;
    private final JobVersion job;
    private final JobMoves moves;
    private final Predicate<AllocationId> isTaken;
    private final @Nullable Deployment active;
    private final Map<String, Tally> tallies = new HashMap<>(); // by group; look-up only
    private final Set<AllocationId> onTrial = new HashSet<>(); // look-up only
    private final List<AllocationId> notServing = new ArrayList<>();

    /** The live allocations of one group that stay. */
    private static final class Tally {
        /** The names that have a healthy allocation. */
        private final BitSet serving = new BitSet();

        /** The names on which a drain may rely. */
        private final BitSet settled = new BitSet();

        /** Their number, less what the drain has taken. */
        private int settledCount;

        private boolean isDrained;
    }

    /** Reads all live allocations of the job. */
    public DisruptionBudget(StateReads state, JobVersion job, JobMoves moves) {
        this(state, job, moves, id -> false);
    }

    /** The same; {@code isTaken} accepts the allocations that are told to leave by entries which the state lacks. */
    public DisruptionBudget(StateReads state, JobVersion job, JobMoves moves, Predicate<AllocationId> isTaken) {
        this.state = state;
        this.job = job;
        this.moves = moves;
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
            } else {
                notServing.add(row.id());
            }
        }
    }

    private Tally tallyOf(String group) {
        return tallies.computeIfAbsent(group, unused -> new Tally());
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

    /** A replacement counts from the report of its health on, so that the next allocation waits for it. */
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

    /** Its client is back, and a planner is about to stop either it or its replacement: the two count as one. */
    private static boolean competesWithReplacement(AllocationCursor row) {
        return !row.hasPlainHistory()
                && row.history().next() != null
                && DisconnectTimeouts.hasToReconnect(row.record());
    }

    /** The live allocations that do not serve, so that moving them takes nothing more from their groups. */
    public List<AllocationId> notServing() {
        return notServing;
    }

    /** How many other names of its group have a healthy allocation that stays. */
    public int servingCountBeside(Allocation row) {
        BitSet serving = tallyOf(row.slot().group()).serving;
        return serving.cardinality() - (serving.get(row.slot().ordinal()) ? 1 : 0);
    }

    /** Why the live allocation must not move now; null if it may. */
    public @Nullable CodedReason refusalOfMove(Allocation row) {
        TaskGroup own = job.spec().group(row.slot().group()).orElse(null);
        if (own == null || active != null || !row.origin().isOf(job)) {
            return ReasonCode.JOB_UPDATING.reason();
        } else if (DisconnectTimeouts.hasToReconnect(row)) {
            return ReasonCode.SOURCE_DISCONNECTED.reason();
        } else if (tallyOf(own.name()).isDrained) {
            return ReasonCode.SIBLING_DRAINING.reason();
        }
        for (TaskGroup group : job.spec().groups()) {
            int lackingCount = group.count() - tallyOf(group.name()).serving.cardinality();
            if (lackingCount > 0 && !group.name().equals(own.name())) {
                return ReasonCode.OTHER_GROUP_FIRST.with(lacks(group, lackingCount));
            }
        }
        int lackingCount = own.count() - 1 - servingCountBeside(row);
        int limit = own.policies().migrate().maxParallel();
        return lackingCount < limit ? null : ReasonCode.MAX_PARALLEL.with(lacks(own, lackingCount), limit);
    }

    private static CodedReason lacks(TaskGroup group, int count) {
        return count == 1
                ? ReasonCode.GROUP_SHORT_BY_ONE.with(group.name())
                : ReasonCode.GROUP_SHORT.with(group.name(), count);
    }

    /** Takes the live allocation for a drain, if its group can spare it. One that moves leaves by its move. */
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

    /**
     * How many allocations of a group an update may replace now.
     *
     * @param limit {@code update.max_parallel}, less the allocations of the deployment that are not healthy yet
     * @param missingCount allocations that the same plan places for other reasons
     * @param leavingCount other allocations that a drain or a move keeps from serving
     */
    static int leftForUpdate(int limit, int missingCount, int leavingCount) {
        return Math.max(0, limit - missingCount - leavingCount);
    }

    /**
     * Whether the outdated allocation has come by a drain or a move, and is not healthy. An update replaces such
     * allocations first, which counts them against its limit without waiting for them. Garbage collection keeps their
     * predecessors.
     */
    static boolean isUnsettledSuccessor(AllocationColumns allocations, int position) {
        AllocationId previousId = allocations.status(position).health() == Health.HEALTHY
                ? null
                : allocations.row(position).previous();
        Allocation previous = previousId == null ? null : allocations.find(previousId);
        return previous != null && previous.status().cause().movesWork();
    }
}
