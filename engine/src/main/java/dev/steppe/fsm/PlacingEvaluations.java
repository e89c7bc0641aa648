package dev.steppe.fsm;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the evaluation that placed an allocation, which rows do not contain. The evaluations of a job are planned one
 * after the other, so it follows from the order of log entries. Immutable.
 */
public final class PlacingEvaluations {
    /** The evaluations that may have placed something, in the order in which they ended. */
    private final List<Evaluation> byEnd;

    /** Creates a finder for the job that has these evaluations. */
    public PlacingEvaluations(List<Evaluation> evaluations) {
        byEnd = new ArrayList<>(evaluations);
        byEnd.removeIf(other -> other.status() == Status.CANCELED);
        byEnd.sort(Comparator.comparingLong(PlacingEvaluations::endOf));
    }

    /** The evaluation that placed the allocation; 0 if it was collected. */
    public long of(Allocation allocation) {
        return at(allocation.createIndex());
    }

    /** The evaluation of the allocations that entry {@code placedIndex} has placed; 0 if it was collected. */
    public long at(long placedIndex) {
        int low = 0;
        for (int high = byEnd.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (endOf(byEnd.get(middle)) < placedIndex) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        while (low < byEnd.size() && byEnd.get(low).createIndex() >= placedIndex) {
            low++;
        }
        return low == byEnd.size() ? 0 : byEnd.get(low).id();
    }

    private static long endOf(Evaluation other) {
        return other.status() == Status.PENDING ? Long.MAX_VALUE : other.modifyIndex();
    }
}
