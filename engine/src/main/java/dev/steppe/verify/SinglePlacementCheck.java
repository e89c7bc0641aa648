package dev.steppe.verify;

import dev.steppe.capacity.NodeFit;
import dev.steppe.feasible.ConditionCache;
import dev.steppe.feasible.ConditionCache.Numbered;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.TemplateCache;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.VerifyView;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes plans with a single placement that {@link PlanVerifier} is certain to accept. What follows from the
 * template of a job is derived once, and nothing else is allocated. It refuses no plan: whatever it does not recognize
 * is left to the verifier. Owned by one thread.
 */
public final class SinglePlacementCheck {
    private final ConditionCache conditions = new ConditionCache();
    private final TemplateCache<FirstGroup> groups = new TemplateCache<>();

    /**
     * The first group of a template, which is mostly its only one.
     *
     * @param conditions null unless its allocations need only amounts, and a node that meets these
     */
    private record FirstGroup(
            String name,
            int count,
            Resources amount,
            ConditionParser parser,
            @Nullable Numbered conditions) {}

    /** Whether the plan has one {@linkplain PlaceColumns#arePlain plain} placement, and nothing else. */
    public static boolean isSingle(Plan plan) {
        PlaceColumns places = PlaceColumns.of(plan.places());
        return places.size() == 1
                && places.arePlain(plan.basis().jobVersion())
                && plan.stops().isEmpty()
                && plan.updates().isEmpty()
                && plan.marks().isEmpty()
                && plan.evictions().isEmpty()
                && plan.followUps().isEmpty()
                && plan.deployment().isNone();
    }

    /**
     * The resources that the placement of a {@linkplain #isSingle single} plan takes from its node; null if it is not
     * certain to be accepted.
     *
     * @param job the current version, on which the plan is based; it has neither allocations nor deployments
     * @param node the node of the placement
     */
    public @Nullable Resources amountOf(Plan plan, Job job, NodeRow node, VerifyView view) {
        PlaceColumns places = PlaceColumns.of(plan.places());
        FirstGroup group = firstGroupOf(job, ConditionParser.in(view::follows));
        boolean isCertain = group.conditions != null
                && plan.allAtOnce() == job.allAtOnce()
                && isWanted(places, group)
                && view.quotaOf(job.key().namespace()) == null
                && isAvailable(node, places.nodeSpecIndex(0))
                && fits(group.amount, node.ordinal(), view)
                && conditions.refusal(group.conditions, node) == null;
        return isCertain ? group.amount : null;
    }

    private FirstGroup firstGroupOf(Job job, ConditionParser parser) {
        TaskGroup group = job.groups().get(0);
        FirstGroup known = groups.get(job, group);
        return known != null && known.parser == parser ? known : derive(job, group, parser);
    }

    private FirstGroup derive(Job job, TaskGroup group, ConditionParser parser) {
        GroupDemands demands = GroupDemands.of(job, group);
        boolean needsOnlyAmounts = !demands.hasParts()
                && !demands.hasConstraints()
                && demands.memoryMaxMb() == 0
                && !job.type().isOnEveryNode();
        FirstGroup derived = new FirstGroup(
                group.name(),
                group.count(),
                demands.requested().shares(),
                parser,
                needsOnlyAmounts ? conditions.ofTemplate(job, group, parser) : null);
        groups.put(job, group, derived);
        return derived;
    }

    private static boolean isWanted(PlaceColumns places, FirstGroup group) {
        return places.group(0).equals(group.name)
                && places.ordinal(0) >= 0
                && places.ordinal(0) < group.count
                && ScoreRange.isAlwaysValid(places.score(0));
    }

    private static boolean isAvailable(NodeRow node, long specIndex) {
        return node.isReady()
                && node.specIndex() == specIndex
                && node.node().equipment().allocationsMax() == 0;
    }

    private static boolean fits(Resources amount, int node, VerifyView view) {
        return NodeFit.check(view.freeCpuMhz(node), view.freeMemoryMb(node), view.freeDiskMb(node), amount)
                == NodeFit.FITS;
    }
}
