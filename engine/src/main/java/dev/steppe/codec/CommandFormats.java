package dev.steppe.codec;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.Command.BeginEpoch;
import dev.steppe.command.Command.CancelDrain;
import dev.steppe.command.Command.Collect;
import dev.steppe.command.Command.CommitPlans;
import dev.steppe.command.Command.ConcludeEvaluations;
import dev.steppe.command.Command.CreateEvaluations;
import dev.steppe.command.Command.DeregisterJob;
import dev.steppe.command.Command.DrainNodes;
import dev.steppe.command.Command.DropNodePool;
import dev.steppe.command.Command.DropVolume;
import dev.steppe.command.Command.EvaluateJob;
import dev.steppe.command.Command.FailDeployment;
import dev.steppe.command.Command.FinishDrain;
import dev.steppe.command.Command.LaunchPeriodic;
import dev.steppe.command.Command.MarkAllocations;
import dev.steppe.command.Command.MarkVersion;
import dev.steppe.command.Command.MoveRollout;
import dev.steppe.command.Command.PauseDeployment;
import dev.steppe.command.Command.PromoteDeployment;
import dev.steppe.command.Command.PurgeJob;
import dev.steppe.command.Command.PutNodePool;
import dev.steppe.command.Command.PutVolume;
import dev.steppe.command.Command.RaiseLevel;
import dev.steppe.command.Command.RefreshStall;
import dev.steppe.command.Command.RegisterNodes;
import dev.steppe.command.Command.RestoreSnapshot;
import dev.steppe.command.Command.RevertJob;
import dev.steppe.command.Command.ScaleGroup;
import dev.steppe.command.Command.SetEligibility;
import dev.steppe.command.Command.SetNodeStatus;
import dev.steppe.command.Command.SetSchedulerConfig;
import dev.steppe.command.Command.StageJob;
import dev.steppe.command.Command.StageSnapshot;
import dev.steppe.command.Command.StopJob;
import dev.steppe.command.Command.TagVersion;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.model.placement.AllocationId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The format of each type of command. Some have an SBE message of their own. The other types, and every new type, share
 * the message {@code RareCommand}: a code, which is never given to another type, and then the fields.
 */
public final class CommandFormats {
    // Filled while the constants below are created; look-up only, never iterated.
    private static final Map<Class<?>, CommandFormat<?>> BY_TYPE = new HashMap<>();
    private static final Map<Class<?>, ValueCodec.Putter<Command>> RARE_BY_TYPE = new HashMap<>();
    private static final Map<Integer, ValueCodec.Taker<? extends Command>> RARE_BY_CODE = new HashMap<>();

    private static final Set<Integer> COMBINABLE_CODES = new HashSet<>();

    /** The content of a {@code RareCommand}. */
    static final ValueCodec<Command> RARE = ValueCodec.of(CommandFormats::putRare, CommandFormats::takeRare);

    public static final CommandFormat<CommitPlans> COMMIT_PLANS = format(CommitPlans.class, CommandWriter::commitPlans);
    public static final CommandFormat<Command.Submit> SUBMIT = format(Command.Submit.class, CommandWriter::submit);
    public static final CommandFormat<Command.Dispatch> DISPATCH =
            format(Command.Dispatch.class, CommandWriter::dispatch);
    public static final CommandFormat<RegisterNodes> REGISTER_NODES =
            format(RegisterNodes.class, CommandWriter::registerNodes);
    public static final CommandFormat<SetNodeStatus> SET_NODE_STATUS =
            format(SetNodeStatus.class, CommandWriter::setNodeStatus);
    public static final CommandFormat<StopJob> STOP_JOB = format(StopJob.class, CommandWriter::stopJob);
    public static final CommandFormat<CreateEvaluations> CREATE_EVALUATIONS =
            format(CreateEvaluations.class, CommandWriter::createEvaluations);
    public static final CommandFormat<ConcludeEvaluations> CONCLUDE_EVALUATIONS =
            format(ConcludeEvaluations.class, CommandWriter::concludeEvaluations);
    public static final CommandFormat<FailDeployment> FAIL_DEPLOYMENT =
            format(FailDeployment.class, CommandWriter::failDeployment);
    public static final CommandFormat<RefreshStall> REFRESH_STALL =
            format(RefreshStall.class, CommandWriter::refreshStall);
    public static final CommandFormat<StageJob> STAGE_JOB = writtenBy(
            rare(OldJobForms.STAGE_WITH_SOURCE, StageJob.class, OldJobForms::putStage, OldJobForms::takeStage),
            (writer, command, buffer, offset) -> command.options().isEmpty()
                    ? writer.stageJob(command, buffer, offset)
                    : writer.rare(command, buffer, offset));
    public static final CommandFormat<MoveRollout> MOVE_ROLLOUT = format(MoveRollout.class, CommandWriter::moveRollout);
    public static final CommandFormat<Collect> COLLECT = format(Collect.class, CommandWriter::collect);

    private static final ValueCodec<List<AllocationId>> IDS = BasicCodecs.ALLOCATION_ID.rows();

    private static final ValueCodec<SetEligibility> ELIGIBILITY = ValueCodec.of(
            (command, out) -> {
                BasicCodecs.TEXTS.put(command.nodeIds(), out);
                EnumCodec.ELIGIBILITY.put(command.eligibility(), out);
            },
            in -> new SetEligibility(BasicCodecs.TEXTS.take(in), EnumCodec.ELIGIBILITY.take(in)));

    public static final CommandFormat<SetEligibility> SET_ELIGIBILITY =
            rare(0, SetEligibility.class, ELIGIBILITY::put, ELIGIBILITY::take);

    public static final CommandFormat<PurgeJob> PURGE_JOB = rare(
            1,
            PurgeJob.class,
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.var(command.priority());
            },
            in -> new PurgeJob(BasicCodecs.JOB_KEY.take(in), in.number()));

    static final ValueCodec<ScaleGroup> SCALING = ValueCodec.of(
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.text(command.group())
                        .var(command.count())
                        .var(command.checkIndex())
                        .var(command.submitTimeMs());
            },
            in -> new ScaleGroup(BasicCodecs.JOB_KEY.take(in), in.text(), in.number(), in.var(), in.var()));

    public static final CommandFormat<ScaleGroup> SCALE_GROUP =
            writtenBy(rare(2, ScaleGroup.class, SCALING::put, SCALING::take), OldJobForms::scale);

    public static final CommandFormat<RevertJob> REVERT_JOB = rare(
            3,
            RevertJob.class,
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.var(command.version()).var(command.checkIndex()).var(command.submitTimeMs());
            },
            in -> new RevertJob(BasicCodecs.JOB_KEY.take(in), in.var(), in.var(), in.var()));

    public static final CommandFormat<TagVersion> TAG_VERSION = rare(
            4,
            TagVersion.class,
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.var(command.version()).text(command.tag());
            },
            in -> new TagVersion(BasicCodecs.JOB_KEY.take(in), in.var(), in.text()));

    public static final CommandFormat<EvaluateJob> EVALUATE_JOB = rare(
            5,
            EvaluateJob.class,
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.flag(command.forceReschedule());
            },
            in -> new EvaluateJob(BasicCodecs.JOB_KEY.take(in), in.flag()));

    static final ValueCodec<LaunchPeriodic> LAUNCH = ValueCodec.of(
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.parent(), out);
                out.var(command.launchTimeMs());
            },
            in -> new LaunchPeriodic(BasicCodecs.JOB_KEY.take(in), in.var()));

    public static final CommandFormat<LaunchPeriodic> LAUNCH_PERIODIC =
            writtenBy(rare(7, LaunchPeriodic.class, LAUNCH::put, LAUNCH::take), OldJobForms::launch);

    public static final CommandFormat<MarkAllocations> MARK_ALLOCATIONS = rare(
            8,
            MarkAllocations.class,
            (command, out) -> {
                IDS.put(command.ids(), out);
                HistoryCodecs.TRANSITION.put(command.transition(), out);
                EnumCodec.TRIGGER.put(command.trigger(), out);
            },
            in -> new MarkAllocations(IDS.take(in), HistoryCodecs.TRANSITION.take(in), EnumCodec.TRIGGER.take(in)));

    public static final CommandFormat<Command.TimeOutAllocations> TIME_OUT_ALLOCATIONS = rare(
            75,
            Command.TimeOutAllocations.class,
            (command, out) -> IDS.put(command.ids(), out),
            in -> new Command.TimeOutAllocations(IDS.take(in)));

    public static final CommandFormat<PromoteDeployment> PROMOTE_DEPLOYMENT = rare(
            9,
            PromoteDeployment.class,
            (command, out) -> {
                out.var(command.deploymentId());
                BasicCodecs.TEXTS.put(command.groups(), out);
            },
            in -> new PromoteDeployment(in.var(), BasicCodecs.TEXTS.take(in)));

    public static final CommandFormat<PauseDeployment> PAUSE_DEPLOYMENT = rare(
            10,
            PauseDeployment.class,
            (command, out) -> out.var(command.deploymentId()).flag(command.paused()),
            in -> new PauseDeployment(in.var(), in.flag()));

    public static final CommandFormat<SetSchedulerConfig> SET_SCHEDULER_CONFIG = rare(
            11,
            SetSchedulerConfig.class,
            (command, out) -> ConfigCodecs.CONFIG.put(command.config(), out),
            in -> new SetSchedulerConfig(ConfigCodecs.CONFIG.take(in)));

    public static final CommandFormat<PutNodePool> PUT_NODE_POOL = rare(
            12,
            PutNodePool.class,
            (command, out) -> ConfigCodecs.POOL.put(command.pool(), out),
            in -> new PutNodePool(ConfigCodecs.POOL.take(in)));

    public static final CommandFormat<PutVolume> PUT_VOLUME = rare(
            13,
            PutVolume.class,
            (command, out) -> ConfigCodecs.VOLUME.put(command.volume(), out),
            in -> new PutVolume(ConfigCodecs.VOLUME.take(in)));

    public static final CommandFormat<DropVolume> DROP_VOLUME = rare(
            14,
            DropVolume.class,
            (command, out) -> out.text(command.namespace()).text(command.id()),
            in -> new DropVolume(in.text(), in.text()));

    public static final CommandFormat<RaiseLevel> RAISE_LEVEL =
            rare(15, RaiseLevel.class, (command, out) -> out.var(command.level()), in -> new RaiseLevel(in.number()));

    public static final CommandFormat<DrainNodes> DRAIN_NODES = rare(
            16,
            DrainNodes.class,
            (command, out) -> {
                BasicCodecs.TEXTS.put(command.nodeIds(), out);
                NodeCodecs.DRAIN_SPEC.put(command.spec(), out);
            },
            in -> new DrainNodes(BasicCodecs.TEXTS.take(in), NodeCodecs.DRAIN_SPEC.take(in)));

    public static final CommandFormat<FinishDrain> FINISH_DRAIN = rare(
            17,
            FinishDrain.class,
            (command, out) -> BasicCodecs.TEXTS.put(command.nodeIds(), out),
            in -> new FinishDrain(BasicCodecs.TEXTS.take(in)));

    public static final CommandFormat<DropNodePool> DROP_NODE_POOL =
            rare(18, DropNodePool.class, (command, out) -> out.text(command.name()), in -> new DropNodePool(in.text()));

    private static final ValueCodec<List<WriteKeyValues.Write>> WRITES = ValueCodec.<WriteKeyValues.Write>of(
                    (write, out) -> {
                        out.text(write.key());
                        EnumCodec.WRITE_KIND.put(write.kind(), out);
                        BasicCodecs.OPAQUE.put(write.value(), out);
                        out.var(write.ifIndex());
                    },
                    in -> new WriteKeyValues.Write(
                            in.text(), EnumCodec.WRITE_KIND.take(in), BasicCodecs.OPAQUE.take(in), in.var()))
            .rows();

    public static final CommandFormat<WriteKeyValues> WRITE_KEY_VALUES = rare(
            19,
            WriteKeyValues.class,
            (command, out) -> WRITES.put(command.writes(), out),
            in -> new WriteKeyValues(WRITES.take(in)));

    public static final CommandFormat<MarkVersion> MARK_VERSION = rare(
            21,
            MarkVersion.class,
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.var(command.version()).flag(command.stable());
            },
            in -> new MarkVersion(BasicCodecs.JOB_KEY.take(in), in.var(), in.flag()));

    public static final CommandFormat<BeginEpoch> BEGIN_EPOCH = rare(
            23,
            BeginEpoch.class,
            (command, out) -> out.var(command.originMs()).var(command.salt()),
            in -> new BeginEpoch(in.var(), in.var()));

    public static final CommandFormat<StageSnapshot> STAGE_SNAPSHOT = rare(
            29,
            StageSnapshot.class,
            (command, out) -> {
                out.var(command.uploadId()).var(command.number());
                BasicCodecs.OPAQUE.put(command.chunk(), out);
            },
            in -> new StageSnapshot(in.var(), in.number(), BasicCodecs.OPAQUE.take(in)));

    public static final CommandFormat<RestoreSnapshot> RESTORE_SNAPSHOT = rare(
            30,
            RestoreSnapshot.class,
            (command, out) ->
                    out.var(command.uploadId()).var(command.chunkCount()).var(command.minIndex()),
            in -> new RestoreSnapshot(in.var(), in.number(), in.var()));

    public static final CommandFormat<Command.WithKeyValues> WITH_KEY_VALUES = rare(
            25,
            Command.WithKeyValues.class,
            (command, out) -> {
                putRare(command.command(), out);
                WRITES.put(command.rows().writes(), out);
            },
            in -> new Command.WithKeyValues(takeCombinable(in), new WriteKeyValues(WRITES.take(in))));

    public static final CommandFormat<Command.ResumePipeline> RESUME_PIPELINE =
            rare(71, Command.ResumePipeline.class, WorkCodecs.RESUME::put, WorkCodecs.RESUME::take);

    public static final CommandFormat<Command.ForgetOutcomes> FORGET_OUTCOMES =
            rare(72, Command.ForgetOutcomes.class, WorkCodecs.FORGET::put, WorkCodecs.FORGET::take);

    public static final CommandFormat<Command.RecordScalingEvent> RECORD_SCALING_EVENT = rare(
            57,
            Command.RecordScalingEvent.class,
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.text(command.group());
                BasicCodecs.OPAQUE.put(command.event(), out);
            },
            in -> new Command.RecordScalingEvent(BasicCodecs.JOB_KEY.take(in), in.text(), BasicCodecs.OPAQUE.take(in)));

    public static final CommandFormat<Command.ChangeVariable> CHANGE_VARIABLE = rare(
            58,
            Command.ChangeVariable.class,
            (command, out) -> {
                out.text(command.key());
                EnumCodec.VARIABLE_OPERATION.put(command.operation(), out);
                BasicCodecs.OPAQUE.put(command.value(), out);
                out.var(command.ifIndex()).text(command.holderId());
                BasicCodecs.OPAQUE.put(command.newLock(), out);
            },
            in -> new Command.ChangeVariable(
                    in.text(),
                    EnumCodec.VARIABLE_OPERATION.take(in),
                    BasicCodecs.OPAQUE.take(in),
                    in.var(),
                    in.text(),
                    BasicCodecs.OPAQUE.take(in)));

    public static final CommandFormat<Command.DeclareNamespaces> DECLARE_NAMESPACES =
            rare(38, Command.DeclareNamespaces.class, (command, out) -> {}, in -> new Command.DeclareNamespaces());

    private static final ValueCodec<DeregisterJob> DEREGISTRATION = ValueCodec.of(
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.flag(command.purge()).var(command.evalPriority()).flag(command.noShutdownDelay());
            },
            in -> new DeregisterJob(BasicCodecs.JOB_KEY.take(in), in.flag(), in.number(), in.flag()));

    public static final CommandFormat<DeregisterJob> DEREGISTER_JOB =
            rare(32, DeregisterJob.class, DEREGISTRATION::put, DEREGISTRATION::take);

    public static final CommandFormat<Command.StopJobs> STOP_JOBS =
            rare(92, Command.StopJobs.class, WorkCodecs.STOPS::put, WorkCodecs.STOPS::take);

    public static final CommandFormat<Command.StopGlobally> STOP_GLOBALLY = rare(
            50,
            Command.StopGlobally.class,
            (command, out) -> {
                DEREGISTRATION.put(command.stop(), out);
                out.var(command.version()).var(command.timeMs()).text(command.fromRegion());
            },
            in -> new Command.StopGlobally(DEREGISTRATION.take(in), in.var(), in.var(), in.text()));

    public static final CommandFormat<CancelDrain> CANCEL_DRAIN = rare(
            34,
            CancelDrain.class,
            (command, out) -> {
                ELIGIBILITY.put(command.eligibility(), out);
                BasicCodecs.TEXT_MAP.put(command.meta(), out);
            },
            in -> new CancelDrain(ELIGIBILITY.take(in), BasicCodecs.TEXT_MAP.take(in)));

    public static final CommandFormat<Command.PurgeNode> PURGE_NODE = rare(
            51,
            Command.PurgeNode.class,
            (command, out) -> out.text(command.nodeId()),
            in -> new Command.PurgeNode(in.text()));

    public static final CommandFormat<Command.HoldJob> HOLD_JOB =
            rare(61, Command.HoldJob.class, WorkCodecs.HOLD::put, WorkCodecs.HOLD::take);

    public static final CommandFormat<Command.SettleDependencies> SETTLE_DEPENDENCIES =
            rare(62, Command.SettleDependencies.class, WorkCodecs.SETTLE::put, WorkCodecs.SETTLE::take);

    public static final CommandFormat<Command.AdoptJobs> ADOPT_JOBS =
            rare(63, Command.AdoptJobs.class, WorkCodecs.ADOPT::put, WorkCodecs.ADOPT::take);

    public static final CommandFormat<Command.AdoptWork> ADOPT_WORK =
            rare(68, Command.AdoptWork.class, WorkCodecs.ADOPT_WORK::put, WorkCodecs.ADOPT_WORK::take);

    public static final CommandFormat<Command.ChangeMoves> CHANGE_MOVES =
            rare(64, Command.ChangeMoves.class, WorkCodecs.MOVES::put, WorkCodecs.MOVES::take);

    public static final CommandFormat<Command.QueueMoves> QUEUE_MOVES =
            rare(93, Command.QueueMoves.class, WorkCodecs.QUEUE_MOVES::put, WorkCodecs.QUEUE_MOVES::take);

    private static final ValueCodec<List<AllocationId>> SESSION_IDS = BasicCodecs.ALLOCATION_ID.rows();

    public static final CommandFormat<Command.OpenSession> OPEN_SESSION = rare(
            80,
            Command.OpenSession.class,
            (command, out) -> SESSION_IDS.put(
                    command.kept(),
                    out.text(command.nodeId()).text(command.session()).var(command.seenIndex())),
            in -> new Command.OpenSession(in.text(), in.text(), in.var(), SESSION_IDS.take(in)));

    public static final CommandFormat<Command.Report> REPORT = format(Command.Report.class, ReportCodec::encode);

    public static final CommandFormat<Command.SyncSession> SYNC_SESSION =
            format(Command.SyncSession.class, ReportCodec::encodeSync);

    static {
        read(CollectCodec.WITH_FIELDS_CODE, CollectCodec::takeWithFields);
        read(ReportCodec.REPORT_CODE, ReportCodec.REPORT::take);
        read(ReportCodec.SYNC_CODE, ReportCodec.SYNC::take);
        read(OldReportForms.NODES_CODE, OldReportForms::takeNodes);
        read(OldReportForms.WITH_MESSAGES_CODE, OldReportForms::takeWithMessages);
        read(OldReportForms.WITH_STATES_CODE, OldReportForms::takeWithStates);
        read(OldReportForms.NODES_WITH_STATES_CODE, OldReportForms::takeNodesWithStates);
        read(OldReportForms.SYNC_CODE, OldReportForms::takeSync);
    }

    static {
        read(DispatchCodec.CODE, DispatchCodec::take);
        OldJobForms.readers().forEach(CommandFormats::read);
    }

    private CommandFormats() {}

    /** The format of {@code command}. */
    static CommandFormat<?> of(Command command) {
        CommandFormat<?> format = BY_TYPE.get(command.getClass());
        if (format == null) {
            throw Invariant.broken(
                    "a command type has no wire format", command.getClass().getName());
        }
        return format;
    }

    private static <C extends Command> CommandFormat<C> format(Class<C> type, CommandFormat.Encoder<C> encoder) {
        CommandFormat<C> format = new CommandFormat<>(type, encoder);
        BY_TYPE.put(type, format);
        return format;
    }

    /** The format of a rare command that has further forms, among which {@code encoder} chooses. */
    private static <C extends Command> CommandFormat<C> writtenBy(
            CommandFormat<C> rare, CommandFormat.Encoder<C> encoder) {
        return format(rare.type(), encoder);
    }

    private static <C extends Command> CommandFormat<C> rare(
            int code, Class<C> type, ValueCodec.Putter<C> putter, ValueCodec.Taker<C> taker) {
        read(code, taker);
        if (Command.Combinable.class.isAssignableFrom(type)) {
            COMBINABLE_CODES.add(code);
        }
        RARE_BY_TYPE.put(type, (command, out) -> {
            out.var(code);
            putter.put(type.cast(command), out);
        });
        return format(type, CommandWriter::rare);
    }

    /** Lets {@code taker} read the {@code RareCommand} of this code, which may be an old form of its command. */
    private static void read(int code, ValueCodec.Taker<? extends Command> taker) {
        if (RARE_BY_CODE.put(code, taker) != null) {
            throw Invariant.broken("two command types have the same code: code", code);
        }
    }

    private static void putRare(Command command, ValueWriter out) {
        ValueCodec.Putter<Command> putter = RARE_BY_TYPE.get(command.getClass());
        if (putter == null) {
            throw Invariant.broken(
                    "a command type cannot be encoded as a RareCommand",
                    command.getClass().getName());
        }
        putter.put(command, out);
    }

    private static Command takeRare(WireReader in) throws MalformedBytes {
        return takeRare(in.number(), in);
    }

    /**
     * Reads a command that commits with key-values. The code is checked before its fields are read, so that commands
     * never nest deeper.
     */
    private static Command.Combinable takeCombinable(WireReader in) throws MalformedBytes {
        int code = in.number();
        if (!COMBINABLE_CODES.contains(code)) {
            throw MalformedBytes.unsupported("no command that commits with key-values has the code " + code);
        }
        return (Command.Combinable) takeRare(code, in);
    }

    private static Command takeRare(int code, WireReader in) throws MalformedBytes {
        ValueCodec.Taker<? extends Command> taker = RARE_BY_CODE.get(code);
        if (taker == null) {
            throw MalformedBytes.unsupported("a RareCommand has the unknown code " + code);
        }
        return taker.take(in);
    }
}
