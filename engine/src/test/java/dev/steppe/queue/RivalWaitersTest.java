package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.quota.QuotaLimit;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** With shares, waiters have no fixed order. They must still not make each other start over. */
final class RivalWaitersTest {
    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    /** The queue counts on all that an update may stop, and wakes it. The planner stops one allocation, and fails. */
    @Test
    void triesAgainAloneAfterFailingTogetherUnderAQuota() {
        int jobCount = 6;
        world.write(QueueSettings.WEIGHTS.put("default", 1, Command.ANY_INDEX));
        world.register(node("n", 100));
        IntStream.range(0, jobCount).forEach(i -> world.run(service("web" + i, 10, 1)));
        world.run(batch("tiny", 1, 0.1));
        world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(jobCount * 10_000 + 100, 0)), Command.ANY_INDEX));
        world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        IntStream.range(0, jobCount).forEach(i -> world.run(service("web" + i, 10, 2)));
        int countBefore = world.attemptCount();

        world.finish("tiny");

        int attemptCount = world.attemptCount() - countBefore;
        assertEquals(jobCount, world.blocked().size());
        assertTrue(attemptCount <= 2 * jobCount, attemptCount + " attempts");
    }

    @Test
    void keepsItsNodeAlthoughAnotherWouldRaiseItsShare() {
        world.write(QueueSettings.WEIGHTS.put("default", 10, Command.ANY_INDEX));
        world.reserve(new ReservationConfig(0, true));
        world.register(node("own", 4));
        world.run(batch("first", 1, 4), batch("large", 1, 4));
        assertEquals(Map.of("own", "large"), world.reservations());

        world.register(node("other", 3));
        world.run(in("rival", batch("second", 1, 3)), in("rival", batch("huge", 1, 9)));
        world.register(node("other", 4));
        world.settle();

        assertEquals(Map.of("own", "large"), world.reservations());
    }

    private static Job service(String id, int count, int cores) {
        return batch(id, count, cores).withType(JobType.SERVICE);
    }
}
