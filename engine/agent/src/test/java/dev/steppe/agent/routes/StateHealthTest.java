package dev.steppe.agent.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.health.Problem;
import dev.steppe.metrics.StateUsage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StateHealthTest {
    private static List<Problem> problems(long sizeMib) {
        return StateHealth.problems("east", new StateUsage(sizeMib << 20, 128 << 20, 3));
    }

    @Test
    void findsNoProblemAtTheMarkOfEarlyCollection() {
        assertEquals(List.of(), problems(86));
    }

    @ParameterizedTest
    @CsvSource({"105, nearly fills, 1024", "115, fills, 1024", "180, exceeds, 2048", "200, far exceeds, 2048"})
    void warnsWithTheHeapThatTheStateNeeds(long sizeMib, String verb, int heapMib) {
        Problem problem = problems(sizeMib).get(0);
        assertFalse(problem.isFailure());
        assertTrue(problem.message().contains("east " + verb + " its budget of 128 MiB"), problem.message());
        assertTrue(problem.message().contains("-Xmx" + heapMib + "m, beginning with server 3"), problem.message());
        assertEquals(List.of(problem), problems(sizeMib + 1), "a new message would be logged again");
    }
}
