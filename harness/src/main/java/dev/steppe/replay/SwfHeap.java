package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.replay.SwfLog.BatchJob;
import java.util.List;

/** The heap that the replay of a log needs, for the refusal of a log that does not fit. Stateless. */
final class SwfHeap {
    /** Less than the 850 bytes that a node takes in an embedded engine. */
    static final long NODE_LEAST_BYTES = 600;

    /** Enough heap for a job of the log while it is read, played by the reference, and reported. */
    static final long JOB_AMPLE_BYTES = 400;

    // Enough heap for a job in the engine, whose state may take a third of the heap, and for each of its members.
    private static final long OPEN_JOB_AMPLE_BYTES = 8_000;
    private static final long MEMBER_AMPLE_BYTES = 1_500;

    private SwfHeap() {}

    /** The engine holds the jobs that wait or run. No schedule is as dense as that of {@link #peakBytes}. */
    static OperatingFault tooLarge(SwfLog log) {
        long bytes = JOB_AMPLE_BYTES * log.jobs().size() + 2 * peakBytes(log);
        return tooLarge(log.jobs().size(), log.nodeCount(), bytes);
    }

    static OperatingFault tooLarge(int jobCount, long nodeCount, long workBytes) {
        return ReplayHeap.refusal(jobCount + " jobs", nodeCount, workBytes, "lower --count or --nodes");
    }

    /** The most heap that the open jobs take if each starts once the fleet has done the work of the earlier ones. */
    static long peakBytes(SwfLog log) {
        List<BatchJob> jobs = log.jobs();
        long peakBytes = 0;
        long openBytes = 0;
        double firstEndS = 0;
        int first = 0;
        for (BatchJob job : jobs) {
            for (; openBytes > 0 && endS(jobs.get(first), firstEndS, log) <= job.submitS(); first++) {
                firstEndS = endS(jobs.get(first), firstEndS, log);
                openBytes -= openBytesOf(jobs.get(first));
            }
            openBytes += openBytesOf(job);
            peakBytes = Math.max(peakBytes, openBytes);
        }
        return peakBytes;
    }

    private static double endS(BatchJob job, double earlierEndS, SwfLog log) {
        return Math.max(earlierEndS, (double) job.submitS()) + (double) job.runS() * job.nodeCount() / log.nodeCount();
    }

    private static long openBytesOf(BatchJob job) {
        return OPEN_JOB_AMPLE_BYTES + MEMBER_AMPLE_BYTES * job.nodeCount();
    }
}
