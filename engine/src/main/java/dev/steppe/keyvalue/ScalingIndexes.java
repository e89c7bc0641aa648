package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * When the scaling policies of a job's current version appeared and last changed. Scaling creates versions, so the
 * versions that would show this are soon dropped.
 *
 * @param groups the groups with a {@code scaling} block, by name
 */
public record ScalingIndexes(SortedMap<String, Indexes> groups) {
    /** The indexes, keyed by the job, which owns the row. A job gets a row with its second specification. */
    public static final KeyValueTable<JobKey, ScalingIndexes> TABLE = new KeyValueTable<>(
            "scaling-indexes/",
            KeyCodec.JOB,
            RowCodec.json(1, ScalingIndexes::fields, ScalingIndexes::ofFields),
            (state, job, row) -> !KeyValueTable.isOfJob(state, job, row));

    /**
     * The indexes of one group's policy. {@code modifyIndex} may also be that of a change to another uninterpreted
     * field of the group.
     */
    public record Indexes(long createIndex, long modifyIndex) {}

    /** Takes an ordered copy. */
    public ScalingIndexes {
        groups = Required.map("ScalingIndexes.groups", groups);
    }

    /** The row of a job; null if it has none, or that is unreadable. */
    public static @Nullable ScalingIndexes stored(StateReads state, JobKey job) {
        KeyValue row = TABLE.stored(state, job);
        try {
            return row == null || !KeyValueTable.isOfJob(state, job, row) ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /** The indexes as far as they can be derived from {@code versions}, which are newest first and not empty. */
    public static ScalingIndexes of(List<JobVersion> versions) {
        JobVersion oldest = versions.get(versions.size() - 1);
        JobVersion.Indexes written = oldest.indexes();
        SortedMap<String, Indexes> first = new TreeMap<>();
        for (TaskGroup group : scalable(oldest)) {
            first.put(group.name(), new Indexes(written.createIndex(), written.jobModifyIndex()));
        }
        ScalingIndexes indexes = new ScalingIndexes(first);
        for (int i = versions.size() - 1; i > 0; i--) {
            indexes = indexes.next(versions.get(i), versions.get(i - 1));
        }
        return indexes;
    }

    /** The groups with a {@code scaling} block. */
    public static List<TaskGroup> scalable(JobVersion version) {
        return version.spec().groups().stream()
                .filter(group -> group.policies().scaling() != null)
                .toList();
    }

    /** The indexes of {@code version}, if these are those of its predecessor {@code before}. */
    public ScalingIndexes next(JobVersion before, JobVersion version) {
        long index = version.indexes().jobModifyIndex();
        SortedMap<String, Indexes> next = new TreeMap<>();
        for (TaskGroup group : scalable(version)) {
            Indexes known = groups.getOrDefault(group.name(), new Indexes(index, index));
            TaskGroup old = before.spec().group(group.name()).orElse(null);
            boolean isSame = old != null
                    && !before.stopped()
                    && Objects.equals(old.policies().scaling(), group.policies().scaling())
                    && old.opaque().equals(group.opaque())
                    && old.loose().equals(group.loose());
            next.put(group.name(), isSame ? known : new Indexes(known.createIndex(), index));
        }
        return new ScalingIndexes(next);
    }

    private static ScalingIndexes ofFields(JsonFields fields) {
        SortedMap<String, Indexes> groups = new TreeMap<>();
        for (JsonFields group : fields.objects("Groups")) {
            groups.put(group.text("Name"), new Indexes(group.number("CreateIndex"), group.number("ModifyIndex")));
        }
        return new ScalingIndexes(groups);
    }

    private JsonFields fields() {
        List<JsonFields> list = new ArrayList<>();
        groups.forEach((name, indexes) -> list.add(new JsonFields()
                .put("Name", name)
                .put("CreateIndex", indexes.createIndex())
                .put("ModifyIndex", indexes.modifyIndex())));
        return new JsonFields().putObjects("Groups", list);
    }
}
