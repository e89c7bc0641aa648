package dev.steppe.gate.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.gate.compare.Reading;
import dev.steppe.gate.run.JmhResults;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/**
 * The durations of single operations, which JMH records in its mode {@code sample}, in the log format of HdrHistogram's
 * tools: one line for each benchmark, tagged with its name. Values are in nanoseconds, except the maximum of each line,
 * which is in microseconds.
 */
final class HistogramFile {
    private static final int DIGITS = 3;
    private static final double NS_PER_US = 1_000;

    private HistogramFile() {}

    /** The content of the file; empty if no benchmark ran in that mode. */
    static String text(JsonNode results) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        HistogramLogWriter writer = new HistogramLogWriter(new PrintStream(text, false, StandardCharsets.UTF_8));
        writer.outputComment("[steppe gate, nanoseconds]");
        writer.outputLogFormatVersion();
        writer.outputLegend();
        boolean isEmpty = true;
        for (JsonNode result : results) {
            JsonNode metric = result.path("primaryMetric");
            double unitNs = Reading.unitNs(metric.path("scoreUnit").asText());
            if (unitNs > 0 && metric.has("rawDataHistogram")) {
                Histogram histogram = histogram(metric.path("rawDataHistogram"), unitNs);
                // A comma or a blank would end the tag.
                histogram.setTag(JmhResults.benchmark(result).replace(',', ';').replace(' ', '_'));
                writer.outputIntervalHistogram(0, 1, histogram, NS_PER_US);
                isEmpty = false;
            }
        }
        writer.close();
        return isEmpty ? "" : text.toString(StandardCharsets.UTF_8);
    }

    private static Histogram histogram(JsonNode forks, double unitNs) {
        Histogram histogram = new Histogram(DIGITS);
        forks.forEach(fork -> fork.forEach(iteration -> iteration.forEach(bucket -> histogram.recordValueWithCount(
                Math.round(bucket.path(0).asDouble() * unitNs), bucket.path(1).asLong()))));
        return histogram;
    }
}
