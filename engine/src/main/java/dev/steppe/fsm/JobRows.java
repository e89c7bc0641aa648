package dev.steppe.fsm;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import org.jspecify.annotations.Nullable;

/** Builds rows of job versions. */
final class JobRows {
    private JobRows() {}

    /**
     * The row of a version that becomes current in entry {@code index}: not stable, not stopped. Keeps the placement
     * index, because allocations outlive versions.
     *
     * @param before the previous current version, or null
     * @param specVersion version that first had this specification
     */
    static JobVersion next(
            @Nullable JobVersion before, Job spec, long version, long specVersion, long specHash, long index) {
        long createIndex = before == null ? index : before.indexes().createIndex();
        long placementIndex = before == null ? 0 : before.indexes().placementIndex();
        return new JobVersion(
                spec,
                version,
                specVersion,
                specHash,
                false,
                false,
                0,
                new JobVersion.Indexes(createIndex, index, index, placementIndex));
    }

    /** A copy of the row with the wall clock time of its submission. */
    static JobVersion submittedAt(JobVersion row, long submitTimeMs) {
        return row.toBuilder().submitTimeMs(submitTimeMs).build();
    }

    /** A copy of the row, stopped by entry {@code index}. */
    static JobVersion stopped(JobVersion row, long index) {
        return row.toBuilder()
                .stopped(true)
                .indexes(row.indexes().modifiedBy(index))
                .build();
    }

    /** A copy of the row with {@code tag}, written by entry {@code index}; empty = untagged. */
    static JobVersion tagged(JobVersion row, String tag, long index) {
        return row.toBuilder().indexes(row.indexes().modifiedBy(index)).tag(tag).build();
    }
}
