package dev.steppe.leader.broker;

/**
 * Times and limits of the broker.
 *
 * <p>By default a lease lasts 60 seconds. An evaluation is delivered again after 1 second and then after 20, and the
 * follow-up of the third delivery runs 1 to 6 minutes later.
 *
 * @param leaseMs how long a planner may hold a lease without extending it; 1 and up
 * @param deliveriesMax after this many deliveries without a response the evaluation fails; 1 and up
 * @param firstRedeliveryMs delay before the second delivery
 * @param redeliveryStepMs delay before delivery n + 1 for n at least 2: (n - 1) times this
 * @param followUpAfterMs shortest delay of the follow-up of a failed evaluation
 * @param followUpSpreadMs follow-ups are spread over this additional time, by evaluation id; 0 = no spread
 * @param retryMs delay of an evaluation whose plans were rejected too often; 1 and up
 */
public record BrokerConfig(
        long leaseMs,
        int deliveriesMax,
        long firstRedeliveryMs,
        long redeliveryStepMs,
        long followUpAfterMs,
        long followUpSpreadMs,
        long retryMs) {
    /**
     * 60 s leases; 3 deliveries, the second after 1 s, the third after 20 s; follow-ups after 1 to 6 minutes, retry
     * after 1.
     */
    public static final BrokerConfig DEFAULT = new BrokerConfig(60_000, 3, 1_000, 20_000, 60_000, 300_000, 60_000);

    /** Refuses times and limits out of range. */
    public BrokerConfig {
        if (leaseMs < 1 || deliveriesMax < 1 || retryMs < 1) {
            throw new IllegalArgumentException("leaseMs, deliveriesMax and retryMs must be positive: " + leaseMs + ", "
                    + deliveriesMax + ", " + retryMs);
        }
        if (firstRedeliveryMs < 0 || redeliveryStepMs < 0 || followUpAfterMs < 0 || followUpSpreadMs < 0) {
            throw new IllegalArgumentException("waits of the broker must not be negative");
        }
    }

    /** Delay after delivery number {@code deliveryCount} (1 and up) ended without a response. */
    long redeliveryAfterMs(int deliveryCount) {
        return deliveryCount < 2 ? firstRedeliveryMs : (deliveryCount - 1) * redeliveryStepMs;
    }

    /** Delay of the follow-up of the failed evaluation {@code evalId}: the same on every leader. */
    long followUpWaitMs(long evalId) {
        long spread = followUpSpreadMs == 0 ? 0 : Math.floorMod(evalId * 0x9E3779B97F4A7C15L, followUpSpreadMs);
        return followUpAfterMs + spread;
    }
}
