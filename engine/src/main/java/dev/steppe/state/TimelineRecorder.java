package dev.steppe.state;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.retention.Past;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.time.Epoch;
import dev.steppe.model.time.Timeline;
import dev.steppe.state.table.AllocationRow;
import dev.steppe.state.table.EvaluationRow;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Continues the {@link Timeline} of a state as entries are applied, and keeps it no longer than the rows need. */
final class TimelineRecorder {
    /** Marks that no row needs are dropped by the first mark of each hour, which costs O(rows). */
    private static final long PRUNE_EVERY_MS = 3_600_000;
    /** A timeline with fewer marks is not worth pruning. */
    private static final int PRUNE_MIN_COUNT = 4_096;

    private TimelineRecorder() {}

    /** The timeline with entry {@code index}. Allocates only for a new mark. Without a state, no mark is dropped. */
    static Timeline withEntry(Timeline timeline, @Nullable StateReads state, long index, long logTimeMs) {
        Epoch epoch = timeline.current();
        if (epoch == null) {
            return timeline;
        }
        long wallMs = epoch.wallMs(logTimeMs);
        long lastMs = timeline.markTimeMs(timeline.markCount() - 1);
        if (wallMs - lastMs < Timeline.RESOLUTION_MS) {
            return timeline;
        }
        boolean isPruned = wallMs / PRUNE_EVERY_MS != lastMs / PRUNE_EVERY_MS && timeline.markCount() > PRUNE_MIN_COUNT;
        return (isPruned && state != null ? pruned(timeline, state) : timeline).withMark(index, wallMs);
    }

    private static Timeline pruned(Timeline timeline, StateReads state) {
        return timeline.retaining(wanted -> forEachIndex(state, wanted));
    }

    /** The timeline with a new epoch. */
    static Timeline withEpoch(Timeline timeline, StateReads state, Epoch epoch) {
        return (timeline.current() == null ? estimated(state, epoch) : timeline).with(epoch);
    }

    /** Marks for the entries before the first epoch, from the few times that such a state has. */
    private static Timeline estimated(StateReads state, Epoch first) {
        TreeMap<Long, Long> timesMs = new TreeMap<>();
        for (Past.Mark mark : state.past().marks()) {
            timesMs.put(mark.index(), first.wallMs(mark.logTimeMs()));
        }
        forEachVersion(state, version -> {
            if (version.submitTimeMs() > 0) {
                timesMs.put(version.indexes().jobModifyIndex(), version.submitTimeMs());
            }
        });
        Timeline timeline = Timeline.NONE;
        for (var mark : timesMs.headMap(first.firstIndex()).entrySet()) {
            timeline = timeline.withMark(mark.getKey(), mark.getValue());
        }
        return timeline;
    }

    /** Visits the entries that created and last changed each row. */
    private static void forEachIndex(StateReads state, LongConsumer visitor) {
        AllocationRow allocation = new AllocationRow(state.allocations());
        state.allocations().forEachOrdinal(ordinal -> {
            allocation.seek(ordinal);
            visitBoth(visitor, allocation.createIndex(), allocation.modifyIndex());
        });
        state.forEachInTaskStateColumn((id, row) -> visitBoth(visitor, row.createIndex(), row.modifyIndex()));
        state.evaluations().forEachOrdinal(ordinal -> {
            EvaluationRow row = state.evaluationAt(ordinal);
            visitBoth(visitor, row.createIndex(), row.modifyIndex());
        });
        state.deployments().forEachOrdinal(ordinal -> {
            Deployment row = state.deployments().at(ordinal);
            visitBoth(visitor, row.createIndex(), row.modifyIndex());
        });
        forEachVersion(state, version -> {
            JobVersion.Indexes indexes = version.indexes();
            visitBoth(visitor, indexes.createIndex(), indexes.modifyIndex());
            visitor.accept(indexes.jobModifyIndex());
        });
        for (int ordinal = 0; ordinal < state.nodeCount(); ordinal++) {
            NodeRow row = state.nodeAt(ordinal);
            visitBoth(visitor, row.createIndex(), row.modifyIndex());
        }
        for (KeyValue row : state.keyValues("", "", Integer.MAX_VALUE)) {
            visitBoth(visitor, row.createIndex(), row.modifyIndex());
        }
    }

    private static void visitBoth(LongConsumer visitor, long createIndex, long modifyIndex) {
        visitor.accept(createIndex);
        visitor.accept(modifyIndex);
    }

    private static void forEachVersion(StateReads state, Consumer<JobVersion> visitor) {
        state.forEachJobRow(job -> job.versions().forEach(visitor));
    }
}
