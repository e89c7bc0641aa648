package dev.steppe.agent.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.http.MemoryBudget.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private static final int LARGE = 1 << 20;

    private final AtomicLong nowNs = new AtomicLong();
    private final MemoryBudget budget = new MemoryBudget(200, 2L * LARGE, nowNs::get);
    private final List<String> revoked = new ArrayList<>();

    private Lease lease(String name) {
        return budget.lease(() -> revoked.add(name));
    }

    @Test
    void refusesALargeTransferWhileTheOthersProgress() {
        Lease first = lease("first");
        assertTrue(first.resize(LARGE));
        assertTrue(lease("second").resize(LARGE));
        assertFalse(lease("third").resize(LARGE));
        assertTrue(lease("small").resize(100));
        nowNs.addAndGet(MemoryBudget.STALL_NS);
        first.onProgress();
        assertTrue(lease("fourth").resize(LARGE));
        assertEquals(List.of("second"), revoked);
        assertEquals(2L * LARGE + 100, budget.usedBytes());
    }

    @Test
    void revokesTheOldestSmallTransferUnlessItIsPinned() {
        Lease stalled = lease("stalled");
        assertTrue(lease("pinned").pin(100));
        assertTrue(stalled.resize(100));
        assertTrue(lease("new").pin(100));
        assertEquals(List.of("stalled"), revoked);
        assertFalse(stalled.resize(1), "a revoked lease has ended");
        assertTrue(lease("overflow").pin(100));
        assertTrue(lease("large").pin(2L * LARGE));
        assertFalse(lease("late").resize(1));
    }

    @Test
    void countsASharedContentOnce() {
        Content content = Content.of(new byte[LARGE]);
        List<Lease> leases = List.of(budget.lease(content, () -> {}), budget.lease(content, () -> {}));
        leases.forEach(lease -> assertTrue(lease.resize(10)));
        assertEquals(LARGE + 20, budget.usedBytes());
        leases.forEach(Lease::release);
        assertEquals(0, budget.usedBytes());
    }
}
