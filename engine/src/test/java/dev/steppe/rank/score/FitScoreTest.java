package dev.steppe.rank.score;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/**
 * Expects the numbers of {@code engine/docs/reference/scoring.md}, Algorithms, and of
 * {@code engine/docs/internals/invariants.md}, Test cases.
 */
final class FitScoreTest {
    @Test
    void isZeroForEmptyAndMaximalForFullNodes() {
        assertEquals(0, FitScore.of(3_072, 3_072, 3_072, 3_072));
        assertEquals(FitScore.MAX, FitScore.of(0, 3_072, 0, 3_072));
    }

    @Test
    void matchesTheDocumentedExamples() {
        assertEquals(595_379, FitScore.of(2_048, 3_072, 2_048, 3_072), 1);
        assertEquals(759_747, FitScore.of(50, 100, 50, 100), 1);
    }

    @Test
    void treatsMissingDimensionsAsFull() {
        assertEquals(FitScore.of(0, 1, 50, 100), FitScore.of(0, 0, 50, 100));
    }

    @Property(tries = 2_000)
    void isWithinOneMillionthOfTheFormula(
            @ForAll @IntRange(min = 1, max = 2_000_000_000) int cpu,
            @ForAll @IntRange(min = 1, max = 2_000_000_000) int memory,
            @ForAll @IntRange(min = 0, max = 10_000) int cpuPart,
            @ForAll @IntRange(min = 0, max = 10_000) int memoryPart) {
        int leftCpu = (int) ((long) cpu * cpuPart / 10_000);
        int leftMemory = (int) ((long) memory * memoryPart / 10_000);
        double sum = StrictMath.pow(10, (double) leftCpu / cpu) + StrictMath.pow(10, (double) leftMemory / memory);
        double expected = Math.max(0, Math.min(18, 20 - sum)) / 18 * 1_000_000;
        int score = FitScore.of(leftCpu, cpu, leftMemory, memory);
        assertTrue(Math.abs(score - expected) <= 1, () -> score + " instead of " + expected);
    }

    @Property(tries = 500)
    void growsWithUsage(
            @ForAll @IntRange(min = 1, max = 100_000) int capacity,
            @ForAll @IntRange(min = 0, max = 100_000) int left,
            @ForAll @IntRange(min = 0, max = 100_000) int right) {
        int less = Math.min(capacity, Math.min(left, right));
        int more = Math.min(capacity, Math.max(left, right));
        assertTrue(FitScore.of(less, capacity, less, capacity) >= FitScore.of(more, capacity, more, capacity));
    }
}
