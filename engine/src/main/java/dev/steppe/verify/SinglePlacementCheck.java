package dev.steppe.verify;

import dev.steppe.capacity.NodeFit;
import dev.steppe.feasible.ConditionCache;
import dev.steppe.feasible.ConditionCache.Numbered;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.VerifyView;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes plans with a single placement that {@link PlanVerifier} is certain to accept. What follows from the
 * template of a job is derived once, and nothing else is allocated. It refuses no plan: whatever it does not recognize
 * is left to the verifier. Owned by one thread.
 */
public final class SinglePlacementCheck {
    private final ConditionCache conditions = new ConditionCache();
    private final JobTemplateCache<FirstGroup> groups = new JobTemplateCache<>();

    /**
     * The first group of a template, which is mostly its only one.
     *
     * @param conditions the conditions on the node; null unless the group's allocations need only amounts, limits, and
     *     a node that meets these conditions
     */
    private record FirstGroup(
            String name,
            int count,
            Resources amount,
            NamedAmounts limits,
            ConditionParser parser,
            @Nullable Numbered conditions) {}

    /**
     * The resources that place {@code row} takes from {@code node}; null if the place is not of the first group, or not
     * certain to be accepted. The place is plain, and is the whole plan. {@code job} is the basis of the plan, and has
     * neither allocations nor deployments.
     */
    public @Nullable Resources amountOf(Job job, PlaceColumns places, int row, NodeRow node, VerifyView view) {
        FirstGroup group = plainGroupOf(job, node, view);
        return group != null
                        && group.limits.isEmpty()
                        && view.quotaOf(job.key().namespace()) == null
                        && isWanted(places, row, group)
                        && node.specIndex() == places.nodeSpecIndex(row)
                        && fits(group.amount, node.ordinal(), view)
                ? group.amount
                : null;
    }

    /**
     * The resources that an allocation of the job's first group takes, if its placement on {@code node} needs only free
     * capacity, room in its quota and limits, and a free name; else null. Hand-overs depend on this result, so a change
     * needs an apply level.
     */
    public @Nullable Resources plainAmountOf(Job job, NodeRow node, VerifyView view) {
        FirstGroup group = plainGroupOf(job, node, view);
        return group == null ? null : group.amount;
    }

    private @Nullable FirstGroup plainGroupOf(Job job, NodeRow node, VerifyView view) {
        try {
            FirstGroup group = firstGroupOf(
                    job,
                    ConditionParser.of(
                            view.follows(ApplyRule.READS_VERSIONS_OF_MACHINES),
                            view.follows(ApplyRule.DRIVERS_PROVIDE_BRIDGES)));
            boolean isPlain = group.conditions != null
                    && !JobGate.of(view, job.key()).isClosed()
                    && isAvailable(node, view)
                    && conditions.refusal(group.conditions, node) == null;
            return isPlain ? group : null;
        } catch (RuntimeException e) {
            return null; // The verifier meets the same exception, and reports it.
        }
    }

    private FirstGroup firstGroupOf(Job job, ConditionParser parser) {
        TaskGroup group = job.groups().get(0);
        FirstGroup known = groups.get(job, group);
        return known != null && known.parser == parser ? known : derive(job, group, parser);
    }

    private FirstGroup derive(Job job, TaskGroup group, ConditionParser parser) {
        GroupDemands demands = GroupDemands.of(job, group);
        boolean needsOnlyAmounts = !demands.hasNodeParts()
                && !demands.hasConstraints()
                && demands.memoryMaxMb() == 0
                && !job.allAtOnce()
                && !job.type().isOnEveryNode();
        FirstGroup derived = new FirstGroup(
                group.name(),
                group.count(),
                demands.requested().shares(),
                demands.limits(),
                parser,
                needsOnlyAmounts ? conditions.ofTemplate(job, group, parser) : null);
        groups.put(job, group, derived);
        return derived;
    }

    private static boolean isWanted(PlaceColumns places, int row, FirstGroup group) {
        return places.group(row).equals(group.name)
                && places.ordinal(row) >= 0
                && places.ordinal(row) < group.count
                && ScoreRange.isAlwaysValid(places.score(row));
    }

    private static boolean isAvailable(NodeRow node, VerifyView view) {
        return node.isReady()
                && (!view.mayLimitAllocations() || node.node().equipment().allocationsMax() == 0);
    }

    private static boolean fits(Resources amount, int node, VerifyView view) {
        return NodeFit.check(view.freeCpuMhz(node), view.freeMemoryMb(node), view.freeDiskMb(node), amount)
                == NodeFit.FITS;
    }
}
