package dev.steppe.client.machine;

/**
 * Two readings of counters that only grow, from which rates follow.
 *
 * @param elapsedNs between the readings; above 0
 * @param timeMs wall clock of the second reading
 */
public record Measurement<T>(T before, T now, long elapsedNs, long timeMs) {}
