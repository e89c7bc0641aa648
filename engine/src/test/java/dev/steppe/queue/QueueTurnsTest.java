package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.node;
import static dev.steppe.queue.QueueWorld.withGpus;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.Node;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whose turn it is by age and by share, and how many jobs reserve against whom. */
final class QueueTurnsTest {
    private static final long MINUTE_MS = 60_000;

    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    private void weigh(String namespace, int weight) {
        world.write(QueueSettings.WEIGHTS.put(namespace, weight, Command.ANY_INDEX));
    }

    /** How many of so many jobs of the namespace a reserve one of as many nodes, which the namespace b has filled. */
    private long holderCountAmong(int count, int priority) {
        world.register(IntStream.range(0, count).mapToObj(i -> node("n" + i, 2)).toArray(Node[]::new));
        world.run(in("b", batch("first", count + 1, 2)));
        IntStream.range(0, count).forEach(i -> world.submit(in("a", batch("large" + i, 1, 2).withPriority(priority))));
        world.settle();
        return world.reservations().values().stream()
                .filter(holders -> holders.contains("large"))
                .count();
    }

    @Test
    void theFirstFourEqualJobsReserveByPriority() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        assertEquals(4, holderCountAmong(6, 90));
    }

    @Test
    void sixteenEqualJobsReserveOnceTheyHaveWaited() {
        world.reserve(new ReservationConfig(0, true));
        assertEquals(16, holderCountAmong(18, 90));
    }

    @Test
    void sixtyFourEqualJobsReserveInANamespaceBelowItsShare() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        weigh("a", 1_000);
        assertEquals(64, holderCountAmong(66, 50));
    }

    @Test
    void anImportantJobReservesOnlyAfterItsWaitUnlessPriorityCounts() {
        world.reserve(new ReservationConfig(MINUTE_MS, false));
        world.register(node("n", 3));
        world.run(batch("first", 1, 1), batch("large", 1, 3).withPriority(90), batch("early", 1, 1));
        world.pass(MINUTE_MS);
        world.run(batch("late", 1, 1));
        assertEquals(Set.of("first", "early"), world.running());
    }

    @Test
    void aJobWaitsForAServiceTenTimesAsLongAsItHasWaitedToReserve() {
        world.reserve(new ReservationConfig(MINUTE_MS, false));
        world.register(node("n", 2));
        world.run(batch("web", 1, 1).withType(JobType.SERVICE), batch("large", 1, 2));
        world.pass(11 * MINUTE_MS - 10_000);
        world.settle();
        assertEquals(Map.of("n", "large"), world.reservations());

        world.pass(20_000);
        world.settle();

        assertEquals(Map.of(), world.reservations());
    }

    @Test
    void aReservationDoesNotRestrictSystemJobs() {
        world.reserve(new ReservationConfig(0, true));
        world.register(node("n", 4));
        Job agent = batch("agent", 1, 1).withType(JobType.SYSTEM);
        world.run(batch("first", 2, 2), batch("large", 1, 4).withPriority(90), agent);
        assertEquals(Set.of("first"), world.running());

        world.finish("first");

        assertEquals(Set.of("first", "agent"), world.running());
    }

    @Test
    void aNewVersionKeepsTheAgeOfItsWait() {
        world.register(node("n", 2));
        world.run(batch("first", 1, 2), batch("old", 1, 2), batch("young", 1, 2), batch("old", 1, 1.5));
        world.finish("first");
        assertEquals(Set.of("old"), world.running());
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 2"})
    void theSmallerShareReservesAgainstTheLargerIfPriorityCounts(boolean byPriority, int liveCount) {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, byPriority));
        weigh("a", 1);
        world.register(node("n", 2));
        world.run(batch("small", 3, 1), in("a", batch("large", 1, 2)));
        world.finish("small");
        assertEquals(liveCount, world.live("small").size());
    }

    @Test
    void aNamespaceWithoutAWeightHasTheWeightOne() {
        weigh("b", 3);
        world.run(batch("work", 8, 1), in("b", batch("work", 8, 1)));
        world.register(node("n", 8));
        world.settle();
        assertEquals(2, world.live("work").size());
    }

    @Test
    void devicesCountInAShare() {
        weigh("a", 1);
        world.register(withGpus(node("n", 8), "nvidia", 4));
        world.run(in("a", withGpus(batch("gpus", 1, 1), 3)), in("b", batch("cores", 1, 5)), batch("first", 1, 2));
        world.run(in("a", batch("older", 1, 2)), in("b", batch("younger", 1, 2)));
        world.finish("first");
        assertEquals(Set.of("gpus", "cores", "younger"), world.running());
    }

    @Test
    void aShareFallsWhenItsAllocationsEnd() {
        weigh("a", 1);
        world.register(node("n", 3));
        world.run(in("a", batch("long", 1, 1)), batch("first", 1, 2));
        world.run(in("a", batch("older", 1, 2)), batch("younger", 1, 2));
        world.finish("first");
        assertEquals(Set.of("long", "younger"), world.running());
    }
}
