package dev.steppe.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class EditDistanceTest {
    @Test
    void countsInsertionsDeletionsAndReplacements() {
        assertEquals(3, EditDistance.of("kitten", "sitting"));
        assertEquals(4, EditDistance.of("", "task"));
        assertEquals(4, EditDistance.withSwaps("task", ""));
    }

    @Test
    void countsASwapAsOneEditOnlyOnRequest() {
        assertEquals(2, EditDistance.of("gruop", "group"));
        assertEquals(1, EditDistance.withSwaps("gruop", "group"));
    }
}
