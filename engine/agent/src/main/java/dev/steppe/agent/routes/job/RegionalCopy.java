package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.Region;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A job of several regions that was read from one of them and is submitted again. It has that region's count,
 * datacenters, node pool and meta where the submission had its own, and these must not spread to the other regions.
 * Values that the region's block supplied go back into that block, so an edit of them concerns that region only.
 */
final class RegionalCopy {
    private final Job read;
    private final Multiregion regions;
    /** The region's block in {@code read}. */
    private final RegionSpec block;
    /** The copy that the region has, and its block there. */
    private final Job stored;

    private final RegionSpec storedBlock;
    /** The submission of {@code stored}. */
    private final Job original;

    private RegionalCopy(Job read, Multiregion regions, RegionSpec block, @Nullable Job copy) {
        this.read = read;
        this.regions = regions;
        this.block = block;
        Job submission = copy == null ? null : Interpolation.submissionOf(copy);
        RegionSpec known = copy == null ? null : blockOf(copy, block.name());
        if (copy == null || submission == null || known == null) {
            stored = read;
            storedBlock = block;
            original = inferredSubmission();
        } else {
            stored = copy;
            storedBlock = known;
            original = submission;
        }
    }

    /**
     * The submission that leaves every region its own values; {@code read} itself unless it lists its origin.
     *
     * @param region the origin; another region of the job if that is not of this process
     */
    static Job submissionOf(Job read, JobRequest.Origin origin, Region region) {
        Job copy = new JobWriter(region.feed().state().rows())
                .versions(read.key()).stream()
                        .filter(row -> row.version() <= origin.version())
                        .map(JobVersion::spec)
                        .findFirst()
                        .orElse(null);
        return region.name().equals(origin.region())
                ? submissionOf(read, origin.region(), copy)
                : submissionElsewhere(read, origin.region(), copy);
    }

    private static Job submissionOf(Job read, String origin, @Nullable Job copy) {
        Multiregion regions = read.multiregion();
        RegionSpec block = blockOf(read, origin);
        return regions == null || block == null ? read : new RegionalCopy(read, regions, block, copy).submission();
    }

    /** The copy of another region has the same submission, but not the counts to which the origin was scaled. */
    static Job submissionElsewhere(Job read, String origin, @Nullable Job otherCopy) {
        Job submission = otherCopy == null ? null : Interpolation.submissionOf(otherCopy);
        RegionSpec block = submission == null ? null : blockOf(submission, origin);
        if (submission == null || block == null || read.multiregion() == null) {
            return submissionOf(read, origin, null);
        }
        for (TaskGroup group : read.groups()) {
            int before = countIn(submission, group);
            if (before > 0 && group.count() != before) {
                throw new RequestRefused(
                        BAD_REQUEST,
                        "group \"" + group.name() + "\" may have the count to which it was scaled in region " + origin
                                + ", where the job was read: send the job to that region");
            }
        }
        return submissionOf(read, origin, Interpolation.restorableCopyFor(submission, block, List.of()));
    }

    private static @Nullable RegionSpec blockOf(Job job, String region) {
        Multiregion regions = job.multiregion();
        int at = regions == null ? -1 : regions.regionNames().indexOf(region);
        return regions == null || at < 0 ? null : regions.regions().get(at);
    }

    /** Takes every value that equals the block's for one that the block supplied, in place of the default. */
    private Job inferredSubmission() {
        TreeMap<String, String> meta = new TreeMap<>(read.meta());
        block.meta().forEach(meta::remove);
        return withPlace(block.datacenters().equals(read.datacenters()) ? List.of("*") : read.datacenters(), meta)
                .withNodePool(block.nodePool().equals(read.nodePool()) ? Job.DEFAULT_POOL : read.nodePool())
                .withGroups(read.groups().stream()
                        .map(group -> group.count() == block.count() ? group.withCount(0) : group)
                        .toList());
    }

    private Job submission() {
        boolean hasDatacenters = !storedBlock.datacenters().isEmpty();
        boolean hasPool = !storedBlock.nodePool().isEmpty();
        SortedMap<String, String> meta = new TreeMap<>(read.meta());
        SortedMap<String, String> blockMeta = new TreeMap<>(block.meta());
        for (String key : storedBlock.meta().keySet()) {
            if (!Objects.equals(read.meta().get(key), stored.meta().get(key))) {
                blockMeta.compute(key, (_, value) -> read.meta().get(key));
            }
            meta.compute(key, (_, value) -> original.meta().get(key));
        }
        RegionSpec edited = new RegionSpec(
                block.name(),
                blockCount(),
                hasDatacenters && !read.datacenters().equals(stored.datacenters())
                        ? read.datacenters()
                        : block.datacenters(),
                blockMeta,
                hasPool && !read.nodePool().equals(stored.nodePool()) ? read.nodePool() : block.nodePool());
        List<RegionSpec> blocks = new ArrayList<>(regions.regions());
        blocks.set(blocks.indexOf(block), edited);
        return withPlace(hasDatacenters ? original.datacenters() : read.datacenters(), meta)
                .withNodePool(hasPool ? original.nodePool() : read.nodePool())
                .withGroups(read.groups().stream()
                        .map(group -> group.withCount(submittedCount(group)))
                        .toList())
                .withMultiregion(new Multiregion(regions.strategy(), blocks));
    }

    /** {@code read} with only the settings that {@code meta} spells, since those of the region must not spread. */
    private Job withPlace(List<String> datacenters, SortedMap<String, String> meta) {
        return read.withCoordination(Coordination.NONE).withPlace(datacenters, meta);
    }

    /** A count to which the region has scaled a group is no edit: the region keeps it by itself. */
    private int submittedCount(TaskGroup group) {
        int before = countIn(original, group);
        return before == 0 || group.count() == countIn(stored, group) ? before : group.count();
    }

    /** The region's count, which follows an edit of the groups that have it. */
    private int blockCount() {
        TreeSet<Integer> counts = new TreeSet<>();
        TaskGroup edited = null;
        for (TaskGroup group : read.groups()) {
            if (countIn(original, group) == 0 && group.count() != 0) {
                counts.add(group.count());
                boolean isEdited = group.count() != countIn(stored, group) && group.count() != storedBlock.count();
                edited = isEdited ? group : edited;
            }
        }
        if (edited == null) {
            return block.count();
        }
        if (counts.size() > 1 || (block.count() != storedBlock.count() && block.count() != edited.count())) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    "group \"" + edited.name() + "\" has the count of its region, and " + edited.count()
                            + " contradicts the other counts of region " + block.name()
                            + ": scale the group there, or submit the job file");
        }
        return edited.count();
    }

    /** -1 if {@code job} has no such group. */
    private static int countIn(Job job, TaskGroup group) {
        return job.group(group.name()).map(TaskGroup::count).orElse(-1);
    }
}
