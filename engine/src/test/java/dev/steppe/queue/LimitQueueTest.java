package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static dev.steppe.queue.QueueWorld.seated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue treats a limit of the region like a quota. */
final class LimitQueueTest {
    private static final long HOUR_MS = 3_600_000;

    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    private void seats(int count) {
        world.apply(RegionLimits.put("seat", count));
        world.settle();
    }

    @Test
    void anImportantJobReservesTheSeatsThatSmallJobsFree() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 100);
        seats(10);
        world.run(seated(batch("sweep", 500, 1), 1).withPriority(10), seated(batch("urgent", 1, 1), 4));
        assertEquals(Map.of(), world.reservations(), "it holds no node while it lacks seats");

        IntStream.range(0, 4).forEach(i -> world.finish("sweep"));

        assertEquals(
                List.of(1, 6),
                List.of(world.live("urgent").size(), world.live("sweep").size()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobGivesSeatsBackWhenNoNodeWillTakeItAnyMore(boolean isNodeClosed) {
        world.reserve(ReservationConfig.BY_PRIORITY);
        seats(2);
        world.register(QueueWorld.node("small", 2));
        world.run(seated(batch("sweep", 1, 1.5), 1));
        world.register(QueueWorld.node("large", 4));
        world.run(seated(batch("wide", 1, 4), 2).withPriority(70));
        world.run(seated(batch("low", 1, 0.5), 1).withPriority(10));
        assertEquals(Set.of("sweep"), world.running());

        if (isNodeClosed) {
            world.apply(new Command.SetEligibility(List.of("large"), NodeRow.Eligibility.INELIGIBLE));
            world.settle();
        } else {
            world.run(batch("web", 1, 1).withType(JobType.SERVICE).withPriority(90));
        }
        assertEquals(1, world.live("low").size());
    }

    /** The two wide jobs have different requirements, so the second is not simply next in the line of the first. */
    @Test
    void aJobReservesSeatsOnceTheJobAheadNoLongerAwaitsThem() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 100);
        seats(2);
        Job first = seated(batch("first", 1, 1), 2).withDatacenters(List.of("dc1", "dc2"));
        Job small = seated(batch("small", 1, 1), 1).withDatacenters(List.of("dc1", "dc3"));
        world.run(seated(batch("sweep", 2, 1), 1), small.withPriority(10), first.withPriority(90));
        world.run(seated(batch("second", 1, 1), 2).withPriority(70));

        world.apply(new Command.StopJob(first.key()));
        world.settle();
        world.finish("sweep");

        assertEquals(Set.of("sweep"), world.running());
    }

    @Test
    void aServerWithoutClaimsDoesNotBlameTheNodesForSeatsThatMayBeReserved() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 100);
        seats(2);
        world.run(
                seated(batch("sweep", 2, 1), 1),
                seated(batch("urgent", 1, 1), 2).withPriority(90));
        world.run(seated(batch("small", 1, 1), 1));

        world.finish("sweep");

        assertEquals(
                List.of("its turn or a node with room"),
                QueueReport.ofJob(JobKey.of("small"), world.view(), null)
                        .orElseThrow()
                        .waitsFor());
    }

    @Test
    void aJobThatGetsItsSeatIsGrantedAFreeNodeThatNoLaterJobHolds() {
        world.reserve(new ReservationConfig(0, false));
        seats(1);
        world.register(QueueWorld.node("a", 2));
        world.run(batch("on-a", 1, 1));
        world.register(QueueWorld.node("b", 2.5));
        world.run(batch("on-b", 1, 1.25));
        world.run(seated(batch("seated", 1, 1.25), 1));
        world.run(seated(batch("ahead", 1, 1), 1).withPriority(55), batch("large", 1, 2));
        assertEquals(Map.of("a", "large"), world.reservations());

        List<Claims> planned = new ArrayList<>();
        world.beforeNextAnswer(() -> planned.add(world.claims()));
        world.finish("seated");

        assertEquals(1, planned.get(0).on(world.ordinalOf("b")).grantedTo(JobKey.of("ahead")));
        NodeClaim onA = planned.get(0).on(world.ordinalOf("a"));
        assertEquals(JobKey.of("large"), onA.reservations().get(0).precedence().job());
    }

    @Test
    void aJobKeepsItsSeatWhileItWaitsForItsNode() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 2);
        seats(1);
        world.run(
                seated(batch("sweep", 9, 1), 1).withPriority(20),
                batch("other", 9, 1).withPriority(10));
        world.run(seated(batch("urgent", 1, 2), 1));

        world.finish("sweep");
        assertEquals(Set.of("other"), world.running());
        world.finish("other");

        assertEquals(Set.of("urgent"), world.running());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShortJobBackfillsTheSeatsOfAJobThatFollowsOneWithoutAnEnd(boolean followsOnNode) {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 4.5);
        seats(4);
        world.run(limited(seated(batch("run", 1, 3), 1), HOUR_MS));
        world.run(seated(batch("first", 1, 3), 1).withPriority(90));
        Job second = followsOnNode ? seated(batch("second", 1, 4), 2) : seated(batch("second", 1, 0.5), 4);
        world.run(second.withPriority(80));

        world.run(limited(seated(batch("long", 1, 0.5), 3), 2 * HOUR_MS).withPriority(10));
        world.run(limited(seated(batch("short", 1, 0.5), 3), HOUR_MS / 2).withPriority(10));
        assertEquals(Set.of("run", "short"), world.running());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theSeatsOfAFollowerCanBeBackfilledUntilTheNewStartOfTheJobAhead(int count) {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 4.5);
        seats(4);
        world.run(batch("unfit", 1, 9).withPriority(10));
        world.run(limited(batch("run", 1, 3), HOUR_MS));
        world.run(batch("first", 1, 3).withPriority(80));
        world.run(seated(batch("second", count, 4.0 / count), 4 / count).withPriority(70));
        world.pass(HOUR_MS + 1);
        world.run(limited(batch("urgent", 1, 3), 3 * HOUR_MS).withPriority(90));
        world.finish("run");

        world.run(limited(seated(batch("short", 1, 0.5), 3), HOUR_MS).withPriority(10));

        assertEquals(Set.of("urgent", "short"), world.running());
    }

    @Test
    void onlyJobsThatEndInTimeBackfillReservedSeats() {
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 100);
        seats(4);
        world.run(limited(seated(batch("first", 1, 1), 2), 2 * HOUR_MS), seated(batch("large", 1, 1), 4));

        world.run(limited(seated(batch("long", 1, 1), 1), 3 * HOUR_MS));
        world.run(limited(seated(batch("short", 1, 1), 1), HOUR_MS));

        assertEquals(Set.of("first", "short"), world.running());
    }

    @Test
    void laterJobsTakeTheSeatsThatTheHolderWillNotMiss() {
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 100);
        seats(10);
        world.run(limited(seated(batch("first", 1, 1), 6), HOUR_MS), seated(batch("large", 1, 1), 7));

        world.run(seated(batch("endless", 9, 1), 1));

        assertEquals(3, world.live("endless").size());
        world.finish("first");
        assertEquals(1, world.live("large").size());
    }

    @Test
    void seatsThatServicesHoldAreNotWaitedFor() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(1, 100);
        seats(4);
        world.run(seated(batch("web", 1, 1), 1).withType(JobType.SERVICE), seated(batch("large", 1, 1), 4));

        world.run(seated(batch("small", 3, 1), 1).withPriority(10));

        assertEquals(3, world.live("small").size());
    }

    @Test
    void weightsDivideTheSeats() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.write(QueueSettings.WEIGHTS.put("b", 3, Command.ANY_INDEX));
        world.register(4, 100);
        seats(20);
        // By processors alone, the namespace with the small allocations would get every seat.
        world.run(seated(batch("x", 500, 0.1), 1), in("b", seated(batch("x", 500, 4), 1)));

        IntStream.range(0, 18).forEach(i -> world.finish("x"));

        assertEquals(5, world.live("x").size(), 1);
        assertEquals(20, world.live().size());
    }

    @Test
    void theFirstJobGetsAFreedSeatEvenIfOnlyAnotherNodeSuitsIt() {
        world.register(node("small", 1));
        seats(1);
        world.run(seated(batch("first", 1, 1), 1));
        world.register(node("large", 2));
        world.run(seated(batch("wide", 1, 2), 1), seated(batch("later", 1, 1), 1));
        int attemptCount = world.attemptCount();

        world.finish("first");

        assertEquals(Set.of("wide"), world.running());
        assertEquals(attemptCount + 1, world.attemptCount());
    }

    @Test
    void aHigherLimitCostsWhatItLetsStart() {
        world.register(4, 100);
        seats(1);
        IntStream.range(0, 300).forEach(i -> world.submit(seated(batch("w" + i, 1, 1 + i / 100.0), 1)));
        world.settle();
        List<String> woken = new ArrayList<>();
        CapacityMatcher matcher = world.matcher(woken);
        long visitedCount = matcher.visitedCount();
        int attemptCount = world.attemptCount();
        world.onEachView(matcher::onView);

        world.apply(RegionLimits.put("seat", 3));
        matcher.match(Integer.MAX_VALUE, 0);

        assertEquals(List.of("w1", "w2"), woken);
        assertTrue(matcher.visitedCount() - visitedCount < 100, matcher.visitedCount() - visitedCount + " entries");
        world.onEachView((before, after) -> {});
        world.settle();
        assertEquals(attemptCount + 2, world.attemptCount());
    }

    @Test
    void aHolderThatIsGrantedItsSeatsLeavesTheRestToTheNextJob() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(4, 1);
        seats(4);
        world.run(
                seated(batch("run", 4, 1), 1),
                seated(QueueWorld.gang(batch("urgent", 3, 1)), 1).withPriority(90));
        world.run(seated(batch("next", 1, 1), 1), batch("later", 1, 1));

        world.finishAll(JobKey.of("run"));

        assertEquals(Set.of("urgent", "next"), world.running());
    }

    /** Without its turn, its planner would yield to later reservations, and the queue would wake it for ever. */
    @Test
    void aHolderThatIsGrantedItsSeatsKeepsAnEmptyReservation() {
        world.reserve(new ReservationConfig(0, true));
        world.register(2, 1);
        seats(1);
        world.run(seated(batch("run", 1, 1), 1), seated(batch("next", 1, 1), 1));
        CapacityMatcher matcher = world.matcher(new ArrayList<>());
        world.onEachView(matcher::onView);

        world.end(world.live("run").get(0));
        matcher.match(Integer.MAX_VALUE, 0);

        assertEquals(
                List.of(1L, 0L),
                matcher.claims(0).ofAccounts().stream()
                        .map(claim -> claim.amounts().amounts().get("seat"))
                        .toList());
    }

    @Test
    void jobsThatWaitForSeatsDoNotTakeThePlacesOfThoseThatWaitForNodes() {
        world.reserve(new ReservationConfig(0, true));
        world.register(QueueWorld.node("n", 100));
        for (int i = 0; i < 260; i++) {
            String limit = "limit" + i;
            world.apply(RegionLimits.put(limit, 1));
            Task task = Task.of("t", "exec", 10, 10).withLimit(limit, 1);
            world.submit(Job.batch("w" + i, TaskGroup.of("g", 2, task)));
        }
        world.settle();

        world.run(batch("large", 1, 100));

        assertEquals(Map.of("n", "large"), world.reservations());
    }

    @Test
    void aGangReservesBehindAnotherThatHoldsItsSeats() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(3, 1);
        seats(3);
        world.run(limited(batch("run", 2, 1), HOUR_MS));
        world.run(limited(seated(QueueWorld.gang(batch("first", 2, 1)), 1), HOUR_MS)
                .withPriority(90));
        world.run(seated(QueueWorld.gang(batch("second", 3, 1)), 1).withPriority(80));

        world.run(batch("long", 1, 1).withPriority(10));

        assertEquals(Set.of("run"), world.running());
    }

    @Test
    void laterJobsTakeTheSeatsThatNeitherOfTwoSuccessiveHoldersNeeds() {
        world.reserve(new ReservationConfig(0, true));
        world.register(QueueWorld.node("n", 10));
        seats(10);
        world.run(limited(batch("run", 1, 8), HOUR_MS), limited(seated(batch("first", 1, 7), 6), HOUR_MS));
        world.run(seated(batch("second", 1, 7), 8));

        world.run(seated(batch("three", 1, 1), 3), seated(batch("two", 1, 1), 2));

        assertEquals(Set.of("run", "two"), world.running());
    }

    @Test
    void seatsCanBeBackfilledUntilTheNewStartWhenAJobAheadHasTakenSome() {
        world.reserve(new ReservationConfig(0, true));
        world.register(1, 100);
        seats(4);
        world.run(limited(seated(batch("first", 1, 1), 2), HOUR_MS), seated(batch("large", 1, 1), 4));
        world.run(limited(seated(batch("urgent", 1, 1), 1), 3 * HOUR_MS).withPriority(90));

        world.run(limited(seated(batch("short", 1, 1), 1), 2 * HOUR_MS));

        assertEquals(Set.of("first", "urgent", "short"), world.running());
    }

    /** Submits a job for each line: its key, its allocations, and the cores, seats and hours of each. */
    private void runAll(String lines) {
        for (String line : lines.lines().toList()) {
            String[] words = line.split("[/ ]", -1);
            int[] numbers = Stream.of(words).skip(2).mapToInt(Integer::parseInt).toArray();
            Job job = seated(batch(words[1], numbers[0], numbers[1]), numbers[2]);
            world.run(in(words[0], limited(job, numbers[3] * HOUR_MS)));
        }
    }

    private void finishOneOfEach(String... jobIds) {
        for (String jobId : jobIds) {
            world.live().stream()
                    .filter(row -> row.slot().job().id().equals(jobId))
                    .min(Comparator.comparing(Allocation::id))
                    .ifPresent(world::end);
            world.settle();
        }
    }

    /** A holder yields to a namespace by its own size, so holders can each be ahead of the next, all the way round. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void holdersThatSharesOrderInACircleComeToRestAndAllStart() {
        world.reserve(new ReservationConfig(0, true));
        world.write(QueueSettings.WEIGHTS.put("a", 1, Command.ANY_INDEX));
        world.register(3, 8);
        seats(12);
        runAll("""
                c/j0 2 8 5 2
                c/j1 3 5 1 9
                a/j2 3 5 1 8
                a/j3 1 8 5 1
                b/j4 3 3 4 5
                a/j5 3 5 5 3
                c/j6 3 8 1 2
                c/j7 2 2 1 9
                a/j8 3 7 4 7""");
        finishOneOfEach("j0", "j2", "j4", "j0");
        runAll("""
                a/j10 2 3 1 7
                a/j12 2 5 2 3
                b/j13 1 2 2 1
                a/j14 3 3 5 3""");

        finishOneOfEach("j2", "j4", "j4", "j10", "j2");

        while (!world.live().isEmpty()) {
            world.end(world.live().get(0));
            world.settle();
        }
        assertEquals(List.of(), world.blocked());
    }

    @Test
    void aJobHoldsNoNodeWhileEvictionsAloneCannotFreeItsSeats() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.DEFAULT.algorithm(), all, false, false, false)));
        world.register(1, 100);
        seats(4);
        world.run(seated(batch("web", 1, 1), 2).withType(JobType.SERVICE).withPriority(10));
        world.run(seated(batch("equal", 1, 1), 2).withPriority(80));

        world.run(seated(batch("urgent", 1, 90), 3).withPriority(80), batch("small", 1, 50));

        assertEquals(Map.of(), world.reservations());
        assertEquals(Set.of("web", "equal", "small"), world.running());
        world.finish("equal");
        assertEquals(1, world.live("urgent").size());
    }

    @Test
    void anUpdateThatAddsAGpuLeavesThoseThatAJobAheadHasReserved() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(QueueWorld.withGpus(QueueWorld.node("n", 100), "nvidia", 2));
        Job web = batch("web", 1, 1).withType(JobType.SERVICE).withPriority(10);
        world.run(web, QueueWorld.withGpus(batch("first", 1, 1), 1));
        world.run(QueueWorld.withGpus(batch("both", 1, 1), 2).withPriority(55));

        world.run(QueueWorld.withGpus(web, 1));
        world.finish("first");

        assertEquals(Set.of("web", "both"), world.running());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void theSeatOfAStoppedJobGoesToTheNextOnceItsEndIsKnown(boolean wasReported, boolean isNodeLost) {
        seats(1);
        world.register(1, 1);
        world.run(seated(batch("first", 1, 1), 1));
        Allocation first = world.live("first").get(0);
        if (wasReported) {
            world.report(first, Allocation.ClientStatus.RUNNING);
        }
        world.register(QueueWorld.node("other", 1));
        world.run(seated(batch("next", 1, 1), 1));
        world.apply(new Command.StopJob(JobKey.of("first")));
        world.settle();
        assertEquals(Set.of(), world.running());

        if (isNodeLost) {
            world.status(NodeStatus.DOWN, "n0");
        } else {
            world.end(first);
        }
        world.settle();

        assertEquals(Set.of("next"), world.running());
        assertEquals(0, world.repairCount());
    }

    @Test
    void aJobThatHasGotItsSeatsNoLongerWaitsBehindAJobThatLacksSeats() {
        world.reserve(new ReservationConfig(HOUR_MS, true));
        seats(3);
        world.register(1, 5);
        world.run(seated(batch("sweep", 3, 1), 1));
        TaskGroup large = batch("mixed", 1, 4).groups().get(0);
        TaskGroup licensed = seated(batch("mixed", 1, 0.5), 1).groups().get(0).withName("licensed");
        world.run(Job.batch("mixed", large, licensed));
        world.finish("sweep");
        assertEquals(1, world.live("mixed").size());
        world.run(seated(batch("urgent", 1, 0.1), 3).withPriority(90));

        world.pass(HOUR_MS);
        world.settle();

        assertEquals(Map.of("n0", "mixed"), world.reservations());
    }
}
