package dev.steppe.gate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.gate.ForkRunner.Fork;
import dev.steppe.gate.RatioInterval.Pair;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Measures two builds in turns and compares them.
 *
 * <p>Each benchmark runs in forks in the order base, head, head, base, so that a slow drift of the machine affects both
 * builds alike. What counts is the ratio within a pair of neighbours. A pair during which others used much of the
 * machine is measured again. Metrics that became worse are suspects: their benchmarks are measured in a second round,
 * and only if that says the same is there a regression. Owned by one thread.
 */
public final class GateRun {
    private final GateConfig config;
    private final ForkRunner forks;
    private final ForkListener listener;
    private final Consumer<String> narrator;
    private final SortedMap<MetricName, MetricSeries> series = new TreeMap<>();
    private final SortedSet<MetricName> seen = new TreeSet<>(); // also those that are ignored
    private String obstacle = ""; // why the run ended early
    private boolean isLoaded; // whether that was because of other processes

    /** Receives the results of each fork that counts, so that they outlast an interruption. */
    @FunctionalInterface
    public interface ForkListener {
        /** {@code results}: as JMH writes them. */
        void measured(boolean isHead, JsonNode results) throws IOException;
    }

    /** {@code narrator} receives a line for each pair. */
    public GateRun(GateConfig config, ForkRunner forks, ForkListener listener, Consumer<String> narrator) {
        this.config = config;
        this.forks = forks;
        this.listener = listener;
        this.narrator = narrator;
    }

    /** Compares these benchmarks, which both builds have. */
    public GateReport run(Collection<String> benchmarks) throws OperatingFault, IOException, InterruptedException {
        for (String benchmark : benchmarks) {
            measure(1, benchmark, 1);
        }
        SortedMap<MetricName, MetricSeries> suspects = new TreeMap<>(series);
        suspects.values().removeIf(series -> !series.isSuspect());
        int rounds = suspects.isEmpty() || !obstacle.isEmpty() ? 1 : 2;
        if (rounds == 2) {
            SortedSet<String> again = new TreeSet<>();
            for (String benchmark : benchmarks) {
                if (suspects.keySet().stream().anyMatch(name -> isOf(benchmark, name))) {
                    again.add(benchmark);
                }
            }
            for (String benchmark : again) {
                measure(2, benchmark, suspects.size());
            }
        }
        return report(rounds, Math.max(1, suspects.size()));
    }

    /** Whether the metric is of this method, with any parameters. */
    private static boolean isOf(String benchmark, MetricName name) {
        return name.benchmark().equals(benchmark) || name.benchmark().startsWith(benchmark + "[");
    }

    /** Adds pairs until the round is clear, or the default number twice. */
    private void measure(int round, String benchmark, int suspectCount)
            throws OperatingFault, IOException, InterruptedException {
        int pairCount = 0;
        int disturbedCount = 0;
        int pairs = config.effort().pairs();
        while (obstacle.isEmpty()
                && (pairCount < pairs || (pairCount < 2 * pairs && !isClear(round, benchmark, suspectCount)))) {
            ForkSide firstSide = pairCount % 2 == 0 ? ForkSide.BASE : ForkSide.HEAD;
            Fork first = forks.run(firstSide, benchmark);
            Fork second = first == null
                    ? null
                    : forks.run(firstSide == ForkSide.BASE ? ForkSide.HEAD : ForkSide.BASE, benchmark);
            if (first == null || second == null) {
                obstacle = "the time of " + config.effort().timeMaxMs() / 1_000 + " s was over during " + benchmark
                        + ": set a longer time, or select fewer benchmarks";
                return;
            }
            double othersPct = Math.max(first.othersPct(), second.othersPct());
            if (config.isCalm(othersPct)) {
                pairCount++;
                add(round, firstSide == ForkSide.BASE ? first : second, firstSide == ForkSide.BASE ? second : first);
                narrator.accept(benchmark + ": pair " + pairCount + " of round " + round);
            } else if (++disturbedCount > pairs || !forks.awaitCalm()) {
                isLoaded = true;
                obstacle = String.format(
                        Locale.ROOT,
                        "other processes use the machine (%.0f %% of it during %s, and %d %% are allowed): run the gate"
                                + " when it is calm, or configure the clock cpu",
                        othersPct,
                        benchmark,
                        config.othersMaxPct());
            }
        }
    }

    private boolean isClear(int round, String benchmark, int suspectCount) {
        return series.entrySet().stream()
                .filter(entry -> isOf(benchmark, entry.getKey()))
                .filter(entry -> round == 1 || entry.getValue().isSuspect())
                .allMatch(entry -> entry.getValue().isClear(round, suspectCount));
    }

    private void add(int round, Fork base, Fork head) throws IOException {
        listener.measured(false, base.results());
        listener.measured(true, head.results());
        SortedMap<MetricName, Reading> before = JmhResults.readings(base.results());
        JmhResults.readings(head.results()).forEach((name, now) -> {
            seen.add(name);
            Reading then = before.get(name);
            if (then != null && !config.isIgnored(name, now.unit())) {
                series.computeIfAbsent(name, unused -> new MetricSeries(name, now.unit(), config))
                        .add(round, new Pair(then, now));
            }
        });
    }

    private GateReport report(int rounds, int suspectCount) {
        List<GateReport.Metric> metrics = series.values().stream()
                .filter(MetricSeries::hasInterval)
                .map(series -> series.metric(suspectCount, isLoaded, !obstacle.isEmpty()))
                .toList();
        List<String> reasons = new ArrayList<>();
        if (!obstacle.isEmpty()) {
            reasons.add(obstacle);
        } else if (metrics.isEmpty()) {
            reasons.add("there is no metric that both builds have: compare jars with the same benchmarks");
        }
        boolean isComplete = reasons.isEmpty();
        metrics.forEach(metric -> addReason(metric, reasons));
        if (isComplete) {
            config.unused(seen)
                    .forEach(name -> reasons.add(
                            "the configuration names " + name + ", which is no metric: correct or remove it"));
        }
        return new GateReport(verdict(metrics, isComplete), reasons, rounds, isComplete, metrics);
    }

    private static Verdict verdict(List<GateReport.Metric> metrics, boolean isComplete) {
        if (metrics.stream().anyMatch(metric -> metric.verdict() == Verdict.REGRESSION)) {
            return Verdict.REGRESSION;
        }
        boolean isUnclear = !isComplete || metrics.stream().anyMatch(metric -> metric.verdict() == Verdict.UNCLEAR);
        return isUnclear ? Verdict.UNCLEAR : Verdict.PASS;
    }

    private void addReason(GateReport.Metric metric, List<String> reasons) {
        RatioInterval worse = metric.worsening();
        if (metric.verdict() == Verdict.REGRESSION && Double.isInfinite(worse.ratio())) {
            reasons.add(metric.name() + " went from " + GateText.amount(metric.base()) + " to "
                    + GateText.amount(metric.head()));
        } else if (metric.verdict() == Verdict.REGRESSION) {
            reasons.add(String.format(
                    Locale.ROOT,
                    "%s is worse by %s (%s to %s), and %s is allowed",
                    metric.name(),
                    percent(worse.ratio() - 1),
                    percent(worse.low() - 1),
                    percent(worse.high() - 1),
                    percent(metric.threshold())));
        } else if (metric.verdict() == Verdict.UNCLEAR && obstacle.isEmpty()) {
            reasons.add(String.format(
                    Locale.ROOT,
                    "%s varies so much that it may be worse by %s: set more pairs or iterations, or ignore it",
                    metric.name(),
                    percent(worse.high() - 1)));
        }
    }

    private static String percent(double fraction) {
        return String.format(Locale.ROOT, "%.1f %%", 100 * fraction);
    }
}
