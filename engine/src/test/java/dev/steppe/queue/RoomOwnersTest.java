package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.seated;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Races of the job that gets the room of moves with its own planner. */
final class RoomOwnersTest {
    @Test
    void wakesTheOwnerIfAReservationOfItsLimitEndedWhileItWasPlanned() {
        try (QueueWorld world = new QueueWorld()) {
            QueueActions.reserve(0, true).apply(world);
            world.apply(RegionLimits.put("seat", 2));
            world.register(QueueWorld.node("a", 8));
            world.run(
                    batch("web", 1, 2).withType(JobType.SERVICE),
                    seated(batch("first", 1, 0.5), 1),
                    batch("short", 1, 0.25));
            world.register(QueueWorld.node("b", 2), QueueWorld.node("c", 1));
            Allocation web = world.live("web").get(0);
            world.apply(new Command.QueueMoves(List.of(new Change(web.id(), "b")), List.of(), JobKey.of("db")));
            world.settle();
            world.run(
                    batch("bystander", 1, 9), seated(batch("large", 1, 0.1), 2).withPriority(80));
            world.run(seated(batch("db", 1, 5), 1));
            assertEquals(List.of(), world.live("db"));

            world.beforeNextAnswer(() -> {
                world.apply(new Command.StopJob(JobKey.of("large")));
                world.settle();
            });
            world.finish("short");

            assertEquals(1, world.live("db").size());
        }
    }

    /** The test asks a queue of its own, which no evaluation overtakes. */
    @ParameterizedTest
    @CsvSource({"ELIGIBLE, 1", "INELIGIBLE, 0"})
    void wakesAJobOnEveryNodeOnlyForHeldRoomOnANodeThatTakesWork(NodeRow.Eligibility eligibility, int wokenCount) {
        try (QueueWorld world = new QueueWorld()) {
            world.register(QueueWorld.node("a", 8), QueueWorld.node("b", 2));
            world.run(batch("filler", 1, 5), batch("agent", 1, 5).withType(JobType.SYSTEM));
            world.apply(new Command.SetEligibility(List.of("a"), eligibility));
            List<String> woken = new ArrayList<>();
            CapacityMatcher matcher = world.matcher(woken);
            assertEquals(List.of(), woken);
            StateView before = world.view();
            world.end(world.live("filler").get(0));
            matcher.onView(before, world.view());

            NodeAmounts whole = NodeAmounts.freeOn(0, world.view());
            MoveHold hold = new MoveHold(NodeAmounts.NONE, whole, JobKey.of("db"), 50);
            matcher.onHolds(new MoveHold[] {hold}, BitSet.valueOf(new long[] {1}));
            matcher.match(Integer.MAX_VALUE, world.view().logTimeMs());

            assertEquals(wokenCount, woken.size());
        }
    }

    /** Only a planner sees that one node is too small, so each takes the grants of the others for the cause. */
    @Test
    void jobsOnEveryNodeThatShareAnAccountDoNotWakeEachOtherForEver() {
        try (QueueWorld world = new QueueWorld()) {
            QueueActions.weigh("one", 1).apply(world);
            world.apply(RegionLimits.put("seat", 90));
            world.register(QueueWorld.node("a", 8));
            world.run(batch("web", 1, 2).withType(JobType.SERVICE));
            world.register(QueueWorld.node("b", 2), QueueWorld.node("c", 64), QueueWorld.node("full", 0.5));
            Allocation web = world.live("web").get(0);
            world.apply(new Command.QueueMoves(List.of(new Change(web.id(), "b")), List.of(), JobKey.of("db")));
            world.settle();

            world.run(Stream.of("one", "two", "three")
                    .map(name -> QueueWorld.in(name, QueueWorld.gang(seated(batch(name, 1, 1), 1)))
                            .withType(JobType.SYSTEM))
                    .toArray(Job[]::new));
            assertEquals(3, world.blocked().size());

            for (int rhythm = 0; rhythm < 3 * 3 * 3; rhythm++) {
                world.apply(RegionLimits.put("seat", 91 + rhythm));
                workIn(rhythm, 100, world);
                assertEquals(0, workIn(rhythm, 10, world), "in rhythm " + rhythm);
            }
        }
    }

    /** The leader and two planners take turns; the digits of {@code rhythm} to the base 3 name who steps in between. */
    private static int workIn(int rhythm, int roundCount, QueueWorld world) {
        int workCount = 0;
        for (int round = 0; round < roundCount; round++) {
            for (int agent : List.of(0, rhythm % 3, 1, rhythm / 3 % 3, 2, rhythm / 9, QueueWorld.COMMIT)) {
                workCount += world.step(agent);
            }
        }
        return workCount;
    }
}
