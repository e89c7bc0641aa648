package dev.steppe.load;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a run as their submitter sees them: a job is accepted with the response to its submission, and placed
 * when an evaluation of it has completed without a failure. Thread-safe.
 */
final class SubmittedJobs implements JobTracker {
    private final NanoClock clock;
    private final boolean hasNodes;
    /** Whether it is normal that a job waits, so that the run does not wait for it. */
    private final boolean expectsWaiting;
    /** By id, until the job is accepted and needs nothing more. Either may be heard of first. */
    private final Map<String, OpenJob> open = new HashMap<>();

    private final Map<Result, Long> counts = new EnumMap<>(Result.class);
    private final Histogram submit = new Histogram(StageRecorder.SPENT_MAX_NS, StageRecorder.DIGITS);
    private final Histogram total = new Histogram(StageRecorder.SPENT_MAX_NS, StageRecorder.DIGITS);
    private long placedCount;
    private long lastNs;

    /** What is known of a job that is no longer pending. */
    enum Result {
        PLACED,
        WAITS_FOR_QUOTA,
        WAITS_FOR_NODES,
        /** It places nothing itself, and has no evaluation. */
        IS_PARENT,
        /** All that a run without nodes follows. */
        ACCEPTED;

        private boolean isWaiting() {
            return this == WAITS_FOR_QUOTA || this == WAITS_FOR_NODES;
        }
    }

    private static final class OpenJob {
        private final long startNs;
        private final int count;
        private boolean isAccepted;
        private @Nullable Result result;

        private OpenJob(long startNs, int count) {
            this.startNs = startNs;
            this.count = count;
        }
    }

    SubmittedJobs(LoadOptions options, NanoClock clock) {
        this.clock = clock;
        hasNodes = options.nodes() > 0;
        expectsWaiting = options.kind() == LoadProfile.MIXED;
    }

    @Override
    public synchronized void submits(JobKey job, int count, long startNs) {
        open.put(job.id(), new OpenJob(startNs, count));
    }

    @Override
    public synchronized void onAccepted(JobKey key) {
        OpenJob job = open.get(key.id());
        if (job != null) {
            job.isAccepted = true;
            submit.recordValue(spentNs(job));
            if (job.count == 0 || !hasNodes) {
                conclude(key.id(), job.count == 0 ? Result.IS_PARENT : Result.ACCEPTED);
            } else if (job.result == Result.PLACED) {
                open.remove(key.id());
            }
        }
    }

    /** Takes an evaluation of any job, as the API writes it. */
    void onEvaluation(JsonNode evaluation) {
        JsonNode failures = evaluation.path("FailedTGAllocs");
        onEvaluation(
                evaluation.path("JobID").asText(),
                evaluation.path("Status").asText(),
                !failures.isEmpty(),
                failures.valueStream()
                        .anyMatch(group -> !group.path("QuotaExhausted").isEmpty()));
    }

    /** Takes an evaluation of any job. */
    void onEvaluation(Evaluation evaluation) {
        onEvaluation(
                evaluation.job().id(),
                evaluation.status().name(),
                !evaluation.failures().isEmpty(),
                evaluation.failures().stream().anyMatch(group -> group.quotaShortage() != null));
    }

    private void onEvaluation(String jobId, String status, boolean hasFailures, boolean lacksQuota) {
        if (status.equalsIgnoreCase("complete") && !hasFailures) {
            conclude(jobId, Result.PLACED);
        } else if (hasFailures || status.equalsIgnoreCase("failed")) {
            conclude(jobId, lacksQuota ? Result.WAITS_FOR_QUOTA : Result.WAITS_FOR_NODES);
        }
    }

    private synchronized void conclude(String jobId, Result result) {
        OpenJob job = open.get(jobId);
        if (job == null || job.result == Result.PLACED) {
            return;
        }
        boolean isMeasured = job.result == null || !expectsWaiting;
        if (job.result != null) {
            counts.merge(job.result, -1L, Long::sum);
        }
        counts.merge(result, 1L, Long::sum);
        job.result = result;
        if (isMeasured) {
            lastNs = clock.nanoTime();
        }
        if (result == Result.PLACED || !hasNodes) {
            placedCount += job.count;
            if (isMeasured) {
                total.recordValue(spentNs(job));
            }
        }
        if (job.isAccepted && !result.isWaiting()) {
            open.remove(jobId);
        }
    }

    /** Ignores further evaluations of a job that is not pending: that of its stop is no placement. */
    synchronized void forget(JobKey key) {
        open.remove(key.id());
    }

    private long spentNs(OpenJob job) {
        return Math.min(StageRecorder.SPENT_MAX_NS, clock.nanoTime() - job.startNs);
    }

    @Override
    public synchronized long placedJobCount() {
        return plannedJobCount() - (expectsWaiting ? 0 : waitingJobCount());
    }

    /** Allocations of the fully placed jobs. */
    synchronized long placedCount() {
        return placedCount;
    }

    synchronized long count(Result result) {
        return counts.getOrDefault(result, 0L);
    }

    /** Jobs that were planned and not fully placed. */
    synchronized long waitingJobCount() {
        return count(Result.WAITS_FOR_QUOTA) + count(Result.WAITS_FOR_NODES);
    }

    /** The same without the jobs that were {@linkplain #forget forgotten}. */
    synchronized long stillWaitingCount() {
        return open.values().stream()
                .filter(job -> job.result != null && job.result.isWaiting())
                .count();
    }

    /** Whether the job is submitted, and has yet to be accepted or planned. */
    synchronized boolean isPending(JobKey key) {
        OpenJob job = open.get(key.id());
        return job != null && (!job.isAccepted || job.result == null);
    }

    /** Whether a submitted job has yet to be planned. */
    synchronized boolean hasPendingJobs() {
        return open.size() > waitingJobCount();
    }

    /** Jobs with a result. */
    synchronized long plannedJobCount() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** When the latest job was planned. */
    synchronized long lastNs() {
        return lastNs;
    }

    /** A copy of the times from the intended submission to the response. */
    synchronized Histogram submitTimes() {
        return submit.copy();
    }

    /** A copy of the times from the intended submission to the placement. */
    synchronized Histogram totalTimes() {
        return total.copy();
    }
}
