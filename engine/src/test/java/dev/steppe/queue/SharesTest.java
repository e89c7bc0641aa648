package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.quota.QuotaLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Namespaces with weights share a full fleet by their dominant resources. */
final class SharesTest {
    private final QueueWorld world = new QueueWorld();
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void aNewWeightDecidesTheNextTurnOfJobsThatWaitAlready() {
        world.write(QueueSettings.WEIGHTS.put("a", 1, Command.ANY_INDEX));
        world.register(node("n", 5));
        world.run(in("a", batch("a1", 1, 2)), in("b", batch("b1", 1, 1)), batch("filler", 2, 1));
        world.run(in("b", batch("b2", 3, 1)), in("a", batch("a2", 1, 1)));
        world.finish("filler");
        assertEquals(Set.of("a1", "b1", "b2", "filler"), world.running());

        world.write(QueueSettings.WEIGHTS.put("a", 4, Command.ANY_INDEX));
        world.finish("filler");

        assertEquals(Set.of("a1", "a2", "b1", "b2"), world.running());
    }

    @Test
    void convergesOnAQuarterAndThreeQuartersAsJobsEnd() {
        weigh(1, 3);
        world.reserve(new ReservationConfig(0, true));
        IntStream.range(0, 10).forEach(i -> world.register(node("n" + i, 10)));
        for (String namespace : List.of("a", "b")) {
            IntStream.range(0, 400).forEach(i -> world.run(in(namespace, batch("j" + i, 1, 1))));
        }
        assertEquals(100, liveIn("a"));
        for (int round = 0; round < 30; round++) {
            List<Allocation> live = new ArrayList<>(world.live());
            IntStream.range(0, 10).forEach(i -> world.end(live.remove(random.nextInt(live.size()))));
            world.settle();
        }
        assertEquals(25, liveIn("a"), 2);
        assertEquals(75, liveIn("b"), 2);
    }

    @Test
    void dividesNewNodesBetweenTwoLargeJobs() {
        weigh(1, 3);
        world.run(in("a", batch("large", 500, 1)), in("b", batch("large", 500, 1)));
        world.register(IntStream.range(0, 10).mapToObj(i -> node("n" + i, 10)).toArray(Node[]::new));
        world.settle();
        assertEquals(25, liveIn("a"), 2);
        assertEquals(75, liveIn("b"), 2);
    }

    /** The example of the paper that introduced dominant-resource fairness. */
    @Test
    void equalisesTheDominantResourceOfEachNamespace() {
        weigh(1, 1);
        world.run(
                in("a", Job.batch("memory", TaskGroup.of("g", 9, Task.of("t", "exec", 1_000, 4_000)))),
                in("b", Job.batch("cpu", TaskGroup.of("g", 9, Task.of("t", "exec", 3_000, 1_000)))));
        world.register(Node.of("n", "dc1", new Resources(9_000, 18_000, 100_000)));
        world.settle();
        assertEquals(List.of(3, 2), List.of(liveIn("a"), liveIn("b")));
    }

    @Test
    void countsAGrantedGangBeforeItGivesTheNextTurn() {
        weigh(1, 1);
        for (Job job : List.of(in("a", batch("one", 2, 1)), in("a", batch("two", 2, 1)), in("b", batch("x", 2, 1)))) {
            world.run(QueueWorld.gang(job));
        }

        world.register(node("n", 4));
        world.settle();

        assertEquals(List.of(2, 2), List.of(liveIn("a"), liveIn("b")));
    }

    @Test
    void theJobsOfANamespaceStayInTheirOrderWhenTheFirstHasPlacedAPart() {
        weigh(1, 1);
        world.reserve(new ReservationConfig(60_000, true));
        world.register(node("n0", 3), node("n1", 6));
        world.run(in("b", batch("run", 9, 1)));
        world.register(node("n2", 5));
        world.run(serviceOfA("web", 5, 1), in("b", batch("rival", 1, 2)));
        world.pass(30_000);
        world.run(serviceOfA("first", 2, 3), serviceOfA("second", 1, 3));
        world.pass(31_000);
        endOneOn("n1");
        endOneOn("n1");
        world.register(node("n3", 3));
        world.settle(); // The first job places one allocation there.
        assertEquals("first second", world.reservations().get("n1"));

        endOneOn("n1");

        assertEquals(2, world.view().allocationsOfJob(new JobKey("a", "first")).size());
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void aJobThatWaitsForOtherNodesGivesItsNamespaceNoTurn(boolean isOlder, boolean isInOtherPool) {
        weigh(1, 1);
        world.reserve(new ReservationConfig(0, true));
        String pool = isInOtherPool ? "own" : "default";
        if (isInOtherPool) { // A quota joins the pools.
            world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.NONE), Command.ANY_INDEX));
            world.write(Quota.ASSIGNMENTS.put("b", "q", Command.ANY_INDEX));
        }
        world.register(node("x", 4), node("y", 1).toBuilder().nodePool(pool).build());
        world.run(on("y", "a", batch("on-y", 1, 1).withNodePool(pool)), on("x", "b", batch("busy", 4, 1)));
        Job elsewhere = on("y", "b", batch("elsewhere", 1, 1).withNodePool(pool));
        Job small = on("x", "b", batch("small", 9, 1));
        world.run(isOlder ? elsewhere : small, isOlder ? small : elsewhere, on("x", "a", batch("wide", 1, 4)));

        IntStream.range(0, 4).forEach(_ -> endOneOn("x"));

        assertEquals(Set.of("on-y", "wide"), world.running());
    }

    private static Job on(String nodeId, String namespace, Job job) {
        return in(namespace, job.withConstraints(List.of(new Constraint("${node.unique.id}", "=", nodeId))));
    }

    private static Job serviceOfA(String id, int count, int cores) {
        return in("a", batch(id, count, cores).withType(JobType.SERVICE));
    }

    private void endOneOn(String nodeId) {
        world.end(world.live().stream()
                .filter(row -> row.nodeId().equals(nodeId))
                .findFirst()
                .orElseThrow());
        world.settle();
    }

    @Test
    void servesAHigherPriorityBeforeASmallerShare() {
        weigh(1, 3);
        world.register(node("n", 2));
        world.run(in("a", batch("first", 2, 1)), in("b", batch("fair", 1, 1)));
        world.run(in("a", batch("urgent", 1, 1).withPriority(60)));
        world.end(world.live().get(0));
        world.settle();
        assertEquals(Set.of("first", "urgent"), world.running());
    }

    @ParameterizedTest
    @Tag("campaign")
    @CsvSource({"1, 4, -1", "4, 1, -1", "3, 5, -1", "2, 8, 0"})
    void dividesTheFleetByWeightWhateverTheSizes(int coresOfA, int coresOfB, long afterMs) {
        weigh(1, 3);
        world.reserve(new ReservationConfig(afterMs, true));
        IntStream.range(0, 8).forEach(i -> world.register(node("n" + i, 16)));
        world.run(in("a", batch("x", 700, coresOfA)), in("b", batch("x", 700, coresOfB)));
        assertSplitByWeight();
    }

    @Test
    void dividesTheFleetByWeightAmongJobsOfMixedSizes() {
        weigh(1, 3);
        world.reserve(ReservationConfig.BY_PRIORITY);
        IntStream.range(0, 8).forEach(i -> world.register(node("n" + i, 16)));
        IntStream.range(0, 500).forEach(i -> world.submit(in("a", batch("j" + i, 1, 1 + random.nextInt(2)))));
        world.settle();
        IntStream.range(0, 500).forEach(i -> world.submit(in("b", batch("j" + i, 1, 2 + random.nextInt(7)))));
        world.settle();
        assertSplitByWeight();
    }

    /** Ends 500 allocations, and takes the mean use over the last 300. */
    private void assertSplitByWeight() {
        double[] usedPct = new double[2];
        for (int i = 0; i < 500; i++) {
            List<Allocation> live = world.live();
            world.end(live.get(random.nextInt(live.size())));
            world.pass(500);
            world.settle();
            for (Allocation each : i < 200 ? List.<Allocation>of() : world.live()) {
                usedPct[each.slot().job().namespace().equals("a") ? 0 : 1] +=
                        each.resources().cpuMhz() / 1_280.0 / 300;
            }
        }
        assertEquals(25, usedPct[0], 5);
        assertEquals(75, usedPct[1], 5);
    }

    @Test
    void countsOnlyTheNodesThatTheNamespacesCompeteFor() {
        weigh(1, 3);
        world.register(node("own", 100).toBuilder().nodePool("own").build());
        world.run(in("a", batch("alone", 100, 1).withNodePool("own")));
        world.run(in("a", batch("large", 500, 1)), in("b", batch("large", 500, 1)));
        world.register(node("common", 20));
        world.settle();
        assertEquals(List.of(105, 15), List.of(liveIn("a"), liveIn("b")));
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aNodeThatOnlyOneOfTwoRivalsMayUseDoesNotCountAlthoughTheyHadTheSameNodesBefore(String free, String bound) {
        weigh(1, 1);
        List<Constraint> notOnOwn = List.of(new Constraint("${node.unique.id}", "!=", "own"));
        Stream.of("a", "b")
                .map(name ->
                        in(name, batch("large", 500, 1).withConstraints(name.equals(bound) ? notOnOwn : List.of())))
                .forEach(world::run);

        for (Node node : List.of(node("first", 10), node("own", 40), node("last", 10))) {
            world.register(node);
            world.settle();
        }

        assertEquals(List.of(50, 10), List.of(liveIn(free), liveIn(bound)));
    }

    private void weigh(int a, int b) {
        world.write(QueueSettings.WEIGHTS.put("a", a, Command.ANY_INDEX));
        world.write(QueueSettings.WEIGHTS.put("b", b, Command.ANY_INDEX));
    }

    private int liveIn(String namespace) {
        return (int) world.live().stream()
                .filter(live -> live.slot().job().namespace().equals(namespace))
                .count();
    }

    @Test
    void reservesWithoutCountingOnWhatARivalMayTakeBack() {
        weigh(1, 1);
        world.reserve(new ReservationConfig(0, true));
        world.register(node("n", 6));
        world.run(in("b", QueueWorld.limited(batch("rival", 9, 3.5), 60_000)));
        world.run(in("a", batch("first", 1, 1)));
        world.run(in("a", batch("large", 1, 2)));

        world.run(in("a", batch("small", 1, 1)));

        assertEquals(1, liveIn("a"));
    }
}
