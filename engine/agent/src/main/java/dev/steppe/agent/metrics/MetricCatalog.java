package dev.steppe.agent.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The meaning of each metric, read from {@code metrics.txt}. */
final class MetricCatalog {
    private static final Map<String, String> HELP = read(); // look-up only

    private MetricCatalog() {}

    private static Map<String, String> read() {
        try (InputStream file = Objects.requireNonNull(MetricCatalog.class.getResourceAsStream("metrics.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.toMap(columns -> columns[0], columns -> columns[1].strip()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Null for a name that is not listed: a missing description must not cost an operator the number. */
    static @Nullable String help(String name) {
        return HELP.get(name);
    }

    /** Nomad has gauges whose names end like those of counters. */
    static boolean isCounter(String name) {
        return name.endsWith("_total") && !name.startsWith("nomad_");
    }
}
