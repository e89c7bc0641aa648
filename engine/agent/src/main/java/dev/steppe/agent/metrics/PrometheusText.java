package dev.steppe.agent.metrics;

import dev.steppe.agent.metrics.Scrape.Timing;
import dev.steppe.api.Gauge;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes a scrape in the text format of Prometheus, with the descriptions of the {@link MetricCatalog}. */
public final class PrometheusText {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private PrometheusText() {}

    /** The format forbids a series twice. Of certificates in files of one name, the earliest end is written. */
    public static byte[] of(Scrape scrape) {
        Map<String, Map<Labels, Double>> byName = new TreeMap<>();
        for (Gauge gauge : scrape.gauges().toList()) {
            byName.computeIfAbsent(gauge.name(), _ -> new TreeMap<>())
                    .merge(labels(gauge.labels()), gauge.value(), Math::min);
        }
        MetricSnapshots.Builder metrics = MetricSnapshots.builder();
        byName.forEach((name, series) ->
                metrics.metricSnapshot(MetricCatalog.isCounter(name) ? counter(name, series) : gauge(name, series)));
        scrape.timings().stream()
                .collect(Collectors.groupingBy(Timing::name))
                .forEach((name, series) -> metrics.metricSnapshot(
                        series.get(0).buckets().isEmpty() ? summary(name, series) : histogram(name, series)));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, metrics.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toByteArray();
    }

    private static Labels labels(Map<String, String> labels) {
        return Labels.of(List.copyOf(labels.keySet()), List.copyOf(labels.values()));
    }

    private static MetricSnapshot counter(String name, Map<Labels, Double> series) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder()
                .name(name.substring(0, name.length() - "_total".length()))
                .help(MetricCatalog.help(name));
        series.forEach((labels, value) -> counter.dataPoint(new CounterDataPointSnapshot(value, labels, null, 0)));
        return counter.build();
    }

    private static MetricSnapshot gauge(String name, Map<Labels, Double> series) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(MetricCatalog.help(name));
        series.forEach((labels, value) -> gauge.dataPoint(new GaugeDataPointSnapshot(value, labels, null)));
        return gauge.build();
    }

    private static MetricSnapshot summary(String name, List<Timing> series) {
        SummarySnapshot.Builder summary = SummarySnapshot.builder().name(name).help(MetricCatalog.help(name));
        for (Timing timing : series) {
            summary.dataPoint(SummaryDataPointSnapshot.builder()
                    .labels(labels(timing.labels()))
                    .count(timing.count())
                    .sum(timing.sumSeconds())
                    .build());
        }
        return summary.build();
    }

    private static MetricSnapshot histogram(String name, List<Timing> series) {
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name(name).help(MetricCatalog.help(name));
        for (Timing timing : series) {
            histogram.dataPoint(HistogramDataPointSnapshot.builder()
                    .labels(labels(timing.labels()))
                    .classicHistogramBuckets(ClassicHistogramBuckets.of(
                            List.copyOf(timing.buckets().keySet()),
                            List.copyOf(timing.buckets().values())))
                    .sum(timing.sumSeconds())
                    .build());
        }
        return histogram.build();
    }
}
