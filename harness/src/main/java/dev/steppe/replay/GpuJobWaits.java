package dev.steppe.replay;

import dev.steppe.replay.GpuJobTrace.GpuJob;
import java.util.LongSummaryStatistics;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The figures of one schedule of a GPU trace. A job that is interrupted starts again from its beginning, so only its
 * last run is useful, and it waits for all other time until its end. Immutable.
 */
public final class GpuJobWaits {
    private final GpuJobTrace trace;
    private final long[] startsS;

    /** {@code startsS} has the start of the last run of each job. */
    GpuJobWaits(GpuJobTrace trace, long[] startsS) {
        this.trace = trace;
        this.startsS = startsS.clone();
    }

    /** The wait of the job at this position of the trace. */
    public long waitS(int job) {
        return startsS[job] - trace.jobs().get(job).submitS();
    }

    /** The waits of all jobs, in seconds. */
    public LongSummaryStatistics all() {
        LongSummaryStatistics all = new LongSummaryStatistics();
        for (int job = 0; job < startsS.length; job++) {
            all.accept(waitS(job));
        }
        return all;
    }

    /** The waits in seconds of the jobs with each value of {@code key}. */
    public <K extends Comparable<K>> SortedMap<K, LongSummaryStatistics> waitsBy(Function<GpuJob, K> key) {
        SortedMap<K, LongSummaryStatistics> groups = new TreeMap<>();
        for (int job = 0; job < startsS.length; job++) {
            groups.computeIfAbsent(key.apply(trace.jobs().get(job)), _ -> new LongSummaryStatistics())
                    .accept(waitS(job));
        }
        return groups;
    }

    /**
     * The share of all GPUs that do useful work, from {@code warmUpS} after the first submission to the last
     * submission; empty if no time lies between them.
     */
    public OptionalDouble usedPct(long warmUpS) {
        long fromS = trace.jobs().get(0).submitS() + warmUpS;
        long untilS = trace.jobs().get(startsS.length - 1).submitS();
        double usedGpuS = 0;
        for (int number = 0; number < startsS.length; number++) {
            GpuJob job = trace.jobs().get(number);
            long countedS = Math.min(untilS, startsS[number] + job.runS()) - Math.max(fromS, startsS[number]);
            usedGpuS += (double) (job.gpuCount() * Math.max(0, countedS));
        }
        double gpuCount = (double) trace.fleet().nodeCount() * trace.fleet().gpusPerNode();
        return untilS <= fromS
                ? OptionalDouble.empty()
                : OptionalDouble.of(100 * usedGpuS / gpuCount / (double) (untilS - fromS));
    }
}
