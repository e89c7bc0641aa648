package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.ManualRegion;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Moves the clock of a region from one event of a replay to the next, in seconds. While jobs wait, it also stops
 * shortly after each event, for work that the engine has put off. Owned by the thread of the replay.
 */
final class ReplayClock {
    /** The time of an event that does not come. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long FOLLOW_UP_S = 5;

    /** If jobs wait on an idle fleet, the clock goes on in such steps, and gives up after so many. */
    private static final long IDLE_STEP_S = 60;

    private static final int IDLE_STEPS_MAX = 120;

    /** The engine counts nanoseconds in a long, which lasts for 292 years. */
    private static final long YEARS_MAX = 200;

    private final ManualRegion region;
    private final String timeAdvice;
    private long nowS;
    private int idleStepCount;

    /** {@code timeAdvice} tells the user what to check if the replay takes centuries. */
    ReplayClock(ManualRegion region, String timeAdvice) {
        this.region = region;
        this.timeAdvice = timeAdvice;
    }

    long nowS() {
        return nowS;
    }

    /** Goes to the next event; returns false if none has come for two hours. */
    boolean advance(LongSupplier nextEventS, boolean hasWaitingJobs) throws OperatingFault {
        long eventS = nextEventS.getAsLong();
        idleStepCount = eventS == NEVER ? idleStepCount + 1 : 0;
        if (idleStepCount > IDLE_STEPS_MAX) {
            return false;
        }
        if (hasWaitingJobs && nowS + FOLLOW_UP_S < eventS) {
            moveTo(nowS + FOLLOW_UP_S);
            eventS = Math.min(eventS, nextEventS.getAsLong());
        }
        moveTo(eventS == NEVER ? nowS + IDLE_STEP_S : eventS);
        return true;
    }

    private void moveTo(long timeS) throws OperatingFault {
        if (TimeUnit.SECONDS.toDays(timeS) > YEARS_MAX * 365) {
            throw new OperatingFault(
                    "the jobs take more than " + YEARS_MAX + " years on this fleet: raise --nodes, or " + timeAdvice);
        }
        nowS = timeS;
        region.moveClockTo(TimeUnit.SECONDS.toMillis(timeS));
    }
}
