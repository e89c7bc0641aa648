package dev.steppe.gate.compare;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Measures two builds in turns and compares them: first their counts, then their times.
 *
 * <p>Each benchmark runs in forks in the order base, head, head, base, so that a slow drift of the machine affects both
 * builds alike. Only the ratio within a pair of neighbours is judged. A timed pair during which others used much of the
 * machine is measured again; if that persists, such pairs count like any others. Metrics that became worse are
 * suspects: unless both builds repeat their count, their benchmarks are measured in a second round, which must agree.
 * Benchmarks that run the same code in both builds are timed last, and briefly. Owned by one thread.
 *
 * <p>{@code engine/docs/measure/gate.md#how-it-decides} has the rules, and
 * {@code engine/docs/internals/measuring.md#the-gate} has their numbers.
 */
public final class GateRun {
    /** A mean of fewer operations is named among the limits. */
    private static final int MEAN_OPERATIONS_MIN = 500;
    /** Times that may clear a count get this many times the pairs, which halves their interval. */
    private static final int CLEARING_FACTOR = 4;

    private final GateConfig config;
    private final ForkRunner forks;
    private final ForkListener listener;
    private final Consumer<String> narrator;
    private final List<Comparison> comparisons = new ArrayList<>();
    private final Forecast forecast;
    private String obstacle = ""; // why the run ended early
    private String disturbance = ""; // why the machine counts as busy
    private int rounds = 1;
    private String java = "";

    /** Receives the forks at once, so that their results outlast an interruption. */
    public interface ForkListener {
        /** A timed fork that is compared. */
        void timed(ForkSide side, Fork.Measured fork) throws IOException;

        /** A fork of either build that failed. */
        void failed(ForkSide side, String benchmark, Fork.Failed fork) throws IOException;
    }

    /** {@code narrator} receives the expected duration, and a line before each pair. */
    public GateRun(GateConfig config, ForkRunner forks, ForkListener listener, Consumer<String> narrator) {
        this.config = config;
        this.forks = forks;
        this.listener = listener;
        this.narrator = narrator;
        forecast = new Forecast(config, forks, comparisons);
    }

    /** Compares the benchmarks that both builds have, and checks that the others of the head build run. */
    public GateReport run(BenchmarkSet set, Acceptance acceptance)
            throws OperatingFault, IOException, InterruptedException {
        set.benchmarks().forEach(benchmark -> comparisons.add(new Comparison(benchmark, config, acceptance)));
        forecast.plan();
        if (comparisons.stream().anyMatch(Comparison::isComparable)) {
            narrator.accept(forecast.opening());
        }
        for (Comparison comparison : comparisons) {
            if (!comparison.isComparable()) {
                checkHead(comparison, config.measures().get(0));
            }
        }
        for (Measure measure : config.measures()) {
            if (measure == Measure.TIMES) {
                comparisons.stream().filter(Comparison::hasEqualCounts).forEach(this::compareCode);
                forecast.plan();
            }
            measure(
                    measure,
                    comparisons.stream()
                            .filter(Predicate.not(Comparison::isUnchanged))
                            .toList());
            measure(
                    measure,
                    comparisons.stream().filter(Comparison::isUnchanged).toList());
        }
        return report(set, acceptance);
    }

    private void compareCode(Comparison comparison) {
        String change = forks.change(comparison.benchmark());
        if (change.isEmpty()) {
            comparison.markUnchanged();
        }
        narrator.accept(comparison.benchmark().name() + ": the counts are equal, "
                + (change.isEmpty() ? "and so is the code" : "but " + change));
    }

    private void measure(Measure measure, List<Comparison> selected)
            throws OperatingFault, IOException, InterruptedException {
        for (Comparison comparison : selected) {
            measureRound(comparison, measure, 1);
            comparison.checkCountsByClock(false);
        }
        List<MetricSeries> suspects = selected.stream()
                .flatMap(comparison -> comparison.series(measure).stream())
                .filter(MetricSeries::needsSecondRound)
                .toList();
        suspects.forEach(suspect -> suspect.shareErrorAmong(suspects.size()));
        for (Comparison comparison : selected) {
            if (comparison.series(measure).stream().anyMatch(MetricSeries::needsSecondRound)) {
                rounds = obstacle.isEmpty() ? 2 : rounds;
                measureRound(comparison, measure, 2);
            }
            comparison.checkCountsByClock(true);
        }
    }

    private void measureRound(Comparison comparison, Measure measure, int round)
            throws OperatingFault, IOException, InterruptedException {
        int pairCount = 0;
        int disturbedCount = 0;
        while (needsPair(comparison, measure, round, pairCount)) {
            if (!obstacle.isEmpty() || !comparison.isComparable()) {
                comparison.cutShort(measure);
                return;
            }
            narrator.accept(comparison.benchmark().name() + ": pair " + (pairCount + 1) + " of round " + round + ", "
                    + measure.text() + forecast.remark());
            double othersPct = measurePair(comparison, measure, round, pairCount % 2 == 0);
            if (isUsable(measure, othersPct)) {
                pairCount++;
            } else if (othersPct >= 0 && (++disturbedCount > config.effort().pairs() || !forks.awaitCalm())) {
                disturbance = String.format(
                        Locale.ROOT,
                        "other processes use the machine (%.0f %% of it during %s, and %d %% are allowed), which may"
                                + " widen the intervals of times: run the gate when it is calm, or configure the clock"
                                + " cpu",
                        othersPct,
                        comparison.benchmark().name(),
                        config.othersMaxPct());
            }
        }
    }

    private boolean needsPair(Comparison comparison, Measure measure, int round, int pairCount) {
        int pairs = config.effort().pairs();
        int least = measure == Measure.TIMES ? pairs : 1;
        if (comparison.isUnchanged()
                && round == 1
                && pairCount >= Comparison.UNCHANGED_PAIRS
                && !comparison.seemsSlower()) {
            return false;
        }
        // The gate does not wait for times to become clear where the counts have decided.
        boolean isPatient = measure == Measure.TIMES && (round == 2 || !comparison.isDecidedByCounts());
        int most = isPatient ? 2 * pairs : pairs;
        return pairCount < least
                || (round == 1 && pairCount < 2 * pairs && comparison.awaitsSuspect())
                || (round == 1 && pairCount < CLEARING_FACTOR * pairs && comparison.awaitsClock())
                || (pairCount < most && !comparison.series(measure).stream().allMatch(known -> known.isClear(round)));
    }

    private boolean isUsable(Measure measure, double othersPct) {
        return othersPct >= 0 && (measure == Measure.COUNTS || config.isCalm(othersPct) || !disturbance.isEmpty());
    }

    /** Adds a pair if it is usable. Returns the part of the machine that others used; -1 if a fork did not end well. */
    private double measurePair(Comparison comparison, Measure measure, int round, boolean isBaseFirst)
            throws OperatingFault, IOException, InterruptedException {
        ForkSide firstSide = isBaseFirst ? ForkSide.BASE : ForkSide.HEAD;
        Fork firstFork = fork(comparison, firstSide, measure);
        if (isBaseFirst && firstFork instanceof Fork.Failed) {
            checkHead(comparison, measure);
        }
        if (!(firstFork instanceof Fork.Measured first)
                || !(fork(comparison, isBaseFirst ? ForkSide.HEAD : ForkSide.BASE, measure)
                        instanceof Fork.Measured second)) {
            return -1;
        }
        double othersPct = Math.max(first.othersPct(), second.othersPct());
        if (isUsable(measure, othersPct)) {
            Fork.Measured base = isBaseFirst ? first : second;
            Fork.Measured head = isBaseFirst ? second : first;
            if (measure == Measure.TIMES) {
                listener.timed(ForkSide.BASE, base);
                listener.timed(ForkSide.HEAD, head);
            }
            comparison.add(round, measure, base, head);
            java = head.java();
        }
        return othersPct;
    }

    private void checkHead(Comparison comparison, Measure measure)
            throws OperatingFault, IOException, InterruptedException {
        narrator.accept(comparison.benchmark().name() + ": the head build alone");
        fork(comparison, ForkSide.HEAD, measure);
    }

    /** Runs a fork, and notes if it did not end well. */
    private Fork fork(Comparison comparison, ForkSide side, Measure measure)
            throws OperatingFault, IOException, InterruptedException {
        String name = comparison.benchmark().name(side);
        Fork fork = forks.run(side, comparison.benchmark(), measure);
        if (fork instanceof Fork.Failed failed) {
            comparison.fail(side, failed.reason());
            listener.failed(side, name, failed);
        } else if (fork instanceof Fork.OutOfTime) {
            obstacle = obstacle.isEmpty()
                    ? "the time of " + config.effort().timeMaxMs() / 1_000 + " s was over during " + name
                            + ": set a longer time, or select fewer benchmarks"
                    : obstacle;
            comparison.leaveUnchecked();
        }
        return fork;
    }

    private GateReport report(BenchmarkSet set, Acceptance acceptance) {
        List<GateReport.Metric> metrics = all(Comparison::metrics).stream()
                .sorted(Comparator.comparing(GateReport.Metric::name))
                .toList();
        List<GateReport.Failure> failures = all(Comparison::failures);
        List<String> reasons = new ArrayList<>();
        failures.forEach(failure -> reasons.add(failure.reason()));
        reasons.addAll(all(Comparison::regressions));
        boolean isExcused = !set.baseFault().isEmpty() || comparisons.stream().anyMatch(Comparison::hasFailed);
        boolean isEmpty = metrics.isEmpty() && !isExcused;
        if (!disturbance.isEmpty()) {
            reasons.add(disturbance);
        }
        if (!obstacle.isEmpty()) {
            reasons.add(obstacle);
        } else if (isEmpty) {
            reasons.add("there is no metric that both builds have: compare jars with the same benchmarks");
        }
        reasons.addAll(all(Comparison::notes));
        boolean mayBeRenamed = !set.removed().isEmpty() && !set.added().isEmpty();
        reasons.addAll(unmatched(set, mayBeRenamed));
        boolean isComplete = obstacle.isEmpty() && disturbance.isEmpty() && !isEmpty && failures.isEmpty();
        // A configuration may also serve runs with other measures.
        if (isComplete && !isExcused && config.measures().contains(Measure.TIMES)) {
            config.rules()
                    .unused(all(comparison -> List.copyOf(comparison.seen())))
                    .forEach(name -> reasons.add(
                            "the configuration names " + name + ", which is no metric: correct or remove it"));
        }
        acceptance
                .unused(metrics.stream().map(GateReport.Metric::name).toList())
                .forEach(name -> reasons.add("--accept names " + name + ", which is no compared metric or benchmark"));
        List<Verdict> verdicts = comparisons.stream().map(Comparison::verdict).toList();
        boolean isUnclear = isEmpty || mayBeRenamed || verdicts.contains(Verdict.UNCLEAR);
        Verdict verdict =
                verdicts.contains(Verdict.REGRESSION) ? Verdict.REGRESSION : isUnclear ? Verdict.UNCLEAR : Verdict.PASS;
        GateReport.Details details =
                new GateReport.Details(failures, all(Comparison::growth), limits(), unjudged(), java, exemptions());
        return new GateReport(verdict, reasons, rounds, isComplete, metrics, details);
    }

    private GateReport.Exemptions exemptions() {
        return new GateReport.Exemptions(
                names(Comparison::isUnchanged),
                all(comparison -> comparison.names(MetricSeries::isOverruled)),
                all(comparison -> comparison.names(MetricSeries::isAccepted)));
    }

    private static List<String> unmatched(BenchmarkSet set, boolean mayBeRenamed) {
        if (!set.baseFault().isEmpty()) {
            return List.of("nothing is compared, and the head build is only checked for failures: " + set.baseFault());
        }
        List<String> notes = new ArrayList<>();
        if (!set.removed().isEmpty()) {
            notes.add("only the base build has " + GateText.some(set.removed()) + ", which cannot be compared"
                    + (mayBeRenamed ? ": list the change in renamed, or the old name in ignore" : ""));
        }
        if (!set.added().isEmpty()) {
            notes.add("only the head build has " + GateText.some(set.added()) + ", which cannot be compared");
        }
        return Collections.unmodifiableList(notes);
    }

    private List<String> unjudged() {
        List<String> unjudged = new ArrayList<>();
        List<String> withoutTimes = names(Comparison::hasUnjudgedTimes);
        if (!withoutTimes.isEmpty()) {
            boolean areMeasured = obstacle.isEmpty() && !disturbance.isEmpty();
            unjudged.add(
                    (areMeasured ? "small changes in the times of " : "the times of ") + GateText.some(withoutTimes));
        }
        List<MetricName> lackingSamples = all(Comparison::lackingSamples);
        if (!lackingSamples.isEmpty()) {
            unjudged.add(GateText.some(lackingSamples) + " (too few samples)");
        }
        List<String> unsettled =
                names(comparison -> comparison.unsettled().stream().anyMatch(Settling::isSystematic));
        if (!unsettled.isEmpty()) {
            unjudged.add("the steady state of " + GateText.some(unsettled));
        }
        List<String> withoutBase = names(Comparison::failsOnlyInBase);
        if (!withoutBase.isEmpty()) {
            unjudged.add("all of " + GateText.some(withoutBase));
        }
        return unjudged;
    }

    private List<String> names(Predicate<Comparison> isWanted) {
        return comparisons.stream()
                .filter(isWanted)
                .map(comparison -> comparison.benchmark().name())
                .toList();
    }

    private List<String> limits() {
        List<String> limits = new ArrayList<>(forks.limits());
        if (!config.measures().contains(Measure.TIMES)) {
            limits.add("Times were not measured.");
        } else if (!obstacle.isEmpty()) {
            limits.add("Times were not measured to the end.");
        } else if (config.clock() == GateConfig.Clock.CPU) {
            limits.add("Processor time does not show waiting for locks, disks or the network.");
        } else {
            limits.add("Times do not show a change within their intervals.");
        }
        if (!config.measures().contains(Measure.COUNTS)) {
            limits.add("Counts were not measured.");
        }
        List<String> unchanged = names(Comparison::isUnchanged);
        if (!unchanged.isEmpty()) {
            limits.add("Both builds run the same code for " + GateText.some(unchanged)
                    + ", so timing stopped as soon as no time exceeded its threshold.");
        }
        all(Comparison::unsettled).stream()
                .filter(settling -> !settling.isSystematic())
                .forEach(settling -> limits.add(settling.note() + "."));
        List<String> ofOneIteration =
                names(comparison -> !comparison.benchmark().name().startsWith(MetricName.LOAD)
                        && !comparison.series(Measure.TIMES).isEmpty()
                        && comparison.seen().stream().noneMatch(MetricName::isEnd));
        if (!ofOneIteration.isEmpty()) {
            limits.add("One iteration cannot show whether the forks of " + GateText.some(ofOneIteration)
                    + " have settled.");
        }
        List<MetricSeries> times = all(comparison -> comparison.series(Measure.TIMES));
        List<String> leftOut = withSamples(times.stream().filter(MetricSeries::isLeftOut));
        if (!leftOut.isEmpty()) {
            limits.add("Too few samples to compare " + GateText.some(leftOut) + ": a fork needs "
                    + Percentile.P999.samplesMin() + ".");
        }
        List<String> ofFew = withSamples(times.stream()
                .filter(time -> time.name().isMean() && time.sampleCount() > 0)
                .filter(time -> time.sampleCount() < MEAN_OPERATIONS_MIN));
        if (!ofFew.isEmpty()) {
            limits.add("A stall may be too rare for the few operations of a fork: " + GateText.some(ofFew) + ".");
        }
        return limits;
    }

    private static List<String> withSamples(Stream<MetricSeries> series) {
        return series.map(known -> known.name() + " (" + known.sampleCount() + ")")
                .toList();
    }

    private <T> List<T> all(Function<Comparison, List<T>> part) {
        return comparisons.stream().flatMap(part.andThen(List::stream)).toList();
    }
}
