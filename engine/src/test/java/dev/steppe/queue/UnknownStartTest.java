package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.gang;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static dev.steppe.queue.QueueWorld.seated;
import static dev.steppe.queue.QueueWorld.withGpus;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reservation behind work without a time limit keeps little idle, and still lets its job start. */
final class UnknownStartTest {
    private static final long MINUTE_MS = 60_000;

    private final QueueWorld world = new QueueWorld();

    @BeforeEach
    void reserveAtOnce() {
        world.reserve(new ReservationConfig(0, true));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void pass(long minutes) {
        world.pass(minutes * MINUTE_MS);
        world.settle();
    }

    private static Job on(String nodeId, Job job) {
        return job.withConstraints(List.of(new Constraint("${node.unique.id}", "=", nodeId)));
    }

    /** Each node has two cores, of which one is busy. */
    private void halfFill(int nodeCount) {
        world.register(nodeCount, 2);
        IntStream.range(0, nodeCount).forEach(i -> world.run(on("n" + i, batch("on-n" + i, 1, 1))));
    }

    private Set<String> holders() {
        Set<String> jobs = new TreeSet<>();
        world.reservations().values().forEach(ids -> jobs.addAll(List.of(ids.split(" "))));
        return jobs;
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "16, 1", "17, 2", "48, 3"})
    void jobsHoldASixteenthOfTheNodesAndTheRestIsUsed(int nodeCount, int heldCount) {
        halfFill(nodeCount);
        IntStream.range(0, 4).forEach(i -> world.run(batch("large" + i, 1, 2)));

        world.run(batch("small", nodeCount, 1));

        assertEquals(nodeCount - heldCount, world.live("small").size());
    }

    @Test
    void aJobForGpusHoldsTheNodeWithTheMostFreeGpus() {
        Stream.of("a", "b", "c").forEach(id -> world.register(withGpus(node(id, 64), "acme", 4)));
        world.run(
                on("a", withGpus(batch("on-a", 3, 1), 1)),
                on("b", withGpus(batch("on-b", 1, 1), 1)),
                on("c", withGpus(batch("on-c", 2, 1), 1)));

        world.run(withGpus(batch("large", 1, 1), 4));

        assertEquals(Map.of("b", "large"), world.reservations());
    }

    @Test
    void theNextGangReservesWhenTheFirstHasStarted() {
        halfFill(4);
        world.run(gang(batch("first", 1, 2)), gang(batch("second", 2, 2)));
        assertEquals(Map.of("n0", "first"), world.reservations());

        world.finish("on-n0");

        assertEquals(Map.of("n1", "second", "n2", "second"), world.reservations());
    }

    @Test
    void aJobReservesNodesThatTheJobAheadCannotUse() {
        halfFill(2);

        world.run(on("n0", gang(batch("first", 1, 2))), gang(batch("second", 1, 2)));

        assertEquals(Map.of("n0", "first", "n1", "second"), world.reservations());
    }

    @Test
    void aJobReservesOnceItsStartIsKnown() {
        world.register(node("a", 2));
        world.run(batch("endless", 1, 1.5));
        world.register(node("b", 2));
        world.run(batch("other", 1, 1), limited(batch("timed", 1, 1), 60 * MINUTE_MS));
        world.run(gang(batch("first", 1, 2)), gang(batch("second", 1, 2)));
        world.run(gang(batch("third", 1, 2)));
        assertEquals(Set.of("first"), holders());

        world.finish("other");

        assertEquals(Map.of("a", "second", "b", "first"), world.reservations());
    }

    @Test
    void aBarredJobStillHoldsAgainstLowerPriorities() {
        halfFill(2);
        world.run(gang(batch("first", 1, 2)), gang(batch("second", 1, 2)));

        world.run(batch("lower", 1, 1).withPriority(10));
        assertEquals(List.of(), world.live("lower"));

        world.run(batch("equal", 2, 1));
        assertEquals(1, world.live("equal").size());
    }

    @ParameterizedTest
    @CsvSource({"9, 0.5, false", "100, 11, false", "100, 9, true", "120, 11, true"})
    void workOfATenthOfTheWaitBackfills(long waitedMinutes, double limitMinutes, boolean starts) {
        halfFill(1);
        world.run(batch("large", 1, 2), limited(batch("short", 1, 1), (long) (limitMinutes * MINUTE_MS)));

        pass(waitedMinutes);

        assertEquals(starts ? 1 : 0, world.live("short").size());
    }

    @Test
    void shortWorkBackfillsAnAccountToo() {
        world.apply(RegionLimits.put("seat", 2));
        world.register(1, 8);
        world.run(seated(batch("endless", 1, 1), 1), seated(batch("large", 1, 1), 2));
        world.run(seated(limited(batch("short", 1, 1), 5 * MINUTE_MS), 1));
        assertEquals(Set.of("endless"), world.running());

        pass(60);

        assertEquals(Set.of("endless", "short"), world.running());
    }

    @Test
    void shortWorkStopsOnceTheStartIsKnown() {
        world.register(1, 3);
        world.run(batch("endless", 1, 1), batch("large", 1, 3));
        pass(100);
        world.run(limited(batch("short", 9, 1), 5 * MINUTE_MS));
        pass(1);

        world.finish("endless");
        world.finish("short");
        assertEquals(1, world.live("short").size());

        world.finish("short");
        assertEquals(Set.of("large"), world.running());
    }

    @Test
    void shortWorkDoesNotDriveTheHolderFromItsNode() {
        halfFill(1);
        world.register(node("full", 2));
        world.run(batch("whole", 1, 2), batch("large", 1, 2), batch("endless", 1, 0.5));
        pass(100);

        world.run(limited(batch("short", 1, 0.5), 4 * MINUTE_MS));

        assertEquals(Set.of("on-n0", "whole", "short"), world.running());
    }

    @Test
    void eachOutageOfANodeHasItsOwnFiveMinutes() {
        world.register(3, 1);
        world.run(on("n0", batch("endless", 1, 1)), gang(batch("wide", 3, 1)), batch("small", 1, 1));
        pass(60);

        for (int outage = 0; outage < 2; outage++) {
            world.status(NodeStatus.DOWN, "n2");
            world.settle();
            pass(4);
            world.status(NodeStatus.READY, "n2");
            world.settle();
        }

        assertEquals(Set.of("endless"), world.running());
    }

    @Test
    void workThatTheHolderCanEvictUsesItsNode() {
        QueueActions.preempt(true, true).apply(world);
        halfFill(1);
        world.run(batch("large", 1, 2), batch("equal", 1, 1), batch("low", 1, 1).withPriority(10));
        assertEquals(Set.of("on-n0"), world.running());

        pass(10);
        assertEquals(Set.of("on-n0", "low"), world.running());

        world.finish("on-n0");
        assertEquals(Set.of("large"), world.running());
    }

    @Test
    void aLaterJobCannotTakeAHeldNodeByEvictingTheWorkThatUsesIt() {
        QueueActions.preempt(true, true).apply(world);
        world.register(2, 1);
        world.run(on("n0", batch("endless", 1, 1)), gang(batch("wide", 2, 1)));
        pass(10);
        world.run(batch("low", 1, 1).withPriority(10));

        world.run(batch("later", 1, 1));

        assertEquals(Set.of("endless", "low"), world.running());
    }

    @ParameterizedTest
    @CsvSource({"4, false", "6, true"})
    void aGangThatNeedsEveryNodeKeepsTheOthersWhileOneIsAway(long awayMinutes, boolean isGivenUp) {
        world.register(3, 1);
        world.run(on("n0", batch("endless", 1, 1)), gang(batch("wide", 3, 1)), batch("small", 1, 1));
        pass(60);

        world.status(NodeStatus.DOWN, "n2");
        world.settle();
        pass(awayMinutes);

        assertEquals(isGivenUp ? 1 : 0, world.live("small").size());
    }

    @ParameterizedTest
    @CsvSource({"4, false", "6, true"})
    void aGangThatNeedsEveryNodeKeepsTheOthersWhileOneIsIneligible(long awayMinutes, boolean isGivenUp) {
        world.register(3, 1);
        world.run(on("n0", batch("endless", 1, 1)), gang(batch("wide", 3, 1)), batch("small", 1, 1));
        pass(60);

        world.apply(new Command.SetEligibility(List.of("n2"), NodeRow.Eligibility.INELIGIBLE));
        world.settle();
        pass(awayMinutes);

        assertEquals(isGivenUp ? 1 : 0, world.live("small").size());
    }

    @ParameterizedTest
    @CsvSource({"priority, 60, 4, false", "share, 60, 4, false", "priority, 60, 6, true", "priority, 5, 4, true"})
    void aGangKeepsItsNodesIfItsFirstRivalComesWhileOneIsAway(
            String rank, long waitMinutes, long awayMinutes, boolean isGivenUp) {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        world.register(3, 1);
        if (rank.equals("share")) {
            world.write(QueueSettings.WEIGHTS.put("b", 1, Command.ANY_INDEX));
        }
        world.run(in("b", on("n0", batch("endless", 1, 1))));
        world.run(gang(batch("wide", 3, 1)));
        pass(waitMinutes);

        world.status(NodeStatus.DOWN, "n2");
        world.settle();
        world.run(
                rank.equals("share")
                        ? in("b", batch("small", 1, 1))
                        : batch("small", 1, 1).withPriority(10));
        pass(awayMinutes);

        assertEquals(isGivenUp, world.running().contains("small"));
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aGangKeepsItsNodesIfTheSettingsChangeAsOneGoesAway(boolean hasRival) {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        world.register(3, 1);
        world.run(on("n0", batch("endless", 1, 1)), gang(batch("wide", 3, 1)));
        Job small = batch("small", 1, 1).withPriority(10);
        if (hasRival) {
            world.run(small);
        }
        pass(60);

        world.apply(
                new Command.SetNodeStatus(List.of("n2"), NodeStatus.DOWN),
                new Command.WriteKeyValues(
                        List.of(QueueSettings.POLICY.put("", QueuePolicy.ofMillis(MINUTE_MS, 0), Command.ANY_INDEX))));
        world.settle();
        world.run(small);
        pass(4);

        assertEquals(Set.of("endless"), world.running());
    }

    @Test
    void onlyAGangThatHasWaitedForLongReservesWithoutARival() {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        world.register(3, 1);
        world.run(batch("endless", 3, 1), batch("single", 1, 1), gang(batch("wide", 3, 1)));
        assertEquals(Set.of(), holders());
        pass(60);

        world.status(NodeStatus.DOWN, "n2");
        world.settle();
        world.status(NodeStatus.READY, "n2");
        world.settle();
        world.run(batch("later", 1, 1));

        assertEquals(Set.of("wide"), holders());
    }

    @Test
    void aGangStaysInItsRackWhileANodeIsAway() {
        Stream.of("a0", "a1", "b0", "b1")
                .forEach(id -> world.register(node(id, 1).withMeta("rack", id.substring(0, 1))));
        Stream.of("a0", "b0", "b1").forEach(id -> world.run(on(id, batch(id, 1, 1))));
        world.run(gang(batch("wide", 2, 1)).withTopology(Topology.require("${meta.rack}")), batch("small", 1, 1));
        pass(60);

        world.status(NodeStatus.DOWN, "a1");
        world.settle();
        pass(1);
        world.status(NodeStatus.READY, "a1");
        world.settle();
        world.finish("a0");

        assertEquals(Set.of("wide", "b0", "b1"), world.running());
    }

    @Test
    void aJobKeepsItsNodeWhenTheNodesAreRenumbered() {
        world.register(node("gone", 0.5), node("held", 4));
        world.run(batch("first", 1, 4), batch("large", 1, 4));
        world.register(node("nearer", 3));
        world.run(batch("second", 1, 1));
        world.register(node("nearer", 4));
        world.settle();

        world.apply(new Command.PurgeNode("gone"));
        world.settle();

        assertEquals(Map.of("held", "large"), world.reservations());
        assertEquals(List.of(), world.view().allocationsOfJob(JobKey.of("large")));
    }
}
