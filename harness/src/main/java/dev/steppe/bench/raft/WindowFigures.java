package dev.steppe.bench.raft;

import dev.steppe.doctor.MachineFiles;
import dev.steppe.doctor.ProcessorTimes;
import dev.steppe.meter.ProcessorMeter;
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

    /** The counters of machine and process at the start of a window. */
    record Start(ProcessorTimes machine, ProcessorMeter.Sample process) {
        static Start now() {
            return new Start(ProcessorTimes.of(MachineFiles.REAL), ProcessorMeter.OWN.sample());
        }
    }

    static WindowFigures of(int inFlightCount, long commitCount, long windowNs, Histogram latencies, Start start) {
        ProcessorMeter.Sample used = ProcessorMeter.OWN.sample().since(start.process());
        return new WindowFigures(
                inFlightCount,
                commitCount * (double) TimeUnit.SECONDS.toNanos(1) / windowNs,
                latencies.getValueAtPercentile(50) / US,
                latencies.getValueAtPercentile(99) / US,
                latencies.getValueAtPercentile(99.9) / US,
                used.processNs() / US / Math.max(1, commitCount),
                (double) used.allocatedBytes() / Math.max(1, commitCount),
                ProcessorTimes.of(MachineFiles.REAL)
                                .othersPctSince(start.machine())
                                .orElse(0)
                        / 100);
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
