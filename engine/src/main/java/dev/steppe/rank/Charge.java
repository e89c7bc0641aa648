package dev.steppe.rank;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What allocations take from accounts: from one quota, and from the limits of the region. */
public record Charge(Usage ofQuota, NamedAmounts ofLimits) {
    /** The empty charge. */
    public static final Charge NONE = new Charge(Usage.NONE, NamedAmounts.NONE);

    /**
     * The charge of an allocation with these amounts and parts, to the limits and to the quota of its own namespace.
     */
    public static Charge of(Resources resources, Held held) {
        return new Charge(Usage.of(resources, held), held.limits());
    }

    /** What the eviction of live allocations gives back to the limits, and to {@code quota} unless that is null. */
    public static Charge freedBy(List<Allocation> victims, @Nullable String quota, StateView view) {
        Usage ofQuota = Usage.NONE;
        NamedAmounts ofLimits = NamedAmounts.NONE;
        for (Allocation victim : victims) {
            if (freesQuota(victim.slot().job().namespace(), quota, view)) {
                ofQuota = ofQuota.plus(Usage.of(victim));
            }
            ofLimits = ofLimits.plus(limitsFreedBy(victim.held(), victim.nodeId(), view));
        }
        return new Charge(ofQuota, ofLimits);
    }

    static boolean freesQuota(String namespace, @Nullable String quota, StateView view) {
        return quota != null && quota.equals(view.quotaOf(namespace)) && view.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE);
    }

    /** The limits that preemption may count on: none if the node is away, and cannot report the allocation's end. */
    public static NamedAmounts limitsFreedBy(Held held, String nodeId, StateView view) {
        NodeRow node = held.limits().isEmpty() || !view.follows(ApplyRule.EVICTS_FOR_LIMITS) ? null : view.node(nodeId);
        boolean isConnected =
                node != null && (node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING);
        return isConnected ? held.limits() : NamedAmounts.NONE;
    }

    /** The sum. */
    public Charge plus(Charge other) {
        return new Charge(ofQuota.plus(other.ofQuota), ofLimits.plus(other.ofLimits));
    }

    /** The difference, which may be negative. */
    public Charge minus(Charge other) {
        return new Charge(ofQuota.minus(other.ofQuota), ofLimits.minus(other.ofLimits));
    }
}
