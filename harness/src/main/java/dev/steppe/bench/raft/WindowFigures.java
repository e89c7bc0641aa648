package dev.steppe.bench.raft;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The results of one window of a closed loop.
 *
 * @param inFlightCount commands in flight
 * @param commitsPerSecond acknowledged commands per second
 * @param p50Us latency from offer to acknowledgement, microseconds
 * @param processorUs CPU time of the process for one command, microseconds
 * @param allocatedBytes heap bytes allocated by the process for one command
 * @param foreignShare share of the machine's CPU that other processes used, 0 to 1
 */
public record WindowFigures(
        int inFlightCount,
        double commitsPerSecond,
        double p50Us,
        double p99Us,
        double p999Us,
        double processorUs,
        double allocatedBytes,
        double foreignShare) {
    private static final double US = 1_000.0;

    static WindowFigures of(
            int inFlightCount, long commitCount, long windowNs, Histogram latencies, ProcessorMeter meter) {
        return new WindowFigures(
                inFlightCount,
                commitCount * (double) TimeUnit.SECONDS.toNanos(1) / windowNs,
                latencies.getValueAtPercentile(50) / US,
                latencies.getValueAtPercentile(99) / US,
                latencies.getValueAtPercentile(99.9) / US,
                meter.ownNs() / US / Math.max(1, commitCount),
                (double) meter.allocatedBytes() / Math.max(1, commitCount),
                meter.foreignShare());
    }

    /** One line that {@link #decode} reads in another process. */
    public String encode() {
        return String.format(
                Locale.ROOT,
                "%d %.1f %.2f %.2f %.2f %.3f %.2f %.4f",
                inFlightCount,
                commitsPerSecond,
                p50Us,
                p99Us,
                p999Us,
                processorUs,
                allocatedBytes,
                foreignShare);
    }

    /** Reads the output of {@link #encode}. */
    public static WindowFigures decode(String line) {
        String[] words = line.split(" ", -1);
        if (words.length != 8) {
            throw new IllegalArgumentException("eight figures were expected: " + line);
        }
        return new WindowFigures(
                Integer.parseInt(words[0]),
                Double.parseDouble(words[1]),
                Double.parseDouble(words[2]),
                Double.parseDouble(words[3]),
                Double.parseDouble(words[4]),
                Double.parseDouble(words[5]),
                Double.parseDouble(words[6]),
                Double.parseDouble(words[7]));
    }
}
