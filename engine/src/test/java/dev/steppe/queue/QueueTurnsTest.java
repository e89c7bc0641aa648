package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static dev.steppe.queue.QueueWorld.withGpus;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.quota.QuotaLimit;
import java.util.List;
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

    private static Job gang(int count, double cores) {
        return batch("gang", count, cores).withAllAtOnce(true);
    }

    /** How many of so many jobs of the namespace a reserve one of as many nodes, which the namespace b has filled. */
    private long holderCountAmong(int count, int priority, long runMs) {
        world.register(IntStream.range(0, count).mapToObj(i -> node("n" + i, 2)).toArray(Node[]::new));
        world.run(in("b", limited(batch("first", count + 1, 2), runMs)));
        IntStream.range(0, count)
                .forEach(i -> world.submit(in("a", batch("large" + i, 1, 2).withPriority(priority))));
        world.settle();
        return world.reservations().values().stream()
                .filter(holders -> holders.contains("large"))
                .count();
    }

    @Test
    void theFirstFourEqualJobsReserveByPriority() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        assertEquals(4, holderCountAmong(6, 90, 0));
    }

    @Test
    void sixteenEqualJobsWithKnownStartsReserveOnceTheyHaveWaited() {
        world.reserve(new ReservationConfig(0, true));
        assertEquals(16, holderCountAmong(18, 90, 600 * MINUTE_MS));
    }

    @Test
    void sixtyFourEqualJobsReserveInANamespaceBelowItsShare() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        weigh("a", 1_000);
        assertEquals(64, holderCountAmong(66, 50, 0));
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
    void anUpdateCountsOnTheAllocationThatItReplaces() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 4));
        Job small = batch("web", 1, 2).withType(JobType.SERVICE).withPriority(90);
        Job grown = batch("web", 1, 4).withType(JobType.SERVICE).withPriority(90);
        world.run(small, batch("first", 1, 1), grown, batch("lower", 1, 1));
        assertEquals(Map.of("n", "web"), world.reservations());
        assertEquals(Set.of("web", "first"), world.running());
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

    @Test
    void memoryCountsInAShareButNotThatOfANodeThatIsDown() {
        weigh("b", 1);
        world.register(Node.of("down", "dc1", new Resources(100, 1_000_000, 100_000)));
        world.apply(new Command.SetNodeStatus(List.of("down"), NodeStatus.DOWN));
        world.register(Node.of("n", "dc1", new Resources(8_000, 8_000, 100_000)));
        Job memory = Job.batch("memory", TaskGroup.of("g", 1, Task.of("t", "exec", 1_000, 7_000)));
        world.run(in("a", memory), in("b", batch("cores", 1, 5)), batch("first", 1, 2));
        world.run(in("a", batch("older", 1, 2)), in("b", batch("younger", 1, 2)));
        world.finish("first");
        assertEquals(Set.of("memory", "cores", "younger"), world.running());
    }

    @Test
    void aClosedNodeStillCountsInAShare() {
        weigh("b", 1);
        world.register(Node.of("closed", "dc1", new Resources(100, 1_000_000, 100_000)));
        world.apply(new Command.SetEligibility(List.of("closed"), NodeRow.Eligibility.INELIGIBLE));
        world.register(Node.of("n", "dc1", new Resources(8_000, 8_000, 100_000)));
        Job memory = Job.batch("memory", TaskGroup.of("g", 1, Task.of("t", "exec", 1_000, 7_000)));
        world.run(in("a", memory), in("b", batch("cores", 1, 5)), batch("first", 1, 2));
        world.run(in("b", batch("older", 1, 2)), in("a", batch("younger", 1, 2)));
        world.finish("first");
        assertEquals(Set.of("memory", "cores", "younger"), world.running());
    }

    @Test
    void aShareGrowsWhenItsLimitIsLoweredWhileJobsWait() {
        weigh("b", 1);
        world.apply(RegionLimits.put("seat", 100));
        world.register(node("n", 7));
        world.run(
                in("a", QueueWorld.seated(batch("seated", 1, 1), 1)),
                in("b", batch("cores", 1, 2)),
                batch("first", 2, 2));
        world.run(in("a", batch("one", 1, 2)), in("a", batch("older", 1, 2)), in("b", batch("younger", 1, 2)));
        world.finish("first");
        world.apply(RegionLimits.put("seat", 1));

        world.finishAll(new JobKey("a", "one"));

        assertEquals(Set.of("seated", "cores", "first", "younger"), world.running());
    }

    @Test
    void aJobWhoseFirstGroupIsPlacedCompetesForTheNodesOfTheNext() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(4, 8);
        world.run(batch("run", 4, 8).withPriority(10));
        world.register(node("x", 4));
        world.run(batch("filler", 4, 1).withPriority(10));
        TaskGroup onX = batch("mixed", 1, 3)
                .groups()
                .get(0)
                .withName("x")
                .withConstraints(List.of(new Constraint("${node.unique.id}", "=", "x")));
        world.run(Job.batch("mixed", batch("mixed", 1, 1).groups().get(0), onX).withPriority(60));
        world.finish("filler");
        assertEquals(1, world.live("mixed").size());

        IntStream.range(0, 4).forEach(i -> world.run(batch("ahead" + i, 1, 8).withPriority(70)));
        world.run(batch("minor", 1, 1).withPriority(10));

        assertEquals("mixed", world.reservations().get("x"));
    }

    @Test
    void aGangTakesItsTurnWhole() {
        weigh("b", 1);
        world.register(node("full", 1));
        world.run(in("b", batch("older", 5, 1)), gang(4, 1));
        world.register(node("n", 4));
        world.settle();
        assertEquals(4, world.live("gang").size());
    }

    @Test
    void aGangReservesForAllItsMembersEvenBeyondItsShare() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        weigh("a", 1);
        world.register(node("n", 4));
        world.run(batch("small", 9, 1), in("a", gang(4, 1)));
        IntStream.range(0, 3).forEach(i -> world.finish("small"));
        assertEquals(1, world.live("small").size());
    }

    @Test
    void aGangHoldsNoNodeWhileItsQuotaHasRoomForOnlyAPart() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(0, 300)), Command.ANY_INDEX));
        world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        world.register(node("n", 20));
        world.run(batch("first", 2, 1), gang(3, 2).withPriority(70), batch("lower", 1, 1));
        assertEquals(Set.of("first"), world.running());
        assertEquals(Map.of(), world.reservations());
        assertEquals(
                List.of(Resources.cores(1).memoryMib(100).cpuMhz()),
                QueueReport.of(world.view(), null).demand().stream()
                        .map(demand -> demand.shape().resources().cpuMhz())
                        .toList(),
                "more nodes would not help the gang");
    }

    @Test
    void theNodesOfAGangAreBackfilledUntilTheLastOfThemIsFree() {
        world.reserve(new ReservationConfig(0, false));
        world.register(node("a", 2));
        world.run(limited(batch("short", 1, 1), 5 * MINUTE_MS));
        world.register(node("b", 2));
        world.run(limited(batch("long", 1, 2), 60 * MINUTE_MS), gang(2, 2));
        world.run(limited(batch("too-long", 1, 1), 61 * MINUTE_MS), limited(batch("backfill", 1, 1), 59 * MINUTE_MS));
        assertEquals(Set.of("short", "long", "backfill"), world.running());
    }

    @Test
    void aJobAheadWidensTheWindowForBackfillUpToItsOwnEnd() {
        world.reserve(new ReservationConfig(0, false));
        world.register(node("n", 4));
        world.run(limited(batch("first", 1, 1), 10 * MINUTE_MS), batch("large", 1, 4));
        world.run(limited(batch("urgent", 1, 1), 60 * MINUTE_MS).withPriority(90));
        world.pass(5_000);
        world.run(limited(batch("long", 1, 1), 60 * MINUTE_MS), limited(batch("late", 1, 1), 30 * MINUTE_MS));
        assertEquals(Set.of("first", "urgent", "late"), world.running());
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aJobLeavesTheNodeThatAJobAheadHasTakenForOneThatLaterJobsShare(boolean hasShares) {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        if (hasShares) {
            weigh("b", 1);
        }
        world.register(node("n0", 3));
        world.run(in("b", batch("old", 2, 1.5)));
        world.register(node("n1", 2));
        world.run(batch("small", 2, 1).withPriority(10), in("b", batch("rival", 1, 50)));
        world.run(batch("later", 1, 2).withPriority(10));
        world.end(world.view().allocationsOfJob(new JobKey("b", "old")).get(0));
        world.run(batch("large", 1, 2));
        assertEquals("large", world.reservations().get("n0"));

        world.run(batch("urgent", 1, 1.5).withPriority(90));

        assertEquals(Map.of("n1", "large"), world.reservations());
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aShareDoesNotLimitWhatAJobReservesAgainstLowerPriorities(boolean hadEqualRival) {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        weigh("a", 1);
        world.register(4, 2);
        world.run(batch("small", 20, 1).withPriority(10));
        if (hadEqualRival) {
            world.run(batch("rival", 1, 50));
        }
        world.run(in("a", batch("large", 4, 2)));
        if (hadEqualRival) {
            assertEquals(2, nodeCountOf("large"));
            world.apply(new Command.StopJob(JobKey.of("rival")));
            world.settle();
        }

        assertEquals(4, nodeCountOf("large"));
    }

    /**
     * The namespace b keeps its turn by its margin when the first wide allocation ends, and loses it with its own
     * start. The wide job has found no slot until then. The large share of c lets both namespaces reserve all the time.
     */
    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aJobWithoutASlotReservesOnceTheOtherNamespaceHasUsedItsTurn(boolean hasRivalWithoutSlot) {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        weigh("a", 100);
        weigh("b", 100);
        world.register(1, 11);
        Job web = batch("web", 1, 1).withType(JobType.SERVICE);
        world.run(in("a", web), in("b", batch("web", 2, 1).withType(JobType.SERVICE)), in("c", web));
        world.run(in("c", batch("huge", 1, 50)), in("a", batch("wide", 2, 7)), in("b", batch("small", 9, 2.5)));
        if (hasRivalWithoutSlot) {
            world.run(in("b", batch("big", 1, 7)));
        }
        world.finishAll(new JobKey("a", "wide"));
        assertEquals(Set.of("small", "web"), world.running());

        for (Allocation small : world.view().allocationsOfJob(new JobKey("b", "small"))) {
            world.end(small);
            world.settle();
        }

        assertEquals(Set.of("web", "wide"), world.running());
    }

    private long nodeCountOf(String holder) {
        return world.reservations().values().stream()
                .filter(holders -> holders.contains(holder))
                .count();
    }

    @Test
    void aJobStaysOnANodeWhereAJobAheadLeavesItEnough() {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        world.register(node("n0", 3));
        world.run(batch("old", 1, 2));
        world.register(node("n1", 2));
        world.run(batch("small", 2, 2).withPriority(10), batch("large", 1, 2));
        assertEquals("large", world.reservations().get("n0"));

        world.run(batch("urgent", 1, 1).withPriority(90));

        assertEquals("large", world.reservations().get("n0"));
    }
}
