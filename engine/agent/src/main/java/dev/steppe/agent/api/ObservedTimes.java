package dev.steppe.agent.api;

import dev.steppe.state.StateView;
import java.util.Arrays;

/**
 * When this server saw each view, older ones less exactly; for regions below level 2, whose state has no timeline.
 * Thread-safe.
 */
final class ObservedTimes {
    private static final int MARKS_MAX = 1 << 14;
    /** Log time and wall clock drift apart by less than this while both run. */
    private static final long DRIFT_MAX_MS = 1_000;

    private final long[] indexes = new long[MARKS_MAX];
    private final long[] logTimesMs = new long[MARKS_MAX];
    private int markCount;
    private long wallLessLogMs = Long.MIN_VALUE;

    /** Records a view that was applied at {@code wallMs}; views come in their order. */
    synchronized void applied(StateView view, long wallMs) {
        long difference = wallMs - view.logTimeMs();
        // A view is always seen a moment after its entry: the smallest difference is the most exact.
        boolean isOff = wallLessLogMs == Long.MIN_VALUE || Math.abs(difference - wallLessLogMs) > DRIFT_MAX_MS;
        wallLessLogMs = isOff ? difference : wallLessLogMs;
        if (markCount == MARKS_MAX) {
            thinOut();
        }
        indexes[markCount] = view.index();
        logTimesMs[markCount] = view.logTimeMs();
        markCount++;
    }

    private void thinOut() {
        for (int i = 0; i < MARKS_MAX / 2; i++) {
            indexes[i] = indexes[2 * i + 1];
            logTimesMs[i] = logTimesMs[2 * i + 1];
        }
        markCount = MARKS_MAX / 2;
    }

    /** Unix milliseconds of a log time; 0 for 0, which stands for never. */
    synchronized long wallMs(long logTimeMs) {
        return logTimeMs == 0 || wallLessLogMs == Long.MIN_VALUE ? 0 : logTimeMs + wallLessLogMs;
    }

    /** Unix milliseconds at which the entry was applied, or the next one that is remembered; 0 if none is. */
    synchronized long appliedMs(long index) {
        if (markCount == 0 || index == 0) {
            return 0;
        }
        int at = Arrays.binarySearch(indexes, 0, markCount, index);
        int mark = at >= 0 ? at : -at - 1;
        return mark == markCount ? 0 : logTimesMs[mark] + wallLessLogMs;
    }
}
