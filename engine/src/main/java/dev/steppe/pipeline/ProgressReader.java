package dev.steppe.pipeline;

import dev.steppe.backlog.Backlog;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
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
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.reconcile.Losses;
import dev.steppe.reconcile.Rescheduling;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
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
    private final boolean isStrict;
    /** The names, keyed by group, and by node if the job runs on every node. */
    private final SortedMap<String, Names> byGroup = new TreeMap<>();

    private boolean isAnyLive;
    private boolean isAnyShuttingDown;

    /** The names of one group, by ordinal. */
    private static final class Names {
        private final @Nullable TaskGroup group;
        private final BitSet running = new BitSet();
        private final BitSet succeeded = new BitSet();
        /** The last holders of names that have ended without success, and have no successor. */
        private final SortedMap<Integer, Allocation> vacant = new TreeMap<>();

        Names(@Nullable TaskGroup group) {
            this.group = group;
        }
    }

    private ProgressReader(StateReads state, JobVersion job) {
        this.state = state;
        this.job = job;
        run = BatchRun.of(state, job);
        isStrict = job.spec().type().runsToCompletion() && state.follows(ApplyRule.UNDONE_WORK_IS_NO_SUCCESS);
    }

    /** The stored end of the run of {@code job}, a current version; or else what {@link #derivedOf} finds. */
    public static Progress of(StateReads state, JobVersion job) {
        Progress stored = storedOf(state, job);
        boolean mayBeCut = stored != null
                && !job.stopped()
                && Math.max(stored.failed().size(), stored.drained().size()) >= RunOutcomes.LISTED_MAX;
        return stored == null || mayBeCut ? derivedOf(state, job) : stored;
    }

    private static @Nullable Progress storedOf(StateReads state, JobVersion job) {
        return RunOutcomes.valueOf(RunOutcomes.row(state, job.key(), job));
    }

    /** Reads every allocation of the job, and ignores a stored outcome. */
    public static Progress derivedOf(StateReads state, JobVersion job) {
        ProgressReader reader = new ProgressReader(state, job);
        for (AllocationCursor row = state.cursorOfJob(job.key()); row.next(); ) {
            reader.read(row);
        }
        return reader.progress();
    }

    /** The outcome alone. Reads no allocation while the job runs or is in the queue. */
    public static Outcome outcomeOf(StateReads state, JobVersion job) {
        Progress end = storedOf(state, job);
        end = end == null ? endOf(state, job) : end;
        return end == null ? Outcome.UNFINISHED : end.outcome();
    }

    /**
     * What {@link #derivedOf} finds; null if the job is unfinished, which can mostly be seen without reading
     * allocations.
     */
    public static @Nullable Progress endOf(StateReads state, JobVersion job) {
        if (UnfinishedWork.isFound(state, job)) {
            return null;
        }
        Progress progress = isSoleSuccess(state, job) ? RunOutcomes.ONE_SUCCESS : derivedOf(state, job);
        return progress.outcome() == Outcome.UNFINISHED ? null : progress;
    }

    /** Whether a plain job has succeeded with its only allocation. That is the usual end, and needs no reader. */
    private static boolean isSoleSuccess(StateReads state, JobVersion job) {
        Job spec = job.spec();
        if (spec.type() != JobType.BATCH
                || job.stopped()
                || spec.groups().size() != 1
                || spec.groups().get(0).count() != 1
                || spec.lineage().isParent()
                || !Dependency.allOf(spec).isEmpty()) {
            return false;
        }
        AllocationCursor row = state.cursorOfJob(job.key());
        return row.count() == 1
                && row.next()
                && row.hasSucceeded()
                && !row.isServerTerminal()
                && row.ordinal() == 0
                && row.origin().isOf(job);
    }

    private void read(AllocationCursor row) {
        boolean isLive = !row.isTerminal() || (row.isOverdue() && !row.isHung());
        isAnyLive |= isLive;
        isAnyShuttingDown |= row.isShuttingDown() && !row.isHung();
        String key = job.spec().type().isOnEveryNode() ? row.nodeId() + " " + row.group() : row.group();
        Names names = byGroup.computeIfAbsent(
                key, _ -> new Names(job.spec().group(row.group()).orElse(null)));
        // In an unrecorded run, any name may stand in for a lower one.
        if (names.group == null || (run.isRecorded() && row.ordinal() >= names.group.count())) {
            return;
        }
        if (!names.vacant.isEmpty()
                && state.follows(ApplyRule.LOSSES_ARE_BOUNDED)
                && DisconnectTimeouts.hasOutlasted(names.vacant.get(row.ordinal()), row)) {
            return;
        }
        names.vacant.remove(row.ordinal());
        if (isLive) {
            names.running.set(row.ordinal());
        } else if (hasSucceeded(row)) {
            names.succeeded.set(row.ordinal());
        } else if ((row.origin().isOf(job) || isLeftOnItsNode(row))
                && row.history().next() == null) {
            names.vacant.put(row.ordinal(), row.record());
        }
    }

    /**
     * Whether an earlier version of this run has left the allocation's work undone on its node. No other node does that
     * work.
     */
    private boolean isLeftOnItsNode(AllocationCursor row) {
        return isStrict
                && job.spec().type().isOnEveryNode()
                && !job.stopped()
                && run.includes(job, row)
                && row.status().cause() != StopCause.NOT_NEEDED;
    }

    /** Whether a group was scaled to 0 before its work was done. */
    private boolean isCutShort(TaskGroup group) {
        if (group.count() > 0) {
            return false;
        }
        Map<String, BitSet> done = new TreeMap<>(); // by node if the job runs on every node
        int placedCount = 0;
        for (AllocationCursor row = state.cursorOfJob(job.key()); row.next(); ) {
            if (row.group().equals(group.name()) && run.includes(job, row)) {
                String nodeId = job.spec().type().isOnEveryNode() ? row.nodeId() : "";
                BitSet names = done.computeIfAbsent(nodeId, _ -> new BitSet());
                names.set(row.ordinal(), names.get(row.ordinal()) || row.hasSucceeded());
                placedCount = Math.max(placedCount, row.ordinal() + 1);
            }
        }
        int formerCount = formerCount(group.name());
        int wantedCount = formerCount > 0 ? formerCount : placedCount;
        return done.isEmpty()
                ? wantedCount > 0
                : done.values().stream().anyMatch(names -> names.nextClearBit(0) < wantedCount);
    }

    /**
     * The group's latest count above 0 in the stored versions of this run, or of any run if the job has no work left.
     */
    private int formerCount(String group) {
        for (JobVersion version : state.jobVersions(job.key())) {
            int count = version.spec().group(group).map(TaskGroup::count).orElse(0);
            if (count > 0
                    && (version.version() >= run.firstVersionOf(group)
                            || job.spec().totalCount() == 0)) {
                return count;
            }
        }
        return 0;
    }

    /** Whether the allocation counts as a success of this run. A success that was stopped afterwards runs again. */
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
        int wantedCount = job.spec().holdsTasks()
                ? Backlog.waitingCountOf(state, job.key())
                : job.spec().totalCount();
        int waitingCount = job.spec().type().isOnEveryNode()
                ? queuedCount()
                : Math.max(0, wantedCount - runningCount - succeededCount - failed.size() - drained.size());
        JobGate gate = JobGate.of(state, job.key());
        Outcome outcome = gate.failed().isEmpty()
                ? outcome(gate, succeededCount > 0, waitingCount > 0, !failed.isEmpty(), !drained.isEmpty())
                : Outcome.CANCELED;
        Progress progress = new Progress(
                outcome,
                waitingCount,
                runningCount,
                succeededCount,
                List.copyOf(failed),
                List.copyOf(drained),
                gate.failed());
        return outcome == Outcome.UNFINISHED || outcome == Outcome.SUCCEEDED
                ? progress
                : progress.with(outcome, reasonOf(progress));
    }

    private CodedReason reasonOf(Progress end) {
        if (end.outcome() == Outcome.CANCELED) {
            return ReasonCode.RUN_CANCELED.with(end.failedDependency());
        } else if (end.outcome() == Outcome.STOPPED) {
            return ReasonCode.RUN_STOPPED.reason();
        } else if (end.outcome() == Outcome.FAILED && end.failed().isEmpty()) {
            return ReasonCode.RUN_FOUND_NO_NODE.reason();
        }
        AllocationId id = (end.outcome() == Outcome.FAILED ? end.failed() : end.drained()).get(0);
        Allocation row = Objects.requireNonNull(state.allocation(id));
        if (end.outcome() == Outcome.DRAINED) {
            return ReasonCode.RUN_DRAINED.with(row.slot().name());
        } else if (Losses.isGivenUp(job, row)) {
            return ReasonCode.RUN_LOST.with(row.slot().name());
        } else if (row.status().cause() == StopCause.HUNG) {
            return ReasonCode.RUN_HUNG.with(row.slot().name());
        }
        String reported = state.reportMessage(id);
        return !reported.isEmpty()
                ? CodedReason.ofText(reported)
                : ReasonCode.RUN_FAILED.with(
                        row.slot().name(), row.outcome().orElseThrow().text());
    }

    private boolean hasFailedForGood(Allocation last, TaskGroup group) {
        if (Losses.isGivenUp(job, last) || last.status().overdue()) { // A vacant name is overdue only if it hangs.
            return true;
        } else if (job.spec().type().isOnEveryNode()) {
            return job.spec().type().runsToCompletion() || last.status().client() == ClientStatus.FAILED;
        }
        return !last.isServerTerminal()
                && last.status().client() == ClientStatus.FAILED
                && !last.history().transition().forceReschedule()
                && Rescheduling.isLastAttempt(
                        group.policies().reschedule(), last, job.spec().type(), state::follows);
    }

    private int queuedCount() {
        Evaluation blocked = state.blockedEvaluationOf(job.key());
        return blocked == null
                ? 0
                : blocked.failures().stream()
                        .mapToInt(GroupFailure::unplacedCount)
                        .sum();
    }

    private Outcome outcome(
            JobGate gate, boolean isAnyDone, boolean isAnyWaiting, boolean isAnyFailed, boolean isAnyDrained) {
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
        // A task whose handler returns after its cancellation is canceled, as the tasks that await it are by then.
        boolean isCanceledTask =
                job.stopped() && job.spec().hasHandler() && !job.spec().holdsTasks();
        if (isOver && !isAnyFailed && !isAnyDrained && !isCanceledTask) {
            return isStrict ? withoutFailure(isAnyDone) : Outcome.SUCCEEDED;
        } else if (job.stopped()) {
            return isAnyLive || isAnyShuttingDown ? Outcome.UNFINISHED : Outcome.STOPPED;
        } else if (isStrict && isAnyFailed && isAnyShuttingDown) {
            return Outcome.UNFINISHED; // A job that awaits the end must find nothing running.
        }
        return !isOver ? Outcome.UNFINISHED : isAnyFailed ? Outcome.FAILED : Outcome.DRAINED;
    }

    /**
     * The outcome if nothing runs, waits or has failed. A stopped sysbatch job has no count that shows which work is
     * undone.
     */
    private Outcome withoutFailure(boolean isAnyDone) {
        boolean isOnEveryNode = job.spec().type().isOnEveryNode();
        boolean isStopped = isOnEveryNode && job.stopped();
        for (int i = 0; !isStopped && i < job.spec().groups().size(); i++) {
            isStopped = isCutShort(job.spec().groups().get(i));
        }
        if (isStopped) {
            return isAnyShuttingDown ? Outcome.UNFINISHED : Outcome.STOPPED;
        }
        return isOnEveryNode && !isAnyDone && job.spec().totalCount() > 0 ? Outcome.FAILED : Outcome.SUCCEEDED;
    }
}
