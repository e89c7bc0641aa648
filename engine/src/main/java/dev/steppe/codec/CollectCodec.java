package dev.steppe.codec;

import dev.steppe.command.Command.Collect;
import dev.steppe.command.sbe.CollectDecoder;
import dev.steppe.command.sbe.CollectEncoder;
import dev.steppe.command.sbe.MessageHeaderEncoder;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.Cutoffs;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes and decodes {@link Collect}. Without fields it is an SBE message, with ids in columns and then names. With
 * fields it is a {@code RareCommand}. Stateless.
 */
final class CollectCodec {
    private static final ValueCodec<List<JobKey>> JOBS = BasicCodecs.JOB_KEY.rows();

    private static final ValueCodec<List<AllocationId>> ALLOCATIONS = BasicCodecs.ALLOCATION_ID.rows();

    private static final ValueCodec<List<Long>> IDS =
            ValueCodec.<Long>of((id, out) -> out.var(id), WireReader::var).rows();

    private static final FieldsCodec FIELDS = FieldsCodec.of(Collect.FIELDS);

    static final int WITH_FIELDS_CODE = 112;

    private CollectCodec() {}

    static void putWithFields(Collect command, ValueWriter out) {
        Cutoffs cutoffs = command.cutoffs();
        out.var(cutoffs.evaluationIndex()).var(cutoffs.batchIndex()).var(cutoffs.jobIndex());
        out.var(cutoffs.deploymentIndex()).var(cutoffs.nodeIndex());
        JOBS.put(command.jobs(), out);
        ALLOCATIONS.put(command.allocations(), out);
        IDS.put(command.evaluations(), out);
        IDS.put(command.deployments(), out);
        BasicCodecs.TEXTS.put(command.nodes(), out);
        FIELDS.put(command.fields(), out);
    }

    static Collect takeWithFields(WireReader in) throws MalformedBytes {
        Collect command = new Collect(
                new Cutoffs(in.var(), in.var(), in.var(), in.var(), in.var()),
                JOBS.take(in),
                ALLOCATIONS.take(in),
                IDS.take(in),
                IDS.take(in),
                BasicCodecs.TEXTS.take(in),
                FIELDS.take(in));
        if (command.fields().isEmpty()) {
            throw new MalformedBytes("a Collect command is encoded in the form with fields, but has none");
        }
        return command;
    }

    /** Encodes the command, and returns the end of the message. */
    static int encode(Collect command, MutableDirectBuffer buffer, int offset) {
        Cutoffs cutoffs = command.cutoffs();
        CollectEncoder message = new CollectEncoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder())
                .evaluationIndex(cutoffs.evaluationIndex())
                .batchIndex(cutoffs.batchIndex())
                .jobIndex(cutoffs.jobIndex())
                .deploymentIndex(cutoffs.deploymentIndex())
                .nodeIndex(cutoffs.nodeIndex());
        CollectEncoder.AllocationsEncoder allocations = message.allocationsCount(
                WireCursor.rowCount(command.allocations().size()));
        command.allocations().forEach(id -> allocations.next().term(id.term()).sequence(id.sequence()));
        CollectEncoder.EvaluationsEncoder evaluations = message.evaluationsCount(
                WireCursor.rowCount(command.evaluations().size()));
        command.evaluations().forEach(id -> evaluations.next().evalId(id));
        CollectEncoder.DeploymentsEncoder deployments = message.deploymentsCount(
                WireCursor.rowCount(command.deployments().size()));
        command.deployments().forEach(id -> deployments.next().deploymentId(id));
        ExpandableArrayBuffer nested = new ExpandableArrayBuffer();
        WireWriter values = new WireWriter(nested);
        JOBS.put(command.jobs(), values.begin(nested, 0));
        message.putJobs(nested, 0, values.offset());
        TextListWriter writer = new TextListWriter();
        writer.of(command.nodes());
        message.putNodeIds(writer.buffer(), 0, writer.lengthBytes());
        return message.limit();
    }

    /** Reads the message that the cursor has opened. */
    static Collect decode(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        CollectDecoder message =
                new CollectDecoder().wrapAndApplyHeader(buffer, offset, cursor.block(CollectDecoder.BLOCK_LENGTH));
        int allocationCount = cursor.rows(message, CollectDecoder.AllocationsDecoder.sbeBlockLength());
        List<AllocationId> allocations = new ArrayList<>(allocationCount);
        for (CollectDecoder.AllocationsDecoder row : message.allocations()) {
            allocations.add(new AllocationId(row.term(), row.sequence()));
        }
        int evaluationCount = cursor.rows(message, CollectDecoder.EvaluationsDecoder.sbeBlockLength());
        List<Long> evaluations = new ArrayList<>(evaluationCount);
        for (CollectDecoder.EvaluationsDecoder row : message.evaluations()) {
            evaluations.add(row.evalId());
        }
        int deploymentCount = cursor.rows(message, CollectDecoder.DeploymentsDecoder.sbeBlockLength());
        List<Long> deployments = new ArrayList<>(deploymentCount);
        for (CollectDecoder.DeploymentsDecoder row : message.deployments()) {
            deployments.add(row.deploymentId());
        }
        List<JobKey> jobs = cursor.value(message, JOBS);
        List<String> nodes = cursor.texts(message);
        cursor.end(message);
        Cutoffs cutoffs = new Cutoffs(
                message.evaluationIndex(),
                message.batchIndex(),
                message.jobIndex(),
                message.deploymentIndex(),
                message.nodeIndex());
        return new Collect(cutoffs, jobs, allocations, evaluations, deployments, nodes);
    }
}
