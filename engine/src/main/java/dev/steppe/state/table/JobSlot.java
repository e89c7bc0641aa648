package dev.steppe.state.table;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the state stores under one job key. Immutable. Exists as soon as any row refers to the job, even if
 * that is a staged version that never became current. The slot of a plain job is created on demand ({@link JobRow}).
 *
 * @param versions newest first, by incarnation, then by number; the first one is current; may be empty. Includes
 *     versions that are kept only because live allocations run them, see {@link #history()}
 * @param allocations row numbers in the allocation table
 * @param evaluations row numbers in the evaluation table
 * @param deployments row numbers in the deployment table
 * @param lastLaunchMs last launch time of a periodic job that was launched or skipped, Unix milliseconds; 0 = none.
 *     Children are collected before their parent
 */
public record JobSlot(
        JobKey key,
        List<JobVersion> versions,
        @Nullable StagedSpec staged,
        OrdinalRun allocations,
        OrdinalRun evaluations,
        OrdinalRun deployments,
        long lastLaunchMs) {
    /** Number of untagged versions that are always kept ({@code engine/docs/jobs/jobs.md#versions}). */
    static final int VERSIONS_KEPT = 6;

    /** Takes an ordered copy. */
    public JobSlot {
        versions = List.copyOf(versions);
    }

    /** The slot of a job without rows. */
    public static JobSlot empty(JobKey key) {
        return new JobSlot(key, List.of(), null, OrdinalRun.EMPTY, OrdinalRun.EMPTY, OrdinalRun.EMPTY, 0);
    }

    /** The newest version; null if there is none. */
    public @Nullable JobVersion current() {
        return versions.isEmpty() ? null : versions.get(0);
    }

    /** A version of the current incarnation; null if it is not stored. */
    public @Nullable JobVersion version(long version) {
        JobVersion current = current();
        return current == null ? null : version(current.indexes().createIndex(), version);
    }

    /** A version of any incarnation; null if it is not stored. */
    public @Nullable JobVersion version(long createIndex, long version) {
        for (int i = 0; i < versions.size(); i++) { // called for every plan: an iterator would be garbage
            JobVersion row = versions.get(i);
            if (row.version() == version && row.indexes().createIndex() == createIndex) {
                return row;
            }
        }
        return null;
    }

    /** The newest stable version of the current incarnation. */
    public @Nullable JobVersion stable() {
        for (JobVersion row : versions) {
            if (row.stable() && isOfCurrentIncarnation(row)) {
                return row;
            }
        }
        return null;
    }

    /**
     * The versions of the current incarnation that are kept even if no allocation runs them
     * ({@code engine/docs/jobs/jobs.md#versions}): tagged versions and the newest untagged ones; if none of those is
     * stable, the newest stable version replaces the last of them.
     */
    public List<JobVersion> history() {
        JobVersion stable = stable();
        boolean isPlaceDue = stable != null && stable.tag().isEmpty();
        List<JobVersion> kept = new ArrayList<>();
        int freeCount = VERSIONS_KEPT;
        for (JobVersion row : versions) {
            boolean isStable = row.equals(stable);
            boolean hasPlace = freeCount > (isPlaceDue && !isStable ? 1 : 0);
            if (isOfCurrentIncarnation(row) && (hasPlace || !row.tag().isEmpty())) {
                kept.add(row);
                freeCount -= row.tag().isEmpty() ? 1 : 0;
                isPlaceDue &= !isStable;
            }
        }
        return kept;
    }

    /**
     * The slot with {@code row} in place of the same version, or in front as the new current version; then drops old
     * versions that are neither in the history nor needed.
     */
    public JobSlot with(JobVersion row, Predicate<JobVersion> isNeeded) {
        if (versions.isEmpty()) {
            return withAll(List.of(row), staged);
        }
        List<JobVersion> rows = new ArrayList<>(versions);
        for (int i = 0; i < rows.size(); i++) {
            JobVersion there = rows.get(i);
            if (there.version() == row.version()
                    && there.indexes().createIndex() == row.indexes().createIndex()) {
                rows.set(i, row);
                return withAll(rows, staged);
            }
        }
        rows.add(0, row);
        List<JobVersion> kept = withAll(rows, staged).history();
        rows.removeIf(version -> !kept.contains(version) && !isNeeded.test(version));
        return withAll(rows, staged);
    }

    /** Whether {@code row} has a higher number than the current version, or is of a later incarnation. */
    public boolean isOlderThan(JobVersion row) {
        JobVersion current = versions.get(0);
        return isOfCurrentIncarnation(row)
                ? row.version() > current.version()
                : row.indexes().createIndex() > current.indexes().createIndex();
    }

    /** The versions that live allocations run. They are needed because updates compare specifications. */
    public Set<JobVersion> runningVersions(Rows<AllocationShape> table) {
        // Look-up only, never iterated; by identity, because comparing versions means comparing whole jobs.
        Set<JobVersion> running = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < allocations.rowCount(); i++) {
            AllocationShape shape = table.at(allocations.at(i));
            Allocation.Origin origin = shape.origin;
            JobVersion version =
                    table.isOpen(allocations.at(i)) ? version(origin.jobCreateIndex(), origin.jobVersion()) : null;
            if (version != null) {
                running.add(version);
            }
        }
        return running;
    }

    /** A copy with this version staged; null = none. */
    public JobSlot withStaged(@Nullable StagedSpec newStaged) {
        return new JobSlot(key, versions, newStaged, allocations, evaluations, deployments, lastLaunchMs);
    }

    /** A copy with these versions, newest first, and this staged version. */
    public JobSlot withAll(List<JobVersion> newVersions, @Nullable StagedSpec newStaged) {
        return new JobSlot(key, newVersions, newStaged, allocations, evaluations, deployments, lastLaunchMs);
    }

    /** A copy that also has the {@code count} allocations from ordinal {@code first} on. */
    public JobSlot withAllocations(int first, int count) {
        return withRows(allocations.withRange(first, count), evaluations, deployments);
    }

    /** A copy with one more evaluation. */
    public JobSlot withEvaluation(int ordinal) {
        return new JobSlot(key, versions, staged, allocations, evaluations.with(ordinal), deployments, lastLaunchMs);
    }

    /** A copy with one more deployment. */
    public JobSlot withDeployment(int ordinal) {
        return new JobSlot(key, versions, staged, allocations, evaluations, deployments.with(ordinal), lastLaunchMs);
    }

    /** A copy with this time of the last launch. */
    public JobSlot withLaunch(long launchMs) {
        return new JobSlot(key, versions, staged, allocations, evaluations, deployments, launchMs);
    }

    /** A copy with these row numbers. */
    public JobSlot withRows(OrdinalRun newAllocations, OrdinalRun newEvaluations, OrdinalRun newDeployments) {
        return new JobSlot(key, versions, staged, newAllocations, newEvaluations, newDeployments, lastLaunchMs);
    }

    /** Whether nothing is stored under the key. */
    public boolean isEmpty() {
        return versions.isEmpty()
                && staged == null
                && allocations.rowCount() == 0
                && evaluations.rowCount() == 0
                && deployments.rowCount() == 0;
    }

    private boolean isOfCurrentIncarnation(JobVersion row) {
        return row.indexes().createIndex() == versions.get(0).indexes().createIndex();
    }
}
