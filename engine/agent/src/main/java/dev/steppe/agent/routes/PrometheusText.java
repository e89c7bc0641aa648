package dev.steppe.agent.routes;

import dev.steppe.api.Gauge;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes gauges in the text format of Prometheus. A name that ends in {@code _total} is typed as a counter. */
final class PrometheusText {
    static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private static final String COUNTER_SUFFIX = "_total";

    private PrometheusText() {}

    /** The format forbids a series twice. Of certificates in files of one name, the earliest end is written. */
    static String of(List<Gauge> gauges) {
        Map<String, Map<Labels, Double>> byName = new TreeMap<>();
        for (Gauge gauge : gauges) {
            Labels.Builder labels = Labels.builder();
            gauge.labels().forEach(labels::label);
            byName.computeIfAbsent(gauge.name(), unused -> new TreeMap<>())
                    .merge(labels.build(), gauge.value(), Math::min);
        }
        MetricSnapshots.Builder metrics = MetricSnapshots.builder();
        byName.forEach((name, series) -> metrics.metricSnapshot(metric(name, series)));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, metrics.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    private static MetricSnapshot metric(String name, Map<Labels, Double> series) {
        if (name.endsWith(COUNTER_SUFFIX)) {
            CounterSnapshot.Builder counter =
                    CounterSnapshot.builder().name(name.substring(0, name.length() - COUNTER_SUFFIX.length()));
            series.forEach((labels, value) -> counter.dataPoint(new CounterDataPointSnapshot(value, labels, null, 0)));
            return counter.build();
        }
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name);
        series.forEach((labels, value) -> gauge.dataPoint(new GaugeDataPointSnapshot(value, labels, null)));
        return gauge.build();
    }
}
