package dev.steppe.codec;

import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.retention.Past;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.SortedMap;

/** Codecs of the configuration of a region: scheduler, node pools, volumes and key-values. */
public final class ConfigCodecs {
    private static final ValueCodec<SchedulerConfig.Preemption> PREEMPTION = ValueCodec.of(
            (preemption, out) -> out.flag(preemption.system())
                    .flag(preemption.sysbatch())
                    .flag(preemption.batch())
                    .flag(preemption.service()),
            in -> new SchedulerConfig.Preemption(in.flag(), in.flag(), in.flag(), in.flag()));

    /** The scheduler configuration. */
    public static final ValueCodec<SchedulerConfig> CONFIG = ValueCodec.of(
            (config, out) -> {
                EnumCodec.ALGORITHM.put(config.algorithm(), out);
                PREEMPTION.put(config.preemption(), out);
                out.flag(config.memoryOversubscription())
                        .flag(config.rejectsJobs())
                        .flag(config.pausesPlanning());
            },
            in -> new SchedulerConfig(
                    EnumCodec.ALGORITHM.take(in), PREEMPTION.take(in), in.flag(), in.flag(), in.flag()));

    /** A node pool. */
    public static final ValueCodec<NodePool> POOL = ValueCodec.of(
            (pool, out) -> {
                out.text(pool.name()).text(pool.description());
                EnumCodec.ALGORITHM.putOptional(pool.algorithm(), out);
                BasicCodecs.FLAG.putOptional(pool.memoryOversubscription(), out);
            },
            in -> new NodePool(
                    in.text(), in.text(), EnumCodec.ALGORITHM.takeOptional(in), BasicCodecs.FLAG.takeOptional(in)));

    private static final ValueCodec<List<Past.Mark>> MARKS = ValueCodec.<Past.Mark>of(
                    (mark, out) -> out.var(mark.index()).var(mark.logTimeMs()), in -> new Past.Mark(in.var(), in.var()))
            .rows();

    /** What the state keeps about collected rows. */
    public static final ValueCodec<Past> PAST = ValueCodec.of(
            (past, out) -> {
                MARKS.put(past.marks(), out);
                BasicCodecs.ALLOCATION_ID.putOptional(past.lastAllocation(), out);
            },
            in -> new Past(MARKS.take(in), BasicCodecs.ALLOCATION_ID.takeOptional(in)));

    private static final ValueCodec<List<Volume.Mode>> MODES = ValueCodec.<Volume.Mode>of(
                    (mode, out) -> out.text(mode.access()).text(mode.attachment()),
                    in -> new Volume.Mode(in.text(), in.text()))
            .rows();

    private static final ValueCodec<List<SortedMap<String, String>>> TOPOLOGIES = BasicCodecs.TEXT_MAP.rows();

    private static final ValueCodec<List<Volume.Claim>> CLAIMS = ValueCodec.<Volume.Claim>of(
                    (claim, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(claim.allocation(), out);
                        BasicCodecs.JOB_KEY.put(claim.job(), out);
                        out.text(claim.group()).flag(claim.write());
                    },
                    in -> new Volume.Claim(
                            BasicCodecs.ALLOCATION_ID.take(in), BasicCodecs.JOB_KEY.take(in), in.text(), in.flag()))
            .rows();

    /** A registered volume. */
    public static final ValueCodec<Volume> VOLUME = ValueCodec.of(
            (volume, out) -> {
                out.text(volume.namespace()).text(volume.id());
                EnumCodec.VOLUME_KIND.put(volume.kind(), out);
                out.text(volume.name())
                        .text(volume.where())
                        .flag(volume.ready())
                        .flag(volume.readable())
                        .flag(volume.writable());
                MODES.put(volume.modes(), out);
                TOPOLOGIES.put(volume.topologies(), out);
                CLAIMS.put(volume.claims(), out);
            },
            in -> new Volume(
                    in.text(),
                    in.text(),
                    EnumCodec.VOLUME_KIND.take(in),
                    in.text(),
                    in.text(),
                    in.flag(),
                    in.flag(),
                    in.flag(),
                    MODES.take(in),
                    TOPOLOGIES.take(in),
                    CLAIMS.take(in)));

    /** A row of the key-value table. */
    public static final ValueCodec<KeyValue> KEY_VALUE = ValueCodec.of(
            (value, out) -> {
                out.text(value.key());
                BasicCodecs.OPAQUE.put(value.value(), out);
                out.var(value.createIndex()).var(value.modifyIndex());
            },
            in -> new KeyValue(in.text(), BasicCodecs.OPAQUE.take(in), in.var(), in.var()));

    private ConfigCodecs() {}
}
