package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.gang;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.limited;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.StoredUse;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Small jobs first, and shares that remember. */
final class QueuePolicyTest {
    private static final long HOUR_MS = 3_600_000;

    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    private void smallFirst() {
        world.order(QueuePolicy.builder().smallFirst(Duration.ofHours(2)).build());
    }

    private void remember() {
        world.order(QueuePolicy.builder().shareHalfLife(Duration.ofHours(8)).build());
        world.write(QueueSettings.WEIGHTS.put("b", 3, Command.ANY_INDEX));
    }

    /** Lets the only job run for an hour; returns its namespace. */
    private String runForAnHour() {
        JobKey job = world.live().get(0).slot().job();
        world.pass(HOUR_MS);
        world.finishAll(job);
        return job.namespace();
    }

    @Test
    void theJobWithTheSmallestProductOfFractionAndTimeStartsFirst() {
        smallFirst();
        world.register(1, 4);
        world.run(batch("first", 1, 4), batch("endless", 1, 3), limited(batch("wide", 1, 4), 4 * HOUR_MS));
        world.run(limited(batch("narrow", 1, 3), 5 * HOUR_MS), limited(batch("long", 1, 3), 6 * HOUR_MS));

        List<String> started = new ArrayList<>();
        while (!world.blocked().isEmpty()) {
            world.finishAll(world.live().get(0).slot().job());
            started.addAll(world.running());
        }

        assertEquals(List.of("narrow", "wide", "long", "endless"), started);
    }

    @ParameterizedTest
    @CsvSource({"1, false, small", "2, false, large", "1, true, small", "2, true, large"})
    void aJobIsPassedOnlyUntilItHasWaitedTheSetTime(int hours, boolean changesLeader, String started) {
        smallFirst();
        world.register(1, 4);
        world.run(batch("first", 1, 4), batch("large", 1, 4));
        world.pass(hours * HOUR_MS);
        world.run(limited(batch("small", 1, 1), HOUR_MS));
        if (changesLeader) {
            world.changeLeader();
        }

        world.finish("first");

        assertEquals(Set.of(started), world.running());
        assertEquals(0, world.repairCount());
    }

    @Test
    void aSmallArrivalPassesTheReservationOfALargerJob() {
        smallFirst();
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 4);
        world.run(batch("first", 1, 1), batch("large", 1, 4), limited(batch("small", 1, 1), HOUR_MS));
        world.pass(2 * HOUR_MS);

        world.run(limited(batch("late", 1, 1), HOUR_MS));

        assertEquals(Set.of("first", "small"), world.running());
    }

    @Test
    void priorityAndServicesComeBeforeSize() {
        smallFirst();
        world.register(1, 4);
        world.run(batch("first", 1, 4), limited(batch("small", 1, 1), HOUR_MS));
        world.run(
                batch("web", 1, 2).withType(JobType.SERVICE),
                batch("urgent", 1, 2).withPriority(60));

        world.finish("first");

        assertEquals(Set.of("web", "urgent"), world.running());
    }

    @Test
    void gangsThatFitOnlyAloneTakeTurnsByWeight() {
        remember();
        world.register(4, 1);
        for (String namespace : List.of("a", "b")) {
            IntStream.range(0, 20).forEach(i -> world.run(in(namespace, gang(batch("j" + i, 3, 1)))));
        }

        List<String> turns =
                IntStream.range(0, 16).mapToObj(i -> runForAnHour()).toList();

        assertEquals(List.of("a", "b", "b"), turns.subList(0, 3));
        assertEquals(4, Collections.frequency(turns, "a"), 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void useCountsAlsoFromTimesWhenNoJobWaited(boolean changesLeader) {
        remember();
        world.register(1, 1);
        world.run(in("b", batch("alone", 1, 1)));
        runForAnHour();
        world.pass(HOUR_MS);
        world.settle();
        if (changesLeader) {
            world.changeLeader();
        }
        world.run(batch("first", 1, 1), in("b", batch("older", 1, 1)), in("a", batch("younger", 1, 1)));

        world.finish("first");

        assertEquals(Set.of("younger"), world.running());
    }

    @Test
    void pastUseHalvesInEachHalfLifeAndIsStoredOnceForEachChange() {
        remember();
        world.register(1, 2);
        world.run(in("a", batch("half", 1, 1)));
        world.pass(8 * HOUR_MS);
        world.finishAll(new JobKey("a", "half"));
        world.pass(HOUR_MS);
        world.settle();
        KeyValue row = StoredUse.TABLE.stored(world.view(), "a");
        world.pass(7 * HOUR_MS);
        world.run(batch("tick", 1, 9));

        PastUse use = PastUse.storedIn(world.view(), QueueSettings.of(world.view()));

        assertEquals(0.125, use.of("a", "default", world.view().logTimeMs()), 0.001);
        assertEquals(row, StoredUse.TABLE.stored(world.view(), "a"));
    }

    @Test
    void theRowOfFadedUseIsDeleted() {
        storeAnHourOfUse();
        world.pass(300 * HOUR_MS);

        world.run(in("b", batch("late", 1, 1)));
        world.pass(HOUR_MS);
        world.settle();

        assertNull(StoredUse.of(world.view(), "a"));
    }

    /** Namespace a has used the whole fleet for an hour, which is stored. */
    private void storeAnHourOfUse() {
        remember();
        world.register(1, 1);
        world.run(in("a", batch("early", 1, 1)));
        runForAnHour();
        world.pass(HOUR_MS);
        world.settle();
        assertEquals(List.of("a"), StoredUse.TABLE.keys(world.view()));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void pastUseIsErasedWhenItStopsCounting(boolean removesWeight, boolean changesLeader) {
        storeAnHourOfUse();
        world.write(
                removesWeight
                        ? QueueSettings.WEIGHTS.delete("b", Command.ANY_INDEX)
                        : QueueSettings.POLICY.put("", QueuePolicy.NONE, Command.ANY_INDEX));
        if (changesLeader) {
            world.changeLeader();
        }
        world.settle();
        assertEquals(List.of(), StoredUse.TABLE.keys(world.view()));

        remember();
        world.run(batch("first", 1, 1), in("a", batch("older", 1, 1)), in("c", batch("younger", 1, 1)));
        world.finish("first");

        assertEquals(Set.of("older"), world.running());
    }

    @Test
    void rowsThatArriveAfterPastUseWasTurnedOffAreErasedHoweverManyTheyAre() {
        StoredUse use = new StoredUse(0, new TreeMap<>());
        world.apply(new Command.WriteKeyValues(IntStream.rangeClosed(0, PastUse.ROWS_MAX)
                .mapToObj(i -> StoredUse.TABLE.put("n" + i, use, Command.ANY_INDEX))
                .toList()));
        assertEquals(PastUse.ROWS_MAX + 1, StoredUse.TABLE.keys(world.view()).size());

        world.settle();

        assertEquals(List.of(), StoredUse.TABLE.keys(world.view()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletedNamespaceLosesItsPastUse(boolean changesLeader) {
        storeAnHourOfUse();
        world.write(Namespace.TABLE.put("a", Namespace.UNRESTRICTED, Command.ANY_INDEX));
        world.settle();
        assertNotNull(StoredUse.of(world.view(), "a"));
        if (changesLeader) {
            world.apply(new Command.DeclareNamespaces());
        }

        world.write(Namespace.TABLE.delete("a", Command.ANY_INDEX));
        if (changesLeader) {
            world.changeLeader();
        }
        world.settle();

        assertEquals(List.of(), StoredUse.TABLE.keys(world.view()));
    }

    @Test
    void weightsHoldBetweenTwoJobsOfWhichOneAllocationFitsAtOnce() {
        remember();
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 1);
        world.run(in("a", batch("x", 40, 1)), in("b", batch("x", 40, 1)));

        long countOfB = IntStream.range(0, 40)
                .mapToObj(hour -> runForAnHour())
                .filter("b"::equals)
                .count();

        assertEquals(30, countOfB, 2);
    }

    /** Half of the fleet for one half-life gives 0.25. A quarter of the doubled fleet then keeps that value. */
    @ParameterizedTest
    @CsvSource({"DOWN, false", "DOWN, true", "INITIALIZING, false"})
    void pastUseIsAPartOfTheNodesThatWereReadyAtTheTime(NodeStatus away, boolean changesLeader) {
        remember();
        world.register(1, 2);
        world.run(in("a", batch("long", 1, 1)));
        world.register(QueueWorld.node("second", 2));
        world.status(away, "second");
        if (changesLeader) {
            world.changeLeader();
        }
        world.settle();
        assertEquals(0.25, pastUseAfter(8), 0.001);

        world.status(NodeStatus.READY, "second");
        world.settle();

        assertEquals(0.25, pastUseAfter(8), 0.001);
    }

    private double pastUseAfter(int hours) {
        world.pass(hours * HOUR_MS);
        world.settle();
        return PastUse.storedIn(world.view(), QueueSettings.of(world.view()))
                .of("a", "default", world.view().logTimeMs());
    }

    /** Namespace a uses 1 of 8 cores, and 1 of 10 seats. */
    @ParameterizedTest
    @CsvSource({"closed, 0.125", "down, 0.1667", "removed, 0.1667", "moved to a pool, 0", "fewer seats, 0.5"})
    void presentUseFollowsAChangeOfTheFleet(String change, double fraction) {
        remember();
        world.apply(RegionLimits.put("seat", 10));
        world.register(1, 2);
        world.run(in("a", QueueWorld.seated(batch("long", 1, 1), 1)));
        world.register(QueueWorld.node("second", 2), QueueWorld.node("third", 4));
        world.settle();

        world.apply(
                switch (change) {
                    case "closed" -> new Command.SetEligibility(List.of("second"), NodeRow.Eligibility.INELIGIBLE);
                    case "down" -> new Command.SetNodeStatus(List.of("second"), NodeStatus.DOWN);
                    case "removed" -> new Command.PurgeNode("second");
                    case "fewer seats" -> RegionLimits.put("seat", 2);
                    default ->
                        new Command.RegisterNodes(List.of(QueueWorld.node("n0", 2).toBuilder()
                                .nodePool("other")
                                .build()));
                });
        world.settle();
        world.pass(HOUR_MS / 6);
        world.settle();

        StoredUse.OfPool use = StoredUse.of(world.view(), "a").pools().get("default");
        assertEquals(fraction, use == null ? 0 : (double) use.present() / StoredUse.WHOLE, 0.001);
    }

    @Test
    void aDryRunPlacesAJobByItsAgeOnceThatHasWaitedTheSetTime() {
        smallFirst();
        world.register(1, 4);
        Job large = batch("large", 1, 4);
        world.run(batch("first", 1, 4), large);
        QueuePosition byAge = QueuePosition.of(world.blocked().get(0), world.view());
        assertNotEquals(byAge, QueueReport.positionOf(large, world.view(), world.claims()));

        world.pass(2 * HOUR_MS);
        world.run(batch("tick", 1, 4));

        assertEquals(byAge, QueueReport.positionOf(large, world.view(), world.claims()));
    }

    /** A 64th of the half-life would be longer than the five minutes that storing waits at most. */
    @Test
    void aChangeOfUseIsStoredOnlyAfterAWhile() {
        remember();
        world.register(1, 1);
        world.run(in("a", batch("job", 1, 1)));
        world.pass(299_000);
        world.settle();
        assertNull(StoredUse.of(world.view(), "a"));

        world.pass(1_000);
        world.settle();

        assertNotNull(StoredUse.of(world.view(), "a"));
    }
}
