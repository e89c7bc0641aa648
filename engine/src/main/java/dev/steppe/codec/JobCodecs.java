package dev.steppe.codec;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/** Codecs of job specs and of their versions. */
public final class JobCodecs {
    private static final ValueCodec<Lineage.Periodic> PERIODIC = ValueCodec.of(
            (one, out) -> {
                out.flag(one.enabled());
                BasicCodecs.TEXTS.put(one.crons(), out);
                out.flag(one.prohibitOverlap()).text(one.timeZone());
            },
            in -> new Lineage.Periodic(in.flag(), BasicCodecs.TEXTS.take(in), in.flag(), in.text()));

    private static final ValueCodec<Lineage.Parameterized> PARAMETERIZED = ValueCodec.of(
            (one, out) -> {
                EnumCodec.PAYLOAD_RULE.put(one.payload(), out);
                BasicCodecs.TEXTS.put(one.metaRequired(), out);
                BasicCodecs.TEXTS.put(one.metaOptional(), out);
            },
            in -> new Lineage.Parameterized(
                    EnumCodec.PAYLOAD_RULE.take(in), BasicCodecs.TEXTS.take(in), BasicCodecs.TEXTS.take(in)));

    private static final ValueCodec<Lineage> LINEAGE = ValueCodec.<Lineage>of(
                    (one, out) -> {
                        PERIODIC.putOptional(one.periodic(), out);
                        PARAMETERIZED.putOptional(one.parameterized(), out);
                        out.text(one.parentId()).flag(one.dispatched());
                    },
                    in -> new Lineage(PERIODIC.takeOptional(in), PARAMETERIZED.takeOptional(in), in.text(), in.flag()))
            .unless(Lineage.NONE);

    private static final ValueCodec<List<RegionSpec>> REGIONS = ValueCodec.<RegionSpec>of(
                    (one, out) -> {
                        out.text(one.name()).var(one.count());
                        BasicCodecs.TEXTS.put(one.datacenters(), out);
                        BasicCodecs.TEXT_MAP.put(one.meta(), out);
                        out.text(one.nodePool());
                    },
                    in -> new RegionSpec(
                            in.text(),
                            in.number(),
                            BasicCodecs.TEXTS.take(in),
                            BasicCodecs.TEXT_MAP.take(in),
                            in.text()))
            .rows();

    private static final ValueCodec<Multiregion.Replaced> REPLACED = ValueCodec.of(
            (one, out) -> {
                BasicCodecs.TEXTS.put(one.datacenters(), out);
                out.text(one.nodePool());
                BasicCodecs.TEXT_MAP.put(one.meta(), out);
                BasicCodecs.TEXTS.put(one.uncountedGroups(), out);
                BasicCodecs.TEXTS.put(one.formerRegions(), out);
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

    private static final ValueCodec<List<Task>> TASKS = ValueCodec.<Task>of(
                    (one, out) -> {
                        out.text(one.name())
                                .text(one.driver())
                                .var(one.cpuMhz())
                                .var(one.memoryMb());
                        ConditionCodecs.CONSTRAINTS.put(one.constraints(), out);
                        BasicCodecs.TEXT_MAP.put(one.env(), out);
                        BasicCodecs.TEXT_MAP.put(one.meta(), out);
                        BasicCodecs.OPAQUE.put(one.opaque(), out);
                        BasicCodecs.OPAQUE.put(one.loose(), out);
                        ConditionCodecs.AFFINITIES.put(one.affinities(), out);
                        RequirementCodecs.TASK.put(one.needs(), out);
                        RequirementCodecs.LIFE.put(one.life(), out);
                    },
                    in -> new Task(
                            in.text(),
                            in.text(),
                            in.number(),
                            in.number(),
                            ConditionCodecs.CONSTRAINTS.take(in),
                            BasicCodecs.TEXT_MAP.take(in),
                            BasicCodecs.TEXT_MAP.take(in),
                            BasicCodecs.OPAQUE.take(in),
                            BasicCodecs.OPAQUE.take(in),
                            ConditionCodecs.AFFINITIES.take(in),
                            RequirementCodecs.TASK.take(in),
                            RequirementCodecs.LIFE.take(in)))
            .rows();

    static final ValueCodec<List<TaskGroup>> GROUPS = ValueCodec.<TaskGroup>of(
                    (one, out) -> {
                        out.text(one.name()).var(one.count());
                        ConditionCodecs.CONSTRAINTS.put(one.constraints(), out);
                        TASKS.put(one.tasks(), out);
                        PolicyCodecs.UPDATE.put(one.update(), out);
                        out.var(one.diskMb());
                        BasicCodecs.TEXT_MAP.put(one.meta(), out);
                        BasicCodecs.OPAQUE.put(one.opaque(), out);
                        BasicCodecs.OPAQUE.put(one.loose(), out);
                        ConditionCodecs.PREFERENCES.put(one.preferences(), out);
                        PolicyCodecs.GROUP.put(one.policies(), out);
                        RequirementCodecs.GROUP.put(one.needs(), out);
                    },
                    in -> new TaskGroup(
                            in.text(),
                            in.number(),
                            ConditionCodecs.CONSTRAINTS.take(in),
                            TASKS.take(in),
                            PolicyCodecs.UPDATE.take(in),
                            in.number(),
                            BasicCodecs.TEXT_MAP.take(in),
                            BasicCodecs.OPAQUE.take(in),
                            BasicCodecs.OPAQUE.take(in),
                            ConditionCodecs.PREFERENCES.take(in),
                            PolicyCodecs.GROUP.take(in),
                            RequirementCodecs.GROUP.take(in)))
            .rows();

    private static final ValueCodec<String> POOL = BasicCodecs.TEXT.unless(Job.DEFAULT_POOL);

    /** A whole job spec. */
    public static final ValueCodec<Job> JOB = ValueCodec.of(
            (one, out) -> {
                BasicCodecs.JOB_KEY.put(one.key(), out);
                out.text(one.name());
                putBeforeGroups(one, out);
                GROUPS.put(one.groups(), out);
                putAfterGroups(one, out);
            },
            in -> takeRest(BasicCodecs.JOB_KEY.take(in), in.text(), in));

    /** A version of a job. The state hash contains the hash of its spec, not the spec. */
    public static final ValueCodec<JobVersion> VERSION = ValueCodec.of(JobCodecs::putVersion, JobCodecs::takeVersion);

    private JobCodecs() {}

    /** Writes what stands between name and groups. */
    static void putBeforeGroups(Job one, ValueWriter out) {
        out.var(one.priority()).flag(one.allAtOnce());
        BasicCodecs.TEXTS.put(one.datacenters(), out);
        ConditionCodecs.CONSTRAINTS.put(one.constraints(), out);
        BasicCodecs.TEXT_MAP.put(one.meta(), out);
    }

    static void putAfterGroups(Job one, ValueWriter out) {
        MULTIREGION.putOptional(one.multiregion(), out);
        BasicCodecs.OPAQUE.put(one.opaque(), out);
        EnumCodec.JOB_TYPE.put(one.type(), out);
        POOL.put(one.nodePool(), out);
        ConditionCodecs.PREFERENCES.put(one.preferences(), out);
        LINEAGE.put(one.lineage(), out);
    }

    /** Moves from the end of the name to the meta. */
    static void skipToMeta(WireReader in) throws MalformedBytes {
        in.number();
        in.flag();
        BasicCodecs.TEXTS.take(in);
        ConditionCodecs.CONSTRAINTS.take(in);
    }

    /** Reads what follows key and name. */
    static Job takeRest(JobKey key, String name, WireReader in) throws MalformedBytes {
        return new Job(
                key,
                name,
                in.number(),
                in.flag(),
                BasicCodecs.TEXTS.take(in),
                ConditionCodecs.CONSTRAINTS.take(in),
                BasicCodecs.TEXT_MAP.take(in),
                GROUPS.take(in),
                MULTIREGION.takeOptional(in),
                BasicCodecs.OPAQUE.take(in),
                EnumCodec.JOB_TYPE.take(in),
                POOL.take(in),
                ConditionCodecs.PREFERENCES.take(in),
                LINEAGE.take(in));
    }

    private static void putMultiregion(Multiregion one, ValueWriter out) {
        int parts = (one.replaced() == null ? 0 : HAS_REPLACED)
                | (one.unscaledCounts().isEmpty() ? 0 : HAS_UNSCALED_COUNTS);
        StrategyCodec.putHead(one.strategy(), parts, out);
        REGIONS.put(one.regions(), out);
        StrategyCodec.putRest(one.strategy(), out);
        if (one.replaced() != null) {
            REPLACED.put(one.replaced(), out);
        }
        if (!one.unscaledCounts().isEmpty()) {
            COUNTS.put(one.unscaledCounts(), out);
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
