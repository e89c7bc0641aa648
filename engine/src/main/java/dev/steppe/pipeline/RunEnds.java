package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.List;

/**
 * Stores the outcome of each run in the entry that ends it, and releases or cancels its dependents
 * ({@code engine/docs/jobs/dependencies.md#outcomes}).
 *
 * <p>No command knows that it ends a run. The transaction notes each job whose version it writes, or whose allocation
 * or evaluation ends, and this class settles these jobs after the command. A cancellation writes a version in turn, so
 * it reaches all jobs downstream in further rounds, without recursion, as far as the entry has steps. Settling a job in
 * vain changes nothing, which lets the shortcuts omit the notes of jobs that cannot have ended.
 */
public final class RunEnds {

    private RunEnds() {}

    /** Called after the command of each entry. */
    public static void settle(ApplyTx entry) {
        for (int i = 0; i < entry.withdrawn().size(); i++) {
            DependentRelease.begin(entry, entry.withdrawn().get(i));
        }
        settleNoted(entry, entry.index());
    }

    /** Settles the jobs that were noted so far; for {@code originIndex} see {@link DependentRelease}. */
    static void settleNoted(ApplyTx entry, long originIndex) {
        StateTx state = entry.state();
        for (List<JobKey> noted = state.takeNotedRuns(); !noted.isEmpty(); noted = state.takeNotedRuns()) {
            for (int i = 0; i < noted.size(); i++) {
                JobVersion job = state.job(noted.get(i));
                if (job != null && RunOutcomes.isFor(job)) {
                    settle(entry, job, originIndex);
                }
            }
        }
    }

    private static void settle(ApplyTx entry, JobVersion job, long originIndex) {
        if (!job.stopped() && !JobGate.of(entry.state(), job.key()).failed().isEmpty()) {
            GateCommands.evaluate(entry, entry.putStopped(job), Trigger.JOB_DEREGISTER);
        } else if (store(entry, job) || (job.stopped() && job.indexes().modifyIndex() == entry.index())) {
            DependentRelease.begin(entry, job.key(), originIndex);
        }
    }

    /**
     * Writes the outcome, or removes the outcome of a run that has reopened; returns whether it has written an outcome.
     */
    private static boolean store(ApplyTx entry, JobVersion job) {
        StateTx state = entry.state();
        KeyValue row = RunOutcomes.row(state, job.key(), job);
        Progress stored = RunOutcomes.valueOf(row);
        if (stored != null && isFinal(state, job, stored.outcome())) {
            return false;
        }
        Progress end = ProgressReader.endOf(state, job);
        if (end == null) {
            if (row != null) {
                drop(entry, job, row);
            }
            return false;
        }
        Opaque value = valueOf(state, job, end);
        // A row written below level 5 has its reason as a sentence; that difference alone is not a new outcome.
        boolean isNew =
                row == null || !(row.value().equals(value) || row.value().equals(RunOutcomes.encode(end, false)));
        if (isNew) {
            state.putKeyValue(RunOutcomes.TABLE.storedKey(job.key()), value, entry.index());
        }
        return isNew;
    }

    private static Opaque valueOf(StateTx state, JobVersion job, Progress end) {
        Opaque value = RunOutcomes.encodeAt(end, state.level());
        return job.spec().hasHandler()
                ? TaskEnd.takeFromAllocations(state, job.key()).before(value)
                : value;
    }

    private static void drop(ApplyTx entry, JobVersion job, KeyValue row) {
        TaskEnd.returnToAllocation(entry.state(), job.key(), row);
        entry.state().dropKeyValue(row.key(), entry.index());
    }

    /**
     * Whether the stored outcome must not be derived again. The allocations of a stopped job may be collected, and then
     * no longer show how it ended.
     */
    private static boolean isFinal(StateTx state, JobVersion job, Outcome stored) {
        return job.stopped()
                ? stored != Outcome.DRAINED
                : stored == Outcome.SUCCEEDED && !state.cursorOfJob(job.key()).nextLive(0);
    }

    /**
     * Removes the outcome because the job gets another version. If that version has no work left, the same entry stores
     * the outcome again.
     *
     * @param isRunStopped whether the version belongs to a stopped run; its success then stays, since the allocations
     *     that show it may have been collected
     */
    public static void reopen(ApplyTx entry, JobVersion before, boolean isRunStopped) {
        KeyValue row = RunOutcomes.isFor(before) ? RunOutcomes.row(entry.state(), before.key(), before) : null;
        if (row != null && !(isRunStopped && RunOutcomes.isSuccess(row))) {
            drop(entry, before, row);
        }
    }

    /** Prepares the purge or collection of a job. Its outcome stays, with the dependencies that it has met. */
    public static void beforeRemoval(ApplyTx entry, JobVersion job) {
        StateTx state = entry.state();
        if (!state.follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return;
        }
        CycleSearch.of(state).onRemoval(job.key());
        Backlogs.beforeEnd(entry, job.key());
        if (!RunOutcomes.isFor(job)) {
            forget(entry, job.key()); // Otherwise an earlier job with this key would pass for it.
        } else if (RunOutcomes.row(state, job.key(), job) == null) {
            Progress last = ProgressReader.derivedOf(state, job);
            Progress end = last.outcome() == Outcome.UNFINISHED
                    ? last.with(Outcome.STOPPED, ReasonCode.RUN_REMOVED.reason())
                    : last;
            state.putKeyValue(RunOutcomes.TABLE.storedKey(job.key()), valueOf(state, job, end), entry.index());
        }
        if (state.hasGates() && JobGate.TABLE.stored(state, job.key()) != null) {
            Dependencies.dropAll(entry, job.key(), Role.AWAITS);
            state.dropKeyValue(JobGate.TABLE.storedKey(job.key()), entry.index());
        }
    }

    /**
     * Removes outcomes. Skips a job that exists again, has ended again, or whose result has gained a reader since the
     * leader named it.
     */
    public static CommandOutcome forget(ApplyTx entry, Command.ForgetOutcomes command) {
        StateTx state = entry.state();
        boolean hasDependencies = DependencyRows.existIn(state);
        for (JobKey key : command.jobs()) {
            KeyValue row = state.job(key) == null ? RunOutcomes.row(state, key, null) : null;
            if (row == null || row.modifyIndex() > command.cutoffIndex()) {
                continue;
            }
            if (!hasDependencies) {
                state.dropKeyValue(row.key(), entry.index());
            } else if (!isNeeded(state, key, row)) {
                forget(entry, key);
            }
        }
        state.mark(entry.index(), entry.nowMs());
        return entry.done();
    }

    /** Whether the row is the outcome of a handler, whose result a job that exists may still be given. */
    public static boolean isNeeded(StateReads state, JobKey key, KeyValue row) {
        return TaskEnd.isIn(row) && DependencyRows.hasDependent(state, key);
    }

    private static void forget(ApplyTx entry, JobKey key) {
        entry.state().dropKeyValue(RunOutcomes.TABLE.storedKey(key), entry.index());
        Dependencies.dropAll(entry, key, Role.FOLLOWS);
    }
}
