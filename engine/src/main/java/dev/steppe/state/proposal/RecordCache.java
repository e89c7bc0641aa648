package dev.steppe.state.proposal;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The records of the live allocations that a planner has read. A scorer or a volume may read them for every node and
 * placement, and a view would create them anew each time. The records of a node are kept for as long as they are
 * unchanged in later views. Once the cache is full, the records of further nodes are not kept: evicting would not help
 * a scan of the fleet. Owned by one planner.
 */
public final class RecordCache {
    /** The most records that are kept: about 13 MB. */
    private static final int RECORDS_MAX = 1 << 16;

    private final int recordsMax;
    private final Int2ObjectHashMap<OfNode> byNode = new Int2ObjectHashMap<>(); // never iterated
    private final Map<JobKey, List<Allocation>> byJob = new HashMap<>(); // of the latest view; never iterated
    private @Nullable StateView latest;
    private long viewCount;
    private int recordCount; // in byNode

    /** An empty cache. */
    public RecordCache() {
        this(RECORDS_MAX);
    }

    RecordCache(int recordsMax) {
        this.recordsMax = recordsMax;
    }

    /** The records of a node, and the number of the view in which they were last compared. */
    private static final class OfNode {
        private Allocation[] records = {};
        private @Nullable Object liveMark;
        private long viewNumber;

        @SuppressWarnings("ReferenceEquality") // A mark has nothing but its identity.
        boolean isValidIn(StateView view, int nodeOrdinal) {
            boolean isValid = liveMark == view.liveMarkOn(nodeOrdinal);
            for (AllocationCursor cursor = view.liveCursorOn(nodeOrdinal); isValid && cursor.next(); ) {
                isValid = cursor.modifyIndex() == records[cursor.position()].modifyIndex();
            }
            return isValid;
        }
    }

    /** See {@link StateView#liveAllocationsOn}; the list must not be modified. */
    List<Allocation> liveOn(int nodeOrdinal, StateView view) {
        show(view);
        OfNode node = byNode.computeIfAbsent(nodeOrdinal, (int _) -> new OfNode());
        if (node.viewNumber != viewCount && !node.isValidIn(view, nodeOrdinal)) {
            List<Allocation> live = view.liveAllocationsOn(nodeOrdinal);
            recordCount -= node.records.length;
            if (recordCount + live.size() > recordsMax) {
                byNode.remove(nodeOrdinal);
                return live;
            }
            recordCount += live.size();
            node.liveMark = view.liveMarkOn(nodeOrdinal);
            node.records = live.toArray(Allocation[]::new);
        }
        node.viewNumber = viewCount;
        return Arrays.asList(node.records);
    }

    /** The live allocations of the job, ordered by id; the list must not be modified. */
    List<Allocation> liveOf(JobKey job, StateView view) {
        show(view);
        return byJob.computeIfAbsent(job, _ -> view.cursorOfJob(job).liveRecords());
    }

    @SuppressWarnings("ReferenceEquality") // Another object only costs another comparison.
    private void show(StateView view) {
        if (view != latest) {
            latest = view;
            viewCount++;
            byJob.clear();
        }
    }
}
