package dev.steppe.sim.engine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Which of two jobs is certainly served first in one view ({@code engine/docs/jobs/queue.md#order}), without the
 * queue's code. Shares and sizes are fractions of capacities that only the leader knows exactly. So one counts as
 * smaller only if it is smaller in every dimension, and for many pairs neither job is certainly first.
 */
final class JobOrder {
    /** After this time, plans and reservations take account of an entry. */
    private static final long IN_FLIGHT_MS = 1_000;

    private final Census census;
    private final StateView view;
    private final QueueHistory history;
    private final QueuePolicy policy;
    private final boolean hasWeights;

    /** By job and version. Look-up only. */
    private final Map<List<Object>, BitSet> admitted = new HashMap<>();

    JobOrder(Census census, QueueHistory history) {
        this.census = census;
        this.history = history;
        view = census.view();
        policy = policyOf(view);
        hasWeights = !QueueSettings.WEIGHTS.keys(view).isEmpty();
    }

    static QueuePolicy policyOf(StateView view) {
        return QueueSettings.POLICY.valueOr(view, "", QueuePolicy.NONE);
    }

    boolean goByShare(JobVersion left, JobVersion right) {
        return hasWeights
                && left.spec().priority() == right.spec().priority()
                && !left.key().namespace().equals(right.key().namespace());
    }

    /**
     * Whether {@code first} was ahead at log time {@code atMs}, which was after the entry {@code sinceIndex}. The share
     * of {@code second} counts only what was placed up to that entry.
     */
    boolean wasBefore(JobVersion first, JobVersion second, long atMs, long sinceIndex) {
        // Only nodes that are up count for a share; at an earlier entry, any node may have been up.
        return goByShare(first, second)
                ? hasSmallerShare(first, usage(first, ordinal -> true, Long.MAX_VALUE), second, sinceIndex, atMs)
                : isBeforeInLine(first, second, atMs);
    }

    /**
     * Whether no reservation of {@code holder} holds against the job at log time {@code nowMs}. One that began with the
     * smaller share lasts until the job's namespace is below the holder's by more than one allocation.
     */
    boolean passes(JobVersion job, JobVersion holder, long nowMs) {
        if (!goByShare(job, holder)) {
            return isBeforeInLine(job, holder, nowMs);
        }
        Tally most = usage(job, this::isUp, Long.MAX_VALUE)
                .add(census.accounts().needOf(holder.spec().groups()), 1);
        return hasSmallerShare(job, most, holder, Long.MAX_VALUE, nowMs);
    }

    /** Whether {@code small} is ahead of the waiting job only because of its size. */
    boolean passesBySize(JobVersion small, JobVersion waiting, long nowMs) {
        return small.spec().priority() == waiting.spec().priority()
                && small.key().namespace().equals(waiting.key().namespace())
                && small.indexes().createIndex() > waiting.indexes().jobModifyIndex()
                && goesBySize(waiting, nowMs)
                && isSmaller(small.spec(), waiting.spec());
    }

    private boolean isBeforeInLine(JobVersion first, JobVersion second, long atMs) {
        if (first.spec().priority() != second.spec().priority()) {
            return first.spec().priority() > second.spec().priority();
        }
        if (goesByAge(first, atMs)) {
            return first.indexes().jobModifyIndex() < second.indexes().createIndex() || goesBySize(second, atMs);
        }
        return goesBySize(first, atMs) && goesBySize(second, atMs) && isSmaller(first.spec(), second.spec());
    }

    /** Like {@link #goesBySize}, it is false if the state does not tell how long the job has waited. */
    private boolean goesByAge(JobVersion job, long atMs) {
        return policy.smallFirstMs() == 0
                || job.spec().type() != JobType.BATCH
                || blockedOf(job).stream()
                        .anyMatch(
                                row -> waitedMs(row, atMs) >= policy.smallFirstMs() || RetryClaims.resumes(row, view));
    }

    private boolean goesBySize(JobVersion job, long atMs) {
        return !goesByAge(job, atMs)
                && !blockedOf(job).isEmpty()
                && blockedOf(job).stream().noneMatch(row -> RetryClaims.mayResume(row, view));
    }

    private List<Evaluation> blockedOf(JobVersion job) {
        return view.evaluationsOfJob(job.key()).stream()
                .filter(row -> row.status() == Evaluation.Status.BLOCKED)
                .toList();
    }

    static long waitedMs(Evaluation blocked, long atMs) {
        return atMs - blocked.blockage().since().logTimeMs();
    }

    private boolean isSmaller(Job first, Job second) {
        if (first.groups().size() > 1) {
            return false;
        }
        TaskGroup small = first.groups().get(0);
        TaskGroup large = second.groups().get(0);
        Tally most = census.accounts().needOf(List.of(small));
        Tally least = Tally.of(large, 0);
        return most.dimensions()
                .allMatch(name -> most.get(name) * extentOf(first) < least.get(name) * extentOf(second));
    }

    private static double extentOf(Job job) {
        TaskGroup group = job.groups().get(0);
        int count = job.holdsTasks() ? 1 : group.count(); // Each task of a backlog is a job of its own.
        long limitMs = group.policies().maxRunDurationMs();
        return (double) count * (limitMs == 0 ? QueuePolicy.TIME_MAX_MS : limitMs);
    }

    /**
     * A lead of {@code first} in past use counts in each dimension with the least capacity that may be the measure, and
     * a lag with the most.
     */
    private boolean hasSmallerShare(JobVersion first, Tally most, JobVersion second, long lastIndex, long atMs) {
        BitSet common = (BitSet) nodesOf(first).clone();
        common.and(nodesOf(second));
        nodesOf(first).stream().filter(ordinal -> !isUp(ordinal)).forEach(common::clear);
        Tally least = usage(second, common::get, lastIndex);
        double ratio = (double) weight(first) / weight(second);
        double lead = policy.shareHalfLifeMs() == 0 ? 0 : pastLead(first, second, common.isEmpty() ? 0 : ratio, atMs);
        Tally measure = lead > 0 ? Census.limitsIn(view) : census.capacity();
        if (lead > 0) {
            common.stream()
                    .forEach(ordinal -> measure.addHealthy(view.nodeAt(ordinal).node()));
        }
        return Stream.concat(Stream.of(Tally.MEMORY), most.dimensions())
                .allMatch(name -> most.get(name) < ratio * least.get(name) + lead * measure.get(name));
    }

    /**
     * The least by which the past use of {@code second}, times {@code ratio}, exceeds that of {@code first}. The leader
     * compares two namespaces when the use of one changes, so this holds for the whole time since then.
     */
    private double pastLead(JobVersion first, JobVersion second, double ratio, long atMs) {
        Set<String> pools = new TreeSet<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            Node node = view.nodeAt(ordinal).node();
            if (NodeUsage.admits(node, first.spec()) || NodeUsage.admits(node, second.spec())) {
                pools.add(node.nodePool());
            }
        }
        PastUseBounds past = history.pastUse();
        String ofFirst = first.key().namespace();
        String ofSecond = second.key().namespace();
        long knownMs = atMs - IN_FLIGHT_MS;
        long fromMs = Math.max(past.lastChangeMs(ofFirst, knownMs), past.lastChangeMs(ofSecond, knownMs));
        return ratio * past.rangeOf(ofSecond, pools, fromMs, atMs).low()
                - past.rangeOf(ofFirst, pools, fromMs, atMs).high();
    }

    private boolean isUp(int ordinal) {
        return view.nodeAt(ordinal).status() == NodeStatus.READY;
    }

    /** What the job's namespace has of these nodes, and of the limits. */
    private Tally usage(JobVersion job, IntPredicate nodes, long lastIndex) {
        Tally sum = new Tally();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (Allocation row : census.liveOn(ordinal)) {
                if (row.slot().job().namespace().equals(job.key().namespace()) && row.createIndex() <= lastIndex) {
                    sum.addLimits(row.held());
                    if (nodes.test(ordinal)) {
                        sum.addOfNode(row.resources(), row.held());
                    }
                }
            }
        }
        return sum;
    }

    private BitSet nodesOf(JobVersion job) {
        return admitted.computeIfAbsent(
                List.of(job.key(), job.indexes().createIndex(), job.version()),
                _ -> IntStream.range(0, view.nodeCount())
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
}
