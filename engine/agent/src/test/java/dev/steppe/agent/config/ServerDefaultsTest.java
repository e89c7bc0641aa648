package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerDefaultsTest {
    @ParameterizedTest
    @CsvSource({"1, 1", "3, 1", "4, 2", "16, 8", "256, 8"})
    void takesAPlannerForEveryTwoProcessors(int processorCount, int plannerCount) {
        assertEquals(plannerCount, ServerDefaults.plannersFor(processorCount));
    }
}
