package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.policy.Scaling;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What a submission keeps of the job that it replaces. Groups and tasks are matched by name; new ones are as submitted.
 *
 * @param counts whether groups keep their counts, as far as their scaling blocks allow
 * @param resources whether tasks keep their resources
 */
@Internal
public record Preservation(boolean counts, boolean resources) {
    /** Keeps nothing. */
    public static final Preservation NONE = new Preservation(false, false);

    /** Whether nothing is kept. */
    public boolean isEmpty() {
        return !counts && !resources;
    }

    /**
     * {@code submitted} with what it keeps of {@code current}, the specification in the region that receives the
     * submission.
     */
    public Job apply(Job current, Job submitted) {
        Multiregion regions = submitted.multiregion();
        // Every region keeps its scaled counts through a submission whose own counts are unchanged.
        Job before =
                regions == null ? current : Objects.requireNonNullElse(Interpolation.submissionOf(current), current);
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : submitted.groups()) {
            groups.add(before.group(group.name())
                    .map(old -> apply(old, group, regions != null))
                    .orElse(group));
        }
        Job job = submitted.withGroups(groups);
        Multiregion oldRegions = before.multiregion();
        return counts && regions != null && oldRegions != null
                ? job.withMultiregion(withCounts(oldRegions, regions))
                : job;
    }

    private TaskGroup apply(TaskGroup old, TaskGroup group, boolean hasRegions) {
        TaskGroup kept = resources
                ? group.withTasks(group.tasks().stream()
                        .map(task -> withResources(old, task))
                        .toList())
                : group;
        if (!counts) {
            return kept;
        }
        Scaling scaling = group.policies().scaling();
        boolean hasRegionsCount = hasRegions && old.count() == 0;
        return kept.withCount(
                scaling == null || hasRegionsCount
                        ? old.count()
                        : Math.min(scaling.max(), Math.max(scaling.min(), old.count())));
    }

    private static Task withResources(TaskGroup oldGroup, Task task) {
        for (Task old : oldGroup.tasks()) {
            if (old.name().equals(task.name())) {
                return task.withCpuMhz(old.cpuMhz())
                        .withMemoryMb(old.memoryMb())
                        .withNeeds(old.needs());
            }
        }
        return task;
    }

    private static Multiregion withCounts(Multiregion before, Multiregion submitted) {
        List<RegionSpec> regions = new ArrayList<>();
        for (RegionSpec region : submitted.regions()) {
            int at = before.regionNames().indexOf(region.name());
            int count = at < 0 ? region.count() : before.regions().get(at).count();
            regions.add(new RegionSpec(region.name(), count, region.datacenters(), region.meta(), region.nodePool()));
        }
        return new Multiregion(submitted.strategy(), regions);
    }
}
