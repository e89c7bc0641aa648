package dev.steppe.planner;

import dev.steppe.model.placement.PlanSize;
import dev.steppe.rank.Shard;

/**
 * The configuration of a planner.
 *
 * @param shard the part of the fleet that is searched first, until the planner is {@link Planner#assign assigned} one
 * @param rowsMax maximum number of rows in one plan; the rest follows in the next plan. All-at-once plans are not
 *     limited
 * @param bytesMax maximum length of one plan in the log, as in {@link PlanSize}; the rest follows in the next plan. An
 *     all-at-once plan that is longer is not submitted: its groups fail with this reason
 * @param conditionSetsMax maximum number of constraint sets whose results are cached
 * @param backlogMs how long evaluations must have waited without a break before a server uses further planners; 0 = it
 *     always uses all of them, each with its configured shard
 */
public record PlannerConfig(Shard shard, int rowsMax, int bytesMax, int conditionSetsMax, int backlogMs) {
    /**
     * The default backlog time: longer than most pauses of the garbage collector, and than a burst of some hundred
     * ordinary jobs takes.
     */
    private static final int BACKLOG_MS = 50;

    /** Searches the whole fleet; plans have at most 4,096 rows of any length. */
    public static final PlannerConfig DEFAULT = new PlannerConfig(Shard.WHOLE, 4_096, 1_024);

    /** Rejects limits below 1. */
    public PlannerConfig {
        if (rowsMax < 1 || bytesMax < 1 || conditionSetsMax < 1) {
            throw new IllegalArgumentException("rowsMax, bytesMax and conditionSetsMax must be positive: " + rowsMax
                    + ", " + bytesMax + ", " + conditionSetsMax);
        }
        if (backlogMs < 0) {
            throw new IllegalArgumentException("backlogMs must not be negative: " + backlogMs);
        }
    }

    /** A configuration that uses further planners only for a backlog. */
    public PlannerConfig(Shard shard, int rowsMax, int bytesMax, int conditionSetsMax) {
        this(shard, rowsMax, bytesMax, conditionSetsMax, BACKLOG_MS);
    }

    /** A configuration for plans of any length in bytes. */
    public PlannerConfig(Shard shard, int rowsMax, int conditionSetsMax) {
        this(shard, rowsMax, Integer.MAX_VALUE, conditionSetsMax);
    }

    /** A copy whose plans fit into entries of this length. */
    public PlannerConfig withEntryBytes(int maxEntryBytes) {
        int planBytes = Math.max(1, maxEntryBytes - PlanSize.ENTRY_BYTES);
        return new PlannerConfig(shard, rowsMax, planBytes, conditionSetsMax, backlogMs);
    }

    /** A copy with another {@link #backlogMs}. */
    public PlannerConfig withBacklogMs(int newBacklogMs) {
        return new PlannerConfig(shard, rowsMax, bytesMax, conditionSetsMax, newBacklogMs);
    }

    /** The configuration of the planner at {@code position} of {@code plannerCount}. */
    public PlannerConfig at(int position, int plannerCount) {
        return new PlannerConfig(new Shard(position, plannerCount), rowsMax, bytesMax, conditionSetsMax, backlogMs);
    }
}
