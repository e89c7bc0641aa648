package dev.steppe.feasible;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.reason.CodedReason;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks single nodes against the conditions of groups, for the verification of plans. Remembers which registration has
 * met which requirements, since a check reads attributes that are rarely in the caches of the processor. Answers do not
 * depend on what is remembered, and its memory is bounded. Owned by one thread.
 */
public final class ConditionCache {
    private static final int SETS_MAX = 1 << 10;
    private static final int PASSES_MAX = 1 << 17;
    private static final int PASSES_PER_NODE = 8;

    private final JobTemplateCache<Numbered> byTemplate = new JobTemplateCache<>();
    private final Map<GroupRequirements, Numbered> byRequirements = new HashMap<>(); // look-up only, never iterated
    private final Map<DeviceAsk, DeviceMatch> deviceMatches = new HashMap<>(); // look-up only, never iterated
    private @Nullable ConditionParser conditionParser;
    private long setCount;
    private @Nullable Job latestJob;
    private @Nullable TaskGroup latestGroup;
    private @Nullable Numbered latest;
    /**
     * The checks that nodes have passed: pairs of a node and the number of the conditions that it has met, each in one
     * cache line. A newer pass replaces a pair.
     */
    private @Nullable Object[] passes = {};

    @SuppressWarnings("UnusedVariable") // Keeps the compiler from removing the reads of a prefetch.
    private int prefetched;

    /** A set of conditions with a unique number. */
    public record Numbered(Long number, GroupConditions conditions) {}

    /** The first reason why the node cannot run {@code group} of {@code job}, with this syntax; null if it can. */
    public @Nullable CodedReason refusal(Job job, TaskGroup group, NodeRow node, ConditionParser parser) {
        return refusal(conditionsOf(job, group, parser), node);
    }

    /** The conditions of {@code group} in all jobs of this template. */
    public Numbered ofTemplate(Job job, TaskGroup group, ConditionParser parser) {
        return conditionsOf(job, group, parser);
    }

    /** The parsed request. */
    public DeviceMatch matchOf(DeviceAsk request, ConditionParser parser) {
        if (parser != conditionParser) {
            return DeviceMatch.of(request, parser);
        }
        if (deviceMatches.size() == SETS_MAX) {
            deviceMatches.clear();
        }
        return deviceMatches.computeIfAbsent(request, _ -> DeviceMatch.of(request, parser));
    }

    /** The first reason why the node does not meet conditions of this cache; null if it does. */
    @SuppressWarnings("ReferenceEquality") // Another object only costs another check.
    public @Nullable CodedReason refusal(Numbered set, NodeRow node) {
        int at = 2 * positionOf(node.ordinal(), set.number);
        if (passes[at] == node.node() && set.number.equals(passes[at + 1])) {
            return null;
        }
        CodedReason reason = set.conditions.refusal(node.node());
        if (reason == null) {
            passes[at] = node.node();
            passes[at + 1] = set.number;
        }
        return reason;
    }

    /** Loads the passes of these nodes for the latest group into the processor's cache, many misses at once. */
    public void prefetch(@Nullable NodeRow[] nodes) {
        long number = latest == null ? 0 : latest.number;
        for (NodeRow node : nodes) {
            if (node != null) {
                int at = 2 * positionOf(node.ordinal(), number); // May replace the array.
                prefetched += passes[at] == null ? 0 : 1;
            }
        }
    }

    private int positionOf(int ordinal, long number) {
        int passCount = passes.length / 2;
        if (passCount < PASSES_MAX && ordinal >= passCount / PASSES_PER_NODE) {
            passCount = (int) Math.min(PASSES_MAX, Long.highestOneBit(ordinal + 1L) * 2 * PASSES_PER_NODE);
            passes = new Object[2 * passCount];
        }
        // Each of several sets has a stretch of its own, in which neighbouring nodes are neighbours.
        return (int) (number * (passCount / PASSES_PER_NODE) + ordinal) & (passCount - 1);
    }

    @SuppressWarnings("ReferenceEquality") // An equal group that is another object only costs another look-up.
    private Numbered conditionsOf(Job job, TaskGroup group, ConditionParser parser) {
        Numbered known = latest;
        if (known != null && job == latestJob && group == latestGroup && parser == conditionParser) {
            return known;
        }
        if (parser != conditionParser || byRequirements.size() == SETS_MAX) {
            byTemplate.clear();
            byRequirements.clear();
            deviceMatches.clear();
            conditionParser = parser;
        }
        known = shared(job, group, parser);
        latestJob = job;
        latestGroup = group;
        latest = known;
        return known;
    }

    private Numbered shared(Job job, TaskGroup group, ConditionParser parser) {
        Numbered known = byTemplate.get(job, group);
        if (known == null) {
            known = byRequirements.computeIfAbsent(GroupRequirements.of(job, group), _ -> numbered(job, group, parser));
            byTemplate.put(job, group, known);
        }
        return known;
    }

    private Numbered numbered(Job job, TaskGroup group, ConditionParser parser) {
        return new Numbered(++setCount, GroupConditions.of(job, group, parser));
    }
}
