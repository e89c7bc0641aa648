package dev.steppe.gate.compare;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The benchmarks of two builds.
 *
 * @param benchmarks those of the head build
 * @param removed those of the base build that have no counterpart, and are not ignored
 * @param baseFault why the base build cannot be measured at all; empty if it can
 */
public record BenchmarkSet(List<Benchmark> benchmarks, List<String> removed, String baseFault) {
    /** Takes copies. */
    public BenchmarkSet {
        benchmarks = List.copyOf(benchmarks);
        removed = List.copyOf(removed);
    }

    /** Matches equal names, those that {@code rules} rename, and methods whose class moved to another package. */
    public static BenchmarkSet of(Collection<String> ofBase, Collection<String> ofHead, MetricRules rules) {
        SortedSet<String> unmatched = new TreeSet<>(ofBase);
        unmatched.removeAll(ofHead);
        List<Benchmark> benchmarks = new ArrayList<>();
        for (String name : ofHead) {
            String baseName = ofBase.contains(name) ? name : formerName(name, unmatched, rules);
            unmatched.remove(baseName);
            benchmarks.add(new Benchmark(name, baseName));
        }
        unmatched.removeIf(name -> rules.isIgnored(new MetricName(name, MetricName.BYTECODES)));
        return new BenchmarkSet(benchmarks, List.copyOf(unmatched), "");
    }

    /** Benchmarks that can only be checked for failures. */
    public static BenchmarkSet withoutBase(Collection<String> ofHead, String baseFault) {
        return new BenchmarkSet(
                ofHead.stream().map(name -> new Benchmark(name, "")).toList(), List.of(), baseFault);
    }

    private static String formerName(String name, SortedSet<String> candidates, MetricRules rules) {
        List<String> renamed = candidates.stream()
                .filter(candidate -> name.equals(rules.renamed().get(candidate)))
                .toList();
        List<String> matches = renamed.isEmpty()
                ? candidates.stream()
                        .filter(candidate -> classAndMethod(candidate).equals(classAndMethod(name)))
                        .toList()
                : renamed;
        return matches.size() == 1 ? matches.get(0) : "";
    }

    private static String classAndMethod(String name) {
        return name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1);
    }

    /** The names of benchmarks that only the head build has. */
    List<String> added() {
        return benchmarks.stream()
                .filter(benchmark -> benchmark.baseName().isEmpty())
                .map(Benchmark::name)
                .toList();
    }
}
