package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * How long a token or secret is valid, and when to renew or replace it. Times are by the wall clock, as a later client
 * continues them.
 *
 * <p>A lease is renewed after half of its duration. Near its maximum TTL, Vault grants less and less; from a third of
 * the first duration on, the lease counts as not renewable. Such a lease is replaced when between a quarter and a sixth
 * of the first duration is left: at random, so that tasks which started together do not restart together.
 *
 * @param durationMs from {@code grantedEpochMs}
 * @param firstMs the duration that was granted at first; 0 = the lease never ends
 */
record Lease(long grantedEpochMs, long durationMs, long firstMs, boolean isRenewable) {
    /** The lease that a response, or its {@code auth} object, states. */
    static Lease of(JsonNode grant, long nowEpochMs) {
        long durationMs = TimeUnit.SECONDS.toMillis(grant.path("lease_duration").asLong());
        return new Lease(
                nowEpochMs, durationMs, durationMs, grant.path("renewable").asBoolean());
    }

    /** A lease that cannot be renewed; a duration of 0 never ends. */
    static Lease fixed(long durationMs, long nowEpochMs) {
        return new Lease(nowEpochMs, durationMs, durationMs, false);
    }

    Lease renewed(JsonNode grant, long nowEpochMs) {
        Lease next = of(grant, nowEpochMs);
        return new Lease(nowEpochMs, next.durationMs, firstMs, next.isRenewable && next.durationMs > firstMs / 3);
    }

    Lease withoutRenewal() {
        return new Lease(grantedEpochMs, durationMs, firstMs, false);
    }

    boolean isEndless() {
        return firstMs == 0;
    }

    boolean hasEnded(long nowEpochMs) {
        return !isEndless() && nowEpochMs - grantedEpochMs >= durationMs;
    }

    /** The time until the renewal or replacement of a lease that ends; 0 if that is due. */
    long delayMs(long nowEpochMs, RandomGenerator random) {
        long dueMs = isRenewable ? durationMs / 2 : durationMs - firstMs / 6 - random.nextLong(firstMs / 12 + 1);
        return Math.max(0, dueMs - Math.max(0, nowEpochMs - grantedEpochMs));
    }
}
