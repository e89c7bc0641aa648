package dev.steppe.load;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.model.job.JobKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.NanoClock;

/**
 * The jobs of a run in a running region, as their submitter sees them: a job is accepted with the response to its
 * submission, and placed when an evaluation of it has completed without a failure. Thread-safe.
 */
final class RemoteJobs implements JobTracker {
    private final NanoClock clock;
    private final boolean hasNodes;
    /** By id, until the job is both accepted and placed. Either may be heard of first. */
    private final Map<String, OpenJob> open = new HashMap<>();

    private final Set<String> waitingIds = new HashSet<>();
    private final Histogram submit = new Histogram(StageRecorder.SPENT_MAX_NS, StageRecorder.DIGITS);
    private final Histogram total = new Histogram(StageRecorder.SPENT_MAX_NS, StageRecorder.DIGITS);
    private long placedCount;
    private long lastNs;

    private static final class OpenJob {
        private final long startNs;
        private final int count;
        private boolean isAccepted;
        private boolean isPlaced;

        private OpenJob(long startNs, int count) {
            this.startNs = startNs;
            this.count = count;
        }
    }

    /** Without nodes nothing can be placed, and a job counts as placed when it is accepted. */
    RemoteJobs(NanoClock clock, boolean hasNodes) {
        this.clock = clock;
        this.hasNodes = hasNodes;
    }

    @Override
    public synchronized void submits(JobKey job, int count, long startNs) {
        open.put(job.id(), new OpenJob(startNs, count));
    }

    synchronized void onAccepted(String jobId) {
        OpenJob job = open.get(jobId);
        if (job != null) {
            job.isAccepted = true;
            submit.recordValue(spentNs(job));
            if (!hasNodes) {
                place(job);
            }
            if (job.isPlaced) {
                open.remove(jobId);
            }
        }
    }

    /** Takes an evaluation of any job, as the API writes it. */
    synchronized void onEvaluation(JsonNode evaluation) {
        String jobId = evaluation.path("JobID").asText();
        String status = evaluation.path("Status").asText();
        OpenJob job = open.get(jobId);
        if (job == null || job.isPlaced) {
            return;
        }
        if (status.equals("complete") && evaluation.path("FailedTGAllocs").isEmpty()) {
            waitingIds.remove(jobId);
            place(job);
            if (job.isAccepted) {
                open.remove(jobId);
            }
        } else if (status.equals("complete") || status.equals("failed")) {
            waitingIds.add(jobId);
            lastNs = clock.nanoTime();
        }
    }

    private void place(OpenJob job) {
        job.isPlaced = true;
        total.recordValue(spentNs(job));
        placedCount += job.count;
        lastNs = clock.nanoTime();
    }

    private long spentNs(OpenJob job) {
        return Math.min(StageRecorder.SPENT_MAX_NS, clock.nanoTime() - job.startNs);
    }

    @Override
    public synchronized long placedJobCount() {
        return total.getTotalCount();
    }

    /** Allocations of the fully placed jobs. */
    synchronized long placedCount() {
        return placedCount;
    }

    /** Jobs that were planned and not fully placed. */
    synchronized int waitingJobCount() {
        return waitingIds.size();
    }

    /** Whether a submitted job has yet to be planned. */
    synchronized boolean hasPendingJobs() {
        return open.size() > waitingIds.size();
    }

    /** Jobs that are placed or wait. */
    synchronized long plannedJobCount() {
        return total.getTotalCount() + waitingIds.size();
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
