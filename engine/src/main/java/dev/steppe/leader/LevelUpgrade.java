package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.raft.api.RaftServer;

/**
 * Raises the region to the newest {@linkplain ApplyRule level} that the builds of all its servers know. Owned by the
 * leader agent.
 */
final class LevelUpgrade {
    /**
     * How often the leader checks the levels of all servers, which may restart with another build or become reachable.
     */
    private static final long CHECK_EVERY_MS = 100;

    private final RaftServer<?> raft;
    private final Proposals proposals;
    private volatile int level;
    private long nextCheckMs;

    LevelUpgrade(RaftServer<?> raft, Proposals proposals) {
        this.raft = raft;
        this.proposals = proposals;
    }

    /**
     * This server leads a region of {@code stateLevel}. Called before any other command of the term is proposed, so
     * that a new region starts at the newest level.
     */
    void lead(int stateLevel, long nowMs) {
        level = stateLevel;
        proposals.useLevel(level);
        nextCheckMs = nowMs;
        doWork(nowMs);
    }

    /** The level at which the next command will be applied, if not a higher one. Any thread. */
    int level() {
        return level;
    }

    int doWork(long nowMs) {
        if (level >= ApplyRule.NEWEST_LEVEL || nowMs < nextCheckMs) {
            return 0;
        }
        nextCheckMs = nowMs + CHECK_EVERY_MS;
        int known = Math.min(raft.membersLevel().orElse(0), ApplyRule.NEWEST_LEVEL);
        if (known <= level) {
            return 0;
        }
        level = known;
        proposals.proposeRepeatedly(new Command.RaiseLevel(level));
        proposals.useLevel(level);
        return 1;
    }
}
