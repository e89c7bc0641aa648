package dev.steppe.agent.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HealthSourcesTest {
    private static final Problem SOON = Problem.warning("soon");
    private static final Problem BROKEN = Problem.failure("broken");

    private final HealthSources sources = new HealthSources();

    @Test
    void showsTheProblemsOfAServerOnlyForItsRegion() {
        sources.add("certificates", () -> List.of(SOON));
        sources.addOfServer("east", "keys", () -> List.of(BROKEN));
        sources.addOfServer("west", "keys", List::of);

        assertEquals(Map.of("certificates", List.of(SOON)), sources.ofAgent());
        assertEquals(Map.of("certificates", List.of(SOON), "keys", List.of(BROKEN)), sources.withServer("east"));
        assertEquals(Map.of("certificates", List.of(SOON), "keys", List.of()), sources.withServer("west"));
    }

    @Test
    void logsAProblemWhenItAppearsAndTwiceADay() {
        List<Problem> problems = new ArrayList<>(List.of(SOON));
        sources.add("certificates", () -> problems);
        long halfDayMs = TimeUnit.HOURS.toMillis(12);

        assertEquals(List.of(SOON), sources.dueForLog(0));
        problems.add(BROKEN);
        assertEquals(List.of(BROKEN), sources.dueForLog(halfDayMs - 1));
        assertEquals(List.of(SOON), sources.dueForLog(halfDayMs));
        problems.remove(BROKEN);
        assertEquals(List.of(), sources.dueForLog(halfDayMs + 1));
        problems.add(BROKEN);
        assertEquals(List.of(BROKEN), sources.dueForLog(halfDayMs + 2));
    }
}
