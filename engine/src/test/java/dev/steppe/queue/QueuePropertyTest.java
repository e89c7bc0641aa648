package dev.steppe.queue;

import static dev.steppe.queue.QueueActions.assign;
import static dev.steppe.queue.QueueActions.event;
import static dev.steppe.queue.QueueActions.limit;
import static dev.steppe.queue.QueueActions.preempt;
import static dev.steppe.queue.QueueActions.race;
import static dev.steppe.queue.QueueActions.register;
import static dev.steppe.queue.QueueActions.reserve;
import static dev.steppe.queue.QueueActions.setEligible;
import static dev.steppe.queue.QueueActions.step;
import static dev.steppe.queue.QueueActions.submit;
import static dev.steppe.queue.QueueActions.weigh;
import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.QueuePosition;
import dev.steppe.effort.ScaledTries;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.QueueActions.Group;
import dev.steppe.queue.QueueActions.Need;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tuple;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.state.Action;
import net.jqwik.api.state.ActionChain;
import net.jqwik.api.state.ActionChainArbitrary;
import net.jqwik.api.state.Transformer;

/** Random histories of a stepped region, in random interleavings. */
@PropertyDefaults(shrinking = ShrinkingMode.FULL)
final class QueuePropertyTest {
    private static final int LENGTH = 125;
    private static final Transformer<QueueWorld> REST = event(QueuePropertyTest::rest, "rest");

    @Provide
    static ActionChainArbitrary<QueueWorld> histories() {
        return historiesFrom(QueueWorld::new);
    }

    @Provide
    static ActionChainArbitrary<QueueWorld> historiesUnderQuotas() {
        return historiesFrom(QueuePropertyTest::underQuotas)
                .withAction(8, independent(QueueActions.quotaChanges()))
                .withAction(3, independent(QueueActions.quotaChanges().map(QueueActions::race)));
    }

    /** In a fleet of this size planners search through an index, which caches what their filters answer. */
    @Provide
    static Arbitrary<ActionChain<QueueWorld>> historiesOfLargeFleets() {
        return Arbitraries.oneOf(
                historiesFrom(() -> withTinyNodes(new QueueWorld())),
                historiesFrom(() -> withTinyNodes(underQuotas()))
                        .withAction(8, independent(QueueActions.quotaChanges())));
    }

    private static QueueWorld underQuotas() {
        QueueWorld world = play(
                limit("q0", 6, 400, "gpu", 2),
                limit("q1", 3, 0, "gpu", -1),
                assign("a", "q0"),
                register("n0", 3, "r0", 2),
                register("n1", 6, "r1", 0),
                register("n2", 4, "r1", 1));
        world.onEachView(QueuePropertyTest::checkQuotas);
        return world;
    }

    private static QueueWorld withTinyNodes(QueueWorld world) {
        world.register(
                IntStream.range(0, 256).mapToObj(i -> node("tiny" + i, 0.5)).toArray(Node[]::new));
        return world;
    }

    private static ActionChainArbitrary<QueueWorld> historiesFrom(Supplier<QueueWorld> start) {
        return ActionChain.startWith(start)
                .withAction(50, independent(QueueActions.events()))
                .withAction(15, independent(QueueActions.eventsUnderOneLeader().map(QueueActions::race)))
                .withAction(45, independent(QueueActions.interleavings()))
                .withAction(10, Action.just(REST))
                .withMaxTransformations(LENGTH);
    }

    private static Action.Independent<QueueWorld> independent(Arbitrary<Transformer<QueueWorld>> transformers) {
        return () -> transformers;
    }

    /** A planner that has seen nothing judges each waiting job, so the queue's own filters are not trusted. */
    @Property(tries = 10, seed = "1")
    @ScaledTries
    void noJobWaitsForANodeThatNoJobAheadOfItClaims(@ForAll("histories") ActionChain<QueueWorld> history) {
        finish(history.run());
    }

    @Property(tries = 6, seed = "1")
    @ScaledTries
    void useNeverGrowsBeyondAQuotaAndNoJobWaitsWhileQuotaAndNodesHaveRoom(
            @ForAll("historiesUnderQuotas") ActionChain<QueueWorld> history) {
        finish(history.run());
    }

    @Property(tries = 3, seed = "1")
    @ScaledTries
    void bothHoldInLargeFleets(@ForAll("historiesOfLargeFleets") ActionChain<QueueWorld> history) {
        finish(history.run());
    }

    @Example
    void wakesAJobThatLostItsGrantToAChangeOfTheSettings() {
        play(
                submit("b", "j3", 40, true, 0, new Group(1, 1, 0, Need.NODE_1), new Group(1, 1, 0, Need.PORT)),
                register("n1", 6, "r1", 0),
                submit("b", "service1", 50, false, 0, new Group(1, 3, 2, Need.PORT)),
                submit("a", "j6", 30, false, 59_667, plain(3, 1)),
                REST,
                endOf("j6"),
                weigh("a", 1),
                endOf("j6"),
                register("n1", 4, "r0", 0),
                submit("b", "j3", 30, false, 0, plain(3, 2)),
                submit("b", "service1", 40, false, 0, new Group(2, 1, 0, Need.DISTINCT_HOSTS)),
                submit("b", "system", 50, false, 0, plain(1, 2)),
                REST,
                endOf("j3"),
                step(0, 2, 2),
                register("n1", 6, "r1", 0),
                step(1, 2, 0),
                reserve(9_999, false));
    }

    @Example
    void wakesAJobForWhatASmallerVersionLeavesOfAGrant() {
        play(
                race(register("n0", 3, "r0", 0)),
                submit("a", "j7", 30, false, 0, plain(2, 3)),
                REST,
                submit("a", "j6", 30, false, 0, plain(1, 1), plain(1, 1)),
                submit("a", "j7", 30, false, 0, plain(1, 1), plain(1, 1)),
                step(0, 1),
                race(endOf("j7")));
    }

    @Example
    void wakesAnAllAtOnceSystemJobThatALostNodeLetsFit() {
        play(
                submit("b", "j7", 30, false, 0, new Group(3, 2, 0, Need.RACK_0)),
                step(0),
                register("n0", 3, "r0", 0),
                step(2),
                register("n1", 4, "r0", 0),
                submit("a", "service1", 50, false, 0, new Group(1, 3, 0, Need.PORT), plain(2, 2)),
                submit("a", "system", 40, true, 0, new Group(1, 3, 0, Need.RACK_0)),
                REST,
                setEligible("n1", false));
    }

    @Example
    void comesToRestWithAnUpdateThatLacksBothQuotaAndAShare() {
        play(
                limit("q0", 7, 500, "gpu", 0),
                register("n0", 6, "r1", 2),
                submit("b", "system", 30, false, 0, plain(1, 1), plain(1, 3)),
                weigh("b", 1),
                submit("b", "service1", 50, true, 0, plain(1, 1)),
                REST,
                submit("b", "service1", 30, false, 0, new Group(2, 3, 0, Need.PORT)),
                register("n0", 4, "r0", 0),
                assign("b", "q0"));
    }

    @Example
    void goesOnWithAnUpdateWhoseFirstReplacementFindsNoNode() {
        play(
                register("n3", 3, "r0", 0),
                register("n4", 6, "r1", 0),
                register("n2", 6, "r0", 1),
                preempt(true, false),
                submit("b", "j5", 50, false, 53_427, plain(1, 3)),
                submit("b", "service1", 30, false, 0, plain(3, 2)),
                REST,
                register("n4", 3, "r0", 1),
                endOf("j5"),
                submit("a", "system", 30, false, 0, new Group(1, 1, 0, Need.RACK_0), plain(1, 1)),
                submit("a", "j3", 50, false, 0, new Group(3, 1, 0, Need.DISTINCT_HOSTS)),
                REST,
                register("n2", 3, "r1", 2),
                submit("a", "j3", 50, false, 25_859, new Group(3, 1, 2, Need.DISTINCT_RACKS)),
                REST,
                setEligible("n3", false));
    }

    @Example
    void wakesASystemJobOverItsQuotaWhenANodeCloses() {
        play(
                limit("q0", 7, 0, "gpu", 2),
                register("n0", 3, "r0", 3),
                register("n1", 6, "r1", 1),
                register("n2", 4, "r1", 3),
                submit("b", "system", 30, false, 0, new Group(1, 1, 1, Need.NOTHING), plain(1, 3)),
                REST,
                assign("b", "q0"),
                submit("b", "system", 50, false, 0, plain(1, 2), plain(1, 3)),
                REST,
                setEligible("n0", false));
    }

    @Example
    void movesASystemJobWithinItsRackWhenItsAllocationEnds() {
        QueueWorld world = play(register("n0", 3, "r0", 0));
        // A deployment would evaluate the job for its own reasons.
        world.run(Job.of(
                        "system",
                        new Group(1, 1, 0, Need.DISTINCT_RACKS).named("g").withUpdate(Update.NONE))
                .withType(JobType.SYSTEM));
        register("n1", 3, "r0", 0).apply(world).settle();

        world.finish("system");

        assertEquals(
                List.of("n1"), world.live().stream().map(Allocation::nodeId).toList());
    }

    /** Plays the history, and checks the queue at rest. */
    @SafeVarargs
    private static QueueWorld play(Transformer<QueueWorld>... history) {
        QueueWorld world = new QueueWorld();
        for (Transformer<QueueWorld> event : history) {
            event.apply(world);
        }
        rest(world);
        return world;
    }

    private static Group plain(int count, int cores) {
        return new Group(count, cores, 0, Need.NOTHING);
    }

    private static Transformer<QueueWorld> endOf(String jobId) {
        return Transformer.mutate(
                "end of " + jobId,
                world -> world.end(QueueActions.present(world).stream()
                        .filter(allocation -> allocation.slot().job().id().equals(jobId))
                        .findFirst()
                        .orElseThrow()));
    }

    /** Sums the allocations itself, so the running sums of the state are not trusted. */
    private static void checkQuotas(StateView before, StateView after) {
        for (String quota : QueueActions.QUOTAS) {
            QuotaLimit limit = Quota.limitOf(after, quota);
            Usage was = usage(before, after, quota);
            Usage is = usage(after, after, quota);
            assertEquals(is, after.quotaUsage(quota));
            assertWithin(limit.cpuMhz(), was.cpuMhz(), is.cpuMhz());
            assertWithin(limit.memoryMb(), was.memoryMb(), is.memoryMb());
            limit.devices()
                    .values()
                    .forEach(count -> assertWithin(1_000L * count, was.deviceThousandths(), is.deviceThousandths()));
        }
    }

    private static void assertWithin(long limit, long before, long after) {
        assertTrue(limit == 0 || after <= Math.max(limit, before), () -> before + " became " + after + " of " + limit);
    }

    private static Usage usage(StateView view, StateView assignments, String quota) {
        return IntStream.range(0, view.nodeCount())
                .mapToObj(view::liveAllocationsOn)
                .flatMap(List::stream)
                .filter(live ->
                        quota.equals(assignments.quotaOf(live.slot().job().namespace())))
                .map(Usage::of)
                .reduce(Usage.NONE, Usage::plus);
    }

    /** Jobs of one core fill four cores; twenty more wait with the given priorities. */
    @Property(tries = 50, seed = "1")
    void equalJobsStartInTheOrderOfTheQueue(
            @ForAll @Size(24) List<@IntRange(min = 50, max = 52) Integer> priorities,
            @ForAll("turnovers") List<Transformer<QueueWorld>> turnover) {
        QueueWorld world = new QueueWorld();
        world.register(node("a", 2), node("b", 1), node("c", 1));
        IntStream.range(0, 24).forEach(i -> world.run(batch("w" + i, 1, 1).withPriority(priorities.get(i))));
        List<JobKey> queue = world.blocked().stream()
                .sorted(Comparator.comparing(row -> QueuePosition.of(row, world.view())))
                .map(Evaluation::job)
                .toList();
        turnover.forEach(event -> event.apply(world));
        world.settle();
        List<JobKey> started = queue.stream()
                .filter(job -> !world.view().allocationsOfJob(job).isEmpty())
                .toList();
        long endCount =
                IntStream.range(0, 24).filter(i -> hasEnded(world, "w" + i)).count();
        assertEquals(queue.subList(0, (int) Math.min(queue.size(), endCount)), started);
    }

    @Provide
    static Arbitrary<List<Transformer<QueueWorld>>> turnovers() {
        Transformer<QueueWorld> arrival =
                event(world -> world.submit(batch("arrival" + world.view().index(), 1, 1)), "arrive");
        return Arbitraries.frequencyOf(
                        Tuple.of(3, Arbitraries.of(0, 1, 2, 3).map(QueueActions::end)),
                        Tuple.of(1, Arbitraries.just(arrival)),
                        Tuple.of(12, Arbitraries.of(0, 1, 2, 3).map(QueueActions::step)))
                .list()
                .ofMaxSize(120)
                .withSizeDistribution(RandomDistribution.uniform());
    }

    private static boolean hasEnded(QueueWorld world, String jobId) {
        return world.view().allocationsOfJob(JobKey.of(jobId)).stream().anyMatch(Allocation::isTerminal);
    }

    private static void finish(QueueWorld world) {
        try (world) {
            rest(world);
        }
    }

    /** Lets the queue come to rest, and checks that no wake-up was lost. */
    static void rest(QueueWorld world) {
        world.settle();
        assertEquals(0, world.repairCount());
        StateView view = world.view();
        Map<JobKey, QueuePosition> positions = new TreeMap<>();
        for (Evaluation row : world.blocked()) {
            assertNull(positions.put(row.job(), QueuePosition.of(row, view)), "two blocked evaluations of one job");
            Step step = new EvaluationRun(new Planner(PlannerConfig.DEFAULT), row, 0)
                    .plan(view, world.claims(), QueuePosition.of(row, view));
            List<String> waiting =
                    row.failures().stream().map(GroupFailure::group).toList();
            List<Plan.Place> places =
                    step instanceof Step.Submit submit ? submit.plan().places() : List.of();
            // The groups of an all-at-once job are placed greedily, so other scores alone may make them fit.
            boolean fitsByScores = step instanceof Step.Submit whole
                    && whole.plan().allAtOnce()
                    && places.stream().map(Plan.Place::group).distinct().count() > 1
                    && !world.hasGainedSinceAttempt(row.job());
            assertTrue(
                    fitsByScores || places.stream().noneMatch(place -> waiting.contains(place.group())),
                    () -> "a wake-up was lost: " + row + " could do " + step);
        }
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeClaim claim = world.claims().on(ordinal);
            if (claim != null) {
                assertEquals(List.of(), claim.grants());
                for (NodeClaim.Reservation reservation : claim.reservations()) {
                    Precedence precedence = reservation.precedence();
                    assertEquals(positions.get(precedence.job()), precedence.position());
                }
            }
        }
    }
}
