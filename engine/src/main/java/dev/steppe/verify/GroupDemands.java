package dev.steppe.verify;

import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.MemoryMax;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;

/**
 * What each placement of a group needs, as far as that follows from the job's template.
 *
 * @param requested the resources that a placement takes from its node
 * @param memoryMaxMb its limit where memory may be oversubscribed; 0 = as requested, -1 = unlimited
 * @param hasNodeParts whether it requests ports, cores, devices or named amounts of its node
 * @param limits what it takes of the region's limits
 * @param hasConstraints whether it has constraints that depend on other allocations
 */
record GroupDemands(
        GroupResources requested, int memoryMaxMb, boolean hasNodeParts, NamedAmounts limits, boolean hasConstraints) {
    /** Whether the group requests anything but processors, memory and disk. */
    boolean hasParts() {
        return hasNodeParts || !limits.isEmpty();
    }

    /** The demands of {@code group} of {@code job}, from {@code cache} if they are there. */
    static GroupDemands of(Job job, TaskGroup group, JobTemplateCache<GroupDemands> cache) {
        GroupDemands known = cache.get(job, group);
        if (known == null) {
            known = of(job, group);
            cache.put(job, group, known);
        }
        return known;
    }

    static GroupDemands of(Job job, TaskGroup group) {
        return new GroupDemands(
                GroupResources.of(group),
                MemoryMax.of(group),
                hasNodeParts(group),
                group.limits(),
                PlacementConstraints.matter(job, group));
    }

    private static boolean hasNodeParts(TaskGroup group) {
        boolean hasParts =
                !group.needs().network().ports().isEmpty() || !group.amounts().isEmpty();
        for (Task task : group.tasks()) {
            hasParts |= task.needs().coreCount() != 0 || !task.needs().devices().isEmpty();
        }
        return hasParts;
    }
}
