package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.seated;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves.Change;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Allocation;
import java.util.List;
import org.junit.jupiter.api.Test;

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
}
