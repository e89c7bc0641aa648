package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.TagDetails;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.ScaledCounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes jobs: whole, as rows of a list, and their summaries. */
public final class JobWriter {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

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

    /** The specification alone, as it was submitted, with defaults. */
    static ObjectNode specification(Job job) {
        try {
            return (ObjectNode) MAPPER.readTree(JobDocumentWriter.write(job));
        } catch (OperatingFault unreadable) {
            // Stored by an embedder whose uninterpreted members are no JSON: shown without them.
            return specification(job.toBuilder()
                    .opaque(Opaque.NONE)
                    .groups(job.groups().stream()
                            .map(group -> group.toBuilder()
                                    .opaque(Opaque.NONE)
                                    .loose(Opaque.NONE)
                                    .tasks(group.tasks().stream()
                                            .map(task -> task.toBuilder()
                                                    .opaque(Opaque.NONE)
                                                    .loose(Opaque.NONE)
                                                    .build())
                                            .toList())
                                    .build())
                            .toList())
                    .build());
        } catch (IOException fault) {
            throw new IllegalStateException("a document that was written cannot be read", fault);
        }
    }

    /** A job with everything that the region knows about it. */
    public ObjectNode job(JobVersion row) {
        ObjectNode node = specification(row.spec());
        node.put("Region", rows.region());
        node.put("Status", status(row, JobProgress.of(rows.view(), row)));
        node.put("StatusDescription", "");
        node.put("Stop", row.stopped());
        node.put("Stable", row.stable());
        node.put("Version", row.version());
        node.put("SubmitTime", row.submitTimeMs() * Times.NANOS_PER_MILLI);
        node.set("VersionTag", row.tag().isEmpty() ? null : tag(row));
        indexes(node, row);
        return node;
    }

    /** The tag of a version that has one. */
    public ObjectNode tag(JobVersion row) {
        TagDetails details = TagDetails.of(rows.view(), row);
        ObjectNode node = RegionRows.object()
                .put("Name", row.tag())
                .put("Description", details == null ? "" : details.description());
        return details == null ? node : node.put("TaggedTime", details.timeMs() * Times.NANOS_PER_MILLI);
    }

    private static void indexes(ObjectNode node, JobVersion row) {
        node.put("CreateIndex", row.indexes().createIndex());
        node.put("ModifyIndex", row.indexes().modifyIndex());
        node.put("JobModifyIndex", row.indexes().jobModifyIndex());
    }

    private String status(JobVersion row, JobProgress progress) {
        return rows.view().job(row.key()) == null ? "pending" : progress.status();
    }

    /** The row of a job in a list. */
    public ObjectNode stub(JobVersion row, Children children) {
        Job job = row.spec();
        ObjectNode node = RegionRows.object();
        node.put("ID", row.key().id());
        node.put("ParentID", job.lineage().parentId());
        node.put("Name", job.name());
        node.put("Namespace", row.key().namespace());
        ArrayNode datacenters = node.putArray("Datacenters");
        job.datacenters().forEach(datacenters::add);
        node.put("NodePool", job.nodePool());
        node.set(
                "Multiregion",
                job.multiregion() == null ? null : specification(job).get("Multiregion"));
        node.put("Type", job.type().text());
        node.put("Priority", job.priority());
        node.put("Periodic", job.lineage().periodic() != null);
        Lineage.Parameterized parameterized = job.lineage().parameterized();
        node.put("ParameterizedJob", parameterized != null && !job.lineage().dispatched());
        node.put("Stop", row.stopped());
        JobProgress progress = JobProgress.of(rows.view(), row);
        node.put("Status", status(row, progress));
        node.put("StatusDescription", "");
        node.set("JobSummary", summary(row, children, progress));
        indexes(node, row);
        node.put("SubmitTime", row.submitTimeMs() * Times.NANOS_PER_MILLI);
        return node;
    }

    /** Numbers of allocations by group and client status, and of children by their status. */
    public ObjectNode summary(JobVersion row, Children children) {
        return summary(row, children, JobProgress.of(rows.view(), row));
    }

    private static ObjectNode summary(JobVersion row, Children children, JobProgress progress) {
        ObjectNode node = RegionRows.object();
        node.put("JobID", row.key().id());
        node.put("Namespace", row.key().namespace());
        ObjectNode groups = node.putObject("Summary");
        progress.groups()
                .forEach((group, counts) -> groups.putObject(group)
                        .put("Queued", counts.queued)
                        .put("Complete", counts.complete)
                        .put("Failed", counts.failed)
                        .put("Running", counts.running)
                        .put("Starting", counts.starting)
                        .put("Lost", counts.lost)
                        .put("Unknown", counts.unknown));
        Children.Counts counts = children.of(row.key());
        node.putObject("Children")
                .put("Pending", counts.pending())
                .put("Running", counts.running())
                .put("Dead", counts.dead());
        node.put("CreateIndex", row.indexes().createIndex());
        node.put("ModifyIndex", progress.modifyIndex());
        return node;
    }

    /** What scaling needs to know about the groups of a job. */
    public ObjectNode scale(JobVersion row) {
        JobProgress progress = JobProgress.of(rows.view(), row);
        ObjectNode node = RegionRows.object();
        node.put("JobID", row.key().id());
        node.put("Namespace", row.key().namespace());
        node.put("JobCreateIndex", row.indexes().createIndex());
        node.put("JobModifyIndex", row.indexes().jobModifyIndex());
        node.put("JobStopped", row.stopped());
        ObjectNode groups = node.putObject("TaskGroups");
        row.spec().groups().forEach(group -> {
            JobProgress.Counts counts = progress.groups().getOrDefault(group.name(), new JobProgress.Counts());
            groups.putObject(group.name())
                    .put("Desired", group.count())
                    .put("Placed", counts.placed)
                    .put("Running", counts.running)
                    .put("Healthy", counts.healthy)
                    .put("Unhealthy", counts.unhealthy)
                    .putNull("Events");
        });
        return node;
    }
}
