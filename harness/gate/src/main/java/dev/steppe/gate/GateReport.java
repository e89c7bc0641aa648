package dev.steppe.gate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The result of a gate.
 *
 * @param reasons why the verdict is not {@link Verdict#PASS}, and what else its reader should know
 * @param rounds 2 if there were suspects to measure again
 * @param isComplete whether every benchmark was measured to the end
 * @param metrics by name
 */
public record GateReport(Verdict verdict, List<String> reasons, int rounds, boolean isComplete, List<Metric> metrics) {
    /** Takes ordered copies. */
    public GateReport {
        reasons = List.copyOf(reasons);
        metrics = List.copyOf(metrics);
    }

    /**
     * A metric of both builds.
     *
     * @param unit as JMH writes it
     * @param isHigherBetter whether a ratio above 1 is an improvement
     * @param base median over the forks
     * @param head median over the forks
     * @param threshold the change for the worse that is allowed, as a fraction
     * @param pairs compared forks of each build
     */
    public record Metric(
            MetricName name,
            String unit,
            boolean isHigherBetter,
            double base,
            double head,
            RatioInterval change,
            double threshold,
            Verdict verdict,
            int pairs) {

        /** How large the metric is now, as a multiple of what it was, if more is worse; else the inverse. */
        RatioInterval worsening() {
            return isHigherBetter ? change.inverse() : change;
        }

        /** The change that such a measurement can just see, as a fraction. */
        public double noise() {
            RatioInterval worse = worsening();
            return worse.high() == worse.low() ? 0 : Math.sqrt(worse.high() / worse.low()) - 1;
        }
    }

    /** With more reasons. */
    public GateReport because(Collection<String> more) {
        List<String> all = new ArrayList<>(reasons);
        all.addAll(more);
        return new GateReport(verdict, all, rounds, isComplete, metrics);
    }
}
