package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The node "gone" is removed while jobs wait, and the node "last" takes its ordinal. */
final class NodeRemovalTest {
    private static final long HOUR_MS = 3_600_000;

    private final QueueWorld world = new QueueWorld();

    @BeforeEach
    void register() {
        world.register(node("gone", 0.5));
        world.register(node("last", 4));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void remove() {
        int ordinal = world.ordinalOf("gone");
        world.apply(new Command.PurgeNode("gone"));
        assertEquals(ordinal, world.ordinalOf("last"));
    }

    @Test
    void aReservationFollowsItsNode() {
        world.reserve(new ReservationConfig(0, true));
        world.run(limited(batch("first", 1, 3), HOUR_MS), batch("large", 1, 4), batch("small", 1, 1));

        remove();
        world.settle();

        assertEquals(List.of("last"), List.copyOf(world.reservations().keySet()));
        assertEquals(Set.of("first"), world.running());
        world.finish("first");
        assertEquals(Set.of("large"), world.running());
    }

    @Test
    void aGrantFollowsItsNode() {
        world.run(batch("first", 1, 4), batch("second", 1, 4), batch("third", 1, 4));
        world.end(world.live("first").getFirst());
        world.step(QueueWorld.LEADER);

        remove();
        world.step(QueueWorld.LEADER);

        assertEquals(1, world.claims().on(world.ordinalOf("last")).grantedTo(JobKey.of("second")));
        world.settle();
        assertEquals(Set.of("second"), world.running());
    }

    @Test
    void aShareFollowsItsNode() {
        world.write(QueueSettings.WEIGHTS.put("a", 1, Command.ANY_INDEX));
        world.run(in("a", batch("a1", 1, 2)), in("b", batch("b1", 1, 1)), batch("filler", 1, 1));
        world.run(in("a", batch("a2", 1, 1)), in("b", batch("b2", 1, 1)));

        remove();
        world.finish("filler");

        assertEquals(Set.of("a1", "b1", "b2"), world.running());
    }
}
