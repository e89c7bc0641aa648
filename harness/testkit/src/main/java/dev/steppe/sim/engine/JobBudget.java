package dev.steppe.sim.engine;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.move.StoredMove;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the groups of a job lack in one view, by the words of
 * {@code engine/docs/operate/rebalancing.md#the-budget-of-a-job} and without the executor's code.
 *
 * @param live the allocations that count
 */
record JobBudget(StateView view, JobVersion job, List<Allocation> live) {
    /** The job must exist. */
    static JobBudget of(StateView view, JobKey key) {
        List<Allocation> live = view.allocationsOfJob(key).stream()
                .filter(row -> !row.isTerminal())
                .toList();
        return new JobBudget(view, Objects.requireNonNull(view.job(key)), live);
    }

    /** Whether an allocation may run beside its successor. Knows the volumes of {@link MixedWork}. */
    static boolean allowsTwoAtOnce(Job job, TaskGroup group) {
        Disconnect disconnect = group.policies().disconnect();
        boolean hasOwnData = group.needs().stickyDisk()
                || group.needs().migrateDisk()
                || group.needs().volumes().stream().anyMatch(JobBudget::isForOneNode);
        return job.type() == JobType.SERVICE
                && !job.allAtOnce()
                && !hasOwnData
                && disconnect.replace()
                && disconnect.stopOnClientAfterMs() == 0
                && !"true".equals(group.meta().get(SpecSettings.MOVE_STOPS_FIRST.key()));
    }

    private static boolean isForOneNode(VolumeAsk volume) {
        boolean isShared = volume.kind() == VolumeAsk.Kind.HOST
                ? volume.readOnly()
                : volume.accessMode().startsWith(volume.readOnly() ? "multi-node" : "multi-node-multi-writer");
        return volume.sticky() || !isShared;
    }

    static boolean isConnected(StateView view, Allocation row) {
        NodeRow node = view.node(row.nodeId());
        return node != null && node.status() != NodeStatus.DOWN && node.status() != NodeStatus.DISCONNECTED;
    }

    static boolean isDrained(StateView view, Allocation row) {
        NodeRow node = view.node(row.nodeId());
        return node != null && node.eligibility() == NodeRow.Eligibility.DRAINING;
    }

    static boolean isHealthy(StateView view, Allocation row) {
        return !row.isTerminal()
                && row.status().client() == ClientStatus.RUNNING
                && row.status().health() == Health.HEALTHY
                && !view.isFailing(row.id());
    }

    static boolean isUnderWay(StateView view, AllocationId id) {
        StoredMove move = StoredMove.of(view, id);
        return move != null && move.phase().isUnderWay();
    }

    JobBudget without(Predicate<Allocation> isGone) {
        return new JobBudget(view, job, live.stream().filter(isGone.negate()).toList());
    }

    /** Null if the current version lacks the group. */
    @Nullable
    TaskGroup groupOf(Allocation row) {
        return job.spec().group(row.slot().group()).orElse(null);
    }

    List<Allocation> liveOf(TaskGroup group) {
        return NodeUsage.ofGroup(live, job.key(), group.name());
    }

    boolean serves(Allocation row) {
        return isHealthy(view, row) && stays(row);
    }

    /** Whether it is on a connected node, and neither marked to migrate nor part of a move that is under way. */
    boolean stays(Allocation row) {
        return isConnected(view, row)
                && !row.history().transition().migrate()
                && !isUnderWay(view, row.id())
                && !isOnTrial(view, row);
    }

    /** Whether it is the successor of a live allocation that moves. */
    static boolean isOnTrial(StateView view, Allocation row) {
        AllocationId id = row.previous();
        Allocation previous = id == null ? null : view.allocation(id);
        return previous != null
                && !previous.isTerminal()
                && row.id().equals(previous.history().next())
                && isUnderWay(view, previous.id());
    }

    /** The ordinals of the group's allocations that pass the test, in a new set. */
    BitSet names(TaskGroup group, Predicate<Allocation> test) {
        BitSet names = new BitSet();
        liveOf(group).stream().filter(test).forEach(row -> names.set(row.slot().ordinal()));
        return names;
    }

    /** How many other names of its group have a serving allocation. */
    int servingCountBeside(Allocation row) {
        TaskGroup group = Objects.requireNonNull(groupOf(row));
        return names(group, other -> serves(other) && !other.slot().equals(row.slot()))
                .cardinality();
    }

    /** What the job lacks, so that a move must not take the allocation; empty if nothing. */
    private String shortage(Allocation row) {
        for (TaskGroup group : job.spec().groups()) {
            boolean isOwn = group.name().equals(row.slot().group());
            int lackingCount = group.count()
                    - (isOwn
                            ? 1 + servingCountBeside(row)
                            : names(group, this::serves).cardinality());
            if (lackingCount >= (isOwn ? group.policies().migrate().maxParallel() : 1)) {
                return "group " + group.name() + " lacks " + lackingCount + (isOwn ? " others" : "");
            }
        }
        return "";
    }

    /** Why a move of the allocation must not begin; empty if it may. */
    String objection(Allocation row) {
        TaskGroup group = groupOf(row);
        if (group == null || view.activeDeployment(job) != null) {
            return "its job is being updated";
        }
        boolean isDrained = liveOf(group).stream().anyMatch(other -> isDrained(view, other));
        return isDrained ? "its group is being drained" : shortage(row);
    }
}
