package dev.steppe.micrometer;

import dev.steppe.api.Gauge;
import dev.steppe.metrics.Metered;
import dev.steppe.metrics.Stage;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** The meters of one engine in one registry. One thread at a time changes them, and the registry reads at any time. */
final class BoundMeters {
    private static final String COUNTER_SUFFIX = "_total";

    private final MeterRegistry registry;
    private final List<ReplayedTimer> timers = new ArrayList<>();

    /** Also keeps the series alive, to which Micrometer has only weak references. */
    private Map<Key, Series> series = new HashMap<>();

    private record Key(String name, SortedMap<String, String> labels) {}

    private static final class Series {
        private volatile double value;
        private final Meter meter;

        Series(Gauge first, MeterRegistry registry) {
            value = first.value();
            boolean isCounter = first.name().endsWith(COUNTER_SUFFIX);
            String name = first.name().replaceFirst(COUNTER_SUFFIX + "$", "").replace('_', '.');
            List<Tag> tags = first.labels().entrySet().stream()
                    .map(label -> Tag.of(label.getKey(), label.getValue()))
                    .toList();
            meter = isCounter
                    ? FunctionCounter.builder(name, this, own -> own.value)
                            .tags(tags)
                            .register(registry)
                    : io.micrometer.core.instrument.Gauge.builder(name, this, own -> own.value)
                            .tags(tags)
                            .register(registry);
        }
    }

    BoundMeters(MeterRegistry registry, Metered server) {
        this.registry = registry;
        for (Stage stage : Stage.values()) {
            Tags tags = Tags.of("region", server.region(), "stage", stage.text());
            timers.add(new ReplayedTimer("steppe.stage", tags, server.meter().times(stage), registry));
        }
    }

    boolean isIn(MeterRegistry other) {
        return registry.equals(other);
    }

    /** Removes each series that the reading lacks: its last value could keep an alert firing. */
    void update(List<Gauge> reading) {
        Map<Key, Series> present = new HashMap<>();
        for (Gauge gauge : reading) {
            Key key = new Key(gauge.name(), gauge.labels());
            Series known = series.get(key);
            Series updated = known == null ? new Series(gauge, registry) : known;
            updated.value = gauge.value();
            present.put(key, updated);
        }
        series.keySet().removeAll(present.keySet());
        series.values().forEach(gone -> registry.remove(gone.meter));
        series = present;
        timers.forEach(ReplayedTimer::catchUp);
    }

    void remove() {
        series.values().forEach(gone -> registry.remove(gone.meter));
        timers.forEach(timer -> registry.remove(timer.timer()));
    }
}
