package dev.steppe.state.table;

import dev.steppe.state.StateReads;
import dev.steppe.state.page.Rows;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.LongStream;

/** Recomputes the sizes that the tables maintain with each write. */
public final class SizeRecount {
    private SizeRecount() {}

    /** The size of these tables, and of the nodes of {@code state}. */
    public static long of(
            StateReads state, Rows<Object> jobs, Rows<AllocationShape> allocations, Rows<Object> evaluations) {
        JobSizes jobSizes = new JobSizes();
        jobs.forEachOrdinal(ordinal -> jobSizes.replace(null, jobs.at(ordinal)));
        Set<AllocationShape> shapes = new HashSet<>();
        allocations.forEachOrdinal(ordinal -> shapes.add(allocations.at(ordinal)));
        LongStream.Builder sizes = LongStream.builder();
        shapes.forEach(shape -> sizes.add(RowSize.of(shape)));
        evaluations.forEachOrdinal(ordinal -> sizes.add(RowSize.ofEvaluation(evaluations.at(ordinal))));
        for (int i = 0; i < state.nodeCount(); i++) {
            sizes.add(RowSize.of(state.nodeAt(i)));
        }
        return sizes.build().sum()
                + jobSizes.sizeBytes()
                + RowSize.ALLOCATION_BYTES * Math.max(allocations.rowCount(), jobSizes.requestedCount());
    }
}
