package dev.steppe.gate.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.gate.compare.MetricRules;
import dev.steppe.gate.compare.Reading;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Results in the shape that JMH 1.37 writes. */
final class JmhResultsTest {
    private static Map<String, Reading> readings(String mode, String primary, String secondary) throws Exception {
        String document = """
                [{"benchmark": "a.B.c", "mode": "%s", "primaryMetric": {%s}, "secondaryMetrics": {%s}}]
                """.formatted(mode, primary, secondary);
        Map<String, Reading> readings = new TreeMap<>();
        JmhResults.readings(new ObjectMapper().readTree(document), MetricRules.DEFAULT)
                .forEach((name, reading) -> readings.put(name.part(), reading));
        return readings;
    }

    @Test
    void percentilesComeFromTheSamplesOfAllIterations() throws Exception {
        Map<String, Reading> readings = readings("sample", """
                "scoreUnit": "ms/op",
                "rawDataHistogram": [[[[1, 300]], [[1, 300]], [[1, 300]], [[1, 89], [20, 9], [50, 1], [70, 1]]]]
                """, "");

        assertEquals(Reading.ofSamples(1, "ms/op", 1_000), readings.get("p50"));
        assertEquals(Reading.ofSamples(20, "ms/op", 1_000), readings.get("p99"));
        assertEquals(Reading.ofSamples(50, "ms/op", 1_000), readings.get("p99.9"));
        assertEquals(Reading.ofSamples(1.289, "ms/op", 1_000), readings.get("mean"));
    }

    @Test
    void eachMethodOfAGroupHasItsPercentilesAndItsSamples() throws Exception {
        Map<String, Reading> readings = readings("sample", "\"rawDataHistogram\": []", """
                "write": {"score": 6, "scoreUnit": "ms/op", "rawData": [[5, 7]],
                          "scorePercentiles": {"50.0": 5, "99.0": 33, "99.9": 40}},
                "write:p0.99": {"score": 33, "scoreUnit": "ms/op", "rawData": [[6, 33]]},
                "iteration.samples.write": {"score": 120, "scoreUnit": "samples", "rawData": [[70, 50]]}
                """);

        assertEquals(
                List.of("write", "write:mean", "write:p50", "write:p99", "write:p99.9"),
                List.copyOf(readings.keySet()));
        assertEquals(Reading.ofSamples(33, "ms/op", 120), readings.get("write:p99"));
    }

    @Test
    void aMeanWeighsOperationsAndLeavesOutTheTeardown() throws Exception {
        Map<String, Reading> readings = readings("avgt", "\"scoreUnit\": \"ms/op\", \"rawData\": [[1, 500, 1]]", """
                "cpu": {"scoreUnit": "ns/op", "rawData": [[10, 2020, 9000]]},
                "iteration.operations": {"rawData": [[200, 1, 200]]},
                "iteration.elapsed": {"rawData": [[201e6, 501e6, 60e9]]}
                """);

        assertEquals(1, readings.get("avgt").value());
        assertEquals(900.0 / 401, readings.get("avgt:mean").value(), 1e-9);
        assertEquals(20, readings.get("cpu:mean").value(), 1e-9);
    }
}
