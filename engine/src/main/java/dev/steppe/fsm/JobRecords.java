package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.ScalingEvent;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateTx;

/**
 * Writes the key-value rows that belong to a job, its sources and scaling events, in the entry that changes the job.
 */
final class JobRecords {
    private JobRecords() {}

    /** Submits the job; its source then belongs to the current version, also if that is unchanged. */
    static CommandOutcome submit(CommandHandlers handlers, EntryTx entry, Command.SubmitWithSource command) {
        if (!commitsTogether(entry)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        CommandOutcome outcome = handlers.jobs.submit(entry, command.submission());
        if (outcome instanceof CommandOutcome.JobRegistered registered) {
            putSource(entry, command.submission().job().key(), registered.version(), command.source());
        }
        return outcome;
    }

    static CommandOutcome submitAll(CommandHandlers handlers, EntryTx entry, Command.SubmitJobsWithSources command) {
        return commitsTogether(entry)
                ? JobCommands.each(entry, command.jobs(), job -> submit(handlers, entry, job))
                : entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
    }

    /** Submits the job with its source; the evaluation gets its priority before any view shows it. */
    static CommandOutcome submitWithPriority(
            CommandHandlers handlers, EntryTx entry, Command.SubmitWithPriority command) {
        Refusal refusal = CommandRules.priority(command.evalPriority());
        if (refusal != null) {
            return entry.refused(refusal);
        }
        CommandOutcome outcome = submit(handlers, entry, command.submission());
        Evaluation created = outcome instanceof CommandOutcome.JobRegistered registered
                ? entry.state().evaluation(registered.evalId())
                : null;
        if (created != null) {
            entry.state()
                    .putEvaluation(
                            created.toBuilder().priority(command.evalPriority()).build());
        }
        return outcome;
    }

    static CommandOutcome stage(CommandHandlers handlers, EntryTx entry, Command.StageWithSource command) {
        if (!commitsTogether(entry)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        CommandOutcome outcome = handlers.rollouts.stage(entry, command.stage());
        if (outcome instanceof CommandOutcome.JobStaged staged) {
            putSource(entry, command.stage().spec().key(), staged.version(), command.source());
        }
        return outcome;
    }

    /** Scales the group, and completes the event with the count before, the entry and the evaluation. */
    static CommandOutcome scale(CommandHandlers handlers, EntryTx entry, Command.ScaleWithEvent command) {
        if (!commitsTogether(entry)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        ScalingEvent event;
        try {
            event = ScalingEvent.CODEC.decode(command.event());
        } catch (IllegalArgumentException malformed) {
            return entry.refused(RefusalCode.SCALING_EVENT_UNREADABLE);
        }
        Command.ScaleGroup scaling = command.scaling();
        JobVersion before = entry.state().job(scaling.job());
        CommandOutcome outcome = handlers.versions.scale(entry, scaling);
        if (before != null && outcome instanceof CommandOutcome.JobRegistered registered) {
            int countBefore = before.spec().group(scaling.group()).orElseThrow().count();
            ScalingEvent applied =
                    event.applied(countBefore, new ScalingEvent.Effect(entry.index(), registered.evalId(), ""));
            ScalingHistory history =
                    ScalingHistory.of(entry.state(), scaling.job()).with(scaling.group(), applied);
            put(
                    entry,
                    ScalingHistory.TABLE.storedKey(scaling.job()),
                    ScalingHistory.TABLE.values().encode(history));
        }
        return outcome;
    }

    /**
     * The source that a version made of {@code version} inherits; empty if there is none. Read it before the new
     * version is stored, which may displace the old one.
     */
    static Opaque sourceOf(EntryTx entry, JobKey job, long version) {
        KeyValue row = commitsTogether(entry) ? JobSource.storedFor(entry.state(), job, version) : null;
        return row == null ? Opaque.NONE : row.value();
    }

    /** Stores the source of a version, unless it is empty or stored already. */
    static void putSource(EntryTx entry, JobKey job, long version, Opaque source) {
        if (source.lengthBytes() > 0 && !source.equals(sourceOf(entry, job, version))) {
            put(entry, JobSource.TABLE.storedKey(new JobSource.Key(job, version)), source);
            dropOrphans(entry, job);
        }
    }

    /** Removes the rows of versions that are gone, and all rows of a job that is gone. */
    static void dropOrphans(EntryTx entry, JobKey job) {
        if (!commitsTogether(entry)) {
            return;
        }
        StateTx state = entry.state();
        for (KeyValue row : JobSource.allStoredFor(state, job)) {
            if (JobSource.TABLE.isOrphan(state, row)) {
                state.dropKeyValue(row.key(), entry.index());
            }
        }
        if (ScalingHistory.storedFor(state, job) == null) {
            state.dropKeyValue(ScalingHistory.TABLE.storedKey(job), entry.index());
        }
    }

    /** The id of a child may be so long that its escaped form is no key; such a job has no records. */
    private static void put(EntryTx entry, String key, Opaque value) {
        if (KeyValue.refusal(key).isEmpty()) {
            entry.state().putKeyValue(key, value, entry.index());
        }
    }

    private static boolean commitsTogether(EntryTx entry) {
        return entry.state().follows(ApplyRule.COMMANDS_COMMIT_TOGETHER);
    }
}
