package dev.steppe.load;

import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Tests at growing rates.
 *
 * @param kneePerSecond the highest rate that kept the objective, in placements per second; 0 if none did
 * @param steps in the order in which they were run
 */
public record Ramp(Objective objective, double kneePerSecond, List<Step> steps) {
    /** Takes a copy. */
    public Ramp {
        steps = List.copyOf(steps);
    }

    /**
     * The test at one rate.
     *
     * @param rate of submission, in placements per second
     * @param placementsPerSecond that were made
     * @param unplaced allocations that found no node; then the objective is not kept
     * @param p50Us of the total time, as the others
     * @param objectiveUs the percentile of the objective
     */
    public record Step(
            double rate,
            double placementsPerSecond,
            long unplaced,
            double p50Us,
            double p99Us,
            double p999Us,
            double objectiveUs,
            boolean isKept) {
        static Step of(double rate, LoadReport report, Objective objective) {
            LoadReport.Outcome outcome = report.outcome();
            return of(
                    rate,
                    outcome.placementsPerSecond(),
                    outcome.submitted() - outcome.placed(),
                    report.total(),
                    objective);
        }

        static Step of(double rate, double placementsPerSecond, long unplaced, Histogram total, Objective objective) {
            return new Step(
                    rate,
                    placementsPerSecond,
                    unplaced,
                    total.getValueAtPercentile(50) / 1e3,
                    total.getValueAtPercentile(99) / 1e3,
                    total.getValueAtPercentile(99.9) / 1e3,
                    total.getValueAtPercentile(objective.percentile()) / 1e3,
                    objective.judge(total, unplaced == 0).isKept());
        }
    }
}
