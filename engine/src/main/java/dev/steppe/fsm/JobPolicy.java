package dev.steppe.fsm;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.fsm.Admission.Request;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.ImpossibleConditions;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobProblem;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage.Parameterized;
import dev.steppe.model.job.Lineage.PayloadRule;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.ValidJobs;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.state.StateReads;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a region admits a job, however it arrives ({@code engine/docs/jobs/jobs.md#admission}). Owned by one
 * thread.
 *
 * <p>From {@link ApplyRule#LEADERS_DECIDE} on only the leader calls the policy, before it proposes a command, so a
 * check may change without a new level. Below that level apply calls it through {@link LegacyAdmission}, also when it
 * replays old entries: <b>a change must leave the results for those states as they are</b>, by testing
 * {@code state.follows(LEADERS_DECIDE)}.
 *
 * <p>A check returns null if apply may try the command. It leaves to apply the conditions that an entry in flight can
 * change, such as the check index. If a command has two faults, though, the refusal names the same one at every level.
 * So a check that refuses first runs those checks of apply that rank before it.
 */
public final class JobPolicy {
    /** Largest payload: 16 KiB, the limit that operators are used to. */
    private static final int PAYLOAD_MAX_BYTES = 16 * 1024;

    private static final String HOST_MODE = "host";

    private final ValidJobs valid = new ValidJobs();

    /** Whether {@link #check(Command, StateReads)} can refuse the command. */
    public static boolean concerns(Command command) {
        return command instanceof Command.WithKeyValues combined
                ? concerns(combined.command())
                : command instanceof Command.Submit
                        || command instanceof Command.Dispatch
                        || CommandTable.of(command).hasJobPolicy();
    }

    /** Why the region does not admit the command; null if it does. A batch is refused for its first refused item. */
    public @Nullable Refusal check(Command command, StateReads state) {
        return switch (command) {
            case Command.Submit submit -> firstOf(submit.items(), item -> check(item, state));
            case Command.Dispatch dispatch -> firstOf(dispatch.items(), item -> check(item, state));
            case Command.ScaleGroup scaling -> checkScaling(scaling, state);
            case Command.RevertJob revert -> checkRevert(revert, state);
            case Command.StageJob stage -> checkStage(stage.spec(), state);
            case Command.LaunchPeriodic launch -> checkLaunch(launch, state);
            case Command.AdoptJobs adopt -> check(Command.AdoptWork.of(adopt), state);
            case Command.AdoptWork adopt -> {
                boolean isAdmitted = firstOf(adopt.jobs(), work -> checkAdopted(work.job(), state)) == null;
                yield isAdmitted ? null : checkAdoption(state, adopt.jobs(), /* mayOverfill= */ false);
            }
            case Command.ResumePipeline resumption -> checkResumption(resumption, state);
            case Command.DeregisterJob stop -> checkOptionalPriority(stop.evalPriority());
            case Command.WithKeyValues combined -> check(combined.command(), state);
            default -> null;
        };
    }

    private static <T> @Nullable Refusal firstOf(List<T> items, Function<T, @Nullable Refusal> check) {
        Refusal refusal = null;
        for (int i = 0; refusal == null && i < items.size(); i++) {
            refusal = check.apply(items.get(i));
        }
        return refusal;
    }

    /** Why the region does not admit the job; null if it does. */
    public @Nullable Refusal check(Submission item, StateReads state) {
        return check(item, state, false);
    }

    /**
     * Why the region does not admit a job that has passed the {@link SubmissionRules}, which include the
     * {@link JobRules}; null if it does.
     */
    public @Nullable Refusal checkValidated(Submission item, StateReads state) {
        return check(item, state, item.preservation().isEmpty());
    }

    private @Nullable Refusal check(Submission item, StateReads state, boolean isValid) {
        Job job = RequestedJob.specOf(item, state);
        Refusal refusal = checkOptionalPriority(item.evalPriority());
        refusal = refusal != null || isValid ? refusal : checkRules(job, state);
        if (refusal != null) {
            return refusal;
        }
        refusal = job.multiregion() != null
                ? Refusal.of(
                        RefusalCode.JOB_NEEDS_ROLLOUT,
                        job.multiregion().regions().size())
                : checkRegion(job, state, Request.SUBMIT);
        return refusal == null ? null : first(JobCommands.kindChange(state.job(job.key()), job), refusal);
    }

    /**
     * Checks a resumption. Which jobs run again depends on the reports in flight, so apply may try it only if the
     * region admits every job of the pipeline. Below level 5, apply itself checks the jobs that run again, between its
     * other checks.
     */
    private static @Nullable Refusal checkResumption(Command.ResumePipeline command, StateReads state) {
        if (!state.follows(ApplyRule.LEADERS_DECIDE)) {
            return null;
        }
        Pipeline pipeline = new Pipeline(state, command.job(), spec -> null);
        boolean isAdmitted = pipeline.read(ApplyTx.STEPS_MAX)
                && pipeline.hasOnly(job -> checkRegion(job, state, Request.SCALE_UP) == null);
        return isAdmitted ? null : PipelineCommands.inParts();
    }

    private @Nullable Refusal checkStage(Job spec, StateReads state) {
        Refusal refusal = checkRules(spec, state);
        if (refusal != null) {
            return refusal;
        }
        refusal = checkRegion(spec, state, Request.STAGE);
        return refusal == null ? null : first(RolloutCommands.checkKind(state, spec), refusal);
    }

    /** Why the region does not admit the child; null if it does, or if the child has a name and exists. */
    public @Nullable Refusal check(ChildRequest item, StateReads state) {
        return check(item, 0, state);
    }

    /** Whether the region admits the child even if it is new. This saves the look-up of the child for most requests. */
    public boolean admitsAsNew(ChildRequest item, StateReads state) {
        return checkRequest(item) == null && checkNewChild(item, 0, state) == null;
    }

    /** Checks a dispatch in the entry {@code index}, from which an unnamed child gets its id; 0 = not known yet. */
    @Nullable
    Refusal check(ChildRequest item, long index, StateReads state) {
        Refusal refusal = checkRequest(item);
        if (refusal != null) {
            return refusal;
        }
        refusal = checkNewChild(item, index, state);
        JobKey child = refusal == null ? null : item.namedChild();
        return child != null && state.job(child) != null ? null : refusal;
    }

    private static @Nullable Refusal checkRequest(ChildRequest item) {
        Refusal refusal = checkOptionalPriority(item.priority());
        String name = item.name();
        return refusal == null && name != null && (name.isEmpty() || name.length() > JobRules.NAME_MAX_CHARS)
                ? Refusal.of(RefusalCode.CHILD_NAME_INVALID, JobRules.NAME_MAX_CHARS, name.length())
                : refusal;
    }

    private static @Nullable Refusal checkNewChild(ChildRequest item, long index, StateReads state) {
        JobVersion parent = state.job(item.parent());
        Refusal refusal = ChildCommands.checkParameterized(item.parent(), parent);
        if (parent == null || refusal != null) {
            return refusal;
        }
        refusal = violation(Objects.requireNonNull(parent.spec().lineage().parameterized()), item);
        refusal = refusal != null ? refusal : checkRegion(parent.spec(), state, Request.DISPATCH);
        if (refusal != null || !ChildCommands.spellsSettings(item, state)) {
            return refusal;
        }
        List<JobProblem> problems =
                SubmissionRules.checkMeta(ChildCommands.childOf(parent, item, item.childAt(index), state));
        return problems.isEmpty()
                ? null
                : first(
                        Admission.check(state, parent.spec(), Request.DISPATCH),
                        Refusal.of(RefusalCode.JOB_INVALID, problems.get(0).sentence()));
    }

    private static @Nullable Refusal violation(Parameterized rule, ChildRequest command) {
        int payloadBytes = command.payload().lengthBytes();
        if (payloadBytes > PAYLOAD_MAX_BYTES) {
            return Refusal.of(RefusalCode.PAYLOAD_TOO_LARGE, payloadBytes, PAYLOAD_MAX_BYTES);
        }
        if (rule.payload() == PayloadRule.REQUIRED && payloadBytes == 0) {
            return Refusal.of(RefusalCode.PAYLOAD_MISSING, command.parent());
        }
        if (rule.payload() == PayloadRule.FORBIDDEN && payloadBytes > 0) {
            return Refusal.of(RefusalCode.PAYLOAD_FORBIDDEN, payloadBytes, command.parent());
        }
        for (String name : rule.metaRequired()) {
            if (!command.meta().containsKey(name)) {
                return Refusal.of(RefusalCode.META_MISSING, name, command.parent());
            }
        }
        for (String name : command.meta().keySet()) {
            if (!rule.metaRequired().contains(name) && !rule.metaOptional().contains(name)) {
                return Refusal.of(RefusalCode.META_FORBIDDEN, name, command.parent());
            }
        }
        return null;
    }

    private static @Nullable Refusal checkLaunch(Command.LaunchPeriodic command, StateReads state) {
        JobVersion parent = state.job(command.parent());
        Refusal refusal = ChildCommands.checkPeriodic(command.parent(), parent);
        if (parent == null || refusal != null) {
            return refusal;
        }
        boolean isDone = !command.isForced() && state.job(command.child()) != null;
        return isDone ? null : checkRegion(parent.spec(), state, Request.LAUNCH);
    }

    private @Nullable Refusal checkScaling(Command.ScaleGroup command, StateReads state) {
        Refusal unreadable = JobRecords.checkEvent(command);
        JobVersion current = state.job(command.job());
        TaskGroup group =
                current == null ? null : current.spec().group(command.group()).orElse(null);
        if (unreadable != null || current == null || group == null) {
            return unreadable != null ? unreadable : VersionCommands.checkGroup(state, command);
        }
        Refusal refusal = bounds(current.spec(), group, command.count());
        refusal = refusal != null
                ? refusal
                : checkRegion(current.spec(), state, VersionCommands.requestOf(command, group));
        if (refusal != null) {
            return first(VersionCommands.checkGroup(state, command), refusal);
        }
        refusal = checkRules(VersionCommands.scaled(state, current, group, command.count()), state);
        return refusal == null ? null : first(VersionCommands.checkScaling(state, command), refusal);
    }

    private static @Nullable Refusal bounds(Job job, TaskGroup group, int count) {
        Scaling scaling = group.policies().scaling();
        if (count < 0) {
            return Refusal.of(RefusalCode.COUNT_NEGATIVE, group.name(), count);
        }
        if (job.type().isOnEveryNode() && count > 1) {
            return Refusal.of(
                    RefusalCode.COUNT_OF_SYSTEM_JOB,
                    group.name(),
                    count,
                    job.type().text());
        }
        return scaling == null || (count >= scaling.min() && count <= scaling.max())
                ? null
                : Refusal.of(RefusalCode.COUNT_OUT_OF_POLICY, group.name(), count, scaling.min(), scaling.max());
    }

    private static @Nullable Refusal checkRevert(Command.RevertJob command, StateReads state) {
        JobVersion target = state.jobVersion(command.job(), command.version());
        if (target == null) {
            return VersionCommands.checkTarget(state, command);
        }
        Refusal refusal = checkRegion(target.spec(), state, Request.REVERT);
        return refusal == null ? null : first(VersionCommands.checkTarget(state, command), refusal);
    }

    /**
     * Why the jobs cannot all be adopted, by this policy or by the checks of apply; null if they can.
     *
     * @param mayOverfill amounts and slots may exceed those of a node, as input to a rebalancing
     */
    public @Nullable Refusal checkAdoption(StateReads state, List<Command.AdoptWork.Work> jobs, boolean mayOverfill) {
        return Adoption.check(state, jobs, mayOverfill, job -> checkAdopted(job, state));
    }

    private @Nullable Refusal checkAdopted(Job job, StateReads state) {
        Refusal refusal = checkRules(job, state);
        return refusal != null ? refusal : checkRegion(job, state, Request.ADOPT);
    }

    private static Refusal first(@Nullable Refusal ofApply, Refusal ofPolicy) {
        return ofApply != null ? ofApply : ofPolicy;
    }

    /** Why a request may not have this priority; null if it may. Priority 0 means that none is given. */
    static @Nullable Refusal checkOptionalPriority(int priority) {
        return priority == 0 || (priority >= JobRules.PRIORITY_MIN && priority <= JobRules.PRIORITY_MAX)
                ? null
                : Refusal.of(RefusalCode.PRIORITY_INVALID, JobRules.PRIORITY_MIN, JobRules.PRIORITY_MAX, priority);
    }

    /** The first rule for jobs that {@code job} violates at the level of the region; null if there is none. */
    @Nullable
    Refusal checkRules(Job job, StateReads state) {
        JobRules.Bounds bounds =
                state.follows(ApplyRule.JOBS_HAVE_WIDE_BOUNDS) ? JobRules.Bounds.WIDE : JobRules.Bounds.NARROW;
        if (state.follows(ApplyRule.RUNS_HAVE_OUTCOMES) && state.follows(ApplyRule.GANGS_MAY_BE_LARGE)) {
            bounds = JobRules.Bounds.WIDEST;
        }
        List<JobProblem> problems = JobRules.check(job, ImpossibleConditions.NONE, valid, bounds);
        if (problems.isEmpty()) {
            return null;
        }
        String more = problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)";
        return Refusal.of(RefusalCode.JOB_INVALID, problems.get(0).sentence() + more);
    }

    /**
     * Why the settings of the region or the rules of the namespace keep the job out; null if they do not. For a child,
     * {@code job} is its parent.
     */
    static @Nullable Refusal checkRegion(Job job, StateReads state, Request request) {
        boolean isUniform = state.follows(ApplyRule.JOBS_PASS_ADMISSION);
        boolean isStaged = request == Request.STAGE && state.follows(ApplyRule.REGIONS_REFUSE_VERSIONS);
        if (state.config().rejectsJobs()
                && (request == Request.SUBMIT
                        || request == Request.ADOPT
                        || isStaged
                        || (isUniform && request != Request.LAUNCH))) {
            return Refusal.of(RefusalCode.JOBS_REJECTED);
        }
        Refusal refusal =
                request != Request.SCALE_DOWN && Namespaces.areDeclared(state) ? checkNamespace(state, job) : null;
        return refusal != null ? refusal : PoolTimeLimits.check(job, state, request);
    }

    /**
     * Why the namespace of {@code job} does not allow it; null if it does. The region checks this once
     * {@link Namespaces#areDeclared}; until then an agent checks it against its view.
     */
    public static @Nullable Refusal checkNamespace(StateReads state, Job job) {
        String name = job.key().namespace();
        KeyValue row = Namespaces.stored(state, name);
        if (row == null) {
            return Namespaces.exists(state, name)
                    ? null
                    : Refusal.of(RefusalCode.JOB_NAMESPACE_MISSING, job.key().id(), name);
        }
        try {
            return violation(Namespace.TABLE.decode(row), name, job);
        } catch (UnreadableRow unreadable) {
            return Refusal.of(RefusalCode.NAMESPACE_UNREADABLE, name);
        }
    }

    private static @Nullable Refusal violation(Namespace rules, String name, Job job) {
        for (TaskGroup group : job.groups()) {
            for (Task task : group.tasks()) {
                if (!rules.drivers().allows(task.driver())) {
                    return Refusal.of(RefusalCode.DRIVER_NOT_ALLOWED, task.name(), task.driver(), name);
                }
            }
            String given = group.needs().network().mode();
            String mode = given.isEmpty() ? HOST_MODE : given;
            if (!rules.networkModes().allows(mode)) {
                return Refusal.of(RefusalCode.NETWORK_MODE_NOT_ALLOWED, group.name(), mode, name);
            }
        }
        return null;
    }
}
