package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.FailureWriter;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.queue.QueueReport;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes evaluations. */
public final class EvaluationWriter {
    private final RegionRows rows;

    public EvaluationWriter(RegionRows rows) {
        this.rows = rows;
    }

    public ObjectNode evaluation(Evaluation row) {
        EvaluationLinks links = new EvaluationLinks(rows.view(), row.job());
        JobVersion cause = links.versionAt(row.createIndex());
        JobVersion job = links.versionAt(Math.max(row.createIndex(), row.snapshotIndex()));
        ObjectNode node = stub(row, links);
        if (cause != null) {
            node.put("JobModifyIndex", cause.indexes().jobModifyIndex());
        }
        node.put("SnapshotIndex", row.snapshotIndex());
        if (!row.failures().isEmpty()) {
            ObjectNode failures = node.putObject("FailedTGAllocs");
            Job spec = job == null ? null : job.spec();
            row.failures().forEach(failure -> failure(failures, failure, spec));
            row.failures().stream()
                    .map(GroupFailure::quotaShortage)
                    .filter(Objects::nonNull)
                    .forEach(shortage -> node.put("QuotaLimitReached", shortage.quota()));
        }
        if (row.status() != Evaluation.Status.PENDING) {
            queued(node.putObject("QueuedAllocations"), job, row.failures());
        }
        if (!row.blockage().classes().isEmpty()) {
            ObjectNode classes = node.putObject("ClassEligibility");
            row.blockage().classes().forEach(classes::put);
        }
        node.put("EscapedComputedClass", row.blockage().escaped());
        return node;
    }

    /**
     * The evaluation with the place of its job in the queue, if it is blocked; that counts the whole queue. Of a
     * failure, Nomad's {@code job status} prints only the reasons, so the jobs ahead are named among these.
     */
    public ObjectNode withPlace(Evaluation row) {
        ObjectNode node = evaluation(row);
        QueueStatus.WaitingJob job = row.status() == Evaluation.Status.BLOCKED
                ? QueueReport.ofJob(row.job(), rows.view(), null).orElse(null)
                : null;
        if (job == null) {
            return node;
        }
        for (GroupFailure failure : row.failures()) {
            if (job.place().number() > 1 && failure.nodesExhausted() > 0) {
                node.withObjectProperty("FailedTGAllocs")
                        .withObjectProperty(failure.group())
                        .withObjectProperty("DimensionExhausted")
                        .put(FailureWriter.PLACE_IN_QUEUE + job.place(), failure.nodesExhausted());
            }
        }
        return node.put("StatusDescription", job.summary());
    }

    /** Adds why a group was not placed; {@code job} is null if the version that was planned is not kept. */
    static void failure(ObjectNode failures, GroupFailure failure, @Nullable Job job) {
        ObjectNode node = failures.putObject(failure.group());
        FailureWriter.write(node, failure, job);
        node.remove("AllocationTime"); // Not measured.
        if (job == null) {
            node.remove("NodePool");
        }
    }

    private static void queued(ObjectNode node, @Nullable JobVersion job, List<GroupFailure> failures) {
        if (job != null) {
            job.spec().groups().stream().map(TaskGroup::name).forEach(name -> node.put(name, 0));
        }
        failures.forEach(one -> node.put(one.group(), one.unplacedCount()));
    }

    /** The evaluation without reasons, as it stands in the list of related ones. */
    public ObjectNode stub(Evaluation row, EvaluationLinks links) {
        ObjectNode node = RegionRows.object();
        node.put("ID", rows.ids().evaluationText(row.id()));
        node.put("Namespace", row.job().namespace());
        node.put("Priority", row.priority());
        node.put("Type", row.type().text());
        node.put("TriggeredBy", row.trigger().text());
        node.put("JobID", row.job().id());
        node.put("NodeID", rows.ids().nodeText(row.nodeId()));
        node.put("DeploymentID", rows.ids().deploymentText(links.deploymentOf(row)));
        node.put("Status", row.status().name().toLowerCase(Locale.ROOT));
        node.put("StatusDescription", "");
        if (row.waitUntilMs() != 0) {
            node.put(
                    "WaitUntil",
                    Instant.ofEpochMilli(rows.times().expectedMs(row.waitUntilMs(), row.createIndex()))
                            .toString());
        }
        node.put("NextEval", "");
        node.put("PreviousEval", rows.ids().evaluationText(links.predecessorOf(row)));
        node.put("BlockedEval", rows.ids().evaluationText(links.blockedBy(row)));
        node.put("CreateIndex", row.createIndex());
        node.put("ModifyIndex", row.modifyIndex());
        node.put("CreateTime", rows.times().appliedNanos(row.createIndex()));
        node.put("ModifyTime", rows.times().appliedNanos(row.modifyIndex()));
        return node;
    }
}
