package dev.steppe.gateway;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.EnumCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.gateway.GatewayMessage.AllocationState;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.List;

/** The binary form of the allocations that a client is to run, and of their states. */
final class AssignmentCodecs {
    /** Six longs, a short, four empty strings, and an empty set of held resources. */
    private static final int ASSIGNMENT_MIN_BYTES = 57;

    static final ValueCodec<List<AllocationId>> STOPPED_IDS = BasicCodecs.ALLOCATION_ID.rows();
    static final ValueCodec<List<AllocationState>> STATES = ValueCodec.<AllocationState>of(
                    (state, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(state.id(), out);
                        EnumCodec.CLIENT_STATUS.put(state.client(), out);
                        EnumCodec.HEALTH.put(state.health(), out);
                        out.var(state.deploymentId()).var(state.specHash()).var(state.taskStatesHash());
                    },
                    in -> new AllocationState(
                            BasicCodecs.ALLOCATION_ID.take(in),
                            EnumCodec.CLIENT_STATUS.take(in),
                            EnumCodec.HEALTH.take(in),
                            in.var(),
                            in.var(),
                            in.number()))
            .rows();

    private AssignmentCodecs() {}

    static void put(Assignment assignment, WireWriter writer) {
        JobKey job = assignment.slot().job();
        writer.i64(assignment.id().term())
                .i64(assignment.id().sequence())
                .text(assignment.nodeId())
                .text(job.namespace())
                .text(job.id())
                .text(assignment.slot().group())
                .i32(assignment.slot().ordinal())
                .i64(assignment.jobVersion())
                .i64(assignment.specVersion())
                .i64(assignment.minHealthyTimeMs())
                .i64(assignment.healthyDeadlineMs());
        PlacementCodecs.HELD.put(assignment.held(), writer);
    }

    static void putChanges(AssignmentChanges changes, WireWriter writer) {
        writer.i64(changes.index()).i64(changes.sinceIndex());
        writer.var(changes.assignments().size());
        changes.assignments().forEach(assignment -> put(assignment, writer));
        writer.var(changes.endedIds().size());
        changes.endedIds().forEach(id -> writer.i64(id.term()).i64(id.sequence()));
    }

    static AssignmentChanges takeChanges(long requestId, WireReader reader) throws MalformedBytes {
        return new AssignmentChanges(requestId, reader.i64(), reader.i64(), take(reader), takeIds(reader));
    }

    private static List<AllocationId> takeIds(WireReader reader) throws MalformedBytes {
        int count = reader.count(2 * Long.BYTES);
        List<AllocationId> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(new AllocationId(reader.i64(), reader.i64()));
        }
        return ids;
    }

    static List<Assignment> take(WireReader reader) throws MalformedBytes {
        int count = reader.count(ASSIGNMENT_MIN_BYTES);
        List<Assignment> assignments = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            AllocationId id = new AllocationId(reader.i64(), reader.i64());
            String nodeId = reader.text();
            JobKey job = new JobKey(reader.text(), reader.text());
            Allocation.Slot slot = new Allocation.Slot(job, reader.text(), reader.i32());
            assignments.add(new Assignment(
                    id,
                    nodeId,
                    slot,
                    reader.i64(),
                    reader.i64(),
                    reader.i64(),
                    reader.i64(),
                    PlacementCodecs.HELD.take(reader)));
        }
        return assignments;
    }
}
