package dev.steppe.benchmarks.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.state.page.PageCopies;
import org.junit.jupiter.api.Test;

final class BatchWorldTest {
    @Test
    void numberOfCopiedPagesDoesNotGrowWithState() {
        PageCopies few = copiesOfOneBatch(1_024);
        PageCopies many = copiesOfOneBatch(51_200);
        assertEquals(few.pageCount(), many.pageCount());
        assertTrue(many.bytes() <= few.bytes() * 1.01, () -> few + " and " + many);
    }

    private static PageCopies copiesOfOneBatch(int allocationCount) {
        BatchWorld world = new BatchWorld();
        world.fleet = "fleet1024";
        world.allocations = allocationCount;
        world.load();
        world.turnOver();
        PageCopies copies = world.placeAndPublish();
        assertEquals(BatchWorld.BATCH_ROWS, world.view().journal().allocations().size());
        assertEquals(
                allocationCount + BatchWorld.BATCH_ROWS, world.view().content().allocationCount());
        return copies;
    }
}
