package dev.steppe.metrics;

import java.util.Arrays;
import org.agrona.concurrent.NanoClock;

/**
 * How long one evaluation has spent in each stage. Travels with its plan from the planner to the applier and back, and
 * belongs to the agent that has the plan. May be used again for another evaluation.
 */
@SuppressWarnings("EnumOrdinal") // A map would box.
public final class StageTimer {
    private final NanoClock clock;
    private final long[] spentNs = new long[Stage.TOTAL.ordinal() + 1];
    private long sinceNs;

    /** A timer that is not started. */
    public StageTimer(NanoClock clock) {
        this.clock = clock;
    }

    /** Forgets all times; the first stage began at {@code startNs}. */
    public void start(long startNs) {
        Arrays.fill(spentNs, 0);
        sinceNs = startNs;
    }

    /** Adds the time since the end of the previous stage to {@code stage}. */
    public void end(Stage stage) {
        endAt(stage, clock.nanoTime());
    }

    /**
     * Like {@link #end}, for a stage that ended at {@code endNs}. If that time is unknown (0) or outdated, the whole
     * duration counts for the next stage.
     */
    public void endAt(Stage stage, long endNs) {
        if (endNs != 0 && endNs - sinceNs > 0) {
            spentNs[stage.ordinal()] += endNs - sinceNs;
            spentNs[Stage.TOTAL.ordinal()] += endNs - sinceNs;
            sinceNs = endNs;
        }
    }

    /** When the latest stage ended. */
    public long endNs() {
        return sinceNs;
    }

    /** The time in {@code stage} so far. */
    public long spentNs(Stage stage) {
        return spentNs[stage.ordinal()];
    }
}
