package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.limited;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.preempt.EvictionIndex;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Plays the example in the comment of {@link Calendar}; 9:00 is log time 0. */
final class CalendarExampleTest {
    private static final long HOUR_MS = 3_600_000;

    private final QueueWorld world = new QueueWorld();

    @BeforeEach
    void fillTheNode() {
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 8);
        world.run(
                limited(batch("four", 1, 4), HOUR_MS),
                limited(batch("two", 1, 2), 3 * HOUR_MS),
                batch("service", 1, 1).withType(JobType.SERVICE));
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void addsUpTheEndsUntilTheyCoverANeed() {
        assertEquals(0, startMs(1) / HOUR_MS);
        assertEquals(1, startMs(5) / HOUR_MS);
        assertEquals(3, startMs(7) / HOUR_MS);
        assertEquals(Ending.NEVER, startMs(8));
    }

    @Test
    void backfillsOnlyWhatEndsBeforeTheReservedStart() {
        world.run(batch("seven", 1, 7));
        world.run(limited(batch("long", 1, 1), 4 * HOUR_MS));
        world.run(limited(batch("short", 1, 1), 2 * HOUR_MS));

        assertEquals(Set.of("four", "two", "service", "short"), world.running());
    }

    /** From now. */
    private long startMs(int cores) {
        NodeAmounts need = NodeAmounts.of(Resources.cores(cores), Held.NONE);
        long nowMs = world.view().logTimeMs();
        long startMs = new Calendar(world.view(), new EvictionIndex())
                .outlook(world.ordinalOf("n0"))
                .startMs(need, nowMs);
        return startMs == Ending.NEVER ? startMs : startMs - nowMs;
    }
}
