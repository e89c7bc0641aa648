package dev.steppe.benchmarks.place;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.benchmarks.fixture.Printed;
import dev.steppe.effort.Effort;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class PlacementTablesTest {
    /** A change that is meant to plan differently records new figures, and must pack as well. */
    private static final List<String> RECORDED_PLANS = List.of(
            "| 0 | 10393 | 3012 | 196 | 68282705 |",
            "| 1 | 7187 | 2521 | 0 | 3663710833 |",
            "| 2 | 11896 | 2907 | 33 | 1734023721 |",
            "| 3 | 9931 | 1406 | 51 | 939843503 |");

    /** One seed; more with more effort. */
    @Test
    @Tag("campaign")
    @Tag("effort")
    void makesTheRecordedPlans() {
        int seedCount = Math.min(Effort.times(1), RECORDED_PLANS.size());
        List<String> lines = rows(Printed.by(new PlansMain(), Integer.toString(seedCount), "40"));

        assertEquals(RECORDED_PLANS.subList(0, seedCount), lines.subList(2, lines.size()));
    }

    @Test
    @Tag("extended")
    void packsAlmostAsWellAsAnExactBestFit() {
        String text = Printed.by(new PackingMain(), "1000");
        List<double[]> figures = rows(text).stream()
                .skip(2)
                .map(row -> Stream.of(row.split("[|%]", -1))
                        .map(String::strip)
                        .filter(cell -> cell.matches("[0-9.]+"))
                        .mapToDouble(Double::parseDouble)
                        .toArray())
                .toList();
        assertEquals(6, figures.size(), text);
        for (int i = 0; i < figures.size(); i += 3) {
            double exact = figures.get(i)[1];
            assertTrue(figures.get(i + 1)[1] <= exact + 1.5, text);
            assertTrue(figures.get(i + 2)[1] <= exact + 3, text); // eight parts of 125 nodes each
            assertEquals(0, figures.get(i + 1)[2], text);
            assertTrue(figures.get(i + 2)[2] <= 2, text);
        }
    }

    private static List<String> rows(String text) {
        return text.lines().filter(line -> line.startsWith("|")).toList();
    }
}
