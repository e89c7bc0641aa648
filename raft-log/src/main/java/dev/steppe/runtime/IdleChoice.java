package dev.steppe.runtime;

import dev.steppe.base.Api;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/** What a thread does while its agents have no work. */
@Api
public enum IdleChoice {
    /**
     * Spins, then yields, then parks up to 1 ms: the default. A {@link WakeableAgent} is woken by its signal; for other
     * agents the first work after a pause may be delayed by that much. A thread that has only wakeable agents parks
     * longer as it stays idle.
     */
    BACK_OFF {
        @Override
        public IdleStrategy create() {
            return new BackoffIdleStrategy(10, 5, PARK_MIN_NS, PARK_MAX_NS);
        }
    },
    /** Yields: for machines with about as many cores as agents. */
    YIELD {
        @Override
        public IdleStrategy create() {
            return new YieldingIdleStrategy();
        }
    },
    /** Spins and occupies a core. */
    SPIN {
        @Override
        public IdleStrategy create() {
            return new BusySpinIdleStrategy();
        }
    };

    private static final long PARK_MIN_NS = 1_000;
    private static final long PARK_MAX_NS = 1_000_000;
    private static final long SLOW_PARK_MIN_NS = 100_000;
    private static final long SLOW_PARK_MAX_NS = 4_000_000;

    /** Creates the strategy for one thread. */
    public abstract IdleStrategy create();

    /** For a thread whose work may wait a few milliseconds: parks from 100 us up to 4 ms. */
    static IdleStrategy createSlow() {
        return new BackoffIdleStrategy(0, 0, SLOW_PARK_MIN_NS, SLOW_PARK_MAX_NS);
    }
}
