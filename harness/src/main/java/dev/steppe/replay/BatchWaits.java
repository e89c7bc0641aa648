package dev.steppe.replay;

import dev.steppe.replay.SwfLog.BatchJob;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The figures of one schedule of a log, as the literature on batch scheduling defines them. Immutable. */
public final class BatchWaits {
    /** Shorter jobs count as this long, since they would otherwise decide the mean slowdown. */
    private static final double SLOWDOWN_BOUND_S = 10;

    private final SwfLog log;
    private final List<BatchJob> jobs;
    private final long[] waitsS;
    private final long[] sortedWaitsS;

    /** {@code startsS} has the start of each job of the log. */
    public BatchWaits(SwfLog log, long[] startsS) {
        this.log = log;
        jobs = log.jobs();
        waitsS = numbers()
                .mapToLong(job -> startsS[job] - jobs.get(job).submitS())
                .toArray();
        sortedWaitsS = numbers().mapToLong(job -> waitsS[job]).sorted().toArray();
    }

    private IntStream numbers() {
        return IntStream.range(0, jobs.size());
    }

    /** The wait of the job at this position of the log. */
    public long waitS(int job) {
        return waitsS[job];
    }

    public double meanWaitS() {
        return numbers().mapToLong(this::waitS).average().orElseThrow();
    }

    /** The least wait that this share of the jobs does not exceed; 100 gives the longest. */
    public long waitAtPercentileS(double pct) {
        int rank = (int) Math.ceil(pct * sortedWaitsS.length / 100);
        return sortedWaitsS[Math.max(0, rank - 1)];
    }

    /** The mean of wait plus run time, divided by the run time or 10 s, and at least 1. */
    public double meanBoundedSlowdown() {
        return numbers()
                .mapToDouble(job -> {
                    double runS = (double) jobs.get(job).runS();
                    return Math.max(1, ((double) waitsS[job] + runS) / Math.max(SLOWDOWN_BOUND_S, runS));
                })
                .average()
                .orElseThrow();
    }

    /** The mean wait of the jobs that need more than half of the nodes; empty if there are none. */
    public OptionalDouble meanWideWaitS() {
        return numbers()
                .filter(job -> 2 * jobs.get(job).nodeCount() > log.nodeCount())
                .mapToLong(this::waitS)
                .average();
    }

    /** The share of busy nodes from the first submission to the last; empty if no time lies between them. */
    public OptionalDouble usedPct() {
        long lastS = jobs.get(jobs.size() - 1).submitS();
        double usedNodeS = 0;
        for (int number = 0; number < jobs.size(); number++) {
            BatchJob job = jobs.get(number);
            long countedS = Math.min(job.runS(), lastS - job.submitS() - waitsS[number]);
            usedNodeS += (double) (job.nodeCount() * Math.max(0, countedS));
        }
        return lastS == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(100 * usedNodeS / log.nodeCount() / (double) lastS);
    }

    /** The waits in seconds of the jobs with each value of {@code key}. */
    public SortedMap<Long, LongSummaryStatistics> waitsBy(ToLongFunction<BatchJob> key) {
        SortedMap<Long, LongSummaryStatistics> groups = new TreeMap<>();
        for (int job = 0; job < jobs.size(); job++) {
            groups.computeIfAbsent(key.applyAsLong(jobs.get(job)), _ -> new LongSummaryStatistics())
                    .accept(waitsS[job]);
        }
        return groups;
    }
}
