package dev.steppe.codec;

import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import java.util.List;

/** Codecs of what tasks and groups require of a node besides amounts. */
final class RequirementCodecs {
    private static final ValueCodec<List<NetworkAsk.Port>> PORTS = ValueCodec.<NetworkAsk.Port>of(
                    (port, out) -> out.text(port.label())
                            .var(port.staticPort())
                            .var(port.to())
                            .text(port.hostNetwork())
                            .flag(port.ignoreCollision()),
                    in -> new NetworkAsk.Port(in.text(), in.number(), in.number(), in.text(), in.flag()))
            .rows();

    private static final ValueCodec<List<VolumeAsk>> VOLUMES = ValueCodec.<VolumeAsk>of(
                    (request, out) -> {
                        out.text(request.name());
                        EnumCodec.VOLUME_REQUEST_KIND.put(request.kind(), out);
                        out.text(request.source())
                                .flag(request.readOnly())
                                .text(request.accessMode())
                                .text(request.attachmentMode())
                                .flag(request.perAllocation())
                                .flag(request.sticky());
                    },
                    in -> new VolumeAsk(
                            in.text(),
                            EnumCodec.VOLUME_REQUEST_KIND.take(in),
                            in.text(),
                            in.flag(),
                            in.text(),
                            in.text(),
                            in.flag(),
                            in.flag()))
            .rows();

    static final ValueCodec<GroupNeeds> GROUP = ValueCodec.<GroupNeeds>of(
                    (needs, out) -> {
                        out.text(needs.network().mode());
                        PORTS.put(needs.network().ports(), out);
                        VOLUMES.put(needs.volumes(), out);
                        out.flag(needs.stickyDisk()).flag(needs.migrateDisk());
                    },
                    in -> new GroupNeeds(
                            new NetworkAsk(in.text(), PORTS.take(in)), VOLUMES.take(in), in.flag(), in.flag()))
            .unless(GroupNeeds.NONE);

    private static final ValueCodec<List<DeviceAsk>> DEVICES = ValueCodec.<DeviceAsk>of(
                    (request, out) -> {
                        out.text(request.name()).var(request.count()).var(request.thousandths());
                        ConditionCodecs.CONSTRAINTS.put(request.constraints(), out);
                        ConditionCodecs.AFFINITIES.put(request.affinities(), out);
                    },
                    in -> new DeviceAsk(
                            in.text(),
                            in.number(),
                            in.number(),
                            ConditionCodecs.CONSTRAINTS.take(in),
                            ConditionCodecs.AFFINITIES.take(in)))
            .rows();

    static final ValueCodec<TaskNeeds> TASK = ValueCodec.<TaskNeeds>of(
                    (needs, out) -> {
                        out.var(needs.coreCount()).var(needs.memoryMaxMb()).var(needs.secretsMb());
                        DEVICES.put(needs.devices(), out);
                    },
                    in -> new TaskNeeds(in.number(), in.number(), in.number(), DEVICES.take(in)))
            .unless(TaskNeeds.NONE);

    static final ValueCodec<TaskLife> LIFE = ValueCodec.<TaskLife>of(
                    (life, out) -> {
                        EnumCodec.PHASE.put(life.phase(), out);
                        out.flag(life.sidecar()).flag(life.leader()).var(life.killTimeoutMs());
                    },
                    in -> new TaskLife(EnumCodec.PHASE.take(in), in.flag(), in.flag(), in.var()))
            .unless(TaskLife.MAIN);

    private RequirementCodecs() {}
}
