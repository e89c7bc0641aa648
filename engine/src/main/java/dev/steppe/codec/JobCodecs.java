package dev.steppe.codec;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/** Codecs of job specs and of their versions. */
public final class JobCodecs {
    private static final ValueCodec<Lineage.Periodic> PERIODIC = ValueCodec.of(
            (periodic, out) -> {
                out.flag(periodic.enabled());
                BasicCodecs.TEXTS.put(periodic.crons(), out);
                out.flag(periodic.prohibitOverlap()).text(periodic.timeZone());
            },
            in -> new Lineage.Periodic(in.flag(), BasicCodecs.TEXTS.take(in), in.flag(), in.text()));

    private static final ValueCodec<Lineage.Parameterized> PARAMETERIZED = ValueCodec.of(
            (parameterized, out) -> {
                EnumCodec.PAYLOAD_RULE.put(parameterized.payload(), out);
                BasicCodecs.TEXTS.put(parameterized.metaRequired(), out);
                BasicCodecs.TEXTS.put(parameterized.metaOptional(), out);
            },
            in -> new Lineage.Parameterized(
                    EnumCodec.PAYLOAD_RULE.take(in), BasicCodecs.TEXTS.take(in), BasicCodecs.TEXTS.take(in)));

    private static final ValueCodec<Lineage> LINEAGE = ValueCodec.<Lineage>of(
                    (lineage, out) -> {
                        PERIODIC.putOptional(lineage.periodic(), out);
                        PARAMETERIZED.putOptional(lineage.parameterized(), out);
                        out.text(lineage.parentId()).flag(lineage.dispatched());
                    },
                    in -> new Lineage(PERIODIC.takeOptional(in), PARAMETERIZED.takeOptional(in), in.text(), in.flag()))
            .unless(Lineage.NONE);

    private static final ValueCodec<List<RegionSpec>> REGIONS = ValueCodec.<RegionSpec>of(
                    (spec, out) -> {
                        out.text(spec.name()).var(spec.count());
                        BasicCodecs.TEXTS.put(spec.datacenters(), out);
                        BasicCodecs.TEXT_MAP.put(spec.meta(), out);
                        out.text(spec.nodePool());
                    },
                    in -> new RegionSpec(
                            in.text(),
                            in.number(),
                            BasicCodecs.TEXTS.take(in),
                            BasicCodecs.TEXT_MAP.take(in),
                            in.text()))
            .rows();

    private static final ValueCodec<Multiregion.Replaced> REPLACED = ValueCodec.of(
            (replaced, out) -> {
                BasicCodecs.TEXTS.put(replaced.datacenters(), out);
                out.text(replaced.nodePool());
                BasicCodecs.TEXT_MAP.put(replaced.meta(), out);
                BasicCodecs.TEXTS.put(replaced.uncountedGroups(), out);
                BasicCodecs.TEXTS.put(replaced.formerRegions(), out);
            },
            in -> new Multiregion.Replaced(
                    BasicCodecs.TEXTS.take(in),
                    in.text(),
                    BasicCodecs.TEXT_MAP.take(in),
                    BasicCodecs.TEXTS.take(in),
                    BasicCodecs.TEXTS.take(in)));

    private static final ValueCodec<SortedMap<String, Integer>> COUNTS = BasicCodecs.NUMBER.byName();

    private static final int HAS_REPLACED = StrategyCodec.FIRST_PART;
    private static final int HAS_UNSCALED_COUNTS = StrategyCodec.FIRST_PART << 1;

    private static final ValueCodec<Multiregion> MULTIREGION =
            ValueCodec.of(JobCodecs::putMultiregion, JobCodecs::takeMultiregion);

    private static final ValueCodec<SortedMap<String, String>> SHARED_TEXT_MAP = ValueCodec.<String>of(
                    BasicCodecs.TEXT::put, JobCodecs::takeSharedText)
            .byName(JobCodecs::takeSharedText);
    static final MetaCodec JOB_META = new MetaCodec(SpecSettings.JOB);
    private static final MetaCodec GROUP_META = new MetaCodec(SpecSettings.GROUP);
    private static final MetaCodec TASK_META = new MetaCodec(SpecSettings.TASK);
    private static final ValueCodec<List<String>> DATACENTERS = immutable(BasicCodecs.TEXTS);
    private static final ValueCodec<List<Constraint>> CONSTRAINTS = immutable(ConditionCodecs.CONSTRAINTS);

    private static final ValueCodec<List<Task>> TASKS = ValueCodec.<Task>of(
                    (task, out) -> {
                        out.text(task.name())
                                .text(task.driver())
                                .var(task.cpuMhz())
                                .var(task.memoryMb());
                        ConditionCodecs.CONSTRAINTS.put(task.constraints(), out);
                        BasicCodecs.TEXT_MAP.put(task.env(), out);
                        TASK_META.put(task.settings(), out);
                        BasicCodecs.OPAQUE.put(task.opaque(), out);
                        BasicCodecs.OPAQUE.put(task.loose(), out);
                        ConditionCodecs.AFFINITIES.put(task.affinities(), out);
                        RequirementCodecs.TASK.put(task.needs(), out);
                        RequirementCodecs.LIFE.put(task.life(), out);
                    },
                    in -> new Task(
                            takeSharedText(in),
                            takeSharedText(in),
                            in.number(),
                            in.number(),
                            in.takeShared(CONSTRAINTS),
                            SHARED_TEXT_MAP.take(in),
                            TASK_META.take(in),
                            in.takeShared(BasicCodecs.OPAQUE),
                            in.takeShared(BasicCodecs.OPAQUE),
                            ConditionCodecs.AFFINITIES.take(in),
                            in.takeShared(RequirementCodecs.TASK),
                            in.takeShared(RequirementCodecs.LIFE),
                            null,
                            null))
            .rows();

    static final ValueCodec<List<TaskGroup>> GROUPS = ValueCodec.<TaskGroup>of(
                    (group, out) -> {
                        out.text(group.name()).var(group.count());
                        ConditionCodecs.CONSTRAINTS.put(group.constraints(), out);
                        TASKS.put(group.tasks(), out);
                        PolicyCodecs.UPDATE.put(group.update(), out);
                        out.var(group.diskMb());
                        GROUP_META.put(group.settings(), out);
                        BasicCodecs.OPAQUE.put(group.opaque(), out);
                        BasicCodecs.OPAQUE.put(group.loose(), out);
                        ConditionCodecs.PREFERENCES.put(group.preferences(), out);
                        PolicyCodecs.GROUP.put(group.policies(), out);
                        RequirementCodecs.GROUP.put(group.needs(), out);
                    },
                    in -> new TaskGroup(
                            takeSharedText(in),
                            in.number(),
                            in.takeShared(CONSTRAINTS),
                            TASKS.take(in),
                            in.takeShared(PolicyCodecs.UPDATE),
                            in.number(),
                            GROUP_META.take(in),
                            in.takeShared(BasicCodecs.OPAQUE),
                            in.takeShared(BasicCodecs.OPAQUE),
                            in.takeShared(ConditionCodecs.PREFERENCES),
                            in.takeShared(PolicyCodecs.GROUP),
                            in.takeShared(RequirementCodecs.GROUP),
                            false,
                            0))
            .rows();

    private static final ValueCodec<String> POOL = BasicCodecs.TEXT.unless(Job.DEFAULT_POOL);

    /** A whole job spec. */
    public static final ValueCodec<Job> JOB = ValueCodec.of(
            (job, out) -> {
                BasicCodecs.JOB_KEY.put(job.key(), out);
                out.text(job.name());
                putBeforeGroups(job, out);
                GROUPS.put(job.groups(), out);
                putAfterGroups(job, out);
            },
            in -> takeRest(BasicCodecs.JOB_KEY.take(in), in.text(), in));

    /** A version of a job. The state hash contains the hash of its spec, not the spec. */
    public static final ValueCodec<JobVersion> VERSION = ValueCodec.of(JobCodecs::putVersion, JobCodecs::takeVersion);

    private JobCodecs() {}

    private static String takeSharedText(WireReader in) throws MalformedBytes {
        return in.takeShared(BasicCodecs.TEXT);
    }

    /** Makes the codec read immutable lists, which a record keeps as they are; it would copy any other list. */
    private static <T> ValueCodec<List<T>> immutable(ValueCodec<List<T>> codec) {
        return ValueCodec.of(codec::put, in -> List.copyOf(codec.take(in)));
    }

    /** Writes the fields between the name and the groups. */
    static void putBeforeGroups(Job job, ValueWriter out) {
        out.var(job.priority()).flag(job.allAtOnce());
        BasicCodecs.TEXTS.put(job.datacenters(), out);
        ConditionCodecs.CONSTRAINTS.put(job.constraints(), out);
        JOB_META.put(job.settings(), out);
    }

    static void putAfterGroups(Job job, ValueWriter out) {
        MULTIREGION.putOptional(job.multiregion(), out);
        BasicCodecs.OPAQUE.put(job.opaque(), out);
        EnumCodec.JOB_TYPE.put(job.type(), out);
        POOL.put(job.nodePool(), out);
        ConditionCodecs.PREFERENCES.put(job.preferences(), out);
        LINEAGE.put(job.lineage(), out);
    }

    /** Moves from the end of the name to the meta. Allocates nothing. */
    static void skipToMeta(WireReader in) throws MalformedBytes {
        in.number();
        in.flag();
        in.skipTexts(in.count(1));
        ConditionCodecs.skipConstraints(in);
    }

    /** Reads the fields that follow key and name. */
    static Job takeRest(JobKey key, String name, WireReader in) throws MalformedBytes {
        return new Job(
                key,
                name,
                in.number(),
                in.flag(),
                in.takeShared(DATACENTERS),
                in.takeShared(CONSTRAINTS),
                JOB_META.take(in),
                GROUPS.take(in),
                MULTIREGION.takeOptional(in),
                in.takeShared(BasicCodecs.OPAQUE),
                EnumCodec.JOB_TYPE.take(in),
                in.takeShared(POOL),
                in.takeShared(ConditionCodecs.PREFERENCES),
                LINEAGE.take(in),
                null);
    }

    private static void putMultiregion(Multiregion multiregion, ValueWriter out) {
        int parts = (multiregion.replaced() == null ? 0 : HAS_REPLACED)
                | (multiregion.unscaledCounts().isEmpty() ? 0 : HAS_UNSCALED_COUNTS);
        StrategyCodec.putHead(multiregion.strategy(), parts, out);
        REGIONS.put(multiregion.regions(), out);
        StrategyCodec.putRest(multiregion.strategy(), out);
        if (multiregion.replaced() != null) {
            REPLACED.put(multiregion.replaced(), out);
        }
        if (!multiregion.unscaledCounts().isEmpty()) {
            COUNTS.put(multiregion.unscaledCounts(), out);
        }
    }

    private static Multiregion takeMultiregion(WireReader in) throws MalformedBytes {
        StrategyCodec.Head head = StrategyCodec.takeHead(in, HAS_REPLACED | HAS_UNSCALED_COUNTS);
        List<RegionSpec> regions = REGIONS.take(in);
        return new Multiregion(
                StrategyCodec.takeRest(head, in),
                regions,
                head.has(HAS_REPLACED) ? REPLACED.take(in) : null,
                head.has(HAS_UNSCALED_COUNTS) ? COUNTS.take(in) : Collections.emptySortedMap());
    }

    private static void putVersion(JobVersion row, ValueWriter out) {
        if (!out.isHash()) {
            JOB.put(row.spec(), out);
        }
        out.var(row.version()).var(row.specVersion()).i64(row.specHash());
        out.flag(row.stable()).flag(row.stopped());
        if (out.isHash()) {
            out.text(row.tag());
            putHistory(row, out);
        } else {
            putHistory(row, out);
            out.text(row.tag());
        }
    }

    private static void putHistory(JobVersion row, ValueWriter out) {
        JobVersion.Indexes indexes = row.indexes();
        out.var(row.submitTimeMs())
                .var(indexes.createIndex())
                .var(indexes.modifyIndex())
                .var(indexes.jobModifyIndex())
                .var(indexes.placementIndex());
    }

    private static JobVersion takeVersion(WireReader in) throws MalformedBytes {
        return new JobVersion(
                JOB.take(in),
                in.var(),
                in.var(),
                in.i64(),
                in.flag(),
                in.flag(),
                in.var(),
                new JobVersion.Indexes(in.var(), in.var(), in.var(), in.var()),
                in.text());
    }
}
