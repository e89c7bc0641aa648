package dev.steppe.agent.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.keyvalue.Receipts;
import org.junit.jupiter.api.Test;

final class ReceiptBudgetTest {
    private final ReceiptBudget budget = new ReceiptBudget();

    private int takeAll(String accessorId, long wallTimeMs) {
        int count = 0;
        while (budget.tryTake(accessorId, wallTimeMs)) {
            count++;
        }
        return count;
    }

    @Test
    void aTokenLeavesHalfOfTheReceiptsToTheOthers() {
        assertEquals(5_000, takeAll("greedy", 0));
        assertEquals(2_500, takeAll("other", 1));
        assertEquals(0, takeAll("greedy", Receipts.KEPT_MS - 1));
        assertEquals(5_000, takeAll("greedy", Receipts.KEPT_MS));
    }

    @Test
    void allTokensTogetherAreBounded() {
        int count = 0;
        for (int token = 0; token < 100; token++) {
            count += takeAll("token-" + token, 0);
        }
        assertEquals(10_000, count);
    }
}
