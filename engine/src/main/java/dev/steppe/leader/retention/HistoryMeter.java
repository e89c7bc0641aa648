package dev.steppe.leader.retention;

import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowSize;
import java.util.List;

/**
 * Measures how much history the journals have brought: the rows that have ended, and that an early pass will collect
 * once they are old enough. The bytes are an upper estimate. An overestimate only lets a request wait for a pass before
 * it is refused, whereas an underestimate would refuse a request that is about to fit. Owned by the collector.
 */
final class HistoryMeter {
    /** The size of an allocation that has a shape of its own. */
    private static final int ALLOCATION_BYTES = 4 * RowSize.ALLOCATION_BYTES;

    private long endedBytes;

    // The groups that were measured last, and their size. The jobs of one template share their groups.
    private List<TaskGroup> latestGroups = List.of();
    private long latestGroupsBytes;

    /** The sum over all journals. */
    long endedBytes() {
        return endedBytes;
    }

    /** Reads the journal of the view; returns how many allocations and runs have ended in it. */
    int add(StateView view) {
        int endCount = 0;
        for (AllocationCursor row = view.journal().allocationCursor(); row.next(); ) {
            if (row.isTerminal()) {
                endCount++;
                // Finished batch work stays as long as its job, and counts when that ends.
                boolean isFinishedWork = !row.isServerTerminal() && row.status().client() == ClientStatus.COMPLETE;
                endedBytes += isFinishedWork ? 0 : ALLOCATION_BYTES;
            }
        }
        List<String> keys = view.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            KeyValue outcome = keys.get(i).startsWith(RunOutcomes.TABLE.prefix()) ? view.keyValue(keys.get(i)) : null;
            if (outcome != null) {
                endCount++;
                endedBytes += bytesOfRun(outcome, view);
            }
        }
        return endCount;
    }

    /**
     * The history that the end of a run adds. A job that has not succeeded keeps its retention, and so does its
     * outcome; a task with a handler counts however it has ended.
     */
    private long bytesOfRun(KeyValue outcome, StateView view) {
        JobKey key = KeyCodec.jobOf(
                outcome.key().substring(RunOutcomes.TABLE.prefix().length()));
        JobVersion job = key == null ? null : view.job(key);
        long outcomeBytes = RowSize.of(outcome.key(), outcome.value());
        if (job == null) {
            return outcomeBytes;
        }
        return RunOutcomes.isSuccess(outcome) || job.spec().hasHandler()
                ? outcomeBytes
                        + JobGrowth.ROWS_BYTES
                        + heapBytesOf(job.spec())
                        + (long) job.spec().totalCount() * RowSize.ALLOCATION_BYTES
                : 0;
    }

    @SuppressWarnings("ReferenceEquality") // Comparing the groups would cost as much as measuring them.
    private long heapBytesOf(Job spec) {
        if (spec.groups() != latestGroups) {
            latestGroups = spec.groups();
            latestGroupsBytes = HeapSize.ofGroups(spec);
        }
        return HeapSize.withoutGroups(spec) + latestGroupsBytes;
    }
}
