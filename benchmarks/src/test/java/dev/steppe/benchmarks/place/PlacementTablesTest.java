package dev.steppe.benchmarks.place;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.benchmarks.fixture.Printed;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each comparison once, with a small fleet. */
@Tag("campaign")
final class PlacementTablesTest {
    @Test
    void comparesDecisionsWithLoops() {
        List<String> lines = rows(Printed.by(new DecisionMain(), "1", "300"));
        assertEquals(2 + 3 + 2 + 3, lines.size(), lines::toString);
    }

    @Test
    void measuresApplyForLargeJobsAndJobsOfOne() {
        List<String> lines = rows(Printed.by(new ApplyMain(), "1", "100"));

        assertEquals(2 + 3, lines.size(), lines::toString);
    }

    @Test
    void measuresEachStepInTheLifeOfAnAllocation() {
        List<String> lines = rows(Printed.by(new LifeMain(), "1", "20"));

        assertEquals(2 + 5, lines.size(), lines::toString);
    }

    @Test
    void updatesEveryAllocationInEachWay() {
        List<String> lines = rows(Printed.by(new UpdateMain(), "1", "100"));

        assertEquals(2 + 5, lines.size(), lines::toString);
    }

    /** The figures are those of the last release. A change that is meant to place differently must pack as well. */
    @Test
    void makesThePlansOfTheRelease() {
        List<String> lines = rows(Printed.by(new PlansMain(), "4", "40"));

        assertEquals(
                List.of(
                        "| 0 | 10380 | 3018 | 189 | 684449077 |",
                        "| 1 | 6814 | 1938 | 15 | 2183311484 |",
                        "| 2 | 14319 | 2572 | 454 | 1377268161 |",
                        "| 3 | 9713 | 1371 | 46 | 1417253776 |"),
                lines.subList(2, lines.size()));
    }

    @Test
    void comparesDecisionsWithFenzo() {
        List<String> lines = rows(Printed.by(new FenzoMain(), "1", "300", "4"));
        assertEquals(2 + 1, lines.size(), lines::toString);
    }

    @Test
    void placesWholeGroupsOrNothing() {
        String text = Printed.by(new AllAtOnceMain(), "5", "300", "100");
        assertEquals(3, rows(text).size(), text);
        Matcher counts = Pattern.compile(
                        "of 100 that ask for \\d+ cores each, (\\d+) find a node; all at once, 0 are placed")
                .matcher(text);
        assertTrue(counts.find(), text);
        int placedInParts = Integer.parseInt(counts.group(1));
        assertTrue(placedInParts > 0 && placedInParts < 100, text);
    }

    @Test
    void comparesWholeEvaluationsOfTheSuite() {
        String text = Printed.by(new SuiteMain(), "1", "500");
        assertEquals(2 + 6, rows(text).size(), text);
        assertTrue(text.contains("over 30 shapes"), text);
    }

    @Test
    void comparesTwoPlannersWithOne() {
        assertEquals(
                4, rows(Printed.by(new ParallelPlannersMain(), "1", "2000")).size());
    }

    @Test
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
