package dev.steppe.codec;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.command.Command.ChangeVariable;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.volume.Volume;
import java.util.List;

/**
 * Encodes enum constants as their position in the lists of this class, which may only grow at the end. The order in the
 * source of the enum does not matter.
 */
public final class EnumCodec<E extends Enum<E>> implements ValueCodec<E> {
    static final EnumCodec<OnFailure> ON_FAILURE =
            new EnumCodec<>(List.of(OnFailure.DEFAULT, OnFailure.FAIL_ALL, OnFailure.FAIL_LOCAL));

    static final EnumCodec<RolloutStrategy.Waiting> WAITING = new EnumCodec<>(
            List.of(RolloutStrategy.Waiting.DEFAULT, RolloutStrategy.Waiting.HOLD, RolloutStrategy.Waiting.FAIL));

    static final EnumCodec<RolloutStrategy.Approval> APPROVAL = new EnumCodec<>(
            List.of(RolloutStrategy.Approval.NONE, RolloutStrategy.Approval.FIRST, RolloutStrategy.Approval.EACH));

    static final EnumCodec<RolloutStrategy.Commit> COMMIT =
            new EnumCodec<>(List.of(RolloutStrategy.Commit.FAST, RolloutStrategy.Commit.STRICT));

    public static final EnumCodec<NodeStatus> NODE_STATUS = new EnumCodec<>(
            List.of(NodeStatus.READY, NodeStatus.DOWN, NodeStatus.INITIALIZING, NodeStatus.DISCONNECTED));

    public static final EnumCodec<Evaluation.Trigger> TRIGGER = new EnumCodec<>(List.of(
            Evaluation.Trigger.JOB_REGISTER,
            Evaluation.Trigger.JOB_DEREGISTER,
            Evaluation.Trigger.NODE_UPDATE,
            Evaluation.Trigger.ALLOC_FAILURE,
            Evaluation.Trigger.DEPLOYMENT_WATCHER,
            Evaluation.Trigger.QUEUED_ALLOCS,
            Evaluation.Trigger.FAILED_FOLLOW_UP,
            Evaluation.Trigger.MAX_PLAN_ATTEMPTS,
            Evaluation.Trigger.PERIODIC_JOB,
            Evaluation.Trigger.JOB_SCALING,
            Evaluation.Trigger.NODE_DRAIN,
            Evaluation.Trigger.ALLOC_STOP,
            Evaluation.Trigger.ALLOC_RESCHEDULE,
            Evaluation.Trigger.SCHEDULED,
            Evaluation.Trigger.ROLLING_UPDATE,
            Evaluation.Trigger.PREEMPTION,
            Evaluation.Trigger.MAX_DISCONNECT_TIMEOUT,
            Evaluation.Trigger.RECONNECT,
            Evaluation.Trigger.SWEEP));

    public static final EnumCodec<Evaluation.Status> EVALUATION_STATUS = new EnumCodec<>(List.of(
            Evaluation.Status.PENDING,
            Evaluation.Status.BLOCKED,
            Evaluation.Status.COMPLETE,
            Evaluation.Status.FAILED,
            Evaluation.Status.CANCELED));

    static final EnumCodec<Plan.StopReason> STOP_REASON = new EnumCodec<>(List.of(
            Plan.StopReason.NOT_NEEDED,
            Plan.StopReason.LOST,
            Plan.StopReason.UPDATED,
            Plan.StopReason.MIGRATING,
            Plan.StopReason.RESCHEDULED,
            Plan.StopReason.CANARY,
            Plan.StopReason.RECONNECTED,
            Plan.StopReason.PURGED,
            Plan.StopReason.MEMBER_LOST));

    public static final EnumCodec<Allocation.DesiredStatus> DESIRED_STATUS = new EnumCodec<>(
            List.of(Allocation.DesiredStatus.RUN, Allocation.DesiredStatus.STOP, Allocation.DesiredStatus.EVICT));

    public static final EnumCodec<Allocation.ClientStatus> CLIENT_STATUS = new EnumCodec<>(List.of(
            Allocation.ClientStatus.PENDING,
            Allocation.ClientStatus.RUNNING,
            Allocation.ClientStatus.COMPLETE,
            Allocation.ClientStatus.FAILED,
            Allocation.ClientStatus.LOST,
            Allocation.ClientStatus.UNKNOWN));

    public static final EnumCodec<Allocation.Health> HEALTH =
            new EnumCodec<>(List.of(Allocation.Health.UNKNOWN, Allocation.Health.HEALTHY, Allocation.Health.UNHEALTHY));

    public static final EnumCodec<DeploymentStatus> DEPLOYMENT_STATUS = new EnumCodec<>(List.of(
            DeploymentStatus.PENDING,
            DeploymentStatus.RUNNING,
            DeploymentStatus.BLOCKED,
            DeploymentStatus.UNBLOCKING,
            DeploymentStatus.SUCCESSFUL,
            DeploymentStatus.FAILED,
            DeploymentStatus.CANCELLED,
            DeploymentStatus.PAUSED));

    public static final EnumCodec<StatusReason> STATUS_REASON = new EnumCodec<>(List.of(
            StatusReason.NONE,
            StatusReason.UNHEALTHY,
            StatusReason.PROGRESS_DEADLINE,
            StatusReason.STALL,
            StatusReason.PEER,
            StatusReason.OPERATOR,
            StatusReason.SUPERSEDED,
            StatusReason.STOPPED,
            StatusReason.ABORTED));

    static final EnumCodec<RolloutVerb> ROLLOUT_VERB = new EnumCodec<>(List.of(
            RolloutVerb.RUN,
            RolloutVerb.PREPARE,
            RolloutVerb.COMMIT,
            RolloutVerb.UNBLOCK,
            RolloutVerb.FAIL,
            RolloutVerb.CANCEL,
            RolloutVerb.UNSTAGE,
            RolloutVerb.COMPLETE,
            RolloutVerb.HOLD,
            RolloutVerb.RESUME,
            RolloutVerb.DROP));

    static final EnumCodec<Constraint.Operator> OPERATOR = new EnumCodec<>(List.of(
            Constraint.Operator.EQUAL,
            Constraint.Operator.NOT_EQUAL,
            Constraint.Operator.LESS,
            Constraint.Operator.LESS_OR_EQUAL,
            Constraint.Operator.GREATER,
            Constraint.Operator.GREATER_OR_EQUAL,
            Constraint.Operator.VERSION,
            Constraint.Operator.SEMVER,
            Constraint.Operator.REGEXP,
            Constraint.Operator.SET_CONTAINS,
            Constraint.Operator.SET_CONTAINS_ANY,
            Constraint.Operator.IS_SET,
            Constraint.Operator.IS_NOT_SET,
            Constraint.Operator.DISTINCT_HOSTS,
            Constraint.Operator.DISTINCT_PROPERTY,
            Constraint.Operator.OTHER));

    public static final EnumCodec<JobType> JOB_TYPE =
            new EnumCodec<>(List.of(JobType.SERVICE, JobType.BATCH, JobType.SYSTEM, JobType.SYSBATCH));

    static final EnumCodec<Lineage.PayloadRule> PAYLOAD_RULE = new EnumCodec<>(
            List.of(Lineage.PayloadRule.OPTIONAL, Lineage.PayloadRule.REQUIRED, Lineage.PayloadRule.FORBIDDEN));

    static final EnumCodec<HealthSource> HEALTH_SOURCE =
            new EnumCodec<>(List.of(HealthSource.CHECKS, HealthSource.TASK_STATES, HealthSource.MANUAL));

    static final EnumCodec<Reschedule.Growth> GROWTH = new EnumCodec<>(
            List.of(Reschedule.Growth.CONSTANT, Reschedule.Growth.EXPONENTIAL, Reschedule.Growth.FIBONACCI));

    static final EnumCodec<Disconnect.Keep> KEEP = new EnumCodec<>(List.of(
            Disconnect.Keep.BEST_SCORE,
            Disconnect.Keep.KEEP_ORIGINAL,
            Disconnect.Keep.KEEP_REPLACEMENT,
            Disconnect.Keep.LONGEST_RUNNING));

    static final EnumCodec<TaskLife.Phase> PHASE = new EnumCodec<>(
            List.of(TaskLife.Phase.PRESTART, TaskLife.Phase.MAIN, TaskLife.Phase.POSTSTART, TaskLife.Phase.POSTSTOP));

    static final EnumCodec<VolumeAsk.Kind> VOLUME_REQUEST_KIND =
            new EnumCodec<>(List.of(VolumeAsk.Kind.HOST, VolumeAsk.Kind.CSI));

    public static final EnumCodec<NodeRow.Eligibility> ELIGIBILITY = new EnumCodec<>(
            List.of(NodeRow.Eligibility.ELIGIBLE, NodeRow.Eligibility.INELIGIBLE, NodeRow.Eligibility.DRAINING));

    static final EnumCodec<Drains.Outcome> DRAIN_OUTCOME =
            new EnumCodec<>(List.of(Drains.Outcome.COMPLETE, Drains.Outcome.CANCELLED));

    static final EnumCodec<Plan.MarkKind> MARK_KIND = new EnumCodec<>(List.of(
            Plan.MarkKind.FOLLOW_UP,
            Plan.MarkKind.DISCONNECTED,
            Plan.MarkKind.RECONNECTED,
            Plan.MarkKind.FOUND_NO_NODE));

    static final EnumCodec<History.Last> LAST_ATTEMPT =
            new EnumCodec<>(List.of(History.Last.NEVER, History.Last.PLACED, History.Last.FOUND_NO_NODE));

    static final EnumCodec<SchedulerConfig.Algorithm> ALGORITHM = new EnumCodec<>(List.of(
            SchedulerConfig.Algorithm.BINPACK, SchedulerConfig.Algorithm.SPREAD, SchedulerConfig.Algorithm.FGD));

    static final EnumCodec<WriteKeyValues.Kind> WRITE_KIND =
            new EnumCodec<>(List.of(WriteKeyValues.Kind.PUT, WriteKeyValues.Kind.DELETE, WriteKeyValues.Kind.CHECK));

    static final EnumCodec<ChangeVariable.Operation> VARIABLE_OPERATION = new EnumCodec<>(List.of(
            ChangeVariable.Operation.PUT,
            ChangeVariable.Operation.DELETE,
            ChangeVariable.Operation.ACQUIRE,
            ChangeVariable.Operation.ACQUIRE_AND_PUT,
            ChangeVariable.Operation.RENEW,
            ChangeVariable.Operation.RELEASE));
    static final EnumCodec<ChangeMoves.Step> MOVE_OPERATION = new EnumCodec<>(List.of(
            ChangeMoves.Step.QUEUE,
            ChangeMoves.Step.FORCE,
            ChangeMoves.Step.BEGIN,
            ChangeMoves.Step.SKIP,
            ChangeMoves.Step.HOLD,
            ChangeMoves.Step.RELEASE,
            ChangeMoves.Step.WAIT,
            ChangeMoves.Step.FAIL,
            ChangeMoves.Step.BEGIN_INSTEAD,
            ChangeMoves.Step.FINISH,
            ChangeMoves.Step.WITHDRAW,
            ChangeMoves.Step.DRAIN,
            ChangeMoves.Step.BLOCK));
    static final EnumCodec<Volume.Kind> VOLUME_KIND = new EnumCodec<>(List.of(Volume.Kind.HOST, Volume.Kind.CSI));

    private final List<E> byCode;

    private EnumCodec(List<E> byCode) {
        this.byCode = byCode;
    }

    /** The type of the constants. */
    public Class<E> type() {
        return byCode.get(0).getDeclaringClass();
    }

    /** The constants in the order of their codes. */
    List<E> byCode() {
        return byCode;
    }

    @Override
    public void put(E constant, ValueWriter out) {
        out.var(code(constant));
    }

    @Override
    public E take(WireReader in) throws MalformedBytes {
        return constant(in.number());
    }

    /** The code of {@code constant}. */
    short code(E constant) {
        int code = byCode.indexOf(constant);
        if (code < 0) {
            throw Invariant.broken("an enum constant has no wire code", constant.name());
        }
        return (short) code;
    }

    /** The constant with {@code code}; refuses an unknown one. */
    E constant(int code) throws MalformedBytes {
        if (code < 0 || code >= byCode.size()) {
            throw MalformedBytes.unsupported("code " + code + " is unknown for " + type().getSimpleName());
        }
        return byCode.get(code);
    }
}
