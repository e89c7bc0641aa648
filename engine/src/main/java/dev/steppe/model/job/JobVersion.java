package dev.steppe.model.job;

/**
 * The stored row of one version of a job ({@code engine/docs/jobs/jobs.md#versions}).
 *
 * @param spec the submitted specification; in a multi-region job the region's interpolated copy
 * @param version 0 and up; strictly increasing within one incarnation
 * @param specVersion the version whose spec this is: {@code version}, or an earlier one after a revert
 * @param specHash hash of {@code spec}; equal hashes mean equal specs
 * @param stable whether a deployment of it succeeded
 * @param stopped whether the job was stopped
 * @param submitTimeMs wall clock of the submission, for display only
 * @param indexes log indexes of the entries that wrote the row
 * @param tag user-defined name that keeps the version from garbage collection; empty = none
 */
public record JobVersion(
        Job spec,
        long version,
        long specVersion,
        long specHash,
        boolean stable,
        boolean stopped,
        long submitTimeMs,
        Indexes indexes,
        String tag) {
    /** A version without a tag. */
    public JobVersion(
            Job spec,
            long version,
            long specVersion,
            long specHash,
            boolean stable,
            boolean stopped,
            long submitTimeMs,
            Indexes indexes) {
        this(spec, version, specVersion, specHash, stable, stopped, submitTimeMs, indexes, "");
    }

    /**
     * Log indexes of the entries that wrote the row; 0 = never.
     *
     * @param createIndex first entry of this incarnation of the job
     * @param modifyIndex last write of any kind
     * @param jobModifyIndex last write of the spec: the check index of submissions
     * @param placementIndex last entry in which a plan changed allocations of the job, compared when plans are verified
     */
    public record Indexes(long createIndex, long modifyIndex, long jobModifyIndex, long placementIndex) {
        /** These indexes after entry {@code index} changed the row, but neither its spec nor allocations. */
        public Indexes modifiedBy(long index) {
            return new Indexes(createIndex, index, jobModifyIndex, placementIndex);
        }
    }

    /** Identity of the job. */
    public JobKey key() {
        return spec.key();
    }

    /** The same row, marked stable or not, written by entry {@code index}. */
    public JobVersion withStable(boolean newStable, long index) {
        return toBuilder().stable(newStable).indexes(indexes.modifiedBy(index)).build();
    }

    /** The same row after a plan changed the job's allocations in entry {@code index}. */
    public JobVersion withPlacementIndex(long index) {
        return toBuilder()
                .indexes(new Indexes(indexes.createIndex(), index, indexes.jobModifyIndex(), index))
                .build();
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a row. Used by one thread. */
    public static final class Builder {
        private Job spec;
        private long version;
        private long specVersion;
        private long specHash;
        private boolean stable;
        private boolean stopped;
        private long submitTimeMs;
        private Indexes indexes;
        private String tag;

        private Builder(JobVersion start) {
            spec = start.spec;
            version = start.version;
            specVersion = start.specVersion;
            specHash = start.specHash;
            stable = start.stable;
            stopped = start.stopped;
            submitTimeMs = start.submitTimeMs;
            indexes = start.indexes;
            tag = start.tag;
        }

        public Builder spec(Job value) {
            spec = value;
            return this;
        }

        public Builder version(long value) {
            version = value;
            return this;
        }

        public Builder specVersion(long value) {
            specVersion = value;
            return this;
        }

        public Builder specHash(long value) {
            specHash = value;
            return this;
        }

        public Builder stable(boolean value) {
            stable = value;
            return this;
        }

        public Builder stopped(boolean value) {
            stopped = value;
            return this;
        }

        public Builder submitTimeMs(long value) {
            submitTimeMs = value;
            return this;
        }

        public Builder indexes(Indexes value) {
            indexes = value;
            return this;
        }

        public Builder tag(String value) {
            tag = value;
            return this;
        }

        public JobVersion build() {
            return new JobVersion(spec, version, specVersion, specHash, stable, stopped, submitTimeMs, indexes, tag);
        }
    }
}
