package dev.steppe.fsm;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.DependencyBinding;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.pipeline.GateCommands;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.OpenResumption;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.pipeline.ResumptionPart;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Resumes pipelines, and continues the releases and resumptions that earlier entries have left unfinished. */
public final class PipelineCommands {
    private PipelineCommands() {}

    /** The pipeline of {@code job}, not yet read, with all checks of a resumption. Any thread. */
    public static Pipeline pipelineOf(StateReads state, JobKey job) {
        return new Pipeline(state, job, spec -> {
            Refusal refusal = JobPolicy.checkRegion(spec, state, Admission.Request.SCALE_UP);
            return refusal != null ? refusal : admission(state, spec);
        });
    }

    private static @Nullable Refusal admission(StateReads state, Job job) {
        return Admission.check(state, job, Admission.Request.SCALE_UP);
    }

    /** The refusal after which the leader decides on a resumption itself, on a later view, and applies it in parts. */
    static Refusal inParts() {
        return Refusal.of(
                RefusalCode.ENTRY_TOO_LARGE, "more", "steps", ApplyTx.STEPS_MAX, "resume the pipeline in parts");
    }

    /**
     * Resumes all jobs with undone work, or none. From level 5 on it refuses a large pipeline, or a pipeline that
     * unfinished work may still change, with {@code ENTRY_TOO_LARGE}; the leader must then resume it in parts.
     */
    static CommandOutcome resume(EntryTx entry, Command.ResumePipeline command) {
        StateReads state = entry.state();
        Pipeline pipeline = state.follows(ApplyRule.LEADERS_DECIDE)
                ? new Pipeline(state, command.job(), spec -> admission(state, spec))
                : pipelineOf(state, command.job());
        boolean isSettled = !state.follows(ApplyRule.ENTRIES_ARE_BOUNDED)
                || (DependentRelease.first(state) == null && OpenResumption.of(state) == null);
        if (!isSettled || !pipeline.read(entry.stepsLeft())) {
            entry.spend(isSettled ? ApplyTx.STEPS_MAX : 0);
            return entry.refused(inParts());
        }
        Refusal refusal = pipeline.refusal();
        if (refusal != null) {
            return entry.refused(refusal);
        }
        for (JobVersion job : pipeline.undone().values()) {
            resume(entry, job, command.submitTimeMs(), pipeline.undone().keySet());
        }
        return entry.done();
    }

    private static void resume(EntryTx entry, JobVersion job, long submitTimeMs, Set<JobKey> awaitedAgain) {
        Opaque source = JobRecords.sourceOf(entry, job.key(), job.version());
        JobVersion next = JobCommands.nextVersion(entry, job.spec(), job.specVersion(), job.specHash(), submitTimeMs);
        JobRecords.putCurrent(entry, next, BatchRun.of(entry.state(), job).recorded(), awaitedAgain);
        JobRecords.putSource(entry, job.key(), next.version(), source);
        entry.createEvaluation(next, Trigger.JOB_REGISTER, 0, 0);
    }

    /**
     * Settles the gates of the command's jobs. From level 5 on, a command without jobs continues the unfinished
     * releases and resumption.
     */
    static CommandOutcome settle(EntryTx entry, Command.SettleDependencies command) {
        if (!command.jobs().isEmpty() || !entry.state().follows(ApplyRule.ENTRIES_ARE_BOUNDED)) {
            TaskCommands.admitDue(entry, command);
            return GateCommands.settle(entry, command, key -> JobCommands.stop(entry, key));
        }
        DependentRelease.advanceAll(entry);
        OpenResumption open = OpenResumption.of(entry.state());
        OpenResumption rest = open == null ? null : advance(entry, open);
        String key = OpenResumption.TABLE.storedKey("");
        if (rest == null) {
            entry.state().dropKeyValue(key, entry.index());
        } else {
            entry.state().putKeyValue(key, OpenResumption.TABLE.values().encode(rest), entry.index());
        }
        return entry.done();
    }

    /** Resumes the next jobs of one part: at least one, so that releases cannot starve it. Returns null at the end. */
    private static @Nullable OpenResumption advance(EntryTx entry, OpenResumption open) {
        StateTx state = entry.state();
        String key = ResumptionPart.TABLE.storedKey(ResumptionPart.keyOf(open.seenIndex(), open.part()));
        ResumptionPart part = ResumptionPart.valueOf(state.keyValue(key));
        List<String> ids = new ArrayList<>(part.jobIds());
        int place = Math.max(0, open.place());
        for (boolean mayGoOn = true; mayGoOn && place < ids.size(); mayGoOn = entry.stepsLeft() > 0) {
            JobVersion job = state.job(new JobKey(part.namespace(), ids.get(place)));
            if (job == null || hasChanged(state, job, open.seenIndex()) || admission(state, job.spec()) != null) {
                ids.remove(place);
            } else {
                resume(entry, job, open.submitTimeMs(), awaitedAgain(state, job, open.seenIndex()));
                place++;
            }
            entry.spend(ApplyTx.JOB_STEPS);
        }
        Opaque value = ResumptionPart.TABLE.values().encode(new ResumptionPart(part.namespace(), ids));
        state.putKeyValue(key, value, entry.index());
        if (place < ids.size()) {
            return open.at(open.part(), place);
        }
        return open.part() + 1 < open.partCount() ? open.at(open.part() + 1, 0) : null;
    }

    /**
     * Whether the job has changed since {@code seenIndex}. A submission or a stop that came during the resumption
     * counts as the later action.
     */
    private static boolean hasChanged(StateReads state, JobVersion job, long seenIndex) {
        return !RunOutcomes.isFor(job)
                || job.indexes().jobModifyIndex() > seenIndex
                || (job.stopped()
                        && job.indexes().modifyIndex() > seenIndex
                        && isStoppedAfter(state, job.key(), seenIndex));
    }

    /**
     * Whether the job was stopped after {@code seenIndex}. A tag also writes the row of a stopped job, but only a stop
     * evaluates it.
     */
    private static boolean isStoppedAfter(StateReads state, JobKey job, long seenIndex) {
        return JobGate.of(state, job).isDue()
                || state.evaluationsOfJob(job).stream()
                        .anyMatch(evaluation ->
                                evaluation.trigger() == Trigger.JOB_DEREGISTER && evaluation.createIndex() > seenIndex);
    }

    /** The jobs that {@code job} awaits, and that got a version during the resumption and have not ended since. */
    private static Set<JobKey> awaitedAgain(StateReads state, JobVersion job, long seenIndex) {
        Set<JobKey> again = new HashSet<>(); // look-up only
        DependencyBinding.kindsOf(job.spec()).forEach((key, kind) -> {
            JobVersion awaited = state.job(key);
            if (awaited != null
                    && awaited.indexes().jobModifyIndex() > seenIndex
                    && DependencyBinding.verdictOf(state, key, kind) == DependencyBinding.Verdict.OPEN) {
                again.add(key);
            }
        });
        return again;
    }
}
