package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.AllocationWatch;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeChanges;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The nodes on which a system job may have something to do. A node is settled if it is ready and runs all of the
 * current version, and nothing has happened to either since the placement. The first view costs a pass over the job's
 * rows, and a later view of the same history only a pass over the changes. Keeps a bit for each node and row. Owned by
 * one thread.
 */
public final class UnsettledNodes {
    /** Reading the allocations of one node costs about as much as this number of nodes in a pass over the job. */
    private static final int NODES_PER_CHANGE = 8;

    private final AllocationWatch watch;
    private final BitSet unsettled = new BitSet(); // by ordinal
    private final BitSet ended = new BitSet(); // by position among the job's rows
    private @Nullable NodeChanges shown;
    private long jobModifyIndex;
    private long readCount;

    /** The nodes of each system job that has waited lately, for views of one history. Owned by one thread. */
    public static final class Cache {
        private static final int JOBS_MAX = 256;

        private final Map<JobKey, UnsettledNodes> byJob = new HashMap<>(); // look-up only

        /** An empty cache. */
        public Cache() {}

        UnsettledNodes of(JobKey job) {
            if (byJob.size() > JOBS_MAX) {
                byJob.clear();
            }
            return byJob.computeIfAbsent(job, UnsettledNodes::new);
        }
    }

    private UnsettledNodes(JobKey job) {
        watch = new AllocationWatch(job);
    }

    /** The nodes that lack an allocation of the group. A new set. */
    BitSet lacking(JobVersion job, TaskGroup group, StateView view) {
        show(job, view);
        return unsettled.stream()
                .filter(ordinal -> Shortfall.missingCountOn(ordinal, job, group, view) > 0)
                .collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** The nodes that are not settled, and one that is; null if an allocation may take part in an update. */
    @Nullable
    ChangedNodes toReconcile(JobVersion job, StateView view) {
        show(job, view);
        int firstSettled = unsettled.nextClearBit(0);
        if (firstSettled >= view.nodeCount() || job.spec().totalCount() == 0) {
            return null;
        }
        BitSet ordinals = (BitSet) unsettled.clone();
        ordinals.set(firstSettled);
        List<Allocation> rows = new ArrayList<>();
        ordinals.stream()
                .forEach(ordinal -> rows.addAll(
                        view.liveCursorOn(ordinal).records(live -> live.job().equals(job.key()))));
        AllocationCursor row = view.cursorOfJob(job.key());
        ended.stream().forEach(position -> {
            row.moveTo(position);
            NodeRow node = view.node(row.nodeId());
            if (node == null || ordinals.get(node.ordinal())) {
                rows.add(row.record());
            }
        });
        rows.sort(Comparator.comparing(Allocation::id));
        return rows.stream().anyMatch(each -> mayBeUpdated(each, job))
                ? null
                : new ChangedNodes(
                        ordinals.stream().mapToObj(view::nodeAt).toList(), rows, view.evaluationsOfJob(job.key()));
    }

    /** How many of the job's rows it has read to follow views: a cost that is independent of the machine. */
    long readCount() {
        return readCount;
    }

    private void show(JobVersion job, StateView view) {
        AllocationCursor row = view.cursorOfJob(job.key());
        BitSet written = watch.written(view);
        IntArrayList changes = new IntArrayList();
        NodeChanges now = view.nodes().changes();
        if (written != null
                && shown != null
                && jobModifyIndex == job.indexes().jobModifyIndex()
                && now.addSince(shown, changes)
                && changes.size() / NodeChanges.FIELD_COUNT + written.cardinality()
                        <= NODES_PER_CHANGE + view.nodeCount() / NODES_PER_CHANGE) {
            unsettled.clear(view.nodeCount(), Integer.MAX_VALUE);
            for (int i = 0; i < changes.size(); i += NodeChanges.FIELD_COUNT) {
                readNode(changes.getInt(i) < view.nodeCount() ? view.nodeAt(changes.getInt(i)) : null, job, view);
            }
            written.stream().forEach(position -> {
                row.moveTo(position);
                readNode(readRow(row, view), job, view);
            });
        } else {
            readAll(row, job, view);
        }
        shown = now;
        jobModifyIndex = job.indexes().jobModifyIndex();
    }

    private void readAll(AllocationCursor row, JobVersion job, StateView view) {
        int[] counts = new int[view.nodeCount()];
        ended.clear();
        while (row.next()) {
            NodeRow node = readRow(row, view);
            if (node != null && !row.isTerminal()) {
                counts[node.ordinal()] = counted(counts[node.ordinal()], row, node, job);
            }
        }
        unsettled.clear();
        int wantedCount = job.spec().totalCount();
        for (int ordinal = 0; ordinal < counts.length; ordinal++) {
            unsettled.set(ordinal, counts[ordinal] != wantedCount);
        }
    }

    /** Returns the node of the row; null if it was removed. */
    private @Nullable NodeRow readRow(AllocationCursor row, StateView view) {
        readCount++;
        NodeRow node = view.node(row.nodeId());
        ended.set(row.position(), node == null || row.isTerminal());
        return node;
    }

    private void readNode(@Nullable NodeRow node, JobVersion job, StateView view) {
        if (node != null) {
            int count = 0;
            for (AllocationCursor live = view.liveCursorOn(node.ordinal()); live.next(); ) {
                count = live.job().equals(job.key()) ? counted(count, live, node, job) : count;
            }
            unsettled.set(node.ordinal(), count != job.spec().totalCount());
        }
    }

    /** Adds {@code row} to the count of a node's settled rows; the count is negative once a row is not settled. */
    private static int counted(int count, AllocationCursor row, NodeRow node, JobVersion job) {
        boolean isSettled = node.isReady()
                && node.specIndex() < row.createIndex()
                && row.origin().isOf(job)
                && row.status().client() == Allocation.ClientStatus.RUNNING
                && (row.hasPlainHistory()
                        || (!row.transition().migrate()
                                && row.history().states().isEmpty()));
        return isSettled ? count + 1 : Integer.MIN_VALUE;
    }

    private static boolean mayBeUpdated(Allocation row, JobVersion job) {
        return !row.origin().isOf(job) && (!row.isTerminal() || row.history().next() == null);
    }
}
