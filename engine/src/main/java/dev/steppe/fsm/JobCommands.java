package dev.steppe.fsm;

import dev.steppe.backlog.Backlog;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.EntryEffect;
import dev.steppe.command.Submission;
import dev.steppe.fsm.EntryTx.EvaluationRequest;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.pipeline.Backlogs;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.pipeline.JointSubmissionRules;
import dev.steppe.pipeline.RunEnds;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.NewJobs;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Commands that submit, stop and purge jobs of one region. */
final class JobCommands {
    /** Completes "this region cannot … yet" in a region below level 4. */
    static final String STOPS_ACTION = "stop several jobs at once";

    private static final Transition NO_SHUTDOWN_DELAY = new Transition(false, false, false, false, true);

    private final ToLongFunction<Job> specHash;
    private final boolean takesShortcuts;
    private final LegacyAdmission legacy;
    private final PoolTimeLimits timeLimits = new PoolTimeLimits();

    /** @param specHash computes the hash of a specification, by which unchanged submissions are recognized */
    JobCommands(ToLongFunction<Job> specHash, LegacyAdmission legacy, boolean takesShortcuts) {
        this.legacy = legacy;
        this.takesShortcuts = takesShortcuts;
        this.specHash = specHash;
    }

    /** Registers jobs, or new versions of them. */
    CommandOutcome submit(EntryTx entry, Command.Submit command) {
        List<Submission> items = command.items();
        if (!command.isBatch()) {
            return submit(entry, items.get(0));
        }
        NewJobs newJobs = entry.state().newJobs();
        for (int i = 0; i < items.size(); i++) {
            newJobs.prefetch(items.get(i).job().key());
        }
        return each(entry, items, item -> submit(entry, item));
    }

    /**
     * Registers one job. Its source then belongs to the current version, even if that version is unchanged. The
     * evaluation gets its priority before any view shows it.
     */
    @SuppressWarnings("ReferenceEquality") // A job that gets no default is the same object.
    private CommandOutcome submit(EntryTx entry, Submission given) {
        Job limited = timeLimits.withDefault(given.job(), entry.state());
        Submission item = limited == given.job()
                ? given
                : new Submission(limited, given.checkIndex(), given.submitTimeMs(), given.fields());
        Refusal refusal = legacy.check(item, entry.state());
        if (refusal != null) {
            return entry.refused(refusal);
        } else if (item.fields().isEmpty()) {
            return submit(entry, item, item.job());
        } else if (!item.tasks().isEmpty()) {
            refusal = Admission.check(entry.state(), item.job(), Admission.Request.SUBMIT);
            return refusal != null ? entry.refused(refusal) : TaskCommands.submitAll(entry, item);
        }
        CommandOutcome outcome = submit(entry, item, RequestedJob.specOf(item, entry.state()));
        if (outcome instanceof CommandOutcome.JobRegistered registered) {
            JobRecords.putSource(entry, item.job().key(), registered.version(), item.source());
            Evaluation created = item.evalPriority() == 0 ? null : entry.state().evaluation(registered.evalId());
            if (created != null) {
                entry.state()
                        .putEvaluation(created.toBuilder()
                                .priority(item.evalPriority())
                                .build());
            }
        }
        return outcome;
    }

    /**
     * Registers {@code job}, which is the job of {@code command} plus the values that it preserves from the stored job.
     */
    private CommandOutcome submit(EntryTx entry, Submission command, Job job) {
        List<String> togetherIds = command.togetherIds();
        Refusal refusal = kindChange(entry.state().job(job.key()), job);
        refusal = refusal != null ? refusal : Admission.check(entry.state(), job, Admission.Request.SUBMIT);
        refusal = refusal != null ? refusal : conflict(entry.state(), job.key(), command.checkIndex());
        refusal = refusal != null ? refusal : repetition(entry.state(), job, command.checkIndex());
        if (refusal != null) {
            return entry.refused(refusal);
        }
        CommandOutcome waiting = TaskCommands.mayWaitInBacklog(command) ? TaskCommands.submit(entry, command) : null;
        if (waiting != null) {
            return waiting;
        }
        JobVersion current = togetherIds.isEmpty() ? null : entry.state().job(job.key());
        if (current != null && JointSubmissionRules.hasOutdatedInput(entry.state(), current, togetherIds)) {
            return repeat(entry, job, command.submitTimeMs());
        } else if (current != null
                && current.specHash() == specHash.applyAsLong(job)
                && JointSubmissionRules.staysCanceled(entry.state(), current)) {
            return registered(entry, current, entry.createEvaluation(current, Trigger.JOB_REGISTER, 0, 0));
        }
        return register(entry, job, -1, command.submitTimeMs(), Trigger.JOB_REGISTER);
    }

    /**
     * Refuses a task that would run twice: it waits in a backlog, or it must be new and a stored outcome has its name.
     */
    private static @Nullable Refusal repetition(StateReads state, Job job, long checkIndex) {
        if (Backlog.hasTask(state, job.key())) {
            return Refusal.of(RefusalCode.TASK_WAITS, job.key());
        }
        KeyValue end = checkIndex == 0 && job.hasHandler() ? RunOutcomes.row(state, job.key(), null) : null;
        return end == null ? null : Refusal.of(RefusalCode.JOB_INDEX_CONFLICT, job.key(), 0, end.modifyIndex());
    }

    /**
     * Begins a run of all groups. Stops the live allocations, because a planner would update unchanged ones in place.
     */
    private CommandOutcome repeat(EntryTx entry, Job job, long submitTimeMs) {
        for (Allocation live : entry.state().cursorOfJob(job.key()).liveRecords()) {
            Plan.Stop stop = new Plan.Stop(live.id(), false, Plan.StopReason.UPDATED);
            AllocationRows.stop(entry, AllocationRows.named(entry, live.id()), stop, 0);
        }
        JobVersion row = nextVersion(entry, job, -1, specHash.applyAsLong(job), submitTimeMs);
        JobRecords.putCurrent(entry, row, new BatchRun(row.version()), Set.of());
        return registered(entry, row, entry.createEvaluation(row, Trigger.JOB_REGISTER, 0, 0));
    }

    /** Applies the commands of an entry in order; each creates at most one evaluation. */
    static <C> CommandOutcome each(EntryTx entry, List<C> commands, Function<C, CommandOutcome> handler) {
        if (commands.size() > EntryTx.IDS_MAX) {
            return entry.refused(
                    RefusalCode.ENTRY_TOO_LARGE, commands.size(), "jobs", EntryTx.IDS_MAX, "submit in parts");
        }
        List<CommandOutcome> outcomes = new ArrayList<>(commands.size());
        for (C command : commands) {
            outcomes.add(handler.apply(command));
        }
        return new CommandOutcome.JobsRegistered(entry.index(), outcomes);
    }

    /**
     * Stores {@code job} as the new current version unless its specification is unchanged, and creates an evaluation in
     * either case ({@code engine/docs/jobs/jobs.md#submission}).
     *
     * @param specVersion earlier version that has the same specification after a revert; -1 = none
     */
    CommandOutcome register(EntryTx entry, Job job, long specVersion, long submitTimeMs, Trigger trigger) {
        long hash = specHash.applyAsLong(job);
        NewJobs newJobs = entry.state().newJobs();
        if (takesShortcuts
                && specVersion < 0
                && !job.groups().isEmpty()
                && !job.lineage().isParent()
                && Dependency.allOf(job).isEmpty()
                && !job.settings().fields().has(SpecSettings.START_MS.field())
                && newJobs.isUnknown(job.key())) {
            long evalId = entry.nextEvaluationId();
            newJobs.create(job, hash, submitTimeMs, evalId, trigger);
            return new CommandOutcome.JobRegistered(entry.index(), 0, evalId, entry.index());
        }
        JobVersion row = entry.state().job(job.key());
        if (row == null || !isUnchanged(row, hash)) {
            JobVersion before = row;
            row = nextVersion(entry, job, specVersion, hash, submitTimeMs);
            if (before != null && trigger == Trigger.JOB_SCALING && isResumable(entry, before)) {
                JobRecords.putCurrent(
                        entry, row, BatchRun.of(entry.state(), before).recorded(), Set.of());
            } else {
                JobRecords.putCurrent(entry, row);
            }
        }
        long evalId = entry.createEvaluation(row, trigger, 0, 0);
        return registered(entry, row, evalId);
    }

    /**
     * Whether the job is stopped and can be resumed. Scaling leaves such a job stopped, and must not discard the
     * finished work that a resumption keeps.
     */
    private static boolean isResumable(EntryTx entry, JobVersion job) {
        return job.stopped() && RunOutcomes.isFor(job) && entry.state().follows(ApplyRule.RUNS_HAVE_OUTCOMES);
    }

    /** The row of the job's next version, which the caller must store; it supersedes a staged version. */
    static JobVersion nextVersion(EntryTx entry, Job job, long specVersion, long hash, long submitTimeMs) {
        JobVersion current = entry.state().job(job.key());
        long version = entry.nextVersion(job.key());
        DeploymentTransitions.dropStaged(entry, job.key(), StatusReason.SUPERSEDED);
        return JobRows.submittedAt(
                JobRows.next(current, job, version, specVersion < 0 ? version : specVersion, hash, entry.index()),
                submitTimeMs);
    }

    /** Registers {@code job}, which is derived from the version {@code origin} and keeps its source. */
    CommandOutcome derive(EntryTx entry, Job job, JobVersion origin, long submitTimeMs, Trigger trigger) {
        Opaque source = JobRecords.sourceOf(entry, job.key(), origin.version());
        long specVersion = trigger == Trigger.JOB_SCALING ? -1 : origin.specVersion();
        CommandOutcome outcome = register(entry, job, specVersion, submitTimeMs, trigger);
        if (outcome instanceof CommandOutcome.JobRegistered registered) {
            JobRecords.putSource(entry, job.key(), registered.version(), source);
        }
        return outcome;
    }

    /** Whether a submission with this hash creates no new version. */
    static boolean isUnchanged(JobVersion current, long specHash) {
        return !current.stopped() && current.specHash() == specHash;
    }

    static CommandOutcome registered(EntryTx entry, JobVersion row, long evalId) {
        return new CommandOutcome.JobRegistered(
                entry.index(), row.version(), evalId, row.indexes().jobModifyIndex());
    }

    /** Stops the job. Refuses the stop of a task that has succeeded or failed, so the caller learns what came first. */
    static CommandOutcome stop(EntryTx entry, JobKey key) {
        return isFinishedTask(entry.state(), key) ? entry.refused(RefusalCode.TASK_FINISHED, key) : stop(entry, key, 0);
    }

    /** Stops several jobs. Each outcome names only the evaluation of its own job. */
    static CommandOutcome stopAll(EntryTx entry, Command.StopJobs command) {
        if (!entry.state().follows(ApplyRule.STOPS_SHARE_ENTRIES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, STOPS_ACTION);
        }
        return each(entry, command.jobs(), key -> {
            CommandOutcome outcome = stop(entry, key);
            return outcome instanceof CommandOutcome.Done
                    ? new CommandOutcome.Done(entry.index(), EntryEffect.NONE)
                    : outcome;
        });
    }

    /** Stops or purges the job, and marks its allocations if their shutdown delays are to be skipped. */
    static CommandOutcome deregister(EntryTx entry, Command.DeregisterJob command) {
        JobKey key = command.job();
        if (command.noShutdownDelay() && entry.state().job(key) != null) {
            for (Allocation row : entry.state().allocationsOfJob(key)) {
                if (!row.status().client().isTerminal()) {
                    AllocationRows.request(entry, AllocationRows.named(entry, row.id()), NO_SHUTDOWN_DELAY);
                }
            }
        }
        return command.purge()
                ? purge(entry, new Command.PurgeJob(key, command.evalPriority()))
                : stop(entry, key, command.evalPriority());
    }

    private static CommandOutcome stop(EntryTx entry, JobKey key, int evalPriority) {
        Backlogs.beforeEnd(entry, key);
        JobVersion current = entry.state().job(key);
        if (current == null && entry.state().staged(key) == null) {
            return missing(entry, key);
        }
        DeploymentTransitions.dropStaged(entry, key, StatusReason.STOPPED);
        DeploymentTransitions.cancelActive(entry, key, StatusReason.STOPPED);
        if (current == null) {
            return entry.done();
        }
        JobVersion stopped = JobRows.stopped(current, entry.index());
        entry.state().putJob(stopped);
        return registered(entry, stopped, evaluate(entry, stopped, Trigger.JOB_DEREGISTER, evalPriority));
    }

    private static boolean isFinishedTask(StateReads state, JobKey key) {
        JobVersion job = state.job(key);
        Progress end =
                job != null && job.spec().hasHandler() ? RunOutcomes.valueOf(RunOutcomes.row(state, key, job)) : null;
        return end != null && (end.outcome() == Progress.Outcome.SUCCEEDED || end.outcome() == Progress.Outcome.FAILED);
    }

    /**
     * Removes the job; the evaluation created here stops its allocations
     * ({@code engine/docs/jobs/jobs.md#stopping-and-purging}).
     */
    static CommandOutcome purge(EntryTx entry, Command.PurgeJob command) {
        JobKey key = command.job();
        Backlogs.beforeEnd(entry, key);
        JobVersion current = entry.state().job(key);
        if (current == null && entry.state().staged(key) == null) {
            return missing(entry, key);
        }
        DeploymentTransitions.dropStaged(entry, key, StatusReason.STOPPED);
        DeploymentTransitions.cancelActive(entry, key, StatusReason.STOPPED);
        if (current == null) {
            return entry.done();
        }
        RunEnds.beforeRemoval(entry, current);
        entry.state().purgeJob(key);
        JobRecords.dropOrphans(entry, key);
        long evalId = evaluate(entry, current, Trigger.JOB_DEREGISTER, command.priority());
        DependentRelease.begin(entry, key);
        return registered(entry, current, evalId);
    }

    /**
     * Creates an evaluation with {@code priority}, or the job's if that is 0; none for a parent, which runs nothing.
     */
    private static long evaluate(EntryTx entry, JobVersion job, Trigger trigger, int priority) {
        if (job.spec().lineage().isParent()) {
            return 0;
        }
        EvaluationRequest request = EvaluationRequest.of(job, trigger);
        return entry.createEvaluation(priority > 0 ? request.withPriority(priority) : request, 0, 0);
    }

    static CommandOutcome missing(EntryTx entry, JobKey key) {
        return entry.refused(RefusalCode.JOB_NOT_FOUND, key);
    }

    /** Why {@code job} cannot replace {@code current}, which is of another kind; null if it can. */
    static @Nullable Refusal kindChange(@Nullable JobVersion current, Job job) {
        if (current == null) {
            return null;
        }
        Job before = current.spec();
        if (before.type() != job.type()) {
            return Refusal.of(
                    RefusalCode.JOB_TYPE_CHANGED,
                    job.type().text(),
                    before.type().text(),
                    job.key());
        }
        boolean isPeriodic = job.lineage().periodic() != null;
        if (isPeriodic != (before.lineage().periodic() != null)) {
            return Refusal.of(
                    isPeriodic ? RefusalCode.JOB_BECAME_PERIODIC : RefusalCode.JOB_NO_LONGER_PERIODIC, job.key());
        }
        boolean isParameterized = job.lineage().parameterized() != null;
        if (isParameterized != (before.lineage().parameterized() != null)) {
            return Refusal.of(
                    isParameterized ? RefusalCode.JOB_BECAME_PARAMETERIZED : RefusalCode.JOB_NO_LONGER_PARAMETERIZED,
                    job.key());
        }
        return null;
    }

    /** The refusal if the job has changed since the submitter read it; null otherwise. */
    static @Nullable Refusal conflict(StateReads state, JobKey key, long given) {
        long now = given == Command.ANY_INDEX ? given : EntryTx.checkIndex(state, key);
        return given == now ? null : Refusal.of(RefusalCode.JOB_INDEX_CONFLICT, key, given, now);
    }
}
