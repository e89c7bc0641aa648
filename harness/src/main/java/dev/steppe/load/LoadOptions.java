package dev.steppe.load;

import dev.steppe.runtime.ThreadLayout;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Options of a load run.
 *
 * @param profile name of the profile that the defaults come from
 * @param nodes 1..100,000; 0 to measure only submissions to a running region
 * @param jobs operations of the profile: jobs that are submitted, jobs that end, or health reports
 * @param count allocations of each job, 1..50,000; of a recorded load, those of jobs before the measurement
 * @param pace when jobs are submitted
 * @param servers servers of the region
 * @param prefillPct percent of the fleet's CPU that is allocated before the measurement, 0..90
 * @param warmUpJobs jobs placed in a separate region beforehand, so that the measured code is compiled; 0 for none
 * @param clients what answers for the nodes
 * @param directory where the servers' data is stored
 * @param standingCount jobs that wait in {@code backlog}, deployments that are open in {@code services}; otherwise 0
 * @param via how jobs reach the servers
 */
public record LoadOptions(
        String profile,
        int nodes,
        int jobs,
        int count,
        Pace pace,
        Servers servers,
        int prefillPct,
        int warmUpJobs,
        Clients clients,
        Path directory,
        long seed,
        int standingCount,
        Via via) {
    /** The most jobs of a run. */
    public static final int JOBS_MAX = 1_000_000;

    /** Waiting jobs or open deployments by default, and the most in a warm-up. */
    public static final int STANDING_COUNT = 1_000;

    /** How jobs reach the servers. */
    public enum Via {
        /** The servers' own protocol. */
        PROTOCOL,
        /** The HTTP API of the leader. */
        HTTP
    }

    /** What answers for the nodes of a run. */
    public enum Clients {
        /** Nothing: nodes never time out. */
        NONE,
        /** Simulated clients that send heartbeats and run nothing. */
        HEARTBEATS,
        /** Simulated clients that start the allocations and report their status. */
        RUNNING
    }

    /** Rejects a number of jobs that follows from other options and is out of range. */
    public LoadOptions {
        if (jobs < 1 || jobs > JOBS_MAX) {
            throw new IllegalArgumentException("--jobs must be 1 to " + JOBS_MAX + ", not " + jobs);
        }
    }

    /** Options of a profile without waiting jobs or open deployments, in the servers' own protocol. */
    public LoadOptions(
            String profile,
            int nodes,
            int jobs,
            int count,
            Pace pace,
            Servers servers,
            int prefillPct,
            int warmUpJobs,
            Clients clients,
            Path directory,
            long seed) {
        this(
                profile,
                nodes,
                jobs,
                count,
                pace,
                servers,
                prefillPct,
                warmUpJobs,
                clients,
                directory,
                seed,
                0,
                Via.PROTOCOL);
    }

    /** The profile of that name; any other name stands for batch jobs. */
    public LoadProfile kind() {
        return Arrays.stream(LoadProfile.values())
                .filter(known -> known.text().equals(profile))
                .findFirst()
                .orElse(LoadProfile.C1M);
    }

    /**
     * Options of the {@code round}-th warm-up run, from 1, with a data directory of its own. Each has twice the jobs of
     * the one before, up to those of the measurement: in a short run the compiler is busy with the start of the
     * servers.
     */
    LoadOptions warmUp(int round) {
        return new LoadOptions(
                profile,
                nodes,
                (int) Math.min(jobs, (long) warmUpJobs << Math.min(round - 1, Integer.SIZE - 1)),
                count,
                kind() == LoadProfile.SINGLE
                        ? pace
                        : kind() == LoadProfile.MIXED ? LoadProfile.MIXED_PACE : new Pace.AsAccepted(),
                servers,
                0,
                0,
                clients,
                directory.resolve("warm-up-" + round),
                seed + 1 + round,
                Math.min(standingCount, STANDING_COUNT),
                via);
    }

    /** The same at a constant rate, in placements per second; the {@code step}-th such run, from 1. */
    LoadOptions atRate(double rate, double seconds, int step) {
        return new LoadOptions(
                profile,
                nodes,
                (int) Math.ceil(rate * seconds / count),
                count,
                new Pace.Open(rate, pace instanceof Pace.Open open ? open.burst() : 1),
                servers,
                prefillPct,
                warmUpJobs,
                clients,
                directory.resolve("step-" + step),
                seed,
                standingCount,
                via);
    }

    /** Allocations of all jobs. */
    public long allocationCount() {
        if (kind() == LoadProfile.SERVICES) {
            return 2L * count * ((jobs + count - 1) / count); // Both versions of a service in each round.
        }
        return pace instanceof Pace.Recorded recorded ? recorded.trace().allocationCount() : (long) jobs * count;
    }

    /** When jobs are submitted. */
    public sealed interface Pace {
        /** As fast as they are accepted, with a bounded number of unanswered submissions. */
        record AsAccepted() implements Pace {}

        /**
         * At a constant rate in placements per second, regardless of progress.
         *
         * @param burst jobs that arrive at the same moment; the rate stays the same
         */
        record Open(double placementsPerSecond, int burst) implements Pace {
            /** When the {@code job}-th job, from 0, is due after the first, if each has {@code count} allocations. */
            long offsetNs(int job, int count) {
                int first = job / burst * burst;
                return (long) (first * (count * 1e9 / placementsPerSecond));
            }
        }

        /** At recorded times, regardless of progress. */
        record Recorded(ArrivalTrace trace) implements Pace {}

        /** With a constant number of jobs that are not fully placed. */
        record Closed(int jobCount) implements Pace {}
    }

    /**
     * The servers of the region.
     *
     * @param replicas 1, 3, 5 or 7
     * @param planners of the leader, 1..64
     */
    public record Servers(int replicas, int planners, ThreadLayout layout) {}
}
