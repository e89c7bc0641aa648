package dev.steppe.load;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.load.JobTimings.Stage;
import dev.steppe.metrics.IndexTimes;
import dev.steppe.model.job.JobKey;
import dev.steppe.server.planning.ServerWatch;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.agrona.concurrent.NanoClock;

/**
 * Measures how long jobs spend in each stage. Called by the agents of every server of a region; the results are
 * thread-safe. A committed plan is recorded once in each stage, with the total time of its job since the intended
 * submission; a force is recorded each time the leader waited for its disk.
 *
 * <p>A job's {@link JobTimings} are handed from agent to agent through the same mailboxes as its evaluation and plan.
 */
final class StageRecorder implements ServerWatch, JobTracker {
    private static final int TIMED_ENTRY_COUNT = 1 << 15;

    static final int DIGITS = 3;
    /** Longer times are capped: histograms that grow would cost the measured threads more than their work. */
    static final long SPENT_MAX_NS = TimeUnit.HOURS.toNanos(1);

    private static final Map<Station, Stage> STAGE_BEFORE = new EnumMap<>(Map.of(
            Station.LEASED, Stage.QUEUE,
            Station.SIGHTED, Stage.SNAPSHOT,
            Station.PLANNED, Stage.PLAN,
            Station.TAKEN, Stage.PLAN_QUEUE,
            Station.VERIFIED, Stage.VERIFY));

    private final NanoClock clock;
    private final List<MemberTimes> members = new ArrayList<>();
    private final Map<JobKey, JobTimings> timings = new ConcurrentHashMap<>();
    private volatile Tally tally = new Tally();
    private volatile int leaderId = 1;

    /** When one member wrote, committed and applied its newest entries. */
    private record MemberTimes(IndexTimes written, IndexTimes committed, IndexTimes applied) {}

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
            for (Stage stage : Stage.values()) {
                stages.put(stage, new Recorder(SPENT_MAX_NS, DIGITS));
            }
        }
    }

    /** Watches members 1 to {@code memberCount}. */
    StageRecorder(int memberCount, NanoClock clock) {
        this.clock = clock;
        for (int i = 0; i < memberCount; i++) {
            members.add(new MemberTimes(
                    new IndexTimes(TIMED_ENTRY_COUNT),
                    new IndexTimes(TIMED_ENTRY_COUNT),
                    new IndexTimes(TIMED_ENTRY_COUNT)));
        }
    }

    /** Resets all measurements. */
    void begin() {
        tally = new Tally();
    }

    @Override
    public void submits(JobKey job, int count, long startNs) {
        timings.put(job, new JobTimings(startNs, count));
    }

    @Override
    public void written(int memberId, long lastIndex, int byteCount) {
        members.get(memberId - 1).written().reached(lastIndex, clock.nanoTime());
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
        members.get(memberId - 1).committed().reached(index, clock.nanoTime());
    }

    @Override
    public void applied(int memberId, long index) {
        members.get(memberId - 1).applied().reached(index, clock.nanoTime());
    }

    @Override
    public void reached(Station station, JobKey job) {
        JobTimings jobTimings = timings.get(job);
        Stage stage = STAGE_BEFORE.get(station);
        if (jobTimings != null && stage != null) {
            jobTimings.spent(stage, clock.nanoTime());
        }
    }

    @Override
    public void answered(JobKey job, PlanAnswer response) {
        Tally now = tally;
        now.planCount.incrementAndGet();
        if (response instanceof PlanAnswer.Committed committed) {
            committed(now, job, committed.index(), committed.placedCount());
        } else {
            now.rejectedCount.incrementAndGet();
            if (response instanceof PlanAnswer.Partial partial) {
                committed(now, job, partial.index(), partial.placedCount());
            }
        }
    }

    private void committed(Tally now, JobKey job, long index, int placedCount) {
        MemberTimes leader = members.get(leaderId - 1);
        long appliedNs = leader.applied().at(index);
        JobTimings jobTimings = timings.get(job);
        if (jobTimings != null) {
            jobTimings.spent(Stage.APPEND, leader.written().at(index));
            jobTimings.spent(Stage.QUORUM, leader.committed().at(index));
            jobTimings.spent(Stage.APPLY, appliedNs);
            for (Stage stage : Stage.values()) {
                if (stage != Stage.FORCE) {
                    record(stage, jobTimings.spentNs(stage));
                    StageEvent.record(stage, job.id(), jobTimings.spentNs(stage));
                }
            }
            if (jobTimings.placed(placedCount)) {
                timings.remove(job);
                now.placedJobCount.incrementAndGet();
            }
        }
        now.lastAppliedNs.accumulateAndGet(appliedNs, (left, right) -> right - left > 0 || left == 0 ? right : left);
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
