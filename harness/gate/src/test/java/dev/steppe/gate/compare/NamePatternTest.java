package dev.steppe.gate.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NamePatternTest {
    @ParameterizedTest
    @CsvSource({
        "a.b:c, a.b:c, true",
        "a.b:c, aXb:c, false",
        "*, a.b:c, true",
        "*:c, a.b:c, true",
        "a*c, a.b:c, true",
        "a*b, a.b:c, false",
        "*b*c*, a.b:b:c, true",
        "a, ab, false",
        "ab, a, false"
    })
    void starStandsForAnything(String pattern, String name, boolean expected) {
        assertEquals(expected, NamePattern.matches(pattern, name));
    }

    @Test
    void manyStarsTakeLittleTime() {
        assertEquals(false, NamePattern.matches("a*".repeat(1_000) + "b", "a".repeat(10_000)));
    }
}
