package dev.steppe.gate.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against the tables in textbooks. */
final class StudentTTest {
    @ParameterizedTest
    @CsvSource({
        "0.95, 1, 12.7062",
        "0.95, 2, 4.3027",
        "0.95, 5, 2.5706",
        "0.95, 10, 2.2281",
        "0.99, 3, 5.8409",
        "0.99, 10, 3.1693",
        "0.999, 4, 8.6103",
        "0.95, 1000, 1.9623"
    })
    void isThatOfTheTables(double level, int freedom, double expected) {
        assertEquals(expected, StudentT.quantile(level, freedom), 1e-4);
    }
}
