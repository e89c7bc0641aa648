package dev.steppe.gate.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a report shows of its measurements. */
final class ShownFiguresTest {
    private static GateReport.Metric metric(String base, String head, double offset) {
        MetricSeries series = new MetricSeries(new MetricName("a", "b"), "B/op", Measure.TIMES, MetricRules.DEFAULT);
        String[] before = base.split(" ", -1);
        String[] after = head.split(" ", -1);
        for (int i = 0; i < before.length; i++) {
            series.add(
                    1,
                    new RatioInterval.Pair(
                            new Reading(Double.parseDouble(before[i]), offset, "B/op", 1),
                            new Reading(Double.parseDouble(after[i]), offset, "B/op", 1)));
        }
        return series.metric();
    }

    @ParameterizedTest
    @CsvSource({"10 10 10, 10 10 80, 0", "16 17 15, 48 47 50, 500", "0 2 4, 5 6 7, 0", "0 2 4, 1 1 0, 10"})
    void theChangeIsThatOfTheFigures(String base, String head, double offset) {
        GateReport.Metric metric = metric(base, head, offset);

        RatioInterval change = metric.change();
        assertEquals(metric.head() / metric.base(), change.ratio(), 1e-9);
        assertTrue(change.low() < change.ratio() && change.ratio() < change.high(), change.toString());
    }

    @Test
    void saysWhyALargePercentagePasses() {
        assertEquals("+200.0 %, a negligible amount", GateText.change(metric("1 1", "3 3", 1_000)));
    }

    @Test
    void namesTheCallerForWhichAMethodOfTheJdkGrew() {
        String fill = "java.util.Arrays.fill";
        MethodCounts base =
                new MethodCounts(Map.of(fill, 100.0), Map.of(fill, Map.of("a.large", 90.0, "a.grown", 10.0)));
        MethodCounts head =
                new MethodCounts(Map.of(fill, 110.0), Map.of(fill, Map.of("a.large", 90.0, "a.grown", 20.0)));

        assertEquals(List.of(new GateReport.Growth("a", fill, "a.grown", 100, 110)), MethodGrowth.of("a", base, head));
    }
}
