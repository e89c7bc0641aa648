package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiScalingPolicy;
import dev.steppe.agent.object.JobScale;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.ImpliedFields;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.jobspec.ServiceNames;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.ScalingEvent;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.keyvalue.TagDetails;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.ScaledCounts;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes jobs: whole, as rows of a list, and their summaries. */
public final class JobWriter {
    private static final ObjectReader EXACT_NUMBERS =
            ApiJson.MAPPER.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final RegionRows rows;

    public JobWriter(RegionRows rows) {
        this.rows = rows;
    }

    /**
     * The version of the job that the API shows: the newest one, also if it waits for its turn in a rollout over
     * several regions, so that all regions show the same; null if the job does not exist.
     */
    public @Nullable JobVersion newest(JobKey key) {
        StagedSpec staged = rows.view().staged(key);
        JobVersion current = rows.view().job(key);
        return staged == null ? current : staged(staged, current);
    }

    /** With the counts that it will have when it starts. */
    private JobVersion staged(StagedSpec staged, @Nullable JobVersion current) {
        long createIndex =
                current == null ? staged.stagedIndex() : current.indexes().createIndex();
        return new JobVersion(
                ScaledCounts.keep(rows.view(), current, staged.spec()),
                staged.version(),
                staged.version(),
                staged.specHash(),
                false,
                false,
                staged.submitTimeMs(),
                new JobVersion.Indexes(createIndex, staged.stagedIndex(), staged.stagedIndex(), 0));
    }

    /** All versions of the job that are kept, newest first. */
    public List<JobVersion> versions(JobKey key) {
        List<JobVersion> versions = new ArrayList<>(rows.view().jobVersions(key));
        StagedSpec staged = rows.view().staged(key);
        if (staged != null) {
            versions.add(0, staged(staged, rows.view().job(key)));
        }
        return versions;
    }

    /** The specification alone, as it was submitted, with defaults and the names of its services. */
    static ObjectNode specification(Job job) {
        return specification(job, false);
    }

    /** The same with the values of all fields that the submission only implies. */
    public static ObjectNode impliedSpecification(Job job) {
        return specification(job, true);
    }

    private static ObjectNode specification(Job job, boolean withImplied) {
        try {
            Job named = ServiceNames.filledIn(job);
            return (ObjectNode) EXACT_NUMBERS.readTree(
                    JobDocumentWriter.write(withImplied ? ImpliedFields.filledIn(named) : named));
        } catch (OperatingFault unreadable) {
            // Stored by an embedder whose uninterpreted fields are no JSON: shown without them.
            return specification(job.withOpaque(Opaque.NONE)
                    .withGroups(job.groups().stream()
                            .map(group -> group.withOpaque(Opaque.NONE)
                                    .withLoose(Opaque.NONE)
                                    .withTasks(group.tasks().stream()
                                            .map(task ->
                                                    task.withOpaque(Opaque.NONE).withLoose(Opaque.NONE))
                                            .toList()))
                            .toList()));
        } catch (IOException fault) {
            throw new IllegalStateException("a document that was written cannot be read", fault);
        }
    }

    /** A version with the values of other rows that the API shows in it. */
    public record Joined(
            JobVersion row,
            String status,
            String statusDescription,
            @Nullable TagDetails tag,
            List<ApiScalingPolicy> policies) {}

    /** Looks up the other rows. */
    public Joined join(JobVersion row) {
        return join(row, List.copyOf(new ScalingPolicyWriter(rows).policies(row)));
    }

    private Joined join(JobVersion row, List<ApiScalingPolicy> policies) {
        return new Joined(
                row,
                rows.view().job(row.key()) == null ? "pending" : JobProgress.status(rows.view(), row),
                cancellation(rows.view(), row),
                row.tag().isEmpty() ? null : TagDetails.of(rows.view(), row),
                policies);
    }

    /** Why the region has stopped this version without running it, as a sentence; empty if it has not. */
    static String cancellation(StateView view, JobVersion row) {
        String failed = row.stopped() ? JobGate.of(view, row.key()).failed() : "";
        JobVersion current = failed.isEmpty() ? null : view.job(row.key());
        return current == null || current.version() != row.version()
                ? ""
                : "It was canceled, because job " + failed + " did not succeed.";
    }

    /** The specification of a job, followed by the fields of {@link ApiJob}. */
    public ObjectNode job(JobVersion row) {
        return job(join(row));
    }

    /** The same without reading any row of the view. */
    public ObjectNode job(Joined joined) {
        ObjectNode job =
                JobCompletion.STORED.of(impliedSpecification(joined.row().spec()));
        ScalingPolicyWriter.complete(job, joined.policies());
        return job.setAll((ObjectNode) ApiJson.tree(state(joined)));
    }

    /** The fields of a job beside its specification. */
    ApiJob state(JobVersion row) {
        return state(join(row, List.of()));
    }

    private ApiJob state(Joined joined) {
        JobVersion row = joined.row();
        return new ApiJob(
                rows.region(),
                joined.status(),
                joined.statusDescription(),
                row.stopped(),
                row.stable(),
                row.version(),
                row.submitTimeMs() * Times.NANOS_PER_MILLI,
                row.tag().isEmpty() ? null : ApiJob.Tag.of(row.tag(), joined.tag()),
                ApiJob.Indexes.of(row.indexes()));
    }

    private String status(JobVersion row, JobProgress progress) {
        return rows.view().job(row.key()) == null ? "pending" : progress.status();
    }

    /** The row of a job in a list. */
    public ApiJob.Stub stub(JobVersion row, Children children, boolean withMeta) {
        Job job = row.spec();
        JobProgress progress = JobProgress.of(rows.view(), row);
        return new ApiJob.Stub(
                row.key().id(),
                job.lineage().parentId(),
                job.name(),
                row.key().namespace(),
                job.datacenters(),
                job.nodePool(),
                job.multiregion() == null ? null : specification(job).get("Multiregion"),
                job.type().text(),
                job.priority(),
                job.lineage().periodic() != null,
                job.lineage().parameterized() != null && !job.lineage().dispatched(),
                row.stopped(),
                status(row, progress),
                cancellation(rows.view(), row),
                summary(row, children, progress),
                ApiJob.Indexes.of(row.indexes()),
                row.submitTimeMs() * Times.NANOS_PER_MILLI,
                withMeta ? job.settings().spelledOut() : null);
    }

    public ApiJob.Summary summary(JobVersion row, Children children) {
        return summary(row, children, JobProgress.of(rows.view(), row));
    }

    private static ApiJob.Summary summary(JobVersion row, Children children, JobProgress progress) {
        Map<String, ApiJob.GroupCounts> groups = new LinkedHashMap<>();
        progress.groups().forEach((group, counts) -> groups.put(group, counts.summary()));
        Children.Counts counts = children.of(row.key());
        return new ApiJob.Summary(
                row.key().id(),
                row.key().namespace(),
                groups,
                new ApiJob.ChildCounts(counts.pending(), counts.running(), counts.dead()),
                row.indexes().createIndex(),
                progress.modifyIndex());
    }

    /** What scaling needs to know about the groups of a job. */
    public JobScale scale(JobVersion row) {
        JobProgress progress = JobProgress.of(rows.view(), row);
        ScalingHistory history = ScalingHistory.of(rows.view(), row.key());
        Map<String, JobScale.Group> groups = new LinkedHashMap<>();
        for (TaskGroup group : row.spec().groups()) {
            JobProgress.Counts counts = progress.groups().getOrDefault(group.name(), new JobProgress.Counts());
            List<ScalingEvent> stored = history.groups().get(group.name());
            List<JobScale.Event> events = stored == null
                    ? null
                    : stored.stream()
                            .map(event -> JobScale.Event.of(event, rows.ids()))
                            .toList();
            groups.put(
                    group.name(),
                    new JobScale.Group(
                            group.count(), counts.placed, counts.running, counts.healthy, counts.unhealthy, events));
        }
        return new JobScale(
                row.key().id(),
                row.key().namespace(),
                row.indexes().createIndex(),
                row.indexes().jobModifyIndex(),
                row.stopped(),
                groups);
    }
}
