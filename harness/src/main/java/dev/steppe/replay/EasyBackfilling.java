package dev.steppe.replay;

import dev.steppe.replay.SwfLog.BatchJob;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * EASY backfilling, the usual reference for batch schedulers. It shares no code with the engine.
 *
 * <p>Jobs start in order while they fit. For the first that does not, the estimates of the running jobs give the
 * <i>shadow time</i>, at which it fits at the latest, and the <i>extra nodes</i>, which it leaves free then. A later
 * job may start now if it ends by the shadow time, or needs only extra nodes.
 *
 * <p>Example: of 10 nodes, 6 are taken until 12:00, and the first job needs 8. The shadow time is 12:00, and 2 nodes
 * are extra. A job of 4 nodes starts if it ends by 12:00, and a job of 2 starts in any case.
 *
 * <p>A scan of the queue at each event would take quadratic time on an overloaded fleet. So the waiting jobs of each
 * width are in a tree that finds the first with a short estimate. Used once, by one thread.
 */
public final class EasyBackfilling {
    private static final long NONE = Long.MAX_VALUE;

    private final List<BatchJob> jobs;
    private final long[] startsS;
    private final NavigableMap<Integer, Width> widths = new TreeMap<>();
    private final PriorityQueue<Integer> running = new PriorityQueue<>(Comparator.comparingLong(this::endS));
    private final NavigableMap<Long, Integer> nodesByEstimatedEndS = new TreeMap<>();
    private int freeCount;
    private int submittedCount;

    /** The first job that has not started. */
    private int head;

    private EasyBackfilling(SwfLog log) {
        jobs = log.jobs();
        freeCount = log.nodeCount();
        startsS = new long[jobs.size()];
        Arrays.fill(startsS, NONE);
        IntStream.range(0, jobs.size())
                .boxed()
                .collect(Collectors.groupingBy(job -> jobs.get(job).nodeCount()))
                .forEach((nodeCount, numbers) -> widths.put(nodeCount, new Width(numbers)));
    }

    /** The start of each job. */
    public static long[] startsS(SwfLog log) {
        return new EasyBackfilling(log).play();
    }

    private long[] play() {
        while (head < jobs.size()) {
            long nowS = running.isEmpty() ? NONE : endS(running.element());
            if (submittedCount < jobs.size() && jobs.get(submittedCount).submitS() < nowS) {
                BatchJob job = jobs.get(submittedCount);
                nowS = job.submitS();
                widthOf(job).set(submittedCount++, job.limitS());
            }
            while (!running.isEmpty() && endS(running.element()) <= nowS) {
                int ended = running.remove();
                count(ended, -jobs.get(ended).nodeCount());
            }
            while (head < submittedCount && jobs.get(head).nodeCount() <= freeCount) {
                start(head, nowS);
            }
            if (head < submittedCount && freeCount > 0) {
                backfill(nowS);
            }
        }
        return startsS;
    }

    private void backfill(long nowS) {
        long shadowS = nowS;
        int extraCount = freeCount - jobs.get(head).nodeCount();
        for (Map.Entry<Long, Integer> end : nodesByEstimatedEndS.entrySet()) {
            if (extraCount >= 0) {
                break;
            }
            shadowS = end.getKey();
            extraCount += end.getValue();
        }
        long leftS = shadowS - nowS;
        for (int job = firstFitting(leftS, extraCount); job < jobs.size(); job = firstFitting(leftS, extraCount)) {
            extraCount -= jobs.get(job).limitS() <= leftS ? 0 : jobs.get(job).nodeCount();
            start(job, nowS);
        }
    }

    /** Beyond the last job if none fits. */
    private int firstFitting(long leftS, int extraCount) {
        int first = Integer.MAX_VALUE;
        for (Map.Entry<Integer, Width> width : widths.headMap(freeCount, true).entrySet()) {
            first = Math.min(first, width.getValue().firstWithin(width.getKey() <= extraCount ? NONE - 1 : leftS));
        }
        return first;
    }

    private void start(int job, long nowS) {
        startsS[job] = nowS;
        running.add(job);
        widthOf(jobs.get(job)).set(job, NONE);
        count(job, jobs.get(job).nodeCount());
        while (head < jobs.size() && startsS[head] != NONE) {
            head++;
        }
    }

    private void count(int job, int takenCount) {
        freeCount -= takenCount;
        long estimatedEndS = startsS[job] + jobs.get(job).limitS();
        nodesByEstimatedEndS.merge(estimatedEndS, takenCount, Integer::sum);
        nodesByEstimatedEndS.remove(estimatedEndS, 0);
    }

    private long endS(int job) {
        return startsS[job] + jobs.get(job).runS();
    }

    private Width widthOf(BatchJob job) {
        return Objects.requireNonNull(widths.get(job.nodeCount()));
    }

    /** The jobs of one width in order, as the leaves of a binary tree with the least estimate of each subtree. */
    private static final class Width {
        private final int[] jobs;
        private final long[] leastS;

        Width(List<Integer> numbers) {
            jobs = numbers.stream().mapToInt(Integer::intValue).toArray();
            leastS = new long[4 * Integer.highestOneBit(jobs.length)];
            Arrays.fill(leastS, NONE);
        }

        /** {@code limitS} is {@code NONE} for a job that does not wait. */
        void set(int job, long limitS) {
            int node = leastS.length / 2 + Arrays.binarySearch(jobs, job);
            leastS[node] = limitS;
            for (node /= 2; node > 0; node /= 2) {
                leastS[node] = Math.min(leastS[2 * node], leastS[2 * node + 1]);
            }
        }

        /** The first waiting job with at most this estimate; the largest int if there is none. */
        int firstWithin(long limitS) {
            if (leastS[1] > limitS) {
                return Integer.MAX_VALUE;
            }
            int node = 1;
            while (node < leastS.length / 2) {
                node = leastS[2 * node] <= limitS ? 2 * node : 2 * node + 1;
            }
            return jobs[node - leastS.length / 2];
        }
    }
}
