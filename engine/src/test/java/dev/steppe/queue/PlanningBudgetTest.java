package dev.steppe.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.queue.PlanningBudget.Extra;
import org.junit.jupiter.api.Test;

/** Planning gets a tenth of the time, however much there is to plan. */
final class PlanningBudgetTest {
    private final PlanningBudget budget = new PlanningBudget();

    /** Spends what one duty cycle allows. */
    private void cycle(long nowMs) {
        budget.beginCycle(nowMs, 200);
        while (budget.allowsMore()) {
            budget.spend(100);
        }
    }

    @Test
    void allowsATenthOfTheTimeAfterItsFirstCredit() {
        for (long nowMs = 0; nowMs <= 10_000; nowMs++) {
            cycle(nowMs);
        }

        assertEquals(500_000 + 9_000 * 500, budget.spentUnits(), 15_000);
    }

    @Test
    void allowsAFewSearchesASecondWhileRowsKeepChanging() {
        for (long nowMs = 0; nowMs <= 10_000; nowMs++) {
            budget.onRows(nowMs % 100 == 0 ? 1 : 0);
            cycle(nowMs);
        }

        assertEquals(500_000 + 10_000 * 5 + 100 * 20, budget.spentUnits(), 1_000);
    }

    @Test
    void endsADutyCycleLongBeforeItsCredit() {
        cycle(0);
        long firstUnits = budget.spentUnits();
        cycle(0);

        assertEquals(20_000, budget.spentUnits() - firstUnits);
        assertTrue(budget.isCycleOver());
    }

    @Test
    void letsFewerJobsReserveWhileChangesUseUpTheCreditAndAllAgainAtRest() {
        int holderCount = 256;
        for (long nowMs = 0; nowMs < 3_000; nowMs++) {
            cycle(nowMs);
            holderCount = budget.holdersMax(true);
        }
        assertEquals(4, holderCount);

        budget.beginCycle(60_000, 200);

        assertEquals(256, budget.holdersMax(false));
    }

    @Test
    void extraWorkUsesSpareCreditAndThenOnlyItsOwnAllowance() {
        budget.beginCycle(0, 200);
        budget.charge(Extra.GAIN, 20_500);
        assertTrue(budget.allows(Extra.GAIN));

        budget.spend(150_000);

        assertFalse(budget.allows(Extra.GAIN));
        assertTrue(budget.allows(Extra.WIDE_CHOICE));
    }

    @Test
    void letsUnplaceableJobsTryAgainThoughGainsUseUpTheirAllowance() {
        budget.charge(Extra.RETRY, 20_500);
        long nowMs = 0;
        for (; !budget.hasAllowance(Extra.RETRY) && nowMs < 10_000; nowMs++) {
            budget.beginCycle(nowMs, 200);
            budget.charge(Extra.GAIN, 100);
        }

        assertEquals(502, nowMs);
    }
}
