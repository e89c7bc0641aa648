package dev.steppe.load.report;

import dev.steppe.gate.compare.Change;
import dev.steppe.load.report.Difference.Kind;
import dev.steppe.load.report.SuitePart.Measured;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Compares the parts that two runs of {@code bench} have in common. */
record SuiteComparison(Run before, Run after) {
    /** How much the load of other processes may differ between the runs, in percent of all processors. */
    private static final double OTHERS_TOLERANCE_PCT = 10;

    /** A part of both runs. */
    private record Pair(SuitePart before, SuitePart after) {
        /** The part that names the figures: a failed part has none. */
        SuitePart described() {
            return after.isFailed() ? before : after;
        }

        ComparedFigure compare(Measured figure) {
            return new ComparedFigure(
                    after.name(),
                    figure.name(),
                    figure.label(),
                    before.figure(figure.name()).value(),
                    after.figure(figure.name()).value(),
                    figure::format,
                    change(figure));
        }

        private Change change(Measured figure) {
            if (before.isFailed() != after.isFailed()) {
                return after.isFailed() ? Change.WORSE : Change.BETTER;
            }
            Measured first = before.figure(figure.name());
            Measured second = after.figure(figure.name());
            Change change = Change.of(
                    first.values(),
                    second.values(),
                    figure.node().path("better").asText().equals("higher"));
            boolean isDifferent = change == Change.BETTER || change == Change.WORSE;
            return isDifferent && !first.isApartFrom(second) ? Change.UNKNOWN : change;
        }

        List<ComparedFigure> figures() {
            return described().figures().stream().map(this::compare).toList();
        }
    }

    private List<Pair> pairs() {
        return SuitePart.comparedOf(after).stream()
                .map(part -> new Pair(SuitePart.named(before, part.name()), part))
                .filter(pair -> pair.before().node().isObject())
                .toList();
    }

    List<Table> tables() {
        return pairs().stream()
                .map(pair -> ComparedFigure.table(pair.after().title(), pair.figures()))
                .toList();
    }

    Comparison verdict() {
        List<ComparedFigure> mainFigures = new ArrayList<>();
        List<ComparedFigure> figures = new ArrayList<>();
        for (Pair pair : pairs()) {
            figures.addAll(pair.figures());
            pair.described().figures().stream()
                    .filter(Measured::isMain)
                    .map(figure -> pair.compare(figure).named(pair.after().title() + ": " + figure.label()))
                    .forEach(mainFigures::add);
        }
        return new Comparison(before, after, differences(), mainFigures, figures);
    }

    private List<Difference> differences() {
        List<Difference> differences = new ArrayList<>(Difference.inSettings(before, after, List.of("suite", "seed")));
        if (differences.isEmpty()) {
            // Another version may run a part with other options.
            pairs().stream()
                    .filter(pair ->
                            !pair.before().commands().equals(pair.after().commands()))
                    .forEach(pair -> differences.add(new Difference(
                            Kind.SETTINGS,
                            pair.after().name(),
                            String.join("; ", pair.before().commands()),
                            String.join("; ", pair.after().commands()))));
        }
        if (pairs().size() != SuitePart.comparedOf(before).size()
                || pairs().size() != SuitePart.comparedOf(after).size()) {
            differences.add(new Difference(Kind.SETTINGS, "parts", partNames(before), partNames(after)));
        }
        addIfKnown(differences, Kind.SETTINGS, "objective", run -> run.setting("capacity.objective"));
        addIfKnown(differences, Kind.SETTINGS, "hosts", SuiteComparison::hostCount);
        addIfKnown(differences, Kind.MACHINE, "fitness", run -> run.setting("fitness.verdict"));
        differences.addAll(Difference.inMachine(before, after));
        for (Pair pair : pairs()) {
            double firstPct = pair.before().othersPct();
            double secondPct = pair.after().othersPct();
            if (Math.abs(firstPct - secondPct) > OTHERS_TOLERANCE_PCT) {
                differences.add(new Difference(
                        Kind.MACHINE,
                        "other processes during " + pair.after().name(),
                        Quantity.percent(firstPct),
                        Quantity.percent(secondPct)));
            }
        }
        return differences;
    }

    /** A report of an earlier release has no answers, which is no difference. */
    private void addIfKnown(List<Difference> differences, Kind kind, String name, Function<Run, String> value) {
        String first = value.apply(before);
        String second = value.apply(after);
        if (!first.equals(second) && !first.equals(Run.ABSENT) && !second.equals(Run.ABSENT)) {
            differences.add(new Difference(kind, name, first, second));
        }
    }

    private static String hostCount(Run run) {
        return String.valueOf(Math.max(1, run.document().path("hosts").size()));
    }

    private static String partNames(Run run) {
        return String.join(
                ", ", SuitePart.comparedOf(run).stream().map(SuitePart::name).toList());
    }
}
