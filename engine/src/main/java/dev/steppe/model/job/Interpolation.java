package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.policy.Scaling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates a region's copy of a submitted job; see {@code engine/docs/jobs/rollouts.md}, A copy for each region. */
@Internal
public final class Interpolation {
    private Interpolation() {}

    /**
     * The copy for {@code region}: with its datacenters and node pool if it names any, its count for every group whose
     * count is 0, and its meta overriding the job's (but not that of groups and tasks). The region block stays, as each
     * region needs list and strategy.
     */
    public static Job copyFor(Job job, RegionSpec region) {
        List<String> datacenters = region.datacenters().isEmpty() ? job.datacenters() : region.datacenters();
        List<TaskGroup> groups = job.groups().stream()
                .map(group -> group.count() == 0 ? group.withCount(region.count()) : group)
                .toList();
        return job.withPlace(datacenters, OrderedCopy.overlay(job.meta(), region.meta()))
                .withNodePool(region.nodePool().isEmpty() ? job.nodePool() : region.nodePool())
                .withGroups(groups);
    }

    /**
     * The copy for {@code region} from which the submission can be restored.
     *
     * @param formerRegions regions that had the job before and are no longer listed
     */
    public static Job restorableCopyFor(Job job, RegionSpec region, List<String> formerRegions) {
        Job copy = copyFor(job, region);
        Multiregion multiregion = copy.multiregion();
        if (multiregion == null) {
            return copy;
        }
        List<String> uncounted = job.groups().stream()
                .filter(group -> group.count() == 0)
                .map(TaskGroup::name)
                .toList();
        return copy.withMultiregion(multiregion.withReplaced(
                new Multiregion.Replaced(job.datacenters(), job.nodePool(), job.meta(), uncounted, formerRegions)));
    }

    /** The submission of a region's copy, as it was before interpolation and scaling; null if that is not known. */
    public static @Nullable Job submissionOf(Job copy) {
        Multiregion multiregion = copy.multiregion();
        Multiregion.Replaced replaced = multiregion == null ? null : multiregion.replaced();
        if (multiregion == null || replaced == null) {
            return null;
        }
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : copy.groups()) {
            boolean isUncounted = replaced.uncountedGroups().contains(group.name());
            groups.add(group.withCount(isUncounted ? 0 : unscaledCount(multiregion, group)));
        }
        return copy.withCoordination(Coordination.NONE) // The region may have added to it.
                .withPlace(replaced.datacenters(), replaced.meta())
                .withNodePool(replaced.nodePool())
                .withGroups(groups)
                .withMultiregion(new Multiregion(multiregion.strategy(), multiregion.regions()));
    }

    /** {@code copy} with another count of one group, which a new version keeps unless its own count differs. */
    public static Job scaled(Job copy, TaskGroup group, int count) {
        Multiregion multiregion = copy.multiregion();
        if (multiregion == null) {
            throw Invariant.broken(
                    "a single-region job was scaled as if it were a regional copy",
                    copy.key().toString());
        }
        SortedMap<String, Integer> unscaled = new TreeMap<>(multiregion.unscaledCounts());
        int before = unscaledCount(multiregion, group);
        if (before == count) {
            unscaled.remove(group.name());
        } else {
            unscaled.put(group.name(), before);
        }
        return withCounts(copy, Map.of(group.name(), count)).withMultiregion(multiregion.withUnscaledCounts(unscaled));
    }

    /**
     * Returns {@code next}, the copy of another version, with the counts to which the groups of {@code before} were
     * scaled. A group whose count was changed in the job itself has that count, and every group stays within its
     * scaling block.
     */
    public static Job keepingScale(Job before, Job next) {
        Multiregion multiregion = next.multiregion();
        if (before.multiregion() == null || multiregion == null) {
            return next;
        }
        Map<String, Integer> counts = new TreeMap<>();
        SortedMap<String, Integer> unscaled = new TreeMap<>(multiregion.unscaledCounts());
        for (TaskGroup group : next.groups()) {
            TaskGroup old = before.group(group.name()).orElse(null);
            int fresh = unscaledCount(multiregion, group);
            if (old != null && unscaledCount(before.multiregion(), old) == fresh) {
                int count = bounded(group.policies().scaling(), old.count());
                counts.put(group.name(), count);
                unscaled.put(group.name(), fresh);
                if (count == fresh) {
                    unscaled.remove(group.name());
                }
            }
        }
        return withCounts(next, counts).withMultiregion(multiregion.withUnscaledCounts(unscaled));
    }

    /**
     * What {@code copy} would be as the version after {@code before}: equal to it if the submission has not changed.
     * The preview of a submission uses this; a rollout makes its copies anew.
     */
    public static Job successor(Job before, Job copy) {
        Job scaled = keepingScale(before, copy);
        Multiregion earlier = before.multiregion();
        Multiregion multiregion = scaled.multiregion();
        return earlier == null || multiregion == null
                ? scaled
                : scaled.withMultiregion(multiregion.withReplaced(earlier.replaced()));
    }

    private static int unscaledCount(Multiregion multiregion, TaskGroup group) {
        return multiregion.unscaledCounts().getOrDefault(group.name(), group.count());
    }

    private static int bounded(@Nullable Scaling scaling, int count) {
        return scaling == null ? count : Math.min(scaling.max(), Math.max(scaling.min(), count));
    }

    private static Job withCounts(Job job, Map<String, Integer> counts) {
        return job.withGroups(job.groups().stream()
                .map(group -> group.withCount(counts.getOrDefault(group.name(), group.count())))
                .toList());
    }
}
