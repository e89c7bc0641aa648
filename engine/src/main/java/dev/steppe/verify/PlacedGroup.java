package dev.steppe.verify;

import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.VerifyView;
import org.jspecify.annotations.Nullable;

/**
 * What the placements of one version of a group have in common; computed once for consecutive placements.
 *
 * @param wanted the group in the current version; null if it has no such group
 * @param mustCount whether they must be part of the deployment
 * @param mayBeCanary whether they may be canaries
 * @param memoryMaxMb maximum memory of each; 0 = as requested, -1 = unlimited
 * @param demands what each needs of its node
 * @param live the numbers of live allocations
 */
record PlacedGroup(
        JobVersion version,
        TaskGroup group,
        @Nullable TaskGroup wanted,
        boolean mustCount,
        boolean mayBeCanary,
        int memoryMaxMb,
        GroupDemands demands,
        PlanContext.LiveCount live) {
    /** The group of place {@code row}; null if the version or its group does not exist. */
    static @Nullable PlacedGroup of(PlanContext context, int row, JobTemplateCache<GroupDemands> cache) {
        String name = context.places().group(row);
        long number = context.places().jobVersion(row);
        boolean isCurrent = number == context.job().version();
        JobVersion version = isCurrent
                ? context.job()
                : context.view().jobVersion(context.plan().job(), number);
        TaskGroup group = version == null ? null : version.spec().group(name).orElse(null);
        if (version == null || group == null) {
            return null;
        }
        boolean mustCount = isCurrent && context.isDeployed(name);
        Deployment.GroupState state = context.groupState(name);
        GroupDemands demands = GroupDemands.of(version.spec(), group, cache);
        return new PlacedGroup(
                version,
                group,
                isCurrent ? group : context.job().spec().group(name).orElse(null),
                mustCount,
                mustCount
                        && context.desiredCanaries(name) > 0
                        && (state == null || !state.canaries().promoted()),
                memoryMaxMb(context.view(), version, demands.memoryMaxMb()),
                demands,
                context.liveOf(name));
    }

    /** The memory limit of a placement. It differs from the request only if memory oversubscription is enabled. */
    private static int memoryMaxMb(VerifyView view, JobVersion version, int limitMb) {
        boolean isAllowed = limitMb != 0
                && view.config().in(view.pool(version.spec().nodePool())).memoryOversubscription();
        return isAllowed ? limitMb : 0;
    }

    /** Whether place {@code row} belongs to this version and group. */
    boolean has(PlaceColumns places, int row) {
        return places.jobVersion(row) == version.version() && places.group(row).equals(group.name());
    }
}
