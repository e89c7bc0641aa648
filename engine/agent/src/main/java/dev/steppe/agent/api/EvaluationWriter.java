package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.queue.QueueReport;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes evaluations. Used by one thread. */
public final class EvaluationWriter {
    private final RegionRows rows;
    private final Map<JobKey, EvaluationLinks> linksByJob = new HashMap<>(); // look-up only, never iterated

    /**
     * An evaluation with the values of other rows that the API shows in it. Ids are 0 if there is no such row.
     *
     * @param jobModifyIndex of the version that caused it; null if that is not kept
     * @param job the specification that it was planned with; null if that is not kept
     */
    public record Joined(
            Evaluation row,
            @Nullable Long jobModifyIndex,
            @Nullable Job job,
            long deploymentId,
            long previousId,
            long blockedId) {}

    public EvaluationWriter(RegionRows rows) {
        this.rows = rows;
    }

    private EvaluationLinks linksOf(Evaluation row) {
        return linksByJob.computeIfAbsent(row.job(), key -> new EvaluationLinks(rows.view(), key));
    }

    /** Looks up the other rows. */
    public Joined join(Evaluation row) {
        EvaluationLinks links = linksOf(row);
        JobVersion cause = links.versionAt(row.createIndex());
        JobVersion planned = links.versionAt(Math.max(row.createIndex(), row.snapshotIndex()));
        return new Joined(
                row,
                cause == null ? null : cause.indexes().jobModifyIndex(),
                planned == null ? null : planned.spec(),
                links.deploymentOf(row),
                links.predecessorOf(row),
                links.blockedBy(row));
    }

    /** The evaluation as lists and events show it. */
    public ApiEvaluation evaluation(Evaluation row) {
        return evaluation(join(row));
    }

    /** The same without reading any row of the view. */
    public ApiEvaluation evaluation(Joined joined) {
        return evaluation(joined, null, false);
    }

    /** The evaluation with the place of its job in the queue, if it is blocked; that counts the whole queue. */
    public ApiEvaluation withPlace(Evaluation row, boolean withRelated) {
        QueueStatus.WaitingJob waiting = row.status() == Evaluation.Status.BLOCKED
                ? QueueReport.ofJob(row.job(), rows.view(), null).orElse(null)
                : null;
        return evaluation(join(row), waiting, withRelated);
    }

    private ApiEvaluation evaluation(Joined joined, QueueStatus.@Nullable WaitingJob waiting, boolean withRelated) {
        Evaluation row = joined.row();
        Job job = joined.job();
        Map<String, PlacementFailure> failures = new LinkedHashMap<>();
        String quota = null;
        for (GroupFailure failure : row.failures()) {
            failures.put(failure.group(), PlacementFailure.of(failure, job, waiting == null ? null : waiting.place()));
            quota = failure.quotaShortage() == null
                    ? quota
                    : failure.quotaShortage().quota();
        }
        return new ApiEvaluation(
                stub(joined, waiting == null ? "" : waiting.summary()),
                joined.jobModifyIndex(),
                row.snapshotIndex(),
                failures.isEmpty() ? null : failures,
                quota,
                row.status() == Evaluation.Status.PENDING ? null : queued(job, row.failures()),
                row.blockage().classes().isEmpty() ? null : row.blockage().classes(),
                row.blockage().escaped(),
                withRelated
                        ? linksOf(row).relatedTo(row).stream()
                                .map(other -> stub(join(other), ""))
                                .toList()
                        : null);
    }

    private static Map<String, Integer> queued(@Nullable Job job, List<GroupFailure> failures) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        if (job != null) {
            job.groups().forEach(group -> counts.put(group.name(), 0));
        }
        failures.forEach(failure -> counts.put(failure.group(), failure.unplacedCount()));
        return counts;
    }

    private ApiEvaluation.Stub stub(Joined joined, String statusDescription) {
        Evaluation row = joined.row();
        String waitUntil = row.waitUntilMs() == 0
                ? null
                : Instant.ofEpochMilli(rows.times().expectedMs(row.waitUntilMs(), row.createIndex()))
                        .toString();
        return new ApiEvaluation.Stub(
                rows.ids().evaluationText(row.id()),
                row.job().namespace(),
                row.priority(),
                row.type().text(),
                row.trigger().text(),
                row.job().id(),
                rows.ids().nodeText(row.nodeId()),
                rows.ids().deploymentText(joined.deploymentId()),
                row.status().name().toLowerCase(Locale.ROOT),
                statusDescription,
                waitUntil,
                /* nextEval= */ "",
                rows.ids().evaluationText(joined.previousId()),
                rows.ids().evaluationText(joined.blockedId()),
                row.createIndex(),
                row.modifyIndex(),
                rows.times().appliedNanos(row.createIndex()),
                rows.times().appliedNanos(row.modifyIndex()));
    }
}
