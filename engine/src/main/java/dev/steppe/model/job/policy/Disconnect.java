package dev.steppe.model.job.policy;

import dev.steppe.base.Required;
import java.util.Locale;

/**
 * What happens to allocations on a disconnected node ({@code engine/docs/jobs/rescheduling.md#disconnected-nodes}).
 *
 * @param lostAfterMs how long the allocations stay unknown before they are lost; 0 = lost at once
 * @param stopOnClientAfterMs the client stops them after this long without contact to a server; 0 = never. Excludes
 *     lostAfterMs
 * @param replace whether they are replaced while they are unknown
 * @param reconcile which allocation is kept after a reconnect, the original or its replacement
 */
public record Disconnect(long lostAfterMs, long stopOnClientAfterMs, boolean replace, Keep reconcile) {
    /** Refuses null. */
    public Disconnect {
        Required.value("Disconnect.reconcile", reconcile);
    }

    /** Allocations are lost at once and replaced. */
    public static final Disconnect DEFAULT = new Disconnect(0, 0, true, Keep.BEST_SCORE);

    /** Which allocation is kept after a reconnect, the original or its replacement. */
    public enum Keep {
        BEST_SCORE,
        KEEP_ORIGINAL,
        KEEP_REPLACEMENT,
        LONGEST_RUNNING;

        /** As written in a job file. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
