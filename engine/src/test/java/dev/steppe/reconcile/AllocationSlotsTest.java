package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import org.junit.jupiter.api.Test;

final class AllocationSlotsTest {
    private final AllocationSlots slots = new AllocationSlots(4, new BitSet());

    @Test
    void choosesTheLowestFreeNameBeforeSharingNames() {
        slots.take(0);
        slots.take(2);
        assertEquals(1, slots.next());
        assertEquals(3, slots.next());
        assertEquals(0, slots.next());
        assertEquals(1, slots.next());
        slots.release(2);
        assertEquals(2, slots.next());
    }

    @Test
    void givesTheServingVersionTheNameOfACanaryBeforeANameThatItHolds() {
        AllocationSlots single = new AllocationSlots(1, new BitSet());
        single.takeForCanary(0);
        single.takeForCanary(1);
        assertEquals(0, single.next());
        assertEquals(1, single.nextBeyond(2));
    }

    @Test
    void renamesOnlyAllocationsWithSharedNames() {
        slots.take(1);
        slots.take(1);
        slots.take(9);
        assertEquals(0, slots.forReplacement(1));
        assertEquals(1, slots.forReplacement(1));
        assertEquals(9, slots.forReplacement(9), "beyond the count, and not shared");
        slots.take(2);
        slots.take(3);
        slots.take(3);
        assertEquals(3, slots.forReplacement(3), "no free one is left");
    }

    /**
     * See {@code engine/docs/internals/reconciliation.md}, Names: first names of allocations to replace, then free
     * ones, then names beyond the count.
     */
    @Test
    void namesCanariesAfterReplacedAllocations() {
        slots.take(0);
        slots.take(2);
        slots.take(3);
        slots.takeForCanary(0);
        assertEquals(1, slots.freeCount());
        BitSet replaced = new BitSet();
        replaced.set(0);
        replaced.set(2);
        assertEquals(2, slots.nextForCanary(replaced, new BitSet()));
        assertEquals(1, slots.nextForCanary(replaced, new BitSet()));
        assertEquals(4, slots.nextForCanary(replaced, new BitSet()));
        assertEquals(5, slots.nextForCanary(replaced, new BitSet()));
    }

    @Test
    void takesARunOfFreeNamesUpToAHolderACanaryOrTheEnd() {
        AllocationSlots many = new AllocationSlots(9, new BitSet());
        many.take(3);
        many.takeForCanary(6);
        assertEquals(2, many.takeAfter(many.next(), 9));
        assertEquals(1, many.takeAfter(many.next(), 9));
        assertEquals(0, many.takeAfter(many.next(), 8));

        assertTrue(many.isTaken(5));
        assertFalse(many.isTaken(6));
        assertEquals(1, many.freeCount());
    }

    @Test
    void sharesTheNameOfACanaryAndThenTheLowestWithTheFewestHolders() {
        AllocationSlots two = new AllocationSlots(2, new BitSet());
        two.take(0);
        two.takeForCanary(1);
        for (int expected : new int[] {1, 0, 1, 0}) {
            assertEquals(expected, two.next());
        }
    }

    @Test
    void givesTheServingVersionItsOwnNamesFirst() {
        slots.take(4);
        slots.takeForCanary(5);
        assertEquals(6, slots.nextBeyond(7));
        slots.takeForCanary(1);
        assertEquals(0, slots.nextBeyond(7));
        assertEquals(2, slots.nextBeyond(7));
    }

    @Test
    void givesTheServingVersionNoNameBeyondItsCount() {
        AllocationSlots single = new AllocationSlots(1, new BitSet());
        single.take(0);
        single.take(1);
        assertEquals(0, single.nextBeyond(2));
    }

    @Test
    void namesNoCanaryAfterAnAllocationBeyondTheCount() {
        BitSet beyond = new BitSet();
        beyond.set(4);
        BitSet lost = new BitSet();
        lost.set(2);
        assertEquals(2, slots.nextForCanary(beyond, lost));
        assertEquals(0, slots.nextForCanary(beyond, beyond));
    }
}
