package dev.steppe.benchmarks.history;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.benchmarks.fixture.Printed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class HistoryMainTest {
    @Test
    @Tag("extended")
    void weighsAllocations() {
        assertPrints("2,000 allocations: ", "heap", "2000");
    }

    @Test
    @Tag("extended")
    void findsEndedAllocationsInHistory() {
        assertPrints("1,000 live, 3,000 archived, ", "churn", "1000", "3000", "0", "2000");
        assertPrints("1,000 live, 0 archived, ", "churn", "1000", "0", "0");
    }

    private static void assertPrints(String expected, String... arguments) {
        String text = Printed.by(new HistoryMain(), arguments);
        assertTrue(text.contains(expected), text);
    }
}
