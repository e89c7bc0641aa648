package dev.steppe.waiting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/**
 * Polls on the calling thread until a condition holds; after the deadline the test fails with the last value seen. An
 * exception of the probe fails the test at once. Wait only for a state that stays: a poll can miss a transient one.
 */
public final class Eventually {
    /** Shorter than the timeouts of test classes, which cannot name the last value. */
    private static final Duration DEADLINE = Duration.ofSeconds(50);

    private static final Duration SLOW_DEADLINE = Duration.ofMinutes(2);
    private static final long POLL_MS = 5;

    /** Up to this the pauses between probes of a value grow, in a module whose probes are costly. */
    private static final long POLL_MAX_MS = Long.getLong("steppe.test.poll.max.ms", POLL_MS);

    private Eventually() {}

    /** The first value of {@code probe} that is wanted. */
    public static <T> T value(Callable<T> probe, Predicate<? super T> isWanted) {
        return backingOff().until(probe, isWanted);
    }

    /** Waits until {@code probe} returns {@code expected}. */
    public static <T> void equal(T expected, Callable<? extends T> probe) {
        passes(() -> assertEquals(expected, probe.call()));
    }

    /** Repeats {@code assertions} until none of them fails. */
    public static void passes(ThrowingRunnable assertions) {
        backingOff().untilAsserted(assertions);
    }

    /** Waits for a condition that has no value worth showing; {@code description} names it in the failure. */
    public static void holds(String description, Callable<Boolean> condition) {
        polling().alias(description).until(condition);
    }

    /** As {@link #holds}, for two minutes: for processes whose disks or links a test slows down, fills or breaks. */
    public static void holdsOnSlowSystem(String description, Callable<Boolean> condition) {
        polling().atMost(SLOW_DEADLINE).alias(description).until(condition);
    }

    /** Not for {@link #holds}, whose conditions may run the duty cycles that they wait for. */
    private static ConditionFactory backingOff() {
        return polling()
                .pollInterval((pollCount, last) -> Duration.ofMillis(Math.min(POLL_MS + pollCount / 2, POLL_MAX_MS)));
    }

    private static ConditionFactory polling() {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(POLL_MS))
                .atMost(DEADLINE);
    }
}
