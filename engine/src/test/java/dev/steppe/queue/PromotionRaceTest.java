package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.config.QueuePolicy;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A job loses the rank of its size while its planner works. */
final class PromotionRaceTest {
    @Test
    void wakesAJobThatMovedAheadOfAReservationWhileItWasPlanned() {
        try (QueueWorld world = new QueueWorld()) {
            QueueActions.reserve(0, true).apply(world);
            world.order(QueuePolicy.ofMillis(20_000, 0));
            world.register(node("a", 4));
            world.run(limited(batch("half", 1, 2), 600_000), limited(batch("quarter", 1, 2), 600_000));
            world.run(limited(batch("long", 1, 2), 36_000_000));
            world.pass(10_000);
            world.run(limited(batch("short", 1, 4), 1_000));
            world.finish("quarter");
            assertEquals(Set.of("half"), world.running());

            // The job is woken for a node that is closed before its planner looks.
            world.register(node("b", 2));
            world.step(QueueWorld.LEADER);
            QueueActions.setEligible("b", false).apply(world);
            world.beforeNextAnswer(() -> {
                world.pass(15_000);
                world.settle();
            });
            world.settle();

            assertEquals(Set.of("half", "long"), world.running());
        }
    }
}
