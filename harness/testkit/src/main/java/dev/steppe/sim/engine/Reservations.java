package dev.steppe.sim.engine;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.sim.engine.Outlook.Hold;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the waiting jobs of one view may reserve, and against whom, without the queue's code. The queue chooses among
 * nodes and measures shares in its own way, so each answer is a bound: what is possible, or what is certain.
 */
final class Reservations {
    private final StateView view;
    private final ReservationConfig config;
    private final boolean hasWeights;

    /** By the id of the blocked evaluation, and whether it has waited for {@code After}. Look-up only. */
    private final Map<List<Object>, List<Hold>> known = new HashMap<>();

    /** By job and version. Look-up only. */
    private final Map<List<Object>, BitSet> admitted = new HashMap<>();

    Reservations(StateView view) {
        this.view = view;
        config = configOf(view);
        hasWeights = !QueueSettings.WEIGHTS.keys(view).isEmpty();
    }

    static ReservationConfig configOf(StateView view) {
        return QueueSettings.OF_REGION.valueOr(view, "", ReservationConfig.OFF);
    }

    /** The most that other jobs may hold against this one at log time {@code nowMs}. */
    List<Hold> possibleAgainst(JobVersion job, long nowMs) {
        return possible(job, nowMs, holder -> holdsAtOnce(holder, job));
    }

    /**
     * The same with what older jobs of its rank hold against others: they are served first, so it cannot reserve that.
     */
    List<Hold> possibleAhead(JobVersion job, long nowMs) {
        return possible(job, nowMs, holder -> config.byPriority());
    }

    private List<Hold> possible(JobVersion job, long nowMs, Predicate<JobVersion> holdsUntimed) {
        List<Hold> holds = new ArrayList<>();
        view.forEachOpenEvaluation(row -> {
            JobVersion holder = view.job(row.job());
            if (row.status() == Evaluation.Status.BLOCKED
                    && holder != null
                    && !row.job().equals(job.key())
                    && !isCertainlyBefore(job, holder, Long.MAX_VALUE)
                    && (isTimed(row, nowMs) || holdsUntimed.test(holder))) {
                boolean isTimed = isTimed(row, nowMs);
                holds.addAll(
                        known.computeIfAbsent(List.of(row.id(), isTimed), unused -> holdsOf(row, holder, isTimed)));
            }
        });
        return holds;
    }

    /**
     * Whether the job of {@code blocked} had to reserve against {@code job} at log time {@code atMs}, which was after
     * the entry {@code sinceIndex}.
     */
    boolean isCertain(Evaluation blocked, JobVersion holder, JobVersion job, long atMs, long sinceIndex) {
        return (isTimed(blocked, atMs) || holdsAtOnce(holder, job)) && isCertainlyBefore(holder, job, sinceIndex);
    }

    private boolean isTimed(Evaluation blocked, long nowMs) {
        return config.afterMs() != ReservationConfig.NEVER
                && nowMs >= blocked.blockage().since().logTimeMs() + config.afterMs();
    }

    private boolean holdsAtOnce(JobVersion holder, JobVersion job) {
        return config.byPriority() && (holder.spec().priority() > job.spec().priority() || goByShare(holder, job));
    }

    private boolean goByShare(JobVersion left, JobVersion right) {
        return hasWeights
                && left.spec().priority() == right.spec().priority()
                && !left.key().namespace().equals(right.key().namespace());
    }

    /** The share of {@code second} counts only what was placed up to {@code lastIndex}. */
    private boolean isCertainlyBefore(JobVersion first, JobVersion second, long lastIndex) {
        if (goByShare(first, second)) {
            // Only nodes that are up count for a share; at an earlier entry, any node may have been up.
            IntPredicate isUp = ordinal -> view.nodeAt(ordinal).status() == NodeStatus.READY;
            QuotaUsage most = usage(first, lastIndex == Long.MAX_VALUE ? isUp : ordinal -> true, Long.MAX_VALUE);
            BitSet ofFirst = nodesOf(first);
            BitSet ofSecond = nodesOf(second);
            QuotaUsage least = usage(second, isUp.and(ofFirst::get).and(ofSecond::get), lastIndex);
            return most.times(weight(second)).isBelow(least.times(weight(first)));
        }
        return first.spec().priority() == second.spec().priority()
                ? first.indexes().jobModifyIndex() < second.indexes().createIndex()
                : first.spec().priority() > second.spec().priority();
    }

    /** Of the job's namespace. */
    private QuotaUsage usage(JobVersion job, IntPredicate nodes, long lastIndex) {
        String namespace = job.key().namespace();
        return QuotaUsage.sum(
                view, nodes, row -> row.job().namespace().equals(namespace) && row.createIndex() <= lastIndex);
    }

    private BitSet nodesOf(JobVersion job) {
        return admitted.computeIfAbsent(
                List.of(job.key(), job.indexes().createIndex(), job.version()),
                unused -> IntStream.range(0, view.nodeCount())
                        .filter(ordinal -> admits(view.nodeAt(ordinal).node(), job))
                        .collect(BitSet::new, BitSet::set, BitSet::or));
    }

    private static boolean admits(Node node, JobVersion job) {
        return job.spec().groups().stream()
                .allMatch(group -> NodeUsage.admits(node, job.spec(), group) && NodeUsage.hasDevices(node, group));
    }

    private int weight(JobVersion job) {
        return QueueSettings.WEIGHTS.valueOr(view, job.key().namespace(), 1);
    }

    /** Empty if the job would not fit even once everything has ended that can. */
    private List<Hold> holdsOf(Evaluation blocked, JobVersion holder, boolean isTimed) {
        Outlook future = Outlook.with(view, row -> !mayEnd(row, holder, isTimed));
        JobDemand demand = new JobDemand(view, holder.key());
        boolean isAllAtOnce = holder.spec().allAtOnce();
        List<Hold> holds = new ArrayList<>();
        // A deployment may have the allocations of an older version replaced.
        for (JobVersion version :
                JobDemand.hasUnfinishedDeployment(view, holder) ? view.jobVersions(holder.key()) : List.of(holder)) {
            for (TaskGroup group : version.spec().groups()) {
                int unplacedCount = blocked.failures().stream()
                        .filter(failure -> failure.group().equals(group.name()))
                        .mapToInt(GroupFailure::unplacedCount)
                        .sum();
                int missingCount = demand.missingCount(group);
                int count = isAllAtOnce ? group.count() : Math.max(unplacedCount, missingCount);
                Hold hold = new Hold(version.spec(), group, count, future);
                if (fits(hold, isAllAtOnce ? missingCount : 1)) {
                    holds.add(hold);
                } else if (isAllAtOnce
                        && version.equals(holder)
                        && demand.live().isEmpty()
                        && unplacedCount > 0) {
                    return List.of();
                }
            }
        }
        return holds;
    }

    private boolean fits(Hold hold, int count) {
        List<TaskGroup> allocations =
                Stream.generate(hold::group).limit(Math.max(0, count)).toList();
        return IntStream.range(0, view.nodeCount()).mapToLong(hold::countOn).sum() >= count
                && QuotaUsage.hasRoom(hold.future(), hold.job().key().namespace(), allocations);
    }

    /** Batch work ends, and whatever the holder evicts or replaces. Only a timed reservation waits for services. */
    private boolean mayEnd(Allocation row, JobVersion holder, boolean isTimed) {
        JobVersion version = JobDemand.versionOf(row, view);
        if (version == null || row.isTerminal() || version.spec().type().runsToCompletion()) {
            return true;
        }
        Job job = holder.spec();
        if (row.slot().job().equals(job.key())) {
            return !version.equals(holder) || row.history().transition().migrate();
        }
        boolean isEvictable = view.config().preemption().isAllowedFor(job.type())
                && version.spec().priority() < job.priority();
        return isEvictable || (isTimed && version.spec().type() == JobType.SERVICE);
    }
}
