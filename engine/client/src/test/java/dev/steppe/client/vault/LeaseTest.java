package dev.steppe.client.vault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LeaseTest {
    private final Random random = new Random(1);

    private static JsonNode grant(long durationS) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("lease_duration", durationS)
                .put("renewable", true);
    }

    @Test
    void isRenewedAfterHalfOfItsDurationAlsoByALaterClient() {
        Lease lease = Lease.of(grant(60), 1_000);
        assertEquals(30_000, lease.delayMs(1_000, random));
        assertEquals(10_000, lease.delayMs(21_000, random));
        assertEquals(0, lease.delayMs(50_000, random));
        assertEquals(30_000, lease.delayMs(-500_000, random), "the clock was set back");
    }

    @Test
    void isReplacedShortlyBeforeAnyMaximumTtl() {
        for (long maxS = 60; maxS <= 300; maxS++) {
            long nowMs = 0;
            Lease lease = Lease.of(grant(60), nowMs);
            while (lease.isRenewable()) {
                nowMs += lease.delayMs(nowMs, random);
                lease = lease.renewed(grant(Math.min(60, maxS - nowMs / 1_000)), nowMs);
            }
            long leftMs = maxS * 1_000 - nowMs - lease.delayMs(nowMs, random);
            assertTrue(leftMs >= 9_000 && leftMs <= 16_000, leftMs + " ms are left of " + maxS + " s");
        }
    }

    @Test
    void endsUnlessItBeganWithoutADuration() {
        assertFalse(Lease.of(grant(0), 0).hasEnded(Long.MAX_VALUE));
        assertFalse(Lease.of(grant(1), 0).hasEnded(999));
        assertTrue(Lease.of(grant(1), 0).hasEnded(1_000));
        assertTrue(Lease.of(grant(1), 0).renewed(grant(0), 900).hasEnded(900));
    }
}
