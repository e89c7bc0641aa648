package dev.steppe.gateway;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.gateway.GatewayMessage.Disks;
import dev.steppe.gateway.GatewayMessage.ReadDisks;
import dev.steppe.model.placement.AllocationId;
import java.util.List;

/** The fields of the messages about the disks of ended allocations, for {@link GatewayCodec}. Stateless. */
final class DiskCodecs {
    static final ValueCodec<List<Predecessor>> PREDECESSORS = ValueCodec.<Predecessor>of(
                    (predecessor, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(predecessor.id(), out);
                        out.text(predecessor.nodeId())
                                .text(predecessor.address())
                                .flag(predecessor.isLost());
                    },
                    in -> new Predecessor(BasicCodecs.ALLOCATION_ID.take(in), in.text(), in.text(), in.flag()))
            .rows();

    private static final ValueCodec<List<AllocationId>> IDS = BasicCodecs.ALLOCATION_ID.rows();
    private static final ValueCodec<List<AwaitedDisk>> AWAITED = ValueCodec.<AwaitedDisk>of(
                    (disk, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(disk.id(), out);
                        out.text(disk.client());
                    },
                    in -> new AwaitedDisk(BasicCodecs.ALLOCATION_ID.take(in), in.text()))
            .rows();

    private DiskCodecs() {}

    /** Writes the kind and the fields of a message about disks; returns false for any other message. */
    static boolean put(GatewayMessage message, WireWriter out) {
        long requestId = message.requestId();
        switch (message) {
            case GatewayMessage.ReadPredecessors read ->
                BasicCodecs.ALLOCATION_ID.put(
                        read.allocation(),
                        out.u8(GatewayCodec.READ_PREDECESSORS).i64(requestId));
            case GatewayMessage.Predecessors found ->
                PREDECESSORS.put(
                        found.predecessors(), out.u8(GatewayCodec.PREDECESSORS).i64(requestId));
            case ReadDisks read ->
                IDS.put(
                        read.allocations(),
                        out.u8(GatewayCodec.READ_DISKS).i64(requestId).text(read.nodeId()));
            case Disks disks -> {
                IDS.put(disks.collectedIds(), out.u8(GatewayCodec.DISKS).i64(requestId));
                AWAITED.put(disks.awaited(), out);
                out.var(disks.forcedIndex());
            }
            case null, default -> {
                return false;
            }
        }
        return true;
    }

    static ReadDisks request(long requestId, WireReader in) throws MalformedBytes {
        return new ReadDisks(requestId, in.text(), IDS.take(in));
    }

    static Disks response(long requestId, WireReader in) throws MalformedBytes {
        return new Disks(requestId, IDS.take(in), AWAITED.take(in), in.var());
    }
}
