package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.gang;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.planner.Past;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reservations follow the ends of allocations, and cost nothing while nothing changes. */
final class CalendarTest {
    private static final long HOUR_MS = 3_600_000;

    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    private static Job hours(double count, Job job) {
        return limited(job, (long) (count * HOUR_MS));
    }

    @Test
    void aGangLeavesIdleNodesIfItsLastNodeFreesEnough() {
        world.reserve(new ReservationConfig(0, true));
        world.register(10, 1);
        world.run(hours(10, gang(batch("run", 6, 1))), hours(10, gang(batch("next", 6, 1))));
        world.run(hours(12, gang(batch("long", 4, 1))));

        assertEquals(Set.of("run", "long"), world.running());
        world.finishAll(JobKey.of("run"));
        assertEquals(Set.of("next", "long"), world.running());
    }

    @Test
    void aGangLeavesNoMoreIdleNodesThanItCanSpare() {
        world.reserve(new ReservationConfig(0, true));
        world.register(10, 1);
        world.run(hours(10, gang(batch("run", 6, 1))), hours(10, gang(batch("next", 8, 1))));
        world.run(hours(12, batch("long", 4, 1)));

        assertEquals(2, world.live("long").size());
    }

    @Test
    void aJobThatCouldNotFitReservesOnceItCanThoughAnotherKeepsMoving() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(QueueWorld.node("big", 2));
        world.run(batch("web", 1, 1).withType(JobType.SERVICE), batch("first", 1, 1));
        world.register(100, 1);
        world.run(batch("large", 1, 2).withPriority(90), batch("many", 300, 1).withPriority(70), batch("low", 1, 1));
        IntStream.range(0, 40).forEach(unused -> world.finish("many"));

        world.apply(new Command.StopJob(JobKey.of("web")));
        world.settle();
        world.finish("first");

        assertEquals(1, world.live("large").size());
    }

    @Test
    void aHolderLeavesANodeWhoseLastPortsAServiceHasTaken() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        Node node = QueueWorld.node("n0", 4);
        world.register(node.toBuilder()
                .equipment(node.equipment().toBuilder()
                        .ports(new Equipment.Ports(20_000, 20_001, List.of()))
                        .build())
                .build());
        world.run(
                batch("first", 1, 3),
                withPorts(batch("next", 1, 2), "http", "admin").withPriority(70));
        world.run(batch("low", 1, 3).withPriority(10));
        assertEquals(Map.of("n0", "next"), world.reservations());

        world.run(withPorts(batch("web", 1, 0.5), "http")
                .withType(JobType.SERVICE)
                .withPriority(90));
        world.finish("first");
        assertEquals(Set.of("web", "low"), world.running());
    }

    private static Job withPorts(Job job, String... labels) {
        TaskGroup group = job.groups().get(0);
        NetworkAsk ports = new NetworkAsk(
                "",
                Stream.of(labels)
                        .map(label -> new NetworkAsk.Port(label, 0, 0, "", false))
                        .toList());
        return job.withGroups(List.of(
                group.with(group.preferences(), group.policies(), new GroupNeeds(ports, List.of(), false, false))));
    }

    @Test
    void aGangTakesANodeThatComesFreeFirstAndStartsSooner() {
        world.reserve(new ReservationConfig(0, true));
        world.register(3, 1);
        world.run(hours(1, batch("one", 1, 1)), hours(5, batch("five", 1, 1)), hours(9, batch("nine", 1, 1)));
        world.run(gang(batch("gang", 2, 1)), hours(4, batch("filler", 1, 1)));

        world.finish("nine");

        assertEquals(Set.of("one", "five"), world.running(), "the filler would end before the former start");
        world.finish("one");
        assertEquals(Set.of("five", "gang"), world.running());
    }

    @Test
    void aGangWithoutAKnownStartTakesANodeThatComesFree() {
        world.reserve(new ReservationConfig(0, true));
        world.register(3, 1);
        world.run(batch("first", 3, 1), gang(batch("gang", 2, 1)), batch("filler", 9, 1));
        Allocation unheld = world.live().stream()
                .filter(row ->
                        !world.reservations().getOrDefault(row.nodeId(), "").contains("gang"))
                .findFirst()
                .orElseThrow();

        world.end(unheld);
        world.settle();

        assertEquals(List.of(), world.live("filler"));
        world.finish("first");
        assertEquals(2, world.live("gang").size());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aGangReservesBehindAnotherThatHoldsItsNodes(int hoursOfFirst) {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(3, 1);
        world.run(hours(1, batch("run", 2, 1)));
        world.run(hours(hoursOfFirst, gang(batch("first", 2, 1))).withPriority(90));
        world.run(hours(1, gang(batch("second", 3, 1))).withPriority(80));

        world.run(hours(9, batch("long", 1, 1)).withPriority(10));
        assertEquals(Set.of("run"), world.running());
        world.finishAll(JobKey.of("run"));
        assertEquals(Set.of("first"), world.running());
        world.finishAll(JobKey.of("first"));
        assertEquals(Set.of("second"), world.running());
    }

    @Test
    void laterJobsBackfillUntilTheGangThatFollowsAnotherStarts() {
        world.reserve(new ReservationConfig(0, true));
        world.register(3, 1);
        world.run(hours(1, batch("run", 2, 1)), hours(1, gang(batch("first", 2, 1))));
        world.run(hours(1, gang(batch("second", 3, 1))));

        world.run(hours(2.1, batch("late", 1, 1)), hours(1.9, batch("timely", 1, 1)));

        assertEquals(Set.of("run", "timely"), world.running());
    }

    @Test
    void laterJobsTakeWhatNeitherOfTwoSuccessiveHoldersNeeds() {
        world.reserve(new ReservationConfig(0, true));
        world.register(node("n", 10));
        world.run(hours(1, batch("run", 1, 7)), hours(1, batch("first", 1, 6)), hours(1, batch("second", 1, 8)));

        world.run(batch("three", 1, 3), batch("two", 1, 2));

        assertEquals(Set.of("run", "two"), world.running());
    }

    @ParameterizedTest
    @CsvSource({"2000, false", "4000, true"})
    void laterJobsBackfillUntilTheNewStartAtOnceUnlessBackfillMayHaveCausedTheSlip(long slipMs, boolean isAtOnce) {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(2, 1);
        world.run(
                hours(1, batch("run", 1, 1)),
                hours(1, gang(batch("wide", 2, 1))).withPriority(70));
        world.run(limited(batch("low", 1, 1), HOUR_MS + slipMs / 2).withPriority(30));
        world.run(limited(batch("peer", 1, 1), HOUR_MS + slipMs).withPriority(70));

        world.finish("run");

        assertEquals(isAtOnce ? Set.of("peer", "low") : Set.of("peer"), world.running());
    }

    @Test
    void laterJobsBackfillAgainWhenAnOvertakenStartHasPassed() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(2, 1);
        world.run(
                hours(1, batch("run", 1, 1)),
                hours(1, gang(batch("wide", 2, 1))).withPriority(70));
        world.run(hours(2, batch("long", 1, 1)).withPriority(30));
        world.run(limited(batch("peer", 1, 1), HOUR_MS + 3_000).withPriority(70));
        world.finish("run");
        world.pass(HOUR_MS - 500);
        world.run(limited(batch("low", 1, 1), 1_500).withPriority(30));
        assertEquals(Set.of("peer"), world.running());

        world.pass(600);
        world.settle();

        assertEquals(Set.of("peer", "low"), world.running());
    }

    @Test
    void laterJobsBackfillOnlyUntilTheEarlierStartOfAGangOnOneNode() {
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 4);
        world.run(hours(1, batch("one", 1, 2)), hours(9, batch("nine", 1, 1)), gang(batch("wide", 4, 1)));

        world.finish("nine");
        world.run(hours(5, batch("five", 1, 1)));

        assertEquals(Set.of("one"), world.running());
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "1, 2"})
    void laterJobsBackfillOnceTheJobInTheWayHasATimeLimit(int nodeCount, int cores) {
        world.reserve(new ReservationConfig(0, true));
        world.register(nodeCount, cores);
        world.run(batch("run", 1, 1), gang(batch("wide", 2, 1)), hours(1, batch("filler", 1, 1)));
        assertEquals(Set.of("run"), world.running());

        world.run(limited(batch("run", 1, 1), Past.RUN_MS + 2 * HOUR_MS)); // It counts from the placement.

        assertEquals(Set.of("run", "filler"), world.running());
    }

    @Test
    void aGangLeavesAnIdleNodeWhenANewAllocationEndsInTimeForIt() {
        world.reserve(new ReservationConfig(0, true));
        world.register(4, 1);
        world.run(hours(9, batch("run", 2, 1)), hours(1, gang(batch("gang", 3, 1))));
        String unheld = Stream.of("n0", "n1", "n2", "n3")
                .filter(id -> !world.reservations().containsKey(id))
                .findFirst()
                .orElseThrow();
        world.run(hours(5, batch("five", 1, 1))
                .withConstraints(List.of(new Constraint("${node.unique.id}", "=", unheld))));

        world.run(hours(12, batch("long", 1, 1)));

        assertEquals(Set.of("run", "five", "long"), world.running());
    }

    @Test
    void aJobMovesToTheNodeThatAJobAheadHasGivenUp() {
        world.reserve(new ReservationConfig(0, true));
        world.register(node("soon", 1));
        world.run(hours(1, batch("one", 1, 1)));
        world.register(node("late", 1));
        world.run(hours(5, batch("five", 1, 1)), hours(9, batch("ahead", 1, 1)), batch("next", 1, 1));
        assertEquals(Map.of("soon", "ahead", "late", "next"), world.reservations());

        world.run(hours(9, batch("ahead", 0, 1)));

        assertEquals(Map.of("soon", "next"), world.reservations());
    }

    @Test
    void aHolderIsGrantedItsOwnNodeSoThatTheNextJobGetsTheOthers() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("a", 1));
        world.run(hours(9, batch("nine", 1, 1)));
        world.register(2, 1);
        world.run(hours(1, batch("one", 2, 1)), batch("urgent", 1, 1).withPriority(90));
        world.run(gang(batch("gang", 2, 1)), batch("later", 1, 1));

        world.live().forEach(world::end);
        world.settle();

        assertEquals(Set.of("urgent", "gang"), world.running());
    }

    @Test
    void jobsThatCanHoldNothingDoNotTakeThePlacesOfThoseThatCan() {
        world.reserve(new ReservationConfig(0, true));
        world.register(node("n", 2));
        world.run(batch("run", 1, 2), batch("web", 1, 2).withType(JobType.SERVICE));
        for (int i = 0; i < 260; i++) { // The service never leaves the node, and each job has its own requirements.
            world.submit(
                    batch("w" + i, 1, 2).withConstraints(List.of(new Constraint("${meta.a" + i + "}", "!=", "x"))));
        }
        world.settle();
        world.register(node("small", 1));

        world.run(batch("first", 1, 1), batch("next", 1, 1));

        assertEquals(Map.of("n", "web", "small", "next"), world.reservations());
    }

    @Test
    void aJobMovesToANodeThatIsFreeSooner() {
        world.reserve(new ReservationConfig(0, true));
        world.register(node("held", 2));
        world.run(hours(5, batch("five", 1, 2)));
        world.register(node("other", 2));
        world.run(hours(1, batch("one", 1, 1)), hours(9, batch("nine", 1, 1)), batch("large", 1, 2));
        assertEquals(Map.of("held", "large"), world.reservations());

        world.finish("nine");

        assertEquals(Map.of("other", "large"), world.reservations());
    }

    @Test
    void anEarlyEndNarrowsTheWindowForBackfill() {
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 2);
        world.run(hours(1, batch("one", 1, 1)), hours(9, batch("nine", 1, 1)), batch("large", 1, 2));
        world.run(hours(4, batch("filler", 1, 1)));

        world.finish("nine");

        assertEquals(Set.of("one"), world.running());
    }

    @Test
    void theMembersOfAGangStayOnTheirNodesWhileNoneIsFreeSooner() {
        world.reserve(new ReservationConfig(0, false));
        world.register(2, 8);
        IntStream.range(0, 16).forEach(i -> world.run(batch("small" + i, 1, 0.7 + 0.1 * (i % 5))));
        world.run(gang(batch("gang", 3, 3)));
        NodeAmounts held =
                world.claims().on(world.ordinalOf("n0")).reservations().get(0).amounts();

        for (int ending : List.of(7, 15, 6, 14)) {
            world.finish("small" + ending);
            assertEquals(
                    held,
                    world.claims()
                            .on(world.ordinalOf("n0"))
                            .reservations()
                            .get(0)
                            .amounts());
        }
    }

    @Test
    void aServiceIsWaitedForAtMostAnHour() {
        world.reserve(new ReservationConfig(24 * HOUR_MS, true));
        world.register(1, 2);
        world.run(batch("web", 1, 1).withType(JobType.SERVICE), batch("large", 1, 2));
        world.pass(24 * HOUR_MS);
        world.settle();
        assertEquals(Map.of("n0", "large"), world.reservations());

        world.pass(HOUR_MS + 1);
        world.settle();

        assertEquals(Map.of(), world.reservations());
    }

    @Test
    void aGangIsNotPlannedUntilItMayFitBesideTheReservations() {
        world.reserve(new ReservationConfig(0, true));
        world.register(6, 1);
        world.run(batch("first", 6, 1), gang(batch("head", 5, 1)), gang(batch("behind", 2, 1)));
        int attemptCount = world.attemptCount();

        IntStream.range(0, 4).forEach(i -> world.finish("first"));

        assertEquals(attemptCount, world.attemptCount());
    }

    @Test
    void aGangThatHasFailedBeforeIsWokenWhenAReservationFreesItsLastNode() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("wide", 2), node("late", 1), node("unfit", 1));
        world.run(on("wide", batch("first", 1, 1)), on("late", batch("second", 1, 1)));
        Constraint fit = new Constraint("${node.unique.id}", Constraint.Operator.NOT_EQUAL, "unfit");
        world.run(gang(batch("gang", 2, 1)).withConstraints(List.of(fit)));
        world.run(on("unfit", batch("third", 1, 1)), batch("urgent", 1, 2).withPriority(90));
        world.finish("second");

        world.apply(new Command.StopJob(JobKey.of("urgent")));
        world.settle();

        assertEquals(2, world.live("gang").size());
    }

    private static Job on(String nodeId, Job job) {
        return job.withConstraints(List.of(new Constraint("${node.unique.id}", Constraint.Operator.EQUAL, nodeId)));
    }

    @Test
    void aReleasedJobCompetesForWhatItsDependencyHasFreed() {
        world.reserve(new ReservationConfig(0, true));
        world.register(2, 1);
        world.run(batch("first", 1, 1), batch("other", 1, 1));
        world.run(gang(batch("second", 2, 1)).afterSuccessOf("first"), batch("filler", 9, 1));

        world.finish("first");

        assertEquals(Set.of("other"), world.running());
        world.finish("other");
        assertEquals(Set.of("second"), world.running());
        assertEquals(0, world.repairCount());
    }

    @Test
    void ofManyKindsOfJobsOnlyTheFirst256ReserveAndTheNextFollows() {
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 300);
        world.run(batch("first", 1, 300));
        for (int i = 0; i < 258; i++) {
            Constraint own = new Constraint("${meta.rack}", Constraint.Operator.NOT_EQUAL, "r" + i);
            world.submit(batch("w" + i, 1, 1).withConstraints(List.of(own)));
        }
        world.settle();
        world.pass(30_000);
        world.settle();
        assertTrue(world.reservations().get("n0").endsWith(" w255"));

        world.apply(new Command.StopJob(JobKey.of("w0")));
        world.pass(30_000);
        world.settle();

        assertTrue(world.reservations().get("n0").endsWith(" w256"));
    }

    @Test
    void timeAlonePlansNothing() {
        CapacityMatcher matcher = fullFleet(200);
        long units = matcher.planningUnits();

        IntStream.range(0, 100)
                .forEach(i -> matcher.match(Integer.MAX_VALUE, world.view().logTimeMs() + 5_000L * i));

        assertEquals(units, matcher.planningUnits());
    }

    @Test
    void planningDoesNotGrowWithTheQueue() {
        long units = fullFleet(60).planningUnits();
        for (int i = 0; i < 540; i++) {
            world.submit(in("t" + i % 20, hours(1, batch("more" + i, 1, 2))));
        }
        world.settle();

        long unitsOfLong = world.matcher(new ArrayList<>()).planningUnits();

        assertTrue(unitsOfLong < 2 * units, unitsOfLong + " and " + units + " units");
    }

    @Test
    void anUnplaceableJobThatIsWokenAgainAndAgainLeavesCreditToTheOthers() {
        world.reserve(new ReservationConfig(0, true));
        world.register(20, 4);
        world.run(batch("huge", 1, 8));
        Waiter waiter = new Waiter(world.blocked().get(0), world.view(), 0);
        CapacityMatcher matcher = world.matcher(new ArrayList<>());
        long nowMs = world.view().logTimeMs();

        for (int i = 0; i < 20_000; i++) {
            matcher.enter(waiter, nowMs);
            matcher.match(Integer.MAX_VALUE, nowMs);
        }

        assertTrue(matcher.planningUnits() < 100_000, matcher.planningUnits() + " units");
    }

    /** With shares, each end lets all kinds of jobs choose their holders again, which costs more than it earns. */
    @Test
    void aHolderSearchesAlthoughChoicesUseUpAllCredit() {
        world.reserve(new ReservationConfig(0, true));
        world.write(QueueSettings.WEIGHTS.put("default", 1, Command.ANY_INDEX));
        world.register(node("busy", 1), node("wanted", 2));
        world.run(on("wanted", batch("first", 1, 1)), on("busy", batch("stream", 250, 1)));
        IntStream.range(0, 200).forEach(i -> world.submit(on("absent" + i, batch("kind" + i, 1, 1))));
        world.settle();
        IntStream.range(0, 100).forEach(_ -> world.finish("stream"));

        world.run(on("wanted", batch("large", 1, 2)));
        IntStream.range(0, 140).forEach(_ -> world.finish("stream"));

        assertEquals("large", world.reservations().get("wanted"));
    }

    /** The jobs that fit no node have used up the credit for retries, and come first in their order. */
    @Test
    void anUnplaceableJobReservesAsSoonAsItHasPlacedSomething() {
        world.reserve(new ReservationConfig(0, true));
        world.register(QueueWorld.node("b", 8));
        world.run(batch("sweep", 2, 4));
        world.apply(new Command.SetEligibility(List.of("b"), NodeRow.Eligibility.INELIGIBLE));
        for (int i = 0; i < 400; i++) {
            world.submit(batch("huge" + i, 1, 16));
        }
        world.run(batch("pair", 2, 8).withType(JobType.SERVICE));
        world.apply(new Command.SetEligibility(List.of("b"), NodeRow.Eligibility.ELIGIBLE));
        world.register(QueueWorld.node("c", 8));
        world.run(batch("later", 9, 4));

        world.finish("sweep");
        world.finish("sweep");

        assertEquals(Set.of("pair"), world.running());
    }

    /** Twenty namespaces with weights wait for twenty full nodes. */
    private CapacityMatcher fullFleet(int waitingCount) {
        world.reserve(new ReservationConfig(0, true));
        world.write(QueueSettings.WEIGHTS.put("t0", 2, Command.ANY_INDEX));
        world.register(20, 4);
        world.run(hours(1, batch("first", 80, 1)));
        for (int i = 0; i < waitingCount; i++) {
            world.submit(in("t" + i % 20, hours(1, batch("waiting" + i, 1, 1 + i % 4))));
        }
        world.settle();
        return world.matcher(new ArrayList<>());
    }

    @Test
    void aJobThatWaitsForAServiceReservesANodeWithOnlyBatchWorkOnceThatOpens() {
        world.reserve(new ReservationConfig(0, true));
        world.register(QueueWorld.node("a", 4));
        world.run(batch("web", 1, 3).withType(JobType.SERVICE));
        world.register(QueueWorld.node("b", 4));
        world.run(batch("sweep", 2, 2));
        world.apply(new Command.SetEligibility(List.of("b"), NodeRow.Eligibility.INELIGIBLE));
        world.run(batch("large", 1, 4));
        world.apply(new Command.SetEligibility(List.of("b"), NodeRow.Eligibility.ELIGIBLE));
        world.run(batch("later", 9, 2));

        world.finish("sweep");
        world.finish("sweep");

        assertEquals(Set.of("web", "large"), world.running());
    }

    @Test
    void aGangThatFollowsAJobWithoutAnEndLetsShortJobsBackfillItsIdleNode() {
        world.reserve(new ReservationConfig(0, true));
        world.register(QueueWorld.node("large", 4));
        world.run(hours(2, batch("run", 1, 4)));
        world.run(batch("endless", 1, 4));
        world.register(QueueWorld.node("small", 3));
        world.run(gang(batch("wide", 2, 3)));

        world.run(hours(3, batch("long", 1, 2)), hours(1, batch("short", 1, 2)));

        assertEquals(Set.of("run", "short"), world.running());
    }
}
