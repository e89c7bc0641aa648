package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.TagDetails;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.refusal.Refusal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a region knows about a version of a job. A response has these fields after those of the specification. */
@Schema("Job")
public record ApiJob(
        String region,
        String status,
        String statusDescription,
        boolean stop,
        boolean stable,
        long version,
        long submitTime,
        @Nullable Tag versionTag,
        @JsonUnwrapped Indexes indexes) {
    /** The log entries that created and last changed the job, and that last changed its specification. */
    public record Indexes(long createIndex, long modifyIndex, long jobModifyIndex) {
        public static Indexes of(JobVersion.Indexes row) {
            return new Indexes(row.createIndex(), row.modifyIndex(), row.jobModifyIndex());
        }
    }

    /** The name of a version. */
    @Schema("VersionTag")
    public record Tag(String name, String description, long taggedTime) {
        /** {@code details} is null if only the name was stored. */
        public static Tag of(String name, @Nullable TagDetails details) {
            return details == null
                    ? new Tag(name, "", 0)
                    : new Tag(name, details.description(), details.timeMs() * Times.NANOS_PER_MILLI);
        }
    }

    /** The response to naming a version; the tag is empty if a name was removed. */
    @Schema("VersionTagged")
    @ConstantFields("'KnownLeader': false, 'LastContact': 0, 'NextToken': ''")
    public record Tagged(@JsonUnwrapped Tag tag, long index) {}

    /** A job with the few fields of its specification that commands read. */
    public record Outline(
            String id,
            String namespace,
            String type,
            int priority,
            List<Named> taskGroups,
            Regions multiregion,
            @JsonUnwrapped ApiJob state) {
        /** Empty unless the job has several regions. */
        public List<String> regionNames() {
            return multiregion.regions().stream().map(Named::name).toList();
        }
    }

    /** The {@code multiregion} block. */
    public record Regions(List<Named> regions) {}

    /** A group or a region. */
    public record Named(String name) {}

    /** The row of a job in a list. */
    @Schema("JobStub")
    public record Stub(
            String id,
            String parentId,
            String name,
            String namespace,
            List<String> datacenters,
            String nodePool,
            @Schema("Multiregion") @Nullable JsonNode multiregion,
            String type,
            int priority,
            boolean periodic,
            boolean parameterizedJob,
            boolean stop,
            String status,
            String statusDescription,
            Summary jobSummary,
            @JsonUnwrapped Indexes indexes,
            long submitTime,
            @Omitted @Nullable Map<String, String> meta) {}

    /** The numbers of allocations by group and client status, and of children by status. */
    @Schema("JobSummary")
    public record Summary(
            String jobId,
            String namespace,
            Map<String, GroupCounts> summary,
            ChildCounts children,
            long createIndex,
            long modifyIndex) {}

    /** The allocations of one group. */
    public record GroupCounts(int queued, int complete, int failed, int running, int starting, int lost, int unknown) {}

    /** The children of a periodic or parameterized job. */
    public record ChildCounts(int pending, int running, int dead) {}

    /** The versions that are kept, newest first; {@code diffs} is null unless the request wants them. */
    @Schema("JobVersions")
    public record Versions(
            @Schema("Job") List<JsonNode> versions,
            @Nullable List<JobDiff> diffs,
            @JsonUnwrapped ReadMeta meta) {}

    /** The file that a version was made of. */
    @Schema("JobSubmission")
    public record Submission(
            String source,
            String format,
            Map<String, String> variableFlags,
            String variables,
            String jobId,
            String namespace,
            long version,
            long jobModifyIndex) {
        public static Submission of(JobVersion row, JobSource source) {
            return new Submission(
                    source.text(),
                    source.format(),
                    source.variableFlags(),
                    source.variables(),
                    row.key().id(),
                    row.key().namespace(),
                    row.version(),
                    row.indexes().jobModifyIndex());
        }
    }

    /** A command that can be run beside a task. */
    @Schema("JobAction")
    public record Action(String name, String taskGroupName, String taskName, String command, List<String> args) {}

    /** The response to a change; {@code evalId} is empty if it created no evaluation. */
    @Schema("JobWritten")
    @ConstantFields("""
            'KnownLeader': false, 'LastContact': 0, 'NextToken': '', 'VolumeEvalID': '', 'VolumeEvalIndex': 0
            """)
    public record Changed(String evalId, long evalCreateIndex, long jobModifyIndex, String warnings, long index) {
        public Changed withWarnings(String newWarnings) {
            return new Changed(evalId, evalCreateIndex, jobModifyIndex, newWarnings, index);
        }
    }

    /**
     * What became of one of several jobs in a request.
     *
     * @param status of the response that the job would have got alone
     * @param result null unless it was accepted
     * @param error empty if it was
     */
    @Schema("JobOutcome")
    public record Outcome(int status, @Nullable Changed result, String error) {
        /** The error of a job behind one whose submission was refused, or has an unknown outcome. */
        public static String notSubmitted(Refusal dependencyRefused) {
            return "job " + dependencyRefused.argument("job") + " was not submitted, because it awaits job "
                    + dependencyRefused.argument("other")
                    + ", which was not accepted; see the error of that job, and submit all jobs again";
        }
    }

    /** The response to resuming a pipeline; {@code jobs} has the IDs of the jobs that run again. */
    @Schema("PipelineResumed")
    public record Resumed(List<String> jobs, long index) {}

    /** The response to a dispatch. */
    @Schema("JobDispatched")
    public record Dispatched(@JsonUnwrapped Changed change, String dispatchedJobId, long jobCreateIndex) {}

    /** The response to a validation. */
    @Schema("JobValidation")
    public record Validation(
            boolean driverConfigValidated, List<String> validationErrors, String error, String warnings) {}
}
