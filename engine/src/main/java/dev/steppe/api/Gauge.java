package dev.steppe.api;

import dev.steppe.base.Required;
import java.util.SortedMap;

/**
 * One number about a server, under the name by which an agent offers it to Prometheus. Times are in seconds; a name
 * that ends in {@code _total} only grows while the server runs.
 */
public record Gauge(String name, SortedMap<String, String> labels, double value) {
    /** Takes an ordered copy. */
    public Gauge {
        Required.value("Gauge.name", name);
        labels = Required.map("Gauge.labels", labels);
    }
}
