package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlannerTurnoverTest {
    private final PlannerTurnover turnover = new PlannerTurnover();

    @ParameterizedTest
    @CsvSource({"1, 4", "40, 10"})
    void isDueOnceAQuarterOfTheStateOrFourMebibytesWereRemoved(long sizeMiB, long removedMiB) {
        turnover.onSize((sizeMiB + removedMiB) << 20);
        turnover.onSize(sizeMiB << 20);
        assertFalse(turnover.isRenewalDue(0));

        turnover.onSize((sizeMiB << 20) - 1);
        assertTrue(turnover.isRenewalDue(0));

        turnover.onRenewal();
        assertFalse(turnover.isRenewalDue(0));
    }

    @Test
    void isDueAfterManyEntriesWithoutAPlan() {
        assertFalse(turnover.isRenewalDue(16_384));
        assertTrue(turnover.isRenewalDue(16_385));
    }
}
