package dev.steppe.keyvalue;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.reconcile.Rescheduling;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link Progress} of a job from its allocations, its {@link BatchRun} and its {@link JobGate}. Used once.
 */
public final class ProgressReader {
    private final StateReads state;
    private final JobVersion job;
    private final BatchRun run;
    /** By group, and by node if the job runs on every node. */
    private final SortedMap<String, Names> byGroup = new TreeMap<>();

    private boolean isAnyLive;
    private boolean isAnyShuttingDown;

    /** The names of one group, by ordinal. */
    private static final class Names {
        private final @Nullable TaskGroup group;
        private final BitSet running = new BitSet();
        private final BitSet succeeded = new BitSet();
        /** The last holders that have ended otherwise, and have no successor. */
        private final SortedMap<Integer, Allocation> vacant = new TreeMap<>();

        Names(@Nullable TaskGroup group) {
            this.group = group;
        }
    }

    private ProgressReader(StateReads state, JobVersion job) {
        this.state = state;
        this.job = job;
        run = BatchRun.of(state, job);
    }

    /** Reads every allocation of the job, whose current version is {@code job}. */
    public static Progress of(StateReads state, JobVersion job) {
        ProgressReader reader = new ProgressReader(state, job);
        for (AllocationCursor row = state.cursorOfJob(job.key()); row.next(); ) {
            reader.read(row);
        }
        return reader.progress();
    }

    /** The outcome alone. Reads no allocation while the job runs or is in the queue. */
    public static Outcome outcomeOf(StateReads state, JobVersion job) {
        return state.cursorOfJob(job.key()).nextLive(0)
                        || (!job.stopped() && state.blockedEvaluationOf(job.key()) != null)
                ? Outcome.UNFINISHED
                : of(state, job).outcome();
    }

    private void read(AllocationCursor row) {
        isAnyLive |= !row.isTerminal();
        isAnyShuttingDown |= row.isShuttingDown();
        String key = job.spec().type().isOnEveryNode() ? row.nodeId() + " " + row.group() : row.group();
        Names names = byGroup.computeIfAbsent(
                key, unused -> new Names(job.spec().group(row.group()).orElse(null)));
        // In an unrecorded run, any name may stand in for a lower one.
        if (names.group == null || (run.isRecorded() && row.ordinal() >= names.group.count())) {
            return;
        }
        names.vacant.remove(row.ordinal());
        if (!row.isTerminal()) {
            names.running.set(row.ordinal());
        } else if (hasSucceeded(row)) {
            names.succeeded.set(row.ordinal());
        } else if (row.origin().isOf(job) && row.history().next() == null) {
            names.vacant.put(row.ordinal(), row.record());
        }
    }

    /** A success that was stopped afterwards runs again. */
    private boolean hasSucceeded(AllocationCursor row) {
        return job.spec().type().runsToCompletion()
                && row.hasSucceeded()
                && !row.isServerTerminal()
                && run.includes(job, row);
    }

    private Progress progress() {
        int runningCount = 0;
        int succeededCount = 0;
        SortedSet<AllocationId> failed = new TreeSet<>();
        SortedSet<AllocationId> drained = new TreeSet<>();
        for (Names names : byGroup.values()) {
            names.succeeded.andNot(names.running);
            runningCount += names.running.cardinality();
            succeededCount += names.succeeded.cardinality();
            names.vacant.keySet().removeIf(ordinal -> names.running.get(ordinal) || names.succeeded.get(ordinal));
            for (Allocation last : names.vacant.values()) {
                if (Objects.requireNonNull(state.cursorAt(last.id())).isLeftStopped()) {
                    drained.add(last.id());
                } else if (hasFailedForGood(last, Objects.requireNonNull(names.group))) {
                    failed.add(last.id());
                }
            }
        }
        int waitingCount = job.spec().type().isOnEveryNode()
                ? queuedCount()
                : Math.max(0, job.spec().totalCount() - runningCount - succeededCount - failed.size() - drained.size());
        JobGate gate = JobGate.of(state, job.key());
        Outcome outcome = gate.failed().isEmpty()
                ? outcome(gate, waitingCount > 0, !failed.isEmpty(), !drained.isEmpty())
                : Outcome.CANCELED;
        return new Progress(
                outcome,
                waitingCount,
                runningCount,
                succeededCount,
                List.copyOf(failed),
                List.copyOf(drained),
                gate.failed());
    }

    private boolean hasFailedForGood(Allocation last, TaskGroup group) {
        if (job.spec().type().isOnEveryNode()) {
            return job.spec().type().runsToCompletion() || last.status().client() == ClientStatus.FAILED;
        }
        return !last.isServerTerminal()
                && last.status().client() == ClientStatus.FAILED
                && !last.history().transition().forceReschedule()
                && Rescheduling.isLastAttempt(group.policies().reschedule(), last);
    }

    private int queuedCount() {
        Evaluation blocked = state.blockedEvaluationOf(job.key());
        return blocked == null
                ? 0
                : blocked.failures().stream()
                        .mapToInt(GroupFailure::unplacedCount)
                        .sum();
    }

    private Outcome outcome(JobGate gate, boolean isAnyWaiting, boolean isAnyFailed, boolean isAnyDrained) {
        JobType type = job.spec().type();
        // A gang that has given up leaves the names of its other members vacant.
        boolean isDecided = type.isOnEveryNode()
                ? BatchRun.isOver(state, job)
                : !isAnyWaiting
                        || ((isAnyFailed || isAnyDrained) && job.spec().isGang() && !state.isUnderWay(job.key()));
        boolean isOver = !isAnyLive
                && isDecided
                && type.runsToCompletion()
                && !job.spec().lineage().isParent()
                && !gate.awaitsJobs();
        if (isOver && !isAnyFailed && !isAnyDrained) {
            return Outcome.SUCCEEDED;
        } else if (job.stopped()) {
            return isAnyLive || isAnyShuttingDown ? Outcome.UNFINISHED : Outcome.STOPPED;
        }
        return !isOver ? Outcome.UNFINISHED : isAnyFailed ? Outcome.FAILED : Outcome.DRAINED;
    }
}
