package dev.steppe.applier;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.VerifyView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The newest view, with the effects of the plans in flight on free capacity. The rows of jobs are those of the base
 * view: while a plan of a job is in flight, no other plan of that job is verified ({@link #isInFlight}).
 */
final class OverlayView implements VerifyView {
    private StateView base;
    private final Map<JobKey, Integer> jobs = new HashMap<>(); // only for lookup, never iterated
    private final Map<AllocationId, Allocation> ended = new HashMap<>(); // only for lookup, never iterated
    private final Map<InFlightPlan, Usage> quotaTaken = new LinkedHashMap<>(); // by plans of namespaces with a quota
    private final ArrayDeque<InFlightPlan> unlinked = new ArrayDeque<>(); // not in lastPlaced yet, the oldest first
    private @Nullable PlacedAllocation[] lastPlaced = new PlacedAllocation[0]; // by node
    private int[] placedCounts = new int[0];
    private int[] endedCounts = new int[0];
    private int[] freedCpuMhz = new int[0];
    private int[] freedMemoryMb = new int[0];
    private int[] freedDiskMb = new int[0];

    OverlayView(StateView base) {
        this.base = base;
    }

    StateView base() {
        return base;
    }

    void observe(StateView newer) {
        base = newer;
    }

    boolean isInFlight(JobKey job) {
        return jobs.containsKey(job);
    }

    void add(InFlightPlan plan) {
        plan.jobs().forEach(job -> jobs.merge(job, 1, Integer::sum));
        applyEffects(plan, 1);
    }

    void remove(InFlightPlan plan) {
        plan.jobs().forEach(job -> jobs.computeIfPresent(job, (key, count) -> count == 1 ? null : count - 1));
        removeEffects(plan);
    }

    /**
     * Removes the effects of the plan if the base view contains it, or a change that excludes it; returns whether it
     * did.
     */
    boolean removeIfSeen(InFlightPlan plan) {
        JobVersion job = base.job(plan.plan().job());
        boolean isSeen = job != null
                && job.indexes().placementIndex() != plan.plan().basis().placementIndex();
        if (isSeen) {
            removeEffects(plan);
        }
        return isSeen;
    }

    private void removeEffects(InFlightPlan plan) {
        if (plan.leaveOverlay()) {
            applyEffects(plan, -1);
        }
    }

    void clear() {
        jobs.clear();
        ended.clear();
        quotaTaken.clear();
        unlinked.clear();
        Arrays.fill(lastPlaced, null);
        Arrays.fill(placedCounts, 0);
        Arrays.fill(endedCounts, 0);
        Arrays.fill(freedCpuMhz, 0);
        Arrays.fill(freedMemoryMb, 0);
        Arrays.fill(freedDiskMb, 0);
    }

    private void applyEffects(InFlightPlan plan, int sign) {
        if (sign > 0 && base.quotaOf(plan.plan().job().namespace()) != null) {
            quotaTaken.put(plan, plan.usage());
        } else if (!quotaTaken.isEmpty()) {
            quotaTaken.remove(plan);
        }
        for (StoppedAllocation stoppedAllocation : plan.endings()) {
            free(stoppedAllocation.nodeOrdinal(), stoppedAllocation.row().resources(), sign);
            endedCounts[stoppedAllocation.nodeOrdinal()] += sign;
            if (sign > 0) {
                ended.put(stoppedAllocation.row().id(), stoppedAllocation.row());
            } else {
                ended.remove(stoppedAllocation.row().id());
            }
        }
        for (int row = 0; row < plan.placeCount(); row++) {
            free(plan.nodeOrdinal(row), plan.amount(row), -sign);
            placedCounts[plan.nodeOrdinal(row)] += sign;
        }
        if (sign > 0) {
            unlinked.add(plan);
        } else if (!unlinked.remove(plan)) {
            for (PlacedAllocation placed : plan.placements()) {
                lastPlaced[placed.nodeOrdinal()] = placed.unlink(lastPlaced[placed.nodeOrdinal()]);
            }
        }
    }

    private boolean hasPlacementsOn(int nodeOrdinal) {
        return nodeOrdinal < placedCounts.length && placedCounts[nodeOrdinal] > 0;
    }

    private boolean hasEndingsOn(int nodeOrdinal) {
        return nodeOrdinal < endedCounts.length && endedCounts[nodeOrdinal] > 0;
    }

    /** The last placement on the node, or null. Most plans need only amounts, and never pay for the links. */
    private @Nullable PlacedAllocation lastPlacedOn(int nodeOrdinal) {
        if (!hasPlacementsOn(nodeOrdinal)) {
            return null;
        }
        for (InFlightPlan plan = unlinked.poll(); plan != null; plan = unlinked.poll()) {
            for (PlacedAllocation placed : plan.placements()) {
                placed.linkBehind(lastPlaced[placed.nodeOrdinal()]);
                lastPlaced[placed.nodeOrdinal()] = placed;
            }
        }
        return lastPlaced[nodeOrdinal];
    }

    /** Adds {@code sign} times {@code amount} to the free capacity of the node. */
    private void free(int ordinal, Resources amount, int sign) {
        if (ordinal >= freedCpuMhz.length) {
            int capacity = Math.max(ordinal + 1, freedCpuMhz.length * 2);
            freedCpuMhz = Arrays.copyOf(freedCpuMhz, capacity);
            freedMemoryMb = Arrays.copyOf(freedMemoryMb, capacity);
            freedDiskMb = Arrays.copyOf(freedDiskMb, capacity);
            lastPlaced = Arrays.copyOf(lastPlaced, capacity);
            placedCounts = Arrays.copyOf(placedCounts, capacity);
            endedCounts = Arrays.copyOf(endedCounts, capacity);
        }
        freedCpuMhz[ordinal] += sign * amount.cpuMhz();
        freedMemoryMb[ordinal] += sign * amount.memoryMb();
        freedDiskMb[ordinal] += sign * amount.diskMb();
    }

    @Override
    public int freeCpuMhz(int nodeOrdinal) {
        return base.freeCpuMhz(nodeOrdinal) + (nodeOrdinal < freedCpuMhz.length ? freedCpuMhz[nodeOrdinal] : 0);
    }

    @Override
    public int freeMemoryMb(int nodeOrdinal) {
        return base.freeMemoryMb(nodeOrdinal) + (nodeOrdinal < freedMemoryMb.length ? freedMemoryMb[nodeOrdinal] : 0);
    }

    @Override
    public int freeDiskMb(int nodeOrdinal) {
        return base.freeDiskMb(nodeOrdinal) + (nodeOrdinal < freedDiskMb.length ? freedDiskMb[nodeOrdinal] : 0);
    }

    @Override
    public @Nullable Evaluation evaluation(long evalId) {
        return base.evaluation(evalId);
    }

    @Override
    public @Nullable JobVersion job(JobKey key) {
        return base.job(key);
    }

    @Override
    public @Nullable JobVersion jobVersion(JobKey key, long version) {
        return base.jobVersion(key, version);
    }

    @Override
    public @Nullable JobVersion jobVersion(JobKey key, long createIndex, long version) {
        return base.jobVersion(key, createIndex, version);
    }

    @Override
    public @Nullable JobVersion stableVersion(JobKey key) {
        return base.stableVersion(key);
    }

    @Override
    public @Nullable Deployment deployment(long deploymentId) {
        return base.deployment(deploymentId);
    }

    @Override
    public List<Deployment> deploymentsOfJob(JobKey key) {
        return base.deploymentsOfJob(key);
    }

    @Override
    public @Nullable Allocation allocation(AllocationId id) {
        Allocation row = ended.get(id);
        return row == null ? base.allocation(id) : row;
    }

    @Override
    public List<Allocation> allocationsOfJob(JobKey key) {
        return base.allocationsOfJob(key);
    }

    @Override
    public int allocationCountOf(JobKey key) {
        return base.allocationCountOf(key);
    }

    @Override
    public AllocationCursor cursorOfJob(JobKey key) {
        return base.cursorOfJob(key);
    }

    @Override
    public AllocationCursor liveCursorOn(int nodeOrdinal) {
        return hasPlacementsOn(nodeOrdinal) || hasEndingsOn(nodeOrdinal)
                ? AllocationCursor.of(liveAllocationsOn(nodeOrdinal))
                : base.liveCursorOn(nodeOrdinal);
    }

    @Override
    public List<Allocation> liveAllocationsOn(int nodeOrdinal) {
        List<Allocation> live = new ArrayList<>();
        for (Allocation row : base.liveAllocationsOn(nodeOrdinal)) {
            if (!ended.containsKey(row.id())) {
                live.add(row);
            }
        }
        int placedFrom = live.size();
        for (PlacedAllocation placed = lastPlacedOn(nodeOrdinal); placed != null; placed = placed.before()) {
            live.add(placedFrom, placed.row());
        }
        return live;
    }

    @Override
    public List<Allocation> shuttingDownOn(int nodeOrdinal) {
        List<Allocation> known = base.shuttingDownOn(nodeOrdinal);
        if (!hasEndingsOn(nodeOrdinal) || !follows(ApplyRule.HELD_UNTIL_ENDED)) {
            return known;
        }
        List<Allocation> shuttingDown = new ArrayList<>(known);
        for (Allocation row : base.liveAllocationsOn(nodeOrdinal)) {
            Allocation after = ended.get(row.id());
            if (after != null && after.isShuttingDown()) {
                shuttingDown.add(after);
            }
        }
        return shuttingDown;
    }

    @Override
    public @Nullable String quotaOf(String namespace) {
        return base.quotaOf(namespace);
    }

    @Override
    public Usage quotaUsage(String quota) {
        Usage used = base.quotaUsage(quota);
        for (Map.Entry<InFlightPlan, Usage> taken : quotaTaken.entrySet()) {
            if (quota.equals(base.quotaOf(taken.getKey().plan().job().namespace()))) {
                used = used.plus(taken.getValue());
            }
        }
        return used;
    }

    @Override
    public @Nullable KeyValue keyValue(String key) {
        return base.keyValue(key);
    }

    @Override
    public NodePool pool(String name) {
        return base.pool(name);
    }

    @Override
    public boolean follows(ApplyRule rule) {
        return base.follows(rule);
    }

    @Override
    public SchedulerConfig config() {
        return base.config();
    }

    @Override
    public List<Volume> volumes() {
        return base.volumes();
    }

    @Override
    public int nodeCount() {
        return base.nodeCount();
    }

    @Override
    public @Nullable NodeRow node(String nodeId) {
        return base.node(nodeId);
    }
}
