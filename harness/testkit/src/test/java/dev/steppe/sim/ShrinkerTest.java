package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.sim.SeedOutcome.Failure;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ShrinkerTest {
    private record Room(int doorCount, boolean isLit) {}

    private record Say(int number) {}

    /** In a lit room, 7 violates the rule B. After a 3, it violates the rule A instead. */
    private static final class Numbers implements World<Room> {
        @Override
        public SceneFormat<Room> format() {
            return new SceneFormat<>("numbers", Room.class, List.of(Say.class), List.of(), (room, step) -> "");
        }

        @Override
        public Room drawSetup(Course course) {
            return new Room(4, true);
        }

        @Override
        public SeedOutcome play(Room room, Course course, long faultsMs, @Nullable PrintWriter lines) {
            List<Record> said = new ArrayList<>();
            Script script = new Script(course, said::add);
            script.play(faultsMs, atMs -> {}, () -> count(script, 0));
            String rule = said.contains(new Say(3)) ? "A" : "B";
            Failure failure = room.isLit() && said.contains(new Say(7)) ? new Failure(rule, "seven", 1) : null;
            return new SeedOutcome(failure, said.hashCode(), said.size(), 0, new TreeMap<>());
        }

        private static void count(Script script, int number) {
            script.act(new Say(number));
            script.after(1_000, () -> count(script, number + 1));
        }
    }

    @Test
    void keepsOnlyWhatTheSameRuleNeeds() {
        Map<String, Object> result =
                Simulation.run(List.of(new Numbers()), 1, 1, TimeUnit.SECONDS.toNanos(40), null, line -> {});
        Map<?, ?> failure = (Map<?, ?>) ((List<?>) result.get("failedSeeds")).get(0);
        assertEquals("""
            # violates A
            world numbers
            setup {"isLit":true}
            at 500 say {"number":3}
            at 1000 say {"number":7}
            end 1500
            """, failure.get("scene"));
    }
}
