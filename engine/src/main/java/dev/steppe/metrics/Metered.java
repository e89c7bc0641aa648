package dev.steppe.metrics;

/** An engine whose server is in this process, so that a collector can read its histograms. */
public interface Metered {
    /** The measurements of the server. */
    ServerMeter meter();

    /** The name of the server's region. */
    String region();
}
