package dev.steppe.load;

import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.agrona.concurrent.NanoClock;

/** Submits jobs at their intended times. Owned by the thread that also runs the clients; the counts are thread-safe. */
final class JobSubmitter implements WakeableAgent {
    /** Most unanswered submissions when jobs are submitted as fast as they are accepted. */
    private static final int UNANSWERED_MAX = 1_024;

    private final SubmissionChannel channel;
    private final JobTracker tracker;
    private final NanoClock clock;
    private final WakeupSignal signal = new WakeupSignal();
    private final AtomicLong acceptedCount = new AtomicLong();
    private volatile long firstNs;
    private volatile Batch batch;
    private volatile String problem = "";

    /** Jobs of equal size. */
    private static final class Batch {
        private final IntFunction<Submission> jobs;
        private final int jobCount;
        private final int count;
        private final Pace pace;
        /** The tracker's count of placed jobs when the batch began. */
        private final long placedJobCount;

        private int submittedCount;
        private long startNs;
        private final AtomicInteger answeredCount = new AtomicInteger();

        private Batch(IntFunction<Submission> jobs, int jobCount, int count, Pace pace, long placedJobCount) {
            this.jobs = jobs;
            this.placedJobCount = placedJobCount;
            this.jobCount = jobCount;
            this.count = count;
            this.pace = pace;
        }
    }

    JobSubmitter(SubmissionChannel channel, JobTracker tracker, NanoClock clock) {
        this.channel = channel;
        this.tracker = tracker;
        this.clock = clock;
        batch = new Batch(List.<Submission>of()::get, 0, 0, new Pace.AsAccepted(), 0);
    }

    /** Starts submitting {@code jobCount} more jobs; all earlier ones must have been answered. Thread-safe. */
    void begin(IntFunction<Submission> jobs, int jobCount, int count, Pace pace) {
        batch = new Batch(jobs, jobCount, count, pace, tracker.placedJobCount());
        signal.raise();
    }

    /**
     * Whether every submitted job was answered and no more will be submitted: because there are none left, or because
     * as many jobs as allowed are waiting for capacity. Thread-safe.
     */
    boolean isDone() {
        Batch now = batch;
        int answeredCount = now.answeredCount.get();
        boolean isHeldBack =
                now.pace instanceof Pace.Closed closed && answeredCount - placedJobCount(now) >= closed.jobCount();
        return answeredCount == now.jobCount || isHeldBack;
    }

    private long placedJobCount(Batch now) {
        return tracker.placedJobCount() - now.placedJobCount;
    }

    /** Answered submissions since {@link #begin}. Thread-safe. */
    int answeredCount() {
        return batch.answeredCount.get();
    }

    /** Resets {@link #acceptedCount} and {@link #startNs}; all submissions must have been answered. Thread-safe. */
    void resetTotals() {
        acceptedCount.set(0);
        firstNs = 0;
    }

    /** Allocations of the jobs whose submissions were answered. Thread-safe. */
    long acceptedCount() {
        return acceptedCount.get();
    }

    /** The intended time of the first submission; 0 before. Thread-safe. */
    long startNs() {
        return firstNs;
    }

    /** Why a job was rejected; empty if none was. Thread-safe. */
    String problem() {
        return problem;
    }

    @Override
    public String roleName() {
        return "feed";
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return signal;
    }

    /** Latency counts from the intended time, so sleeping past it would be measured as the servers' delay. */
    @Override
    public long untilDueNs() {
        Batch now = batch;
        boolean isTimed = now.pace instanceof Pace.Open || now.pace instanceof Pace.Recorded;
        if (!isTimed || now.submittedCount == now.jobCount) {
            return Long.MAX_VALUE;
        }
        long nowNs = clock.nanoTime();
        return intendedNs(now, nowNs) - nowNs;
    }

    @Override
    public int doWork() {
        Batch now = batch;
        int workCount = 0;
        while (now.submittedCount < now.jobCount) {
            long nowNs = clock.nanoTime();
            if (now.submittedCount == 0) {
                now.startNs = nowNs;
                if (firstNs == 0) {
                    firstNs = nowNs;
                }
            }
            long intendedNs = intendedNs(now, nowNs);
            if (intendedNs - nowNs > 0) {
                break;
            }
            submit(now, intendedNs);
            workCount++;
        }
        return workCount;
    }

    /** The intended time of the next submission; after {@code nowNs} if it is not due. */
    private long intendedNs(Batch now, long nowNs) {
        if (now.pace instanceof Pace.Open open) {
            return now.startNs + open.offsetNs(now.submittedCount, now.count);
        }
        if (now.pace instanceof Pace.Recorded recorded) {
            return now.startNs
                    + recorded.trace().arrivals().get(now.submittedCount).offsetNs();
        }
        boolean isHeldBack = now.pace instanceof Pace.Closed closed
                ? now.submittedCount - placedJobCount(now) >= closed.jobCount()
                : now.submittedCount - now.answeredCount.get() >= UNANSWERED_MAX;
        return isHeldBack ? nowNs + 1 : nowNs;
    }

    private void submit(Batch now, long intendedNs) {
        int count = now.pace instanceof Pace.Recorded recorded
                ? recorded.trace().arrivals().get(now.submittedCount).count()
                : now.count;
        Submission submission = now.jobs.apply(count);
        now.submittedCount++;
        tracker.submits(submission.key(), submission.count(), intendedNs);
        channel.send(submission, refusal -> {
            if (refusal.isEmpty()) {
                tracker.onAccepted(submission.key());
            } else {
                problem = "job " + submission.key().id() + " was not accepted: " + refusal;
            }
            acceptedCount.addAndGet(submission.count());
            now.answeredCount.incrementAndGet();
            signal.raise();
        });
    }
}
