package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.reconcile.Losses;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Commands for versions of an existing job: scale, revert, tag, mark as stable, evaluate. */
final class VersionCommands {
    private static final int TAG_MAX_CHARS = JobRules.NAME_MAX_CHARS;
    private static final Transition RESCHEDULE = new Transition(false, true, false, false);

    private final JobCommands jobs;

    /** @param jobs registers the new versions */
    VersionCommands(JobCommands jobs) {
        this.jobs = jobs;
    }

    /**
     * Scales a group ({@code engine/docs/jobs/jobs.md#scaling}, for multi-region jobs
     * {@code engine/docs/jobs/rollouts.md#operator-actions}).
     */
    CommandOutcome scale(EntryTx entry, Command.ScaleGroup command) {
        StateReads state = entry.state();
        Refusal refusal = checkScaling(state, command);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        JobVersion current = Objects.requireNonNull(state.job(command.job()));
        TaskGroup group = current.spec().group(command.group()).orElseThrow();
        return isScaledInPlace(state, current)
                ? scaleInPlace(entry, current, entry.state().activeDeployment(current), group, command.count())
                : scaleIntoVersion(entry, current, group, command);
    }

    /** Why the command does not find its group, in the version that its sender has read; null if it does. */
    static @Nullable Refusal checkGroup(StateReads state, Command.ScaleGroup command) {
        JobVersion current = state.job(command.job());
        boolean isSpread = current != null && current.spec().multiregion() != null;
        if (current == null
                || (current.stopped() && (isSpread || !state.follows(ApplyRule.JOB_COMMANDS_REFUSE_LESS)))) {
            return Refusal.of(RefusalCode.JOB_NOT_FOUND, command.job());
        }
        Refusal refusal = JobCommands.conflict(state, command.job(), command.checkIndex());
        return refusal == null && current.spec().group(command.group()).isEmpty()
                ? Refusal.of(RefusalCode.GROUP_NOT_FOUND, command.job(), command.group())
                : refusal;
    }

    /** Why the state does not allow the scaling; null if it does. */
    static @Nullable Refusal checkScaling(StateReads state, Command.ScaleGroup command) {
        Refusal refusal = checkGroup(state, command);
        if (refusal != null) {
            return refusal;
        }
        JobVersion current = Objects.requireNonNull(state.job(command.job()));
        TaskGroup group = current.spec().group(command.group()).orElseThrow();
        refusal = Admission.check(state, current.spec(), requestOf(command, group));
        Deployment active = refusal == null ? state.activeDeployment(current) : null;
        boolean isRollingOut = active != null
                && !isTriedAfterScaling(state, current)
                && (active.status() == DeploymentStatus.RUNNING || active.status() == DeploymentStatus.PAUSED);
        return active != null && (current.spec().multiregion() == null || isRollingOut)
                ? Refusal.of(
                        RefusalCode.SCALING_DURING_DEPLOYMENT,
                        active.id(),
                        command.job(),
                        active.status().text())
                : refusal;
    }

    /**
     * Whether the current version has already passed a deployment without replicas. A region that is scaled from 0 may
     * be taking over from another one, so its deployment delays no scaling.
     */
    private static boolean isTriedAfterScaling(StateReads state, JobVersion current) {
        return state.follows(ApplyRule.REGIONS_RETURN_TO_WHAT_SERVED)
                && state.deploymentsOfJob(current.key()).stream()
                        .anyMatch(earlier -> earlier.isOf(current)
                                && earlier.status() == DeploymentStatus.SUCCESSFUL
                                && earlier.hasProvenNothing());
    }

    static Admission.Request requestOf(Command.ScaleGroup command, TaskGroup group) {
        return command.count() > group.count() ? Admission.Request.SCALE_UP : Admission.Request.SCALE_DOWN;
    }

    private static boolean isScaledInPlace(StateReads state, JobVersion current) {
        return current.spec().multiregion() != null && state.follows(ApplyRule.SCALING_KEEPS_VERSIONS);
    }

    /** The specification of {@code current} once {@code group} has this count. */
    static Job scaled(StateReads state, JobVersion current, TaskGroup group, int count) {
        if (isScaledInPlace(state, current)) {
            return Interpolation.scaled(current.spec(), group, count);
        }
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup taskGroup : current.spec().groups()) {
            groups.add(taskGroup.equals(group) ? taskGroup.withCount(count) : taskGroup);
        }
        return current.spec().withGroups(groups);
    }

    private CommandOutcome scaleIntoVersion(
            EntryTx entry, JobVersion current, TaskGroup group, Command.ScaleGroup command) {
        Job scaled = scaled(entry.state(), current, group, command.count());
        if (current.stopped() && command.count() == group.count()) {
            return JobCommands.registered(entry, current, 0);
        }
        CommandOutcome outcome = jobs.derive(entry, scaled, current, command.submitTimeMs(), Trigger.JOB_SCALING);
        JobVersion next = Objects.requireNonNull(entry.state().job(command.job()));
        if (current.stopped()) {
            entry.state().putJob(JobRows.stopped(next, entry.index()));
        } else if (command.count() == 0
                && current.stable()
                && !next.stable()
                && entry.state().follows(ApplyRule.EMPTIED_VERSIONS_STAY_STABLE)) {
            entry.state().putJob(next.withStable(true, entry.index()));
        }
        return outcome;
    }

    /**
     * Changes the count of the current version of a job of several regions. The goal of its deployment can only fall,
     * since more allocations are not progress of the rollout. But a version that has passed at count 0 must prove
     * itself with its first allocations.
     */
    private static CommandOutcome scaleInPlace(
            EntryTx entry, JobVersion current, @Nullable Deployment active, TaskGroup group, int count) {
        Job scaled = scaled(entry.state(), current, group, count);
        JobVersion.Indexes indexes = current.indexes();
        JobVersion row = current.toBuilder()
                .spec(scaled)
                .specHash(entry.specHash(scaled))
                .indexes(new JobVersion.Indexes(
                        indexes.createIndex(), entry.index(), entry.index(), indexes.placementIndex()))
                .build();
        JobRecords.putCurrent(entry, row);
        if (active != null) {
            boolean isUntried = active.hasNoGoal()
                    && current.spec().type() == JobType.SERVICE
                    && entry.state().follows(ApplyRule.REGIONS_RETURN_TO_WHAT_SERVED);
            List<Deployment.GroupState> groups = new ArrayList<>();
            for (Deployment.GroupState state : active.groups()) {
                boolean isNewGoal = state.group().equals(group.name()) && (isUntried || state.desiredTotal() > count);
                groups.add(isNewGoal ? state.toBuilder().desiredTotal(count).build() : state);
            }
            if (isUntried) {
                DeploymentTransitions.putGroups(entry, active, groups);
            } else {
                entry.state().putDeployment(active.withGroups(groups, entry.index()));
            }
        }
        return JobCommands.registered(entry, row, entry.createEvaluation(row, Trigger.JOB_SCALING, 0, 0));
    }

    /** Registers an earlier version again. The new one is neither stable nor tagged, whatever the earlier one was. */
    CommandOutcome revert(EntryTx entry, Command.RevertJob command) {
        Refusal refusal = checkTarget(entry.state(), command);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        JobVersion target = Objects.requireNonNull(entry.state().jobVersion(command.job(), command.version()));
        refusal = Admission.check(entry.state(), target.spec(), Admission.Request.REVERT);
        return refusal != null
                ? entry.refused(refusal)
                : jobs.derive(entry, target.spec(), target, command.submitTimeMs(), Trigger.JOB_REGISTER);
    }

    /** Why the job cannot return to that version; null if it can. */
    static @Nullable Refusal checkTarget(StateReads state, Command.RevertJob command) {
        JobVersion current = state.job(command.job());
        if (current == null) {
            return Refusal.of(RefusalCode.JOB_NOT_FOUND, command.job());
        }
        Refusal refusal = JobCommands.conflict(state, command.job(), command.checkIndex());
        if (refusal != null) {
            return refusal;
        }
        JobVersion target = state.jobVersion(command.job(), command.version());
        if (target == null) {
            return Refusal.of(RefusalCode.VERSION_NOT_FOUND, command.version(), command.job());
        }
        boolean isStart = current.stopped() && state.follows(ApplyRule.JOB_COMMANDS_REFUSE_LESS);
        if (target.version() == current.version() && !isStart) {
            return Refusal.of(RefusalCode.VERSION_IS_CURRENT, command.version(), command.job());
        }
        return target.spec().multiregion() != null ? Refusal.of(RefusalCode.REVERT_NEEDS_ROLLOUT, command.job()) : null;
    }

    private static CommandOutcome notKept(EntryTx entry, JobKey job, long version) {
        return entry.refused(RefusalCode.VERSION_NOT_FOUND, version, job);
    }

    /** Marks a version as stable, or removes that mark. */
    static CommandOutcome mark(EntryTx entry, Command.MarkVersion command) {
        if (!entry.state().follows(ApplyRule.OPERATORS_MARK_VERSIONS)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        JobVersion row = entry.state().jobVersion(command.job(), command.version());
        if (row == null) {
            return notKept(entry, command.job(), command.version());
        }
        if (row.stable() != command.stable()) {
            entry.state().putJob(row.withStable(command.stable(), entry.index()));
        }
        return entry.doneForJob(command.job());
    }

    /** Sets or removes the tag of a version. */
    static CommandOutcome tag(EntryTx entry, Command.TagVersion command) {
        JobVersion row = entry.state().jobVersion(command.job(), command.version());
        if (row == null) {
            return notKept(entry, command.job(), command.version());
        }
        String tag = command.tag();
        if (tag.length() > TAG_MAX_CHARS) {
            return entry.refused(RefusalCode.TAG_TOO_LONG, TAG_MAX_CHARS, tag.length());
        }
        for (JobVersion other : entry.state().jobVersions(command.job())) {
            if (!tag.isEmpty() && other.tag().equals(tag) && other.version() != row.version()) {
                return entry.refused(RefusalCode.TAG_IN_USE, other.version(), command.job(), tag);
            }
        }
        entry.state().putJob(JobRows.tagged(row, tag, entry.index()));
        return entry.done();
    }

    /**
     * Creates an evaluation, and reschedules failed and drained allocations if requested
     * ({@code engine/docs/jobs/rescheduling.md#rescheduling-by-hand}).
     */
    static CommandOutcome evaluate(EntryTx entry, Command.EvaluateJob command) {
        JobKey key = command.job();
        JobVersion current = entry.state().job(key);
        if (current == null) {
            return JobCommands.missing(entry, key);
        }
        if (current.spec().lineage().isParent()) {
            String kind = current.spec().lineage().periodic() != null ? "periodic" : "parameterized";
            return entry.refused(RefusalCode.PARENT_NOT_EVALUATED, kind, key);
        }
        Refusal refusal = Admission.checkRevival(entry.state(), key);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        if (command.forceReschedule()) {
            for (Allocation row : entry.state()
                    .cursorOfJob(key)
                    .records(stored ->
                            stored.status().client() == ClientStatus.FAILED || Losses.isGivenUp(current, stored))) {
                if (row.history().next() == null) {
                    Transition forced = row.history().transition().and(new Transition(false, false, true, false));
                    AllocationRows.putHistory(
                            entry,
                            AllocationRows.named(entry, row.id()),
                            row.history().withTransition(forced));
                }
            }
        }
        if (command.forceReschedule() && entry.state().follows(ApplyRule.BATCH_WORK_RUNS_AGAIN)) {
            for (Allocation row : entry.state().cursorOfJob(key).records(AllocationCursor::isLeftStopped)) {
                AllocationRows.request(entry, AllocationRows.named(entry, row.id()), RESCHEDULE);
            }
        }
        return JobCommands.registered(entry, current, entry.createEvaluation(current, Trigger.JOB_REGISTER, 0, 0));
    }
}
