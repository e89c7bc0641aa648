package dev.steppe.model.job;

import dev.steppe.base.Required;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The ordered regions of a job and how a new version is rolled out over them
 * ({@code engine/docs/reference/job-file.md#regions}).
 *
 * @param strategy how a new version moves over the regions
 * @param regions at least one, in rollout order, names unique
 * @param replaced the values of the submission that the copy of a region has replaced; null in the submission, and in
 *     copies that release 0.1.0 made
 * @param unscaledCounts in the copy of a region: the counts that scaled groups had before they were scaled, by group
 */
public record Multiregion(
        RolloutStrategy strategy,
        List<RegionSpec> regions,
        @Nullable Replaced replaced,
        SortedMap<String, Integer> unscaledCounts) {
    /** Takes ordered copies. */
    public Multiregion {
        Required.value("Multiregion.strategy", strategy);
        regions = Required.list("Multiregion.regions", regions);
        unscaledCounts = Required.map("Multiregion.unscaledCounts", unscaledCounts);
    }

    /** The regions of a submission. */
    public Multiregion(RolloutStrategy strategy, List<RegionSpec> regions) {
        this(strategy, regions, null, Collections.emptySortedMap());
    }

    /** The regions of a submission whose strategy has the defaults of all other values. */
    public Multiregion(int maxParallel, OnFailure onFailure, List<RegionSpec> regions) {
        this(RolloutStrategy.of(maxParallel, Required.value("Multiregion.onFailure", onFailure)), regions);
    }

    /** How many regions may roll out at once; 0 = all. */
    public int maxParallel() {
        return strategy.maxParallel();
    }

    /** Which other regions fail if one fails. */
    public OnFailure onFailure() {
        return strategy.onFailure();
    }

    /** Whether release 0.1.0 could read it. */
    public boolean isBasic() {
        return strategy.isBasic() && replaced == null && unscaledCounts.isEmpty();
    }

    /**
     * The block for a region's copy of the job that replaced these values of the submission; null = the values are not
     * known.
     */
    public Multiregion withReplaced(@Nullable Replaced newReplaced) {
        return new Multiregion(strategy, regions, newReplaced, unscaledCounts);
    }

    /** A copy with the counts that scaled groups had before they were scaled. */
    public Multiregion withUnscaledCounts(SortedMap<String, Integer> newCounts) {
        return new Multiregion(strategy, regions, replaced, newCounts);
    }

    /**
     * Values of a submission that the copy of a region replaced, from which the submission can be restored
     * ({@link Interpolation#submissionOf}).
     *
     * @param uncountedGroups groups whose count was 0, so that they have the region's
     * @param formerRegions regions that had the job before and are no longer listed: it is stopped there once the
     *     rollout is successful
     */
    public record Replaced(
            List<String> datacenters,
            String nodePool,
            SortedMap<String, String> meta,
            List<String> uncountedGroups,
            List<String> formerRegions) {
        /** Takes ordered copies. */
        public Replaced {
            datacenters = Required.list("Replaced.datacenters", datacenters);
            Required.value("Replaced.nodePool", nodePool);
            meta = Required.map("Replaced.meta", meta);
            uncountedGroups = Required.list("Replaced.uncountedGroups", uncountedGroups);
            formerRegions = Required.list("Replaced.formerRegions", formerRegions);
        }
    }

    /** Names in rollout order. */
    public List<String> regionNames() {
        return regions.stream().map(RegionSpec::name).toList();
    }

    /**
     * The values that one region overrides.
     *
     * @param name name of the region
     * @param count the count of every group whose own count is 0
     * @param datacenters replace the job's unless empty
     * @param meta merged over the job's meta; the groups' meta takes precedence
     * @param nodePool replaces the job's unless empty
     */
    public record RegionSpec(
            String name, int count, List<String> datacenters, SortedMap<String, String> meta, String nodePool) {
        /** A region with the job's node pool. */
        public RegionSpec(String name, int count, List<String> datacenters, SortedMap<String, String> meta) {
            this(name, count, datacenters, meta, "");
        }

        /** Takes ordered copies. */
        public RegionSpec {
            Required.value("RegionSpec.name", name);
            Required.value("RegionSpec.nodePool", nodePool);
            datacenters = Required.list("RegionSpec.datacenters", datacenters);
            meta = Required.map("RegionSpec.meta", meta);
        }
    }
}
