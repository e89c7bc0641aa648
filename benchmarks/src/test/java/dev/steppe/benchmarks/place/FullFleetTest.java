package dev.steppe.benchmarks.place;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import org.junit.jupiter.api.Test;

final class FullFleetTest {
    @Test
    void staysFullWithItsQueueWhileJobsTurnOver() throws OperatingFault {
        try (FullFleet fleet = new FullFleet(6, true)) {
            fleet.fill(50);
            long entryCount = fleet.entryCount();
            for (int i = 0; i < 5; i++) {
                fleet.turnOver();
            }
            assertTrue(fleet.entryCount() >= entryCount + 2 * 5, "an end and a submission in each turn");
            assertTrue(fleet.usedPct() >= 60, () -> fleet.usedPct() + " % are used");
            assertTrue(fleet.waitingCount() >= 40, () -> fleet.waitingCount() + " wait");
        }
    }
}
