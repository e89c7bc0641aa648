package dev.steppe.codec;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutMembership.StatusChange;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import dev.steppe.model.rollout.StagedSpec;
import java.util.List;
import java.util.SortedMap;

/** Codecs of deployments and rollouts. */
public final class RolloutCodecs {
    private static final ValueCodec<List<AllocationId>> IDS = BasicCodecs.ALLOCATION_ID.rows();

    private static final ValueCodec<Canaries> CANARIES = ValueCodec.<Canaries>of(
                    (canaries, out) -> {
                        out.var(canaries.desiredCount());
                        IDS.put(canaries.placed(), out);
                        out.flag(canaries.promoted()).flag(canaries.autoPromote());
                    },
                    in -> new Canaries(in.number(), IDS.take(in), in.flag(), in.flag()))
            .unless(Canaries.NONE);

    static final ValueCodec<List<GroupState>> GROUPS = ValueCodec.<GroupState>of(
                    (state, out) -> {
                        out.text(state.group())
                                .flag(state.autoRevert())
                                .var(state.progressDeadlineMs())
                                .var(state.requireProgressByMs())
                                .var(state.desiredTotal())
                                .var(state.placedCount())
                                .var(state.healthyCount())
                                .var(state.unhealthyCount());
                        CANARIES.put(state.canaries(), out);
                    },
                    in -> new GroupState(
                            in.text(),
                            in.flag(),
                            in.var(),
                            in.var(),
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            CANARIES.take(in)))
            .rows();

    private static final int HAS_FORMER_REGIONS = StrategyCodec.FIRST_PART;
    private static final int HAS_STATUS_TIME = StrategyCodec.FIRST_PART << 1;
    private static final int HAS_HISTORY = StrategyCodec.FIRST_PART << 2;

    private static final ValueCodec<List<StatusChange>> HISTORY = ValueCodec.<StatusChange>of(
                    (change, out) -> out.constant(EnumCodec.DEPLOYMENT_STATUS, change.status())
                            .var(change.atMs()),
                    in -> new StatusChange(in.constant(EnumCodec.DEPLOYMENT_STATUS), in.var()))
            .rows();

    static final ValueCodec<RolloutMembership> MEMBERSHIP =
            ValueCodec.of(RolloutCodecs::putMembership, RolloutCodecs::takeMembership);

    /** A deployment. */
    public static final ValueCodec<Deployment> DEPLOYMENT =
            ValueCodec.of(RolloutCodecs::putDeployment, RolloutCodecs::takeDeployment);

    /** A job version that is staged for a rollout. The state hash contains the hash of its spec, not the spec. */
    public static final ValueCodec<StagedSpec> STAGED = ValueCodec.of(
            (row, out) -> {
                if (!out.isHash()) {
                    JobCodecs.JOB.put(row.spec(), out);
                }
                out.var(row.version()).i64(row.specHash()).text(row.rolloutId());
                out.var(row.deploymentId()).var(row.submitTimeMs()).var(row.stagedIndex());
            },
            in -> new StagedSpec(JobCodecs.JOB.take(in), in.var(), in.i64(), in.text(), in.var(), in.var(), in.var()));

    private static final ValueCodec<List<RegionPart>> PARTS = ValueCodec.<RegionPart>of(
                    (part, out) -> out.text(part.region())
                            .text(part.status())
                            .text(part.description())
                            .i64(part.version())
                            .var(part.healthyCount())
                            .var(part.desiredCount())
                            .i64(part.sinceMs())
                            .i64(part.dueMs())
                            .text(part.waitsFor())
                            .i64(part.ageMs()),
                    in -> new RegionPart(
                            in.text(),
                            in.text(),
                            in.text(),
                            in.i64(),
                            in.number(),
                            in.number(),
                            in.i64(),
                            in.i64(),
                            in.text(),
                            in.i64()))
            .rows();

    /** A rollout as operators see it. */
    public static final ValueCodec<RolloutReport> REPORT = ValueCodec.of(
            (report, out) -> {
                BasicCodecs.JOB_KEY.put(report.job(), out);
                out.text(report.rolloutId()).i64(report.version());
                PARTS.put(report.regions(), out);
            },
            in -> new RolloutReport(BasicCodecs.JOB_KEY.take(in), in.text(), in.i64(), PARTS.take(in)));

    /** The options of a submission. */
    public static final ValueCodec<RolloutOptions> OPTIONS = ValueCodec.of(
            (options, out) -> BasicCodecs.TEXTS.put(options.deferredRegions(), out.flag(options.isRevert())),
            in -> RolloutOptions.builder()
                    .revert(in.flag())
                    .deferredRegions(BasicCodecs.TEXTS.take(in))
                    .build());

    /** Check indexes by region. */
    public static final ValueCodec<SortedMap<String, Long>> CHECK_INDEXES =
            ValueCodec.<Long>of((value, out) -> out.var(value), WireReader::var).byName();

    /** Arguments of an operator's command by name. */
    public static final ValueCodec<SortedMap<String, String>> ARGUMENTS = BasicCodecs.TEXT_MAP;

    private static final ValueCodec<String> DESCRIPTION = ReasonCodecs.spelled(ReleasedSpelling.DEPLOYMENT);

    private RolloutCodecs() {}

    private static void putDeployment(Deployment row, ValueWriter out) {
        out.index(row.id()).job(row.job());
        out.index(row.version().jobCreateIndex()).index(row.version().jobVersion());
        out.constant(EnumCodec.DEPLOYMENT_STATUS, row.status()).constant(EnumCodec.STATUS_REASON, row.reason());
        DESCRIPTION.put(row.description(), out);
        if (out.isHash()) {
            MEMBERSHIP.putOptional(row.membership(), out);
            GROUPS.put(row.groups(), out);
        } else {
            GROUPS.put(row.groups(), out);
            MEMBERSHIP.putOptional(row.membership(), out);
        }
        out.index(row.createIndex()).index(row.modifyIndex());
    }

    private static Deployment takeDeployment(WireReader in) throws MalformedBytes {
        return new Deployment(
                in.index(),
                in.job(),
                new Deployment.Version(in.index(), in.index()),
                in.constant(EnumCodec.DEPLOYMENT_STATUS),
                in.constant(EnumCodec.STATUS_REASON),
                DESCRIPTION.take(in),
                GROUPS.take(in),
                MEMBERSHIP.takeOptional(in),
                in.index(),
                in.index());
    }

    private static void putMembership(RolloutMembership membership, ValueWriter out) {
        out.text(membership.region());
        BasicCodecs.TEXTS.put(membership.regions(), out);
        out.text(membership.rolloutId());
        int parts = (membership.formerRegions().isEmpty() ? 0 : HAS_FORMER_REGIONS)
                | (membership.statusSinceMs() == 0 ? 0 : HAS_STATUS_TIME)
                | (membership.history().isEmpty() ? 0 : HAS_HISTORY);
        StrategyCodec.putHead(membership.strategy(), parts, out);
        out.i64(membership.sourceHash()).var(membership.stallAfterMs()).var(membership.stallByMs());
        StrategyCodec.putRest(membership.strategy(), out);
        if (!membership.formerRegions().isEmpty()) {
            BasicCodecs.TEXTS.put(membership.formerRegions(), out);
        }
        if (membership.statusSinceMs() != 0) {
            out.var(membership.statusSinceMs());
        }
        if (!membership.history().isEmpty()) {
            HISTORY.put(membership.history(), out);
        }
    }

    private static RolloutMembership takeMembership(WireReader in) throws MalformedBytes {
        String region = in.text();
        List<String> regions = BasicCodecs.TEXTS.take(in);
        if (!regions.contains(region)) {
            throw new MalformedBytes("a rollout's list of regions lacks its own region, before byte " + in.offset());
        }
        String rolloutId = in.text();
        StrategyCodec.Head head = StrategyCodec.takeHead(in, HAS_FORMER_REGIONS | HAS_STATUS_TIME | HAS_HISTORY);
        long sourceHash = in.i64();
        long stallAfterMs = in.var();
        long stallByMs = in.var();
        return new RolloutMembership(
                rolloutId,
                region,
                regions,
                StrategyCodec.takeRest(head, in),
                sourceHash,
                stallAfterMs,
                stallByMs,
                head.has(HAS_FORMER_REGIONS) ? BasicCodecs.TEXTS.take(in) : List.of(),
                head.has(HAS_STATUS_TIME) ? in.var() : 0,
                head.has(HAS_HISTORY) ? HISTORY.take(in) : List.of());
    }
}
