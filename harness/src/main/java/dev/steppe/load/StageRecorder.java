package dev.steppe.load;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.metrics.Stage;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.job.JobKey;
import dev.steppe.server.planning.ServerWatch;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Sums up the times that the servers of a region measure for each stage. Called by their agents; the results are
 * thread-safe. A committed plan is recorded once in each stage, and a force each time the leader waited for its disk.
 *
 * <p>A server's timer starts when the evaluation is ready. The time before, since the job was due, is added to QUEUE
 * and TOTAL, so that a server cannot hide a delay by accepting jobs late.
 */
final class StageRecorder implements ServerWatch, JobTracker {
    static final int DIGITS = 3;
    /** Longer times are capped: histograms that grow would cost the measured threads more than their work. */
    static final long SPENT_MAX_NS = TimeUnit.HOURS.toNanos(1);

    private static final Stage[] STAGES = Stage.values();

    private final Map<JobKey, OpenJob> openJobs = new ConcurrentHashMap<>();
    private volatile Tally tally = new Tally();
    private volatile int leaderId = 1;

    /** A job that is submitted, and not fully placed. */
    private record OpenJob(long dueNs, AtomicInteger unplacedCount) {}

    /** The measurements since the last {@link #begin}. */
    private static final class Tally {
        private final Map<Stage, Recorder> stages = new EnumMap<>(Stage.class);
        private final Map<Stage, Histogram> taken = new EnumMap<>(Stage.class);
        private final AtomicLong placedCount = new AtomicLong();
        private final AtomicLong placedJobCount = new AtomicLong();
        private final AtomicLong planCount = new AtomicLong();
        private final AtomicLong rejectedCount = new AtomicLong();
        private final AtomicLong forceCount = new AtomicLong();
        private final AtomicLong logBytes = new AtomicLong();
        private final AtomicLong lastAppliedNs = new AtomicLong();

        private Tally() {
            for (Stage stage : STAGES) {
                stages.put(stage, new Recorder(SPENT_MAX_NS, DIGITS));
            }
        }
    }

    /** Resets all measurements. */
    void begin() {
        tally = new Tally();
    }

    @Override
    public void submits(JobKey job, int count, long startNs) {
        openJobs.put(job, new OpenJob(startNs, new AtomicInteger(count)));
    }

    @Override
    public void written(int memberId, long lastIndex, int byteCount) {
        if (memberId == leaderId) {
            tally.logBytes.addAndGet(byteCount);
        }
    }

    @Override
    public void forced(int memberId, long tookNs) {
        if (memberId == leaderId) {
            tally.forceCount.incrementAndGet();
            record(Stage.FORCE, tookNs);
            StageEvent.record(Stage.FORCE, "", tookNs);
        }
    }

    @Override
    public void committed(int memberId, long index) {
        leaderId = memberId;
    }

    @Override
    public void answered(JobKey job, PlanAnswer response, StageTimer timer) {
        Tally now = tally;
        now.planCount.incrementAndGet();
        if (response instanceof PlanAnswer.Committed committed) {
            committed(now, job, timer, committed.placedCount());
        } else {
            now.rejectedCount.incrementAndGet();
            if (response instanceof PlanAnswer.Partial partial) {
                committed(now, job, timer, partial.placedCount());
            }
        }
    }

    private void committed(Tally now, JobKey job, StageTimer timer, int placedCount) {
        OpenJob open = openJobs.get(job);
        if (open != null) {
            long beforeReadyNs = Math.max(0, timer.endNs() - timer.spentNs(Stage.TOTAL) - open.dueNs());
            for (Stage stage : STAGES) {
                if (stage != Stage.FORCE) {
                    long spentNs =
                            timer.spentNs(stage) + (stage == Stage.QUEUE || stage == Stage.TOTAL ? beforeReadyNs : 0);
                    record(stage, spentNs);
                    StageEvent.record(stage, job.id(), spentNs);
                }
            }
            if (open.unplacedCount().addAndGet(-placedCount) <= 0) {
                openJobs.remove(job);
                now.placedJobCount.incrementAndGet();
            }
        }
        now.lastAppliedNs.accumulateAndGet(
                timer.endNs(), (left, right) -> right - left > 0 || left == 0 ? right : left);
        now.placedCount.addAndGet(placedCount);
    }

    private void record(Stage stage, long spentNs) {
        Recorder times = tally.stages.get(stage);
        if (times != null) {
            times.recordValue(Math.min(spentNs, SPENT_MAX_NS));
        }
    }

    /** Allocations placed since {@link #begin}, as reported to the applier. */
    long placedCount() {
        return tally.placedCount.get();
    }

    /** Fully placed jobs since {@link #begin}. */
    @Override
    public long placedJobCount() {
        return tally.placedJobCount.get();
    }

    /** Plans answered since {@link #begin}. */
    long planCount() {
        return tally.planCount.get();
    }

    /** Plans rejected wholly or in part since {@link #begin}. */
    long rejectedCount() {
        return tally.rejectedCount.get();
    }

    /** When the last plan with placements was applied. */
    long lastAppliedNs() {
        return tally.lastAppliedNs.get();
    }

    /** Bytes and forces of the leader's log since {@link #begin}. */
    LoadReport.LogUse logUse() {
        return new LoadReport.LogUse(tally.logBytes.get(), tally.forceCount.get());
    }

    /** The server that leads. */
    int leaderId() {
        return leaderId;
    }

    /**
     * What each stage took since the last call, or since {@link #begin}. The next call reuses the histograms: they are
     * large, and creating them each second would delay the measured threads. One thread only.
     */
    Map<Stage, Histogram> takeStages() {
        Map<Stage, Histogram> stages = tally.taken;
        tally.stages.forEach((stage, times) -> stages.put(stage, times.getIntervalHistogram(stages.get(stage))));
        return stages;
    }
}
