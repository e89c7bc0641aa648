package dev.steppe.gate.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChangeTest {
    private static List<Double> values(String text) {
        return Stream.of(text.split(" ", -1)).map(Double::valueOf).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "100, 109, SAME, SAME",
        "100, 120, UNKNOWN, UNKNOWN",
        "100, 131, WORSE, BETTER",
        "100, 90 135 500, WORSE, BETTER",
        "0, 0, SAME, SAME",
        "0, 1, WORSE, BETTER",
        "NaN, 1, UNKNOWN, UNKNOWN",
        "100 101 99, 101 99 100, SAME, SAME",
        "100 101 99, 109 109 108, WORSE, BETTER",
        "100 200 300, 330 150 290, UNKNOWN, UNKNOWN"
    })
    void judgesByTheNoiseOfSeveralRunsAndByAMarginForOne(String first, String second, Change ofTime, Change ofRate) {
        assertEquals(ofTime, Change.of(values(first), values(second), false));
        assertEquals(ofRate, Change.of(values(first), values(second), true));
        assertEquals(ofRate, Change.of(values(second), values(first), false));
    }
}
