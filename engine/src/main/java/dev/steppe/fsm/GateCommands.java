package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.JobGate;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import java.util.HashMap;
import java.util.Map;

/** Commands that hold and release jobs, and settle their dependencies ({@code engine/docs/jobs/dependencies.md}). */
final class GateCommands {
    private GateCommands() {}

    static CommandOutcome hold(EntryTx entry, Command.HoldJob command) {
        JobVersion job = entry.state().job(command.job());
        if (job == null) {
            return JobCommands.missing(entry, command.job());
        }
        String obstacle = command.isHeld() ? obstacle(entry.state(), job) : "";
        if (!obstacle.isEmpty()) {
            return entry.refused(RefusalCode.JOB_NOT_HOLDABLE, job.key(), obstacle);
        }
        JobGate gate = JobGate.of(entry.state(), job.key());
        if (gate.isHeld() != command.isHeld()) {
            put(entry, job.key(), gate.held(command.isHeld()));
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

    static CommandOutcome settle(EntryTx entry, Command.SettleDependencies command) {
        Map<JobKey, Progress.Outcome> outcomes = new HashMap<>(); // look-up only
        for (JobKey key : command.jobs()) {
            JobVersion job = entry.state().job(key);
            JobGate before = JobGate.of(entry.state(), key);
            if (job == null || job.stopped() || !before.awaitsJobs() || entry.evaluationsLeft() == 0) {
                continue;
            }
            JobGate after = before.settled(entry.state(), key.namespace(), outcomes);
            put(entry, key, after);
            if (!after.failed().isEmpty()) {
                JobCommands.stop(entry, key);
            } else if (!after.awaitsJobs()) {
                entry.createEvaluation(job, Evaluation.Trigger.QUEUED_ALLOCS, 0, 0);
            }
        }
        return entry.done();
    }

    /** Stores the gate of a job, if it has changed. */
    static void put(EntryTx entry, JobKey job, JobGate gate) {
        if (gate.equals(JobGate.of(entry.state(), job))) {
            return;
        }
        String key = JobGate.TABLE.storedKey(job);
        if (gate.equals(JobGate.OPEN)) {
            entry.state().dropKeyValue(key, entry.index());
        } else {
            entry.state().putKeyValue(key, JobGate.TABLE.values().encode(gate), entry.index());
        }
    }
}
