package dev.steppe.move;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which moves of a job may begin, by the {@link DisruptionBudget} of its groups. An allocation counts as lacking from
 * the start of its move on. Created for one state, and used by one thread.
 *
 * <p>A rebalancing can always wait, so it also yields to deployments, to drains and to the job's other groups. A drain
 * has a deadline: if its move takes no serving replica from the group, only the number of moves limits it.
 */
public final class MoveBudget {
    private final StateReads state;
    private final JobVersion job;
    private final Map<String, Tally> tallies = new HashMap<>(); // by group; look-up only
    private final Set<AllocationId> moving; // its order has no effect
    private final Set<AllocationId> notServing = new LinkedHashSet<>();

    private static final class Tally {
        private final TaskGroup group;
        private final DisruptionBudget budget;
        private int movingCount;
        private boolean isDrained;

        private Tally(TaskGroup group) {
            this.group = group;
            budget = new DisruptionBudget(group);
        }
    }

    /** Creates the budget, and reads all live allocations of the job. */
    public MoveBudget(StateReads state, JobVersion job) {
        this.state = state;
        this.job = job;
        job.spec().groups().forEach(group -> tallies.put(group.name(), new Tally(group)));
        moving = Set.copyOf(MovesUnderWay.idsOf(state, job.key()));
        for (AllocationId id : moving) {
            AllocationCursor row = state.cursorAt(id);
            Tally tally = row == null ? null : tallies.get(row.group());
            if (tally != null) {
                tally.movingCount++;
            }
        }
        for (AllocationCursor row = state.cursorOfJob(job.key()); row.nextLive(row.position() + 1); ) {
            Tally tally = tallies.get(row.group());
            NodeRow node = state.node(row.nodeId());
            if (tally == null) {
                continue;
            }
            tally.isDrained |= node != null && node.eligibility() == NodeRow.Eligibility.DRAINING;
            if (DisruptionBudget.serves(row, node, state.allocationFields(row.id()))
                    && !moving.contains(row.id())
                    && !MovesUnderWay.isOnTrial(state, row)) {
                tally.budget.addServing(1);
            } else {
                notServing.add(row.id());
            }
        }
    }

    /** The live allocations that count as lacking, so that moving them takes nothing more from their groups. */
    public Set<AllocationId> notServing() {
        return notServing;
    }

    /** How many replicas the group lacks, not counting this live allocation. */
    private int lackingCountBeside(Allocation row, Tally tally) {
        return tally.budget.lackingCount() - (notServing.contains(row.id()) ? 1 : 0);
    }

    /** Whether another replica of the allocation's group serves. */
    public boolean hasServingSibling(Allocation row) {
        Tally tally = tallies.get(row.slot().group());
        return tally != null && lackingCountBeside(row, tally) < tally.group.count() - 1;
    }

    /** Why this move of the live allocation must not begin now; null if it may. */
    public @Nullable CodedReason refusalOf(Allocation row, StoredMove move) {
        return MoveRules.servesDrain(state, row, move) ? refusalOfDrain(row) : refusalOfMove(row);
    }

    /** Why the live allocation must not move for a drain now; null if it may. */
    public @Nullable CodedReason refusalOfDrain(Allocation row) {
        Tally own = tallies.get(row.slot().group());
        CodedReason obstacle = own == null ? ReasonCode.JOB_UPDATING.reason() : MoveRules.obstacleOfNode(state, row);
        if (own == null || obstacle != null) {
            return obstacle;
        }
        int movingCount = own.movingCount - (moving.contains(row.id()) ? 1 : 0);
        boolean takesNothing = DisruptionBudget.isDown(row.status(), state.allocationFields(row.id()))
                || Disruption.startsFirst(state, row);
        return refusalAt(own.group, takesNothing ? movingCount : Math.max(movingCount, lackingCountBeside(row, own)));
    }

    /** How many more moves of the group may be under way. */
    public int turnCount(String group) {
        Tally tally = tallies.get(group);
        return tally == null ? 0 : tally.group.policies().migrate().maxParallel() - tally.movingCount;
    }

    /** Why the live allocation must not move for a rebalancing now; null if it may. */
    public @Nullable CodedReason refusalOfMove(Allocation row) {
        Tally own = tallies.get(row.slot().group());
        if (own == null || state.activeDeployment(job) != null || !row.origin().isOf(job)) {
            return ReasonCode.JOB_UPDATING.reason();
        } else if (DisconnectTimeouts.hasToReconnect(row)) {
            return ReasonCode.SOURCE_DISCONNECTED.reason();
        } else if (own.isDrained) {
            return ReasonCode.SIBLING_DRAINING.reason();
        }
        for (TaskGroup group : job.spec().groups()) {
            int lackingCount =
                    Objects.requireNonNull(tallies.get(group.name())).budget.lackingCount();
            if (lackingCount > 0 && !group.name().equals(row.slot().group())) {
                return ReasonCode.OTHER_GROUP_FIRST.with(lacks(group, lackingCount));
            }
        }
        return refusalAt(own.group, lackingCountBeside(row, own));
    }

    private static @Nullable CodedReason refusalAt(TaskGroup group, int lackingCount) {
        int limit = group.policies().migrate().maxParallel();
        return lackingCount < limit ? null : ReasonCode.MAX_PARALLEL.with(lacks(group, lackingCount), limit);
    }

    private static CodedReason lacks(TaskGroup group, int count) {
        return count == 1
                ? ReasonCode.GROUP_SHORT_BY_ONE.with(group.name())
                : ReasonCode.GROUP_SHORT.with(group.name(), count);
    }
}
