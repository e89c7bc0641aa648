package dev.steppe.leader;

/**
 * Decides how many planners are active. Each active planner keeps partly filled nodes of its own, and may lose races,
 * so as few as possible work.
 *
 * <p>A backlog is a queue of evaluations that does not become empty: a burst that the active planners clear in time is
 * no backlog, however long it is. The number doubles for each backlog, and is halved after each second without one.
 *
 * <p>Evaluations also queue up when the log or apply is the limit, and further planners would only cost packing. So the
 * number stays if the active planners have waited for the log for half of the time, and a backlog counts as none if
 * they have for three quarters. Times are log time. Owned by the leader agent.
 */
final class PlannerScaling {
    private static final long CALM_MS = 1_000;
    /** A planner reads all nodes when its shard changes. That must not count as the next backlog. */
    private static final int NODES_READ_PER_MS = 1_000;

    private final int plannerCount;
    private final int backlogMs;
    private int activeCount;
    private boolean isWaiting;
    private long waitingSinceMs;
    private long calmSinceMs;
    private long updatedMs;
    /** The time spent waiting for the log since {@link #waitingSinceMs}, summed over the active planners. */
    private long heldUpMs;

    /** With a {@code backlogMs} of 0, all planners are always active. */
    PlannerScaling(int plannerCount, int backlogMs) {
        this.plannerCount = plannerCount;
        this.backlogMs = backlogMs;
        activeCount = isFixed() ? plannerCount : 1;
    }

    /** Whether the number never changes. */
    boolean isFixed() {
        return plannerCount <= 1 || backlogMs == 0;
    }

    int activeCount() {
        return activeCount;
    }

    /**
     * Called in every duty cycle, unless the number {@link #isFixed}.
     *
     * @param waits whether any evaluation waits for a planner to start it
     * @param heldUpCount how many active planners wait for the log
     * @param mayShrink false while the first planner cannot be left alone
     */
    void update(boolean waits, int heldUpCount, boolean mayShrink, int nodeCount, long nowMs) {
        waitingSinceMs = isWaiting ? waitingSinceMs : nowMs;
        heldUpMs = isWaiting ? heldUpMs + heldUpCount * (nowMs - updatedMs) : 0;
        updatedMs = nowMs;
        isWaiting = waits;
        if (waits && nowMs - waitingSinceMs >= backlogMs + nodeCount / NODES_READ_PER_MS) {
            long plannersMs = activeCount * (nowMs - waitingSinceMs);
            activeCount = 2 * heldUpMs < plannersMs ? Math.min(plannerCount, 2 * activeCount) : activeCount;
            calmSinceMs = 4 * heldUpMs < 3 * plannersMs ? nowMs : calmSinceMs;
            waitingSinceMs = nowMs;
            heldUpMs = 0;
        }
        while (mayShrink && activeCount > 1 && nowMs - calmSinceMs >= CALM_MS) {
            activeCount = (activeCount + 1) / 2;
            calmSinceMs += CALM_MS;
        }
    }
}
