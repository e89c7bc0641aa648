package dev.steppe.gate.compare;

import dev.steppe.gate.compare.RatioInterval.Pair;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The readings of two forks, side by side. A metric of the base build matches the one of the head build with its name,
 * or else the only one that has gained or lost a parameter, or changed between average time and throughput.
 */
final class MetricMatch {
    private static final Set<String> INVERSE_MODES = Set.of("avgt", "thrpt");

    /** By name in the head build, and in its unit. */
    final SortedMap<MetricName, Pair> pairs = new TreeMap<>();
    /** By benchmark of the head build, with its parameters: that of the base build. */
    final Map<String, String> baseBenchmarks = new TreeMap<>();

    final SortedMap<MetricName, Reading> onlyInBase;
    final SortedMap<MetricName, Reading> onlyInHead;

    private final Benchmark benchmark;
    private final MetricRules rules;

    MetricMatch(Benchmark benchmark, Fork.Measured base, Fork.Measured head, MetricRules rules) {
        this.benchmark = benchmark;
        this.rules = rules;
        onlyInBase = new TreeMap<>(base.readings());
        onlyInHead = new TreeMap<>(head.readings());
        base.readings().keySet().forEach(name -> join(name, inHead(name)));
        List<MetricName> before = List.copyOf(onlyInBase.keySet());
        List<MetricName> after = List.copyOf(onlyInHead.keySet());
        for (MetricName name : before) {
            List<MetricName> similar =
                    after.stream().filter(other -> isSimilar(name, other)).toList();
            if (similar.size() == 1
                    && before.stream().noneMatch(rival -> !rival.equals(name) && isSimilar(rival, similar.get(0)))) {
                join(name, similar.get(0));
            }
        }
    }

    private void join(MetricName baseName, MetricName headName) {
        Reading before = onlyInBase.get(baseName);
        Reading after = onlyInHead.get(headName);
        Reading converted = before == null || after == null ? null : before.in(after.unit());
        if (converted != null && after != null) {
            pairs.put(headName, new Pair(converted, after));
            baseBenchmarks.put(headName.benchmark(), baseName.benchmark());
            onlyInBase.remove(baseName);
            onlyInHead.remove(headName);
        }
    }

    /** The name that a metric of the base build is expected to have in the head build. */
    private MetricName inHead(MetricName name) {
        String parameters = name.benchmark().substring(name.method().length());
        String renamed = rules.renamed().getOrDefault(name.benchmark(), "");
        boolean isOfThisMethod = new MetricName(renamed, "").method().equals(benchmark.name());
        String stem = rules.renamed().getOrDefault(":" + name.stem(), name.stem());
        String part = rules.renamed().getOrDefault(":" + name.part(), stem + name.suffix());
        MetricName expected = new MetricName(
                isOfThisMethod ? renamed : benchmark.name() + parameters,
                part.startsWith(":") ? part.substring(1) : part);
        // An entry of the configuration outlives the change that it was made for.
        return onlyInHead.containsKey(name) && !onlyInHead.containsKey(expected) ? name : expected;
    }

    private boolean isSimilar(MetricName baseName, MetricName headName) {
        MetricName expected = inHead(baseName);
        return (expected.part().equals(headName.part())
                        || (INVERSE_MODES.contains(expected.stem())
                                && INVERSE_MODES.contains(headName.stem())
                                && expected.suffix().equals(headName.suffix())))
                && (headName.parameters().containsAll(expected.parameters())
                        || expected.parameters().containsAll(headName.parameters()));
    }
}
