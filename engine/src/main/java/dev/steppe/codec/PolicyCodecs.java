package dev.steppe.codec;

import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.job.policy.Update;

/** Codecs of the policies of a job: updates, restarts, rescheduling, migration. */
final class PolicyCodecs {
    static final ValueCodec<Update> UPDATE = ValueCodec.<Update>of(
                    (update, out) -> {
                        out.var(update.maxParallel())
                                .var(update.minHealthyTimeMs())
                                .var(update.healthyDeadlineMs())
                                .var(update.progressDeadlineMs())
                                .flag(update.autoRevert())
                                .var(update.canary())
                                .flag(update.autoPromote());
                        EnumCodec.HEALTH_SOURCE.put(update.health(), out);
                        out.var(update.staggerMs());
                    },
                    in -> new Update(
                            in.number(),
                            in.var(),
                            in.var(),
                            in.var(),
                            in.flag(),
                            in.number(),
                            in.flag(),
                            EnumCodec.HEALTH_SOURCE.take(in),
                            in.var()))
            .unless(Update.DEFAULT);

    private static final ValueCodec<Reschedule> RESCHEDULE = ValueCodec.<Reschedule>of(
                    (reschedule, out) -> {
                        out.var(reschedule.attempts())
                                .var(reschedule.intervalMs())
                                .var(reschedule.delayMs());
                        EnumCodec.GROWTH.put(reschedule.growth(), out);
                        out.var(reschedule.maxDelayMs()).flag(reschedule.unlimited());
                    },
                    in -> new Reschedule(
                            in.number(), in.var(), in.var(), EnumCodec.GROWTH.take(in), in.var(), in.flag()))
            .unless(Reschedule.OF_SERVICE);

    private static final ValueCodec<Migrate> MIGRATE = ValueCodec.<Migrate>of(
                    (migrate, out) -> {
                        out.var(migrate.maxParallel());
                        EnumCodec.HEALTH_SOURCE.put(migrate.health(), out);
                        out.var(migrate.minHealthyTimeMs()).var(migrate.healthyDeadlineMs());
                    },
                    in -> new Migrate(in.number(), EnumCodec.HEALTH_SOURCE.take(in), in.var(), in.var()))
            .unless(Migrate.DEFAULT);

    private static final ValueCodec<Disconnect> DISCONNECT = ValueCodec.<Disconnect>of(
                    (disconnect, out) -> {
                        out.var(disconnect.lostAfterMs())
                                .var(disconnect.stopOnClientAfterMs())
                                .flag(disconnect.replace());
                        EnumCodec.KEEP.put(disconnect.reconcile(), out);
                    },
                    in -> new Disconnect(in.var(), in.var(), in.flag(), EnumCodec.KEEP.take(in)))
            .unless(Disconnect.DEFAULT);

    private static final ValueCodec<Scaling> SCALING = ValueCodec.of(
            (scaling, out) -> out.var(scaling.min()).var(scaling.max()).flag(scaling.enabled()),
            in -> new Scaling(in.number(), in.number(), in.flag()));

    static final ValueCodec<GroupPolicies> GROUP = ValueCodec.<GroupPolicies>of(
                    (policies, out) -> {
                        RESCHEDULE.put(policies.reschedule(), out);
                        MIGRATE.put(policies.migrate(), out);
                        DISCONNECT.put(policies.disconnect(), out);
                        out.var(policies.maxRunDurationMs());
                        SCALING.putOptional(policies.scaling(), out);
                    },
                    in -> new GroupPolicies(
                            RESCHEDULE.take(in),
                            MIGRATE.take(in),
                            DISCONNECT.take(in),
                            in.var(),
                            SCALING.takeOptional(in)))
            .unless(GroupPolicies.OF_SERVICE);

    private PolicyCodecs() {}
}
