package dev.steppe.runtime;

import dev.steppe.base.Api;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The clocks of the platform. The code that assembles a server passes them to the agents; deterministic components get
 * times as numbers.
 */
@Api
public final class SystemClocks {
    private SystemClocks() {}

    /** Nanoseconds of the monotonic clock; only differences are meaningful. */
    public static NanoClock nano() {
        return SystemNanoClock.INSTANCE;
    }

    /** Milliseconds since 1970 of the wall clock, which may jump; for display and token expiry, never for timers. */
    public static EpochClock epoch() {
        return SystemEpochClock.INSTANCE;
    }
}
