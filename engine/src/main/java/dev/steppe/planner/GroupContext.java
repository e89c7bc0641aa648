package dev.steppe.planner;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.rank.NodeFilter;
import dev.steppe.rank.Wish;
import org.jspecify.annotations.Nullable;

/**
 * What all placement requests of one group of one version have in common.
 *
 * @param config the region's configuration with the overrides of the job's pool
 * @param claims null if no node is claimed
 * @param accounts null if the namespace has no quota, and the group needs no limit of the region
 */
record GroupContext(
        JobVersion version,
        TaskGroup group,
        SchedulerConfig config,
        GroupFeasibility feasibility,
        @Nullable ClaimFilter claims,
        @Nullable AccountFilter accounts)
        implements NodeFilter {
    /** Accepts the feasible nodes that no job ahead in the queue claims, and whose parts the quota allows. */
    @Override
    public boolean admits(int ordinal, int nodeClass) {
        return feasibility.admits(ordinal, nodeClass)
                && claimOn(ordinal) == null
                && (accounts == null || accounts.admits(ordinal));
    }

    @Override
    public boolean mayAdmit(int ordinal, int nodeClass) {
        return feasibility.admits(ordinal, nodeClass);
    }

    @Override
    public int nextClass(int nodeClass) {
        return feasibility.nextClass(nodeClass);
    }

    @Override
    public int @Nullable [] onlyNodes() {
        return feasibility.onlyNodesOfAllocation();
    }

    GroupContext withoutAccounts() {
        return accounts == null ? this : new GroupContext(version, group, config, feasibility, claims, null);
    }

    /**
     * The terms for the successor of a move, which preempts nothing. If the move holds its room, claims are ignored.
     */
    GroupContext forMove(boolean holdsRoom) {
        SchedulerConfig peaceful = new SchedulerConfig(
                config.algorithm(),
                new SchedulerConfig.Preemption(false, false, false, false),
                config.memoryOversubscription(),
                false,
                false);
        return new GroupContext(version, group, peaceful, feasibility, holdsRoom ? null : claims, accounts);
    }

    /** Why the queue keeps the group from the node; null if it does not. */
    @Nullable
    Claim claimOn(int ordinal) {
        return claims == null ? null : claims.refusal(ordinal, group);
    }

    /** Whether these are the terms of this group and version. */
    boolean areOf(JobVersion other, String groupName) {
        return version.version() == other.version()
                && version.indexes().createIndex() == other.indexes().createIndex()
                && group.name().equals(groupName);
    }

    /** The request for one allocation. */
    Wish request(int ordinal, Wish.Where where, boolean mayPreempt) {
        return request(ordinal, where, mayPreempt, false);
    }

    /** The request for one allocation, which may be a canary. */
    Wish request(int ordinal, Wish.Where where, boolean mayPreempt, boolean canary) {
        return new Wish(version, group, ordinal, config, where, mayPreempt, canary);
    }

    /** Whether the job's allocations may preempt less important ones. */
    public boolean allowPreemption() {
        return config.preemption().isAllowedFor(version.spec().type());
    }
}
