package dev.steppe.multiregion;

import dev.steppe.model.rollout.RolloutMembership;
import java.util.Arrays;

/**
 * Detects whether any region made progress since the last look; see {@code engine/docs/jobs/rollouts.md}, Stall time.
 * Reset when leadership is lost.
 *
 * <p>An expired stall time is not enough: every region must have been read without progress for two ticks. A new
 * leader, or one that could not read a region, thus gives all regions time for a pass before it gives up.
 */
final class StallDetector {
    private static final long NEVER = Long.MIN_VALUE;
    private static final int QUIET_TICKS = 2;

    private final WatcherSettings settings;
    private final long[] digests;
    private boolean hasProgress;
    private long refreshedAtMs = NEVER;
    private long quietSinceMs = NEVER;

    StallDetector(WatcherSettings settings, RolloutMembership rollout) {
        this.settings = settings;
        digests = new long[rollout.regions().size()];
        Arrays.fill(digests, NEVER);
    }

    /** Compares a new status with the earlier ones. */
    void observe(RolloutStatus status, long nowMs) {
        boolean isQuiet = status.mayStall(settings);
        for (int i = 0; i < digests.length; i++) {
            RegionStatus regionStatus = status.regions().get(i);
            if (regionStatus.isRead()) {
                boolean hasMoved = digests[i] != NEVER && digests[i] != regionStatus.digest();
                hasProgress |= hasMoved;
                isQuiet &= !hasMoved;
                digests[i] = regionStatus.digest();
            }
        }
        if (!isQuiet) {
            quietSinceMs = NEVER;
        } else if (quietSinceMs == NEVER) {
            quietSinceMs = nowMs;
        }
    }

    /** Whether progress must be recorded now; at most once a tick, so that busy regions do not fill the log. */
    boolean pollRefresh(long nowMs) {
        boolean isDue = refreshedAtMs == NEVER || nowMs - refreshedAtMs >= settings.tickMs();
        if (!hasProgress || !isDue) {
            return false;
        }
        hasProgress = false;
        refreshedAtMs = nowMs;
        return true;
    }

    /** Whether the own region, which waits until {@code stallByMs} (0 = for ever), has stalled. */
    boolean isStalled(long stallByMs, long nowMs) {
        return stallByMs != 0
                && nowMs >= stallByMs
                && !hasProgress
                && quietSinceMs != NEVER
                && nowMs - quietSinceMs >= QUIET_TICKS * settings.tickMs();
    }
}
