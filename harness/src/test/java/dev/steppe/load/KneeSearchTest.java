package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class KneeSearchTest {
    /** Tries a system that keeps its objective up to {@code capacity}; returns the rates that were tried. */
    private static List<Double> tried(KneeSearch search, double capacity) {
        List<Double> rates = new ArrayList<>();
        for (double rate = search.next(); rate > 0; rate = search.next()) {
            search.tried(rate, rate <= capacity);
            rates.add(rate);
        }
        return rates;
    }

    @Test
    void findsTheKneeToATenth() {
        KneeSearch search = new KneeSearch(1_000, 100_000);
        List<Double> rates = tried(search, 12_345);
        assertTrue(search.knee() <= 12_345 && search.knee() >= 12_345 / 1.1, search.knee() + " after " + rates);
        assertTrue(rates.stream().distinct().count() <= 12, rates::toString);
    }

    @Test
    void stopsAtTheHighestRate() {
        KneeSearch search = new KneeSearch(100, 200);
        assertEquals(List.of(100.0, 150.0, 200.0), tried(search, 1e9));
        assertEquals(200, search.knee());
    }

    @Test
    void hasNoKneeIfTheLowestRateFails() {
        KneeSearch search = new KneeSearch(100, 200);
        assertEquals(List.of(100.0, 100.0), tried(search, 10));
        assertEquals(0, search.knee());
    }

    @Test
    void outlivesOneStallAtEachRate() {
        KneeSearch search = new KneeSearch(100, 200);
        Set<Double> stalled = new HashSet<>();
        for (double rate = search.next(); rate > 0; rate = search.next()) {
            search.tried(rate, !stalled.add(rate));
        }
        assertEquals(200, search.knee());
    }
}
