package dev.steppe.agent.serving;

import dev.steppe.keyvalue.Receipts;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the receipts that a server adds to the state within {@link Receipts#KEPT_MS}. A token gets a receipt only
 * while it has fewer than are left, so it leaves the other tokens at least as many as it takes. Thread-safe.
 */
final class ReceiptBudget {
    private static final int RECEIPTS_MAX = 10_000;

    /** Look-up only. */
    private final Map<String, Integer> countByAccessor = new HashMap<>();

    private long period = -1;
    private int freeCount;

    /** Takes a receipt if the token may have another. Requests without a token share the empty {@code accessorId}. */
    synchronized boolean tryTake(String accessorId, long wallTimeMs) {
        if (wallTimeMs / Receipts.KEPT_MS != period) {
            period = wallTimeMs / Receipts.KEPT_MS;
            countByAccessor.clear();
            freeCount = RECEIPTS_MAX;
        }
        if (countByAccessor.getOrDefault(accessorId, 0) >= freeCount) {
            return false;
        }
        countByAccessor.merge(accessorId, 1, Integer::sum);
        freeCount--;
        return true;
    }
}
