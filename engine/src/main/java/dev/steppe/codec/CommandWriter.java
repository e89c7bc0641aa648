package dev.steppe.codec;

import dev.steppe.command.Command;
import dev.steppe.command.Command.Collect;
import dev.steppe.command.Command.CommitPlans;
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
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.command.sbe.ConcludeEvaluationsEncoder;
import dev.steppe.command.sbe.ConcludeEvaluationsEncoder.ConclusionsEncoder;
import dev.steppe.command.sbe.CreateEvaluationsEncoder;
import dev.steppe.command.sbe.CreateEvaluationsEncoder.AskedEncoder;
import dev.steppe.command.sbe.FailDeploymentEncoder;
import dev.steppe.command.sbe.MessageHeaderEncoder;
import dev.steppe.command.sbe.MoveRolloutEncoder;
import dev.steppe.command.sbe.RareCommandEncoder;
import dev.steppe.command.sbe.RefreshStallEncoder;
import dev.steppe.command.sbe.RegisterNodesEncoder;
import dev.steppe.command.sbe.ReportAllocationsEncoder;
import dev.steppe.command.sbe.ReportAllocationsEncoder.ReportsEncoder;
import dev.steppe.command.sbe.SetNodeStatusEncoder;
import dev.steppe.command.sbe.StageJobEncoder;
import dev.steppe.command.sbe.StopJobEncoder;
import dev.steppe.command.sbe.SubmitJobEncoder;
import dev.steppe.model.field.Field;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.RolloutMembership;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Writes the SBE messages of commands. Each method returns the end of its message. */
final class CommandWriter {
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final TextListWriter writer = new TextListWriter();
    private final ExpandableArrayBuffer nested = new ExpandableArrayBuffer();
    private final WireWriter values = new WireWriter(nested);
    private final JobEncoder jobs;
    private final PlanCodec plans;
    private final CompactPlanCodec compactPlans;
    private final SubmissionsCodec submissions;

    CommandWriter(JobEncoder jobs, PlanCodec plans, CompactPlanCodec compactPlans, SubmissionsCodec submissions) {
        this.jobs = jobs;
        this.plans = plans;
        this.compactPlans = compactPlans;
        this.submissions = submissions;
    }

    /** Writes for readers of {@code level} from now on. */
    void forLevel(int level) {
        values.forLevel(level);
        plans.forLevel(level);
        compactPlans.forLevel(level);
        submissions.forLevel(level);
    }

    /** The level of the readers, by which an encoder chooses among the forms of its command. */
    int level() {
        return values.level();
    }

    /** Whether the readers know no tagged fields, and the command has none that is newer than they are. */
    boolean isUntagged(Command command) {
        return level() < Field.TAGGED_LEVEL && command.firstFieldAbove(ValueWriter.UNTAGGED_LEVEL) == null;
    }

    int commitPlans(CommitPlans command, MutableDirectBuffer buffer, int offset) {
        return offset
                + (CompactPlanCodec.isFor(command)
                        ? compactPlans.encode(command, buffer, offset)
                        : plans.encode(command, buffer, offset));
    }

    int submit(Command.Submit command, MutableDirectBuffer buffer, int offset) {
        if (command.isBatch()) {
            boolean hasOldForm = isUntagged(command) && OldJobForms.canState(command);
            return offset + submissions.encode(command, hasOldForm, buffer, offset);
        }
        Submission only = command.items().get(0);
        if (only.fields().isEmpty()) {
            return submitJob(only, buffer, offset);
        }
        return isUntagged(command)
                ? OldJobForms.submit(this, only, buffer, offset)
                : offset + submissions.encode(command, false, buffer, offset);
    }

    int dispatch(Command.Dispatch command, MutableDirectBuffer buffer, int offset) {
        return isUntagged(command) && OldJobForms.canState(command)
                ? OldJobForms.dispatch(this, command, buffer, offset)
                : rare(DispatchCodec.CODE, DispatchCodec::put, command, buffer, offset);
    }

    int collect(Collect command, MutableDirectBuffer buffer, int offset) {
        return command.fields().isEmpty()
                ? CollectCodec.encode(command, buffer, offset)
                : rare(CollectCodec.WITH_FIELDS_CODE, CollectCodec::putWithFields, command, buffer, offset);
    }

    int rare(Command command, MutableDirectBuffer buffer, int offset) {
        RareCommandEncoder message = new RareCommandEncoder().wrapAndApplyHeader(buffer, offset, header);
        message.putCommand(nested, 0, nest(CommandFormats.RARE, command));
        return message.limit();
    }

    /** Writes a {@code RareCommand} in one of the several forms that a command may have. */
    <T> int rare(int code, ValueCodec.Putter<T> form, T command, MutableDirectBuffer buffer, int offset) {
        RareCommandEncoder message = new RareCommandEncoder().wrapAndApplyHeader(buffer, offset, header);
        form.put(command, values.begin(nested, 0).var(code));
        message.putCommand(nested, 0, values.offset());
        return message.limit();
    }

    int registerNodes(RegisterNodes command, MutableDirectBuffer buffer, int offset) {
        RegisterNodesEncoder message = new RegisterNodesEncoder().wrapAndApplyHeader(buffer, offset, header);
        message.putNodes(nested, 0, nest(NodeCodecs.NODES, command.nodes()));
        return message.limit();
    }

    int setNodeStatus(SetNodeStatus command, MutableDirectBuffer buffer, int offset) {
        SetNodeStatusEncoder message = new SetNodeStatusEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .status(EnumCodec.NODE_STATUS.code(command.status()));
        writer.of(command.nodeIds());
        message.putNodeIds(writer.buffer(), 0, writer.lengthBytes());
        return message.limit();
    }

    private int submitJob(Submission command, MutableDirectBuffer buffer, int offset) {
        SubmitJobEncoder message = new SubmitJobEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .checkIndex(command.checkIndex())
                .submitTimeMs(command.submitTimeMs());
        jobs.put(command.job(), values.begin(nested, 0));
        message.putJob(nested, 0, values.offset());
        return message.limit();
    }

    int stopJob(StopJob command, MutableDirectBuffer buffer, int offset) {
        return new StopJobEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .jobNamespace(command.job().namespace())
                .jobId(command.job().id())
                .limit();
    }

    int createEvaluations(CreateEvaluations command, MutableDirectBuffer buffer, int offset) {
        CreateEvaluationsEncoder message = new CreateEvaluationsEncoder().wrapAndApplyHeader(buffer, offset, header);
        AskedEncoder rows =
                message.askedCount(WireCursor.rowCount(command.asked().size()));
        for (Asked request : command.asked()) {
            rows.next()
                    .trigger(EnumCodec.TRIGGER.code(request.trigger()))
                    .waitUntilMs(request.waitUntilMs())
                    .deploymentId(request.deploymentId())
                    .jobNamespace(request.job().namespace())
                    .jobId(request.job().id());
        }
        return message.limit();
    }

    int concludeEvaluations(ConcludeEvaluations command, MutableDirectBuffer buffer, int offset) {
        ConcludeEvaluationsEncoder message = new ConcludeEvaluationsEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .term(command.term());
        ConclusionsEncoder rows = message.conclusionsCount(
                WireCursor.rowCount(command.conclusions().size()));
        for (Conclusion conclusion : command.conclusions()) {
            rows.next()
                    .evalId(conclusion.evalId())
                    .snapshotIndex(conclusion.snapshotIndex())
                    .status(EnumCodec.EVALUATION_STATUS.code(conclusion.status()));
            FailureCodec failureCodec = new FailureCodec(conclusion.failures(), conclusion.waiting());
            rows.putFindings(
                    nested, 0, failureCodec.equals(FailureCodec.NONE) ? 0 : nest(FailureCodec.FORM, failureCodec));
        }
        return message.limit();
    }

    /** Writes a report in the oldest of the {@link OldReportForms}. */
    int reportAllocations(NodeReport command, MutableDirectBuffer buffer, int offset) {
        ReportAllocationsEncoder message = new ReportAllocationsEncoder().wrapAndApplyHeader(buffer, offset, header);
        ReportsEncoder rows =
                message.reportsCount(WireCursor.rowCount(command.items().size()));
        boolean isUnheard = true;
        List<History.Tasks> tasks = new ArrayList<>(command.items().size());
        for (ReportItem report : command.items()) {
            History.Tasks spelled = OldReportForms.spelledTasks(report);
            tasks.add(spelled);
            isUnheard &= spelled.equals(History.Tasks.UNHEARD);
            rows.next()
                    .term(report.id().term())
                    .sequence(report.id().sequence())
                    .client(EnumCodec.CLIENT_STATUS.code(report.client()))
                    .health(EnumCodec.HEALTH.code(report.health()));
        }
        message.nodeId(command.nodeId()).putTasks(nested, 0, isUnheard ? 0 : nest(HistoryCodecs.REPORTED, tasks));
        return message.limit();
    }

    int failDeployment(FailDeployment command, MutableDirectBuffer buffer, int offset) {
        return new FailDeploymentEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .deploymentId(command.deploymentId())
                .reason(EnumCodec.STATUS_REASON.code(command.reason()))
                .detail(command.detail())
                .limit();
    }

    int refreshStall(RefreshStall command, MutableDirectBuffer buffer, int offset) {
        return new RefreshStallEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .rolloutId(command.rolloutId())
                .jobNamespace(command.job().namespace())
                .jobId(command.job().id())
                .limit();
    }

    int stageJob(StageJob command, MutableDirectBuffer buffer, int offset) {
        RolloutMembership membership = command.membership();
        StageJobEncoder message = new StageJobEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .jobVersion(command.version())
                .checkIndex(command.checkIndex())
                .submitTimeMs(command.submitTimeMs())
                .maxParallel(membership.maxParallel())
                .onFailure(EnumCodec.ON_FAILURE.code(membership.onFailure()))
                .sourceHash(membership.sourceHash())
                .stallAfterMs(membership.stallAfterMs())
                .stallByMs(membership.stallByMs());
        message.putJob(nested, 0, nest(JobCodecs.JOB, command.spec()));
        message.rolloutId(membership.rolloutId()).region(membership.region());
        writer.of(membership.regions());
        message.putRegions(writer.buffer(), 0, writer.lengthBytes());
        return message.limit();
    }

    int moveRollout(MoveRollout command, MutableDirectBuffer buffer, int offset) {
        return new MoveRolloutEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .jobVersion(command.version())
                .verb(EnumCodec.ROLLOUT_VERB.code(command.verb()))
                .reason(EnumCodec.STATUS_REASON.code(command.reason()))
                .rolloutId(command.rolloutId())
                .jobNamespace(command.job().namespace())
                .jobId(command.job().id())
                .fromRegion(command.fromRegion())
                .limit();
    }

    /** Writes {@code value} to {@code nested}; returns the number of bytes. */
    private <T> int nest(ValueCodec<T> valueCodec, T value) {
        valueCodec.put(value, values.begin(nested, 0));
        return values.offset();
    }
}
