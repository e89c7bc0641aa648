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
        return metric("b", Measure.TIMES, base, head, offset);
    }

    private static GateReport.Metric metric(String part, Measure measure, String base, String head, double offset) {
        MetricSeries series = new MetricSeries(new MetricName("a", part), "B/op", measure, MetricRules.DEFAULT);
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

    @ParameterizedTest
    @CsvSource({"allocated, COUNTS", "gc.alloc.rate.norm, TIMES"})
    void aMethodThatAllocatesNothingIsTheSame(String part, Measure measure) {
        GateReport.Metric metric = metric(part, measure, "0.0001 0.0009", "0.0008 0.0002", 0.03);

        assertEquals(Verdict.PASS, metric.verdict());
        assertEquals("same", GateText.change(metric));
    }

    @ParameterizedTest
    @CsvSource({
        "allocated, 0.0001 0.0001, 0.02 0.02, 0.03, REGRESSION",
        "allocated, 0.1 0.9, 0.8 0.2, 0.03, UNCLEAR",
        "allocated, 1 9, 8 2, 300, UNCLEAR",
        "misses, 0.0001 0.0009, 0.0008 0.0002, 0.03, UNCLEAR"
    })
    void stillJudgesOtherSmallAmounts(String part, String base, String head, double offset, Verdict verdict) {
        assertEquals(verdict, metric(part, Measure.COUNTS, base, head, offset).verdict());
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
