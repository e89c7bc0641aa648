package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest scaling events of a job.
 *
 * @param groups the events of each group, newest first
 */
public record ScalingHistory(SortedMap<String, List<ScalingEvent>> groups) {
    /** The history of a job that nobody has scaled. */
    public static final ScalingHistory EMPTY = new ScalingHistory(new TreeMap<>());

    /** The histories, keyed by the job, which owns the row. */
    public static final KeyValueTable<JobKey, ScalingHistory> TABLE = new KeyValueTable<>(
            "scaling/",
            KeyCodec.JOB,
            RowCodec.json(1, ScalingHistory::fields, ScalingHistory::of),
            (state, job, row) -> !KeyValueTable.isOfJob(state, job, row));

    /** The most events that are kept for one group. */
    private static final int EVENTS_MAX_COUNT = 20;
    /** If the row would exceed this size, fewer events are kept. */
    private static final int ROW_MAX_BYTES = 500_000;

    /** Takes an ordered copy. */
    public ScalingHistory {
        groups = Required.map("ScalingHistory.groups", groups);
    }

    /** The row of a job that exists; null if it has none. */
    public static @Nullable KeyValue storedFor(StateReads state, JobKey job) {
        KeyValue row = TABLE.stored(state, job);
        return row != null && KeyValueTable.isOfJob(state, job, row) ? row : null;
    }

    /** The history of a job. Empty if its row is unreadable: the next event then replaces the row. */
    public static ScalingHistory of(StateReads state, JobKey job) {
        KeyValue row = storedFor(state, job);
        try {
            return row == null ? EMPTY : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return EMPTY;
        }
    }

    private static ScalingHistory of(JsonFields fields) {
        SortedMap<String, List<ScalingEvent>> groups = new TreeMap<>();
        for (String group : fields.names()) {
            groups.put(
                    group, fields.objects(group).stream().map(ScalingEvent::of).toList());
        }
        return new ScalingHistory(groups);
    }

    /** This history with a newest event, and without the oldest ones that exceed the limits. */
    public ScalingHistory with(String group, ScalingEvent event) {
        List<ScalingEvent> events = new ArrayList<>(List.of(event));
        events.addAll(groups.getOrDefault(group, List.of()));
        SortedMap<String, List<ScalingEvent>> kept = new TreeMap<>(groups);
        kept.put(group, events);
        for (int limit = EVENTS_MAX_COUNT; ; limit /= 2) {
            int keptCount = limit;
            kept.replaceAll((name, all) -> all.stream().limit(keptCount).toList());
            ScalingHistory history = new ScalingHistory(kept);
            if (limit == 1 || history.fields().bytes().lengthBytes() <= ROW_MAX_BYTES) {
                return history;
            }
        }
    }

    private JsonFields fields() {
        JsonFields fields = new JsonFields();
        groups.forEach((group, events) -> fields.putObjects(
                group, events.stream().map(ScalingEvent::fields).toList()));
        return fields;
    }
}
