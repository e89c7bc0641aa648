package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.reconcile.EndedAllocations;
import dev.steppe.state.AllocationWatch;
import dev.steppe.state.StateView;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the ended allocations of the large batch jobs that were planned last, so that the plan for a freed slot
 * does not read all finished work again. Changes no plan. Owned by one planner.
 */
final class EndedAllocationsCache {
    /** The smallest job that is cached: fewer allocations are read as fast as their changes are found. */
    static final int ALLOCATIONS_MIN = 64;

    private static final int JOBS_MAX = 256;

    /** The least recently used first. */
    private final Map<JobKey, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private record Entry(long jobModifyIndex, BatchRun run, AllocationWatch watch, EndedAllocations ended) {}

    /** The known ended allocations of {@code job}, which is the current version in {@code view}, or null if purged. */
    EndedAllocations of(@Nullable JobVersion job, BatchRun run, StateView view) {
        if (job == null
                || job.stopped()
                || !job.spec().type().runsToCompletion()
                || view.allocationCountOf(job.key()) < ALLOCATIONS_MIN) {
            return new EndedAllocations(job, run, view.level());
        }
        long jobModifyIndex = job.indexes().jobModifyIndex();
        Entry entry = entries.get(job.key());
        if (entry == null
                || entry.jobModifyIndex() != jobModifyIndex
                || !entry.run().equals(run)
                || !entry.watch().advance(view, entry.ended()::contains)) {
            entry = new Entry(
                    jobModifyIndex, run, new AllocationWatch(job.key()), new EndedAllocations(job, run, view.level()));
            entry.watch().advance(view, position -> false);
            entries.put(job.key(), entry);
        }
        if (entries.size() > JOBS_MAX) {
            entries.remove(entries.keySet().iterator().next());
        }
        return entry.ended();
    }
}
