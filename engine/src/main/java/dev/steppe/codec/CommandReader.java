package dev.steppe.codec;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Command.CreateEvaluations;
import dev.steppe.command.Command.CreateEvaluations.Asked;
import dev.steppe.command.Command.FailDeployment;
import dev.steppe.command.Command.MoveRollout;
import dev.steppe.command.Command.RefreshStall;
import dev.steppe.command.Command.RegisterNodes;
import dev.steppe.command.Command.SetNodeStatus;
import dev.steppe.command.Command.StageJob;
import dev.steppe.command.Command.StopJob;
import dev.steppe.command.sbe.CollectDecoder;
import dev.steppe.command.sbe.ConcludeEvaluationsDecoder;
import dev.steppe.command.sbe.ConcludeEvaluationsDecoder.ConclusionsDecoder;
import dev.steppe.command.sbe.CreateEvaluationsDecoder;
import dev.steppe.command.sbe.CreateEvaluationsDecoder.AskedDecoder;
import dev.steppe.command.sbe.FailDeploymentDecoder;
import dev.steppe.command.sbe.MoveRolloutDecoder;
import dev.steppe.command.sbe.RareCommandDecoder;
import dev.steppe.command.sbe.RefreshStallDecoder;
import dev.steppe.command.sbe.RegisterNodesDecoder;
import dev.steppe.command.sbe.ReportAllocationsDecoder;
import dev.steppe.command.sbe.SetNodeStatusDecoder;
import dev.steppe.command.sbe.StageJobDecoder;
import dev.steppe.command.sbe.StopJobDecoder;
import dev.steppe.command.sbe.SubmitJobDecoder;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Reads every command except plans, from a message that the cursor has opened. */
final class CommandReader {
    private CommandReader() {}

    /** Reads the command; refuses an unknown template, and bytes after its end. */
    static Command decode(int templateId, WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        return switch (templateId) {
            case RegisterNodesDecoder.TEMPLATE_ID -> registerNodes(cursor, buffer, offset);
            case SetNodeStatusDecoder.TEMPLATE_ID -> setNodeStatus(cursor, buffer, offset);
            case SubmitJobDecoder.TEMPLATE_ID -> submitJob(cursor, buffer, offset);
            case StopJobDecoder.TEMPLATE_ID -> stopJob(cursor, buffer, offset);
            case CreateEvaluationsDecoder.TEMPLATE_ID -> createEvaluations(cursor, buffer, offset);
            case ConcludeEvaluationsDecoder.TEMPLATE_ID -> concludeEvaluations(cursor, buffer, offset);
            case ReportAllocationsDecoder.TEMPLATE_ID -> OldReportForms.decode(cursor, buffer, offset);
            case FailDeploymentDecoder.TEMPLATE_ID -> failDeployment(cursor, buffer, offset);
            case RefreshStallDecoder.TEMPLATE_ID -> refreshStall(cursor, buffer, offset);
            case StageJobDecoder.TEMPLATE_ID -> stageJob(cursor, buffer, offset);
            case MoveRolloutDecoder.TEMPLATE_ID -> moveRollout(cursor, buffer, offset);
            case CollectDecoder.TEMPLATE_ID -> CollectCodec.decode(cursor, buffer, offset);
            case RareCommandDecoder.TEMPLATE_ID -> rareCommand(cursor, buffer, offset);
            default -> throw MalformedBytes.unsupported("a command has the unknown template id " + templateId);
        };
    }

    private static Command registerNodes(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        RegisterNodesDecoder message = new RegisterNodesDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(RegisterNodesDecoder.BLOCK_LENGTH));
        List<Node> nodes = cursor.value(message, NodeCodecs.NODES);
        cursor.end(message);
        return new RegisterNodes(nodes);
    }

    private static Command setNodeStatus(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        SetNodeStatusDecoder message = new SetNodeStatusDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(SetNodeStatusDecoder.BLOCK_LENGTH));
        short status = message.status();
        List<String> nodeIds = cursor.texts(message);
        cursor.end(message);
        return new SetNodeStatus(nodeIds, EnumCodec.NODE_STATUS.constant(status));
    }

    private static Command submitJob(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        SubmitJobDecoder message =
                new SubmitJobDecoder().wrapAndApplyHeader(buffer, offset, cursor.block(SubmitJobDecoder.BLOCK_LENGTH));
        Job job = cursor.job(message);
        cursor.end(message);
        return new Command.Submit(job, message.checkIndex(), message.submitTimeMs());
    }

    private static Command stopJob(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        StopJobDecoder message =
                new StopJobDecoder().wrapAndApplyHeader(buffer, offset, cursor.block(StopJobDecoder.BLOCK_LENGTH));
        JobKey job = cursor.jobKey(message);
        cursor.end(message);
        return new StopJob(job);
    }

    private static Command createEvaluations(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        CreateEvaluationsDecoder message = new CreateEvaluationsDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(CreateEvaluationsDecoder.BLOCK_LENGTH));
        int rowCount = cursor.rows(message, AskedDecoder.sbeBlockLength());
        AskedDecoder rows = message.asked();
        List<Asked> requested = new ArrayList<>(rowCount);
        for (int i = 0; i < rowCount; i++) {
            cursor.row(message, AskedDecoder.sbeBlockLength());
            rows.next();
            Evaluation.Trigger trigger = EnumCodec.TRIGGER.constant(rows.trigger());
            requested.add(new Asked(cursor.jobKey(message), trigger, rows.waitUntilMs(), rows.deploymentId()));
        }
        cursor.end(message);
        return new CreateEvaluations(requested);
    }

    private static Command concludeEvaluations(WireCursor cursor, DirectBuffer buffer, int offset)
            throws MalformedBytes {
        ConcludeEvaluationsDecoder message = new ConcludeEvaluationsDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(ConcludeEvaluationsDecoder.BLOCK_LENGTH));
        int rowCount = cursor.rows(message, ConclusionsDecoder.sbeBlockLength());
        ConclusionsDecoder rows = message.conclusions();
        List<Conclusion> conclusions = new ArrayList<>(rowCount);
        for (int i = 0; i < rowCount; i++) {
            cursor.row(message, ConclusionsDecoder.sbeBlockLength());
            rows.next();
            long evalId = rows.evalId();
            long snapshotIndex = rows.snapshotIndex();
            Evaluation.Status status = EnumCodec.EVALUATION_STATUS.constant(rows.status());
            FailureCodec failureCodec = cursor.value(message, FailureCodec.FORM, FailureCodec.NONE);
            conclusions.add(
                    new Conclusion(evalId, status, snapshotIndex, failureCodec.failures(), failureCodec.waiting()));
        }
        cursor.end(message);
        return new ConcludeEvaluations(message.term(), conclusions);
    }

    private static Command failDeployment(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        FailDeploymentDecoder message = new FailDeploymentDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(FailDeploymentDecoder.BLOCK_LENGTH));
        StatusReason reason = EnumCodec.STATUS_REASON.constant(message.reason());
        String detail = cursor.text(message);
        cursor.end(message);
        return new FailDeployment(message.deploymentId(), reason, detail);
    }

    private static Command refreshStall(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        RefreshStallDecoder message = new RefreshStallDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(RefreshStallDecoder.BLOCK_LENGTH));
        String rolloutId = cursor.text(message);
        JobKey job = cursor.jobKey(message);
        cursor.end(message);
        return new RefreshStall(rolloutId, job);
    }

    private static Command stageJob(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        StageJobDecoder message =
                new StageJobDecoder().wrapAndApplyHeader(buffer, offset, cursor.block(StageJobDecoder.BLOCK_LENGTH));
        OnFailure onFailure = EnumCodec.ON_FAILURE.constant(message.onFailure());
        Job job = cursor.value(message, JobCodecs.JOB);
        String rolloutId = cursor.text(message);
        String region = cursor.text(message);
        List<String> regions = cursor.texts(message);
        cursor.end(message);
        if (!regions.contains(region)) {
            throw new MalformedBytes("a rollout's list of regions lacks the command's region");
        }
        return new StageJob(
                job,
                message.jobVersion(),
                message.checkIndex(),
                new RolloutMembership(
                        rolloutId,
                        region,
                        regions,
                        message.maxParallel(),
                        onFailure,
                        message.sourceHash(),
                        message.stallAfterMs(),
                        message.stallByMs()),
                message.submitTimeMs());
    }

    private static Command moveRollout(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        MoveRolloutDecoder message = new MoveRolloutDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(MoveRolloutDecoder.BLOCK_LENGTH));
        RolloutVerb verb = EnumCodec.ROLLOUT_VERB.constant(message.verb());
        StatusReason reason = EnumCodec.STATUS_REASON.constant(message.reason());
        String rolloutId = cursor.text(message);
        JobKey job = cursor.jobKey(message);
        String fromRegion = cursor.text(message);
        cursor.end(message);
        return new MoveRollout(verb, rolloutId, job, message.jobVersion(), reason, fromRegion);
    }

    private static Command rareCommand(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        RareCommandDecoder message = new RareCommandDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(RareCommandDecoder.BLOCK_LENGTH));
        Command command = cursor.value(message, CommandFormats.RARE);
        cursor.end(message);
        return command;
    }
}
