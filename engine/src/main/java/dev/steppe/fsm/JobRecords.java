package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.ScalingEvent;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.keyvalue.ScalingIndexes;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.Dependencies;
import dev.steppe.pipeline.GateCommands;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.RunEnds;
import dev.steppe.state.StateTx;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the key-value rows that belong to a job, its sources and scaling events, in the entry that changes the job.
 */
final class JobRecords {
    private JobRecords() {}

    /** Scales the group, and completes its event, if any, with the count before, the entry and the evaluation. */
    static CommandOutcome scale(CommandHandlers handlers, EntryTx entry, Command.ScaleGroup scaling) {
        if (!scaling.options().has(Command.ScaleGroup.EVENT)) {
            return handlers.versions.scale(entry, scaling);
        }
        ScalingEvent event = readable(scaling.event());
        if (event == null) {
            return entry.refused(RefusalCode.SCALING_EVENT_UNREADABLE);
        }
        JobVersion before = entry.state().job(scaling.job());
        CommandOutcome outcome = handlers.versions.scale(entry, scaling);
        if (before != null && outcome instanceof CommandOutcome.JobRegistered registered) {
            int countBefore = before.spec().group(scaling.group()).orElseThrow().count();
            ScalingEvent applied =
                    event.applied(countBefore, new ScalingEvent.Effect(entry.index(), registered.evalId(), ""));
            addEvent(entry, scaling.job(), scaling.group(), applied);
        }
        return outcome;
    }

    /** Completes the event with the group's count and the entry. */
    static CommandOutcome recordEvent(EntryTx entry, Command.RecordScalingEvent command) {
        if (!entry.state().follows(ApplyRule.DECIDES_DEPENDENT_WRITES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        ScalingEvent event = readable(command.event());
        if (event == null) {
            return entry.refused(RefusalCode.SCALING_EVENT_UNREADABLE);
        }
        JobVersion job = entry.state().job(command.job());
        if (job == null) {
            return JobCommands.missing(entry, command.job());
        }
        TaskGroup group = job.spec().group(command.group()).orElse(null);
        if (group == null) {
            return entry.refused(RefusalCode.GROUP_NOT_FOUND, command.job(), command.group());
        }
        ScalingEvent applied = event.applied(group.count(), new ScalingEvent.Effect(entry.index(), 0, ""));
        addEvent(entry, command.job(), command.group(), applied);
        return entry.doneForJob(command.job());
    }

    /** Why the event of the scaling cannot be stored; null if it can, or if there is none. */
    static @Nullable Refusal checkEvent(Command.ScaleGroup scaling) {
        return scaling.options().has(Command.ScaleGroup.EVENT) && readable(scaling.event()) == null
                ? Refusal.of(RefusalCode.SCALING_EVENT_UNREADABLE)
                : null;
    }

    private static @Nullable ScalingEvent readable(Opaque event) {
        try {
            return ScalingEvent.CODEC.decode(event);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static void addEvent(EntryTx entry, JobKey job, String group, ScalingEvent event) {
        ScalingHistory history = ScalingHistory.of(entry.state(), job).with(group, event);
        put(
                entry,
                ScalingHistory.TABLE.storedKey(job),
                ScalingHistory.TABLE.values().encode(history));
    }

    /**
     * The source that a version derived from {@code version} inherits; empty if there is none. Read it before the new
     * version is stored, which may displace the old version.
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

    /** Stores a version whose specification becomes the current one, with its run, its gate and its scaling indexes. */
    static void putCurrent(EntryTx entry, JobVersion row) {
        putCurrent(entry, row, BatchRun.with(entry.state(), row), Set.of());
    }

    /** Stores the current version as part of {@code run}; {@code resumed} are the jobs that the entry runs again. */
    static void putCurrent(EntryTx entry, JobVersion row, BatchRun run, Set<JobKey> resumed) {
        StateTx state = entry.state();
        JobVersion before = state.follows(ApplyRule.KEEPS_SCALING_INDEXES) ? state.job(row.key()) : null;
        if (before != null && (isScalable(before) || isScalable(row))) {
            ScalingIndexes stored = ScalingIndexes.stored(state, row.key());
            ScalingIndexes next =
                    (stored == null ? ScalingIndexes.of(state.jobVersions(row.key())) : stored).next(before, row);
            if (!next.equals(stored)) {
                Opaque value = ScalingIndexes.TABLE.values().encode(next);
                put(entry, ScalingIndexes.TABLE.storedKey(row.key()), value);
            }
        }
        boolean hasOutcomes = state.follows(ApplyRule.RUNS_HAVE_OUTCOMES);
        boolean isSameRow = hasOutcomes && before != null && run.equals(BatchRun.of(state, before));
        if (run.isRecorded() && !isSameRow) {
            put(
                    entry,
                    BatchRun.TABLE.storedKey(row.key()),
                    BatchRun.TABLE.values().encode(run));
        }
        if (hasOutcomes) {
            boolean isNewRun = before == null || run.firstVersion() > before.version();
            Dependencies.bind(entry, row, isNewRun, resumed);
            if (before != null) {
                RunEnds.reopen(entry, before, !isNewRun && before.stopped());
            }
        } else {
            GateCommands.put(state, row.key(), JobGate.after(state, row), entry.index());
        }
        state.putJob(row);
        GateCommands.bindStartTime(entry, before, row);
    }

    private static boolean isScalable(JobVersion version) {
        return !ScalingIndexes.scalable(version).isEmpty();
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
        if (state.follows(ApplyRule.KEEPS_SCALING_INDEXES) && state.job(job) == null) {
            state.dropKeyValue(ScalingIndexes.TABLE.storedKey(job), entry.index());
        }
        if (state.follows(ApplyRule.BATCH_WORK_RUNS_AGAIN) && state.job(job) == null) {
            state.dropKeyValue(BatchRun.TABLE.storedKey(job), entry.index());
        }
        if (ScalingHistory.storedFor(state, job) == null) {
            state.dropKeyValue(ScalingHistory.TABLE.storedKey(job), entry.index());
        }
    }

    /**
     * Stores a row, unless the key is invalid. The id of a child may be so long that its escaped form is not a valid
     * key; such a job has no records.
     */
    private static void put(EntryTx entry, String key, Opaque value) {
        if (KeyValue.refusal(key).isEmpty()) {
            entry.state().putKeyValue(key, value, entry.index());
        }
    }

    private static boolean commitsTogether(EntryTx entry) {
        return entry.state().follows(ApplyRule.COMMANDS_COMMIT_TOGETHER);
    }
}
