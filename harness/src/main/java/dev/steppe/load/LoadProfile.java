package dev.steppe.load;

import java.util.Locale;

/** The named load profiles; see {@code engine/docs/measure/load.md}. */
public enum LoadProfile {
    /** A million allocations on 5,000 nodes, as fast as they are accepted. */
    C1M(5_000, 1_000, 1_000),
    /** Two million allocations on 6,100 nodes, as fast as they are accepted. */
    C2M(6_100, 2_000, 1_000),
    /** Small jobs at a constant rate for a given time. */
    STEADY(5_000, 0, 10),
    /** Jobs of one allocation, each after the one before it is placed. */
    SINGLE(5_000, 5_000, 1),
    /** Children of one parameterized job, each with meta of its own, as fast as they are accepted. */
    DISPATCH(5_000, 100_000, 1),
    /** Jobs end one at a time on a full fleet with a queue. */
    BACKLOG(250, 2_000, 1),
    /** Allocations of services become healthy one at a time, while many deployments are open. */
    SERVICES(1_000, 2_000, 10),
    /** Jobs of every kind and size, with updates and node events; a rate counts jobs. */
    MIXED(5_000, 20_000, 1);

    /** The default pace of {@link #MIXED}: one job that is not planned yet for each connection. */
    public static final LoadOptions.Pace MIXED_PACE = new LoadOptions.Pace.Closed(64);

    /** Default placements per second of {@link #STEADY}. */
    public static final double STEADY_RATE = 1_000;

    private final int nodes;
    private final int jobs;
    private final int count;

    LoadProfile(int nodes, int jobs, int count) {
        this.nodes = nodes;
        this.jobs = jobs;
        this.count = count;
    }

    /** The name on the command line. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What one of the profile's {@link Operations} is. */
    public String operation() {
        return switch (this) {
            case C1M, C2M, STEADY, SINGLE, MIXED -> "job";
            case DISPATCH -> "dispatch";
            case BACKLOG -> "job that ends";
            case SERVICES -> "health report";
        };
    }

    /** Whether its operations are reports of nodes, in rounds between which jobs are submitted. */
    public boolean hasRounds() {
        return this == BACKLOG || this == SERVICES;
    }

    public int nodes() {
        return nodes;
    }

    /** Allocations of each job. */
    public int count() {
        return count;
    }

    /**
     * The number of operations; for {@link #STEADY}, enough for {@code perSecond} placements during {@code seconds}.
     */
    public int jobs(double perSecond, double seconds, int eachCount) {
        return this == STEADY ? (int) Math.ceil(perSecond * seconds / eachCount) : jobs;
    }
}
