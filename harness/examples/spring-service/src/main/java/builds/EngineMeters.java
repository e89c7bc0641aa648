package builds;

import dev.steppe.api.Engine;
import dev.steppe.api.Gauge;
import io.micrometer.core.instrument.*;
import java.util.*;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Copies the engine's gauges to Micrometer. Their labels come and go with node pools and namespaces. */
@Component
class EngineMeters {
    private final Map<String, MultiGauge> meters = new HashMap<>();
    private final Engine engine;
    private final MeterRegistry registry;

    EngineMeters(Engine engine, MeterRegistry registry) {
        this.engine = engine;
        this.registry = registry;
    }

    @Scheduled(fixedDelay = 5_000)
    synchronized void refresh() {
        Map<String, List<MultiGauge.Row<?>>> rows = new HashMap<>();
        for (Gauge gauge : engine.metrics()) {
            var tags = gauge.labels().entrySet().stream().map(label -> Tag.of(label.getKey(), label.getValue()));
            rows.computeIfAbsent(gauge.name(), name -> new ArrayList<>())
                    .add(MultiGauge.Row.of(Tags.of(tags.toList()), gauge.value()));
            meters.computeIfAbsent(gauge.name(), name -> MultiGauge.builder(name).register(registry));
        }
        meters.forEach((name, meter) -> meter.register(rows.getOrDefault(name, List.of()), true));
    }
}
