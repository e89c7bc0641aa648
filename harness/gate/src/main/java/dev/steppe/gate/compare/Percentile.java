package dev.steppe.gate.compare;

/** The percentiles of durations that a gate compares. Each comes from all samples of a fork. */
public enum Percentile {
    P50("p50", 500),
    P99("p99", 990),
    P999("p99.9", 999);

    private static final int MILLE = 1_000;

    private final String part;
    private final int perMille;

    Percentile(String part, int perMille) {
        this.part = part;
        this.perMille = perMille;
    }

    /** As it ends a {@link MetricName}. */
    public String part() {
        return part;
    }

    /** From 0 to 100. */
    public double percent() {
        return perMille / 10.0;
    }

    /** Its place among so many samples in ascending order, from 1. */
    public long rank(long sampleCount) {
        return (sampleCount * perMille + MILLE - 1) / MILLE;
    }

    /** With fewer samples, the percentile is only the largest sample. */
    int samplesMin() {
        return MILLE / (MILLE - perMille);
    }
}
