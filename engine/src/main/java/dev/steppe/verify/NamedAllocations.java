package dev.steppe.verify;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.VerifyView;
import org.jspecify.annotations.Nullable;

/**
 * The allocations that one plan names. Several checks read each of them, and a view creates a record for every look-up.
 * Used for one plan.
 */
final class NamedAllocations {
    private final VerifyView view;

    /** By a hash of the id; a collision only costs another look-up. */
    private final @Nullable Allocation[] records;

    NamedAllocations(VerifyView view, int expectedCount) {
        this.view = view;
        records = new Allocation[Integer.highestOneBit(expectedCount | 1) * 4];
    }

    /** The allocation, or null. */
    @Nullable
    Allocation get(AllocationId id) {
        int position =
                (int) (id.sequence() + (id.sequence() / AllocationId.ROWS_MAX) * 0x9E3779B9L) & (records.length - 1);
        Allocation known = records[position];
        if (known == null || !known.id().equals(id)) {
            known = view.allocation(id);
            records[position] = known;
        }
        return known;
    }
}
