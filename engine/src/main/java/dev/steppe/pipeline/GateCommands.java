package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Commands that hold and release jobs, and settle their dependencies ({@code engine/docs/jobs/dependencies.md}). */
public final class GateCommands {
    private GateCommands() {}

    public static CommandOutcome hold(ApplyTx entry, Command.HoldJob command) {
        JobVersion job = entry.state().job(command.job());
        if (job == null) {
            return entry.refused(RefusalCode.JOB_NOT_FOUND, command.job());
        }
        if (job.spec().holdsTasks()) {
            return entry.refused(RefusalCode.JOB_HOLDS_TASKS, job.key());
        }
        String obstacle = command.isHeld() ? obstacle(entry.state(), job) : "";
        if (!obstacle.isEmpty()) {
            return entry.refused(RefusalCode.JOB_NOT_HOLDABLE, job.key(), obstacle);
        }
        JobGate gate = JobGate.of(entry.state(), job.key());
        if (gate.isHeld() != command.isHeld()) {
            put(entry.state(), job.key(), gate.held(command.isHeld()), entry.index());
            entry.createEvaluation(job, Evaluation.Trigger.QUEUED_ALLOCS, 0, 0);
        }
        return entry.doneForJob(job.key());
    }

    private static String obstacle(StateReads state, JobVersion job) {
        Job spec = job.spec();
        if (spec.type().isOnEveryNode() || spec.lineage().isParent() || spec.multiregion() != null) {
            return "that is for service and batch jobs of one region that are neither periodic nor parameterized";
        } else if (state.activeDeployment(job) != null) {
            return "its deployment would miss its deadline; pause the deployment instead";
        }
        return KeyValue.refusal(JobGate.TABLE.storedKey(job.key()));
    }

    /** Closes the gate until the start time of {@code stored}, if the version {@code before} had another start time. */
    public static void bindStartTime(ApplyTx entry, @Nullable JobVersion before, JobVersion stored) {
        long startMs = stored.spec().settings().valueOf(SpecSettings.START_MS);
        if (startMs != (before == null ? 0 : before.spec().settings().valueOf(SpecSettings.START_MS))) {
            JobGate gate = JobGate.of(entry.state(), stored.key());
            put(entry.state(), stored.key(), gate.startingAt(startMs), entry.index());
        }
    }

    /** Creates an evaluation of a job that was released or canceled; marks it as due if the entry has no id left. */
    static void evaluate(ApplyTx entry, JobVersion job, Evaluation.Trigger trigger) {
        if (entry.evaluationsLeft() > 0) {
            entry.createEvaluation(job, trigger, 0, 0);
        } else {
            put(entry.state(), job.key(), JobGate.of(entry.state(), job.key()).due(true), entry.index());
        }
    }

    /**
     * Settles the gates of the command's jobs.
     *
     * @param stop stops a job as its owner would; only levels below 4 call it
     */
    public static CommandOutcome settle(ApplyTx entry, Command.SettleDependencies command, Consumer<JobKey> stop) {
        if (!entry.state().follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return settleLists(entry, command, stop);
        }
        for (JobKey key : command.jobs()) {
            JobVersion job = entry.state().job(key);
            JobGate gate = JobGate.of(entry.state(), key);
            boolean isTime = gate.awaitsTime() && gate.startMs() <= command.reachedMs();
            if (job != null && (gate.isDue() || isTime)) {
                put(entry.state(), key, gate.due(false).startingAt(isTime ? 0 : gate.startMs()), entry.index());
                evaluate(
                        entry,
                        job,
                        job.stopped() ? Evaluation.Trigger.JOB_DEREGISTER : Evaluation.Trigger.QUEUED_ALLOCS);
                entry.state().noteRun(key); // The raise of the level has left the job's cancellation to this entry.
            }
        }
        return entry.done();
    }

    private static CommandOutcome settleLists(
            ApplyTx entry, Command.SettleDependencies command, Consumer<JobKey> stop) {
        Map<JobKey, Progress.Outcome> outcomes = new HashMap<>(); // look-up only
        for (JobKey key : command.jobs()) {
            JobVersion job = entry.state().job(key);
            JobGate before = JobGate.of(entry.state(), key);
            if (job == null || job.stopped() || !before.awaitsJobs() || entry.evaluationsLeft() == 0) {
                continue;
            }
            JobGate after = before.settled(entry.state(), key.namespace(), outcomes);
            put(entry.state(), key, after, entry.index());
            if (!after.failed().isEmpty()) {
                stop.accept(key);
            } else if (!after.awaitsJobs()) {
                entry.createEvaluation(job, Evaluation.Trigger.QUEUED_ALLOCS, 0, 0);
            }
        }
        return entry.done();
    }

    /** Stores the gate of a job, if it has changed. */
    public static void put(StateTx state, JobKey job, JobGate gate, long index) {
        if (gate.equals(JobGate.of(state, job))) {
            return;
        }
        String key = JobGate.TABLE.storedKey(job);
        if (gate.equals(JobGate.OPEN)) {
            state.dropKeyValue(key, index);
        } else {
            state.putKeyValue(key, JobGate.TABLE.values().encode(gate), index);
        }
    }
}
