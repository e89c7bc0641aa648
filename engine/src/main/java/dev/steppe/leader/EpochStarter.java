package dev.steppe.leader;

import dev.steppe.base.Entropy;
import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.time.Timeline;
import org.agrona.concurrent.EpochClock;

/**
 * Begins an {@linkplain dev.steppe.model.time.Epoch epoch} when this server starts to lead, and when its wall clock has
 * moved against log time. Owned by the leader agent.
 */
final class EpochStarter {
    /** Bounds the epochs that a wall clock which keeps jumping adds to the state. */
    private static final long CHECK_EVERY_MS = 60_000;

    private static final long DRIFT_MAX_MS = 1_000;
    /** How many clock jumps between two checks begin an epoch at once: a wrong time, and its correction. */
    private static final int JUMPS_MAX = 2;

    private final Proposals proposals;
    private final EpochClock wallClock;
    private final Entropy entropy;
    private boolean hasBegun;
    private long originMs;
    private long nextCheckMs;
    private int jumpCount;

    /** Takes the salts of epochs from {@code entropy}. */
    EpochStarter(Proposals proposals, EpochClock wallClock, Entropy entropy) {
        this.proposals = proposals;
        this.wallClock = wallClock;
        this.entropy = entropy;
    }

    /** This server leads. Called before any command of the term that creates a row. */
    void lead(int level, long nowMs) {
        hasBegun = false;
        doWork(level, nowMs);
    }

    /** Begins an epoch if one is due. A command that is proposed now will be applied at {@code level}. */
    int doWork(int level, long nowMs) {
        if (!ApplyRule.KEEPS_TIMELINE.holdsAt(level)) {
            return 0;
        }
        long newOriginMs = wallClock.time() - nowMs;
        if (!hasBegun || nowMs >= nextCheckMs) {
            nextCheckMs = nowMs + CHECK_EVERY_MS;
            jumpCount = 0;
        } else if (Math.abs(newOriginMs - originMs) > Timeline.SKEW_MAX_MS && jumpCount < JUMPS_MAX) {
            jumpCount++;
        } else {
            return 0;
        }
        if (hasBegun && Math.abs(newOriginMs - originMs) <= DRIFT_MAX_MS) {
            return 0;
        }
        hasBegun = true;
        originMs = newOriginMs;
        proposals.propose(new Command.BeginEpoch(originMs, entropy.nextLong()), Proposals.UNANSWERED);
        return 1;
    }
}
