package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.claim.RoomHolds;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.placement.Usage;
import dev.steppe.reconcile.Losses;
import dev.steppe.reconcile.Rescheduling;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link RoomHolds} from the stored allocations and evaluations, so that a new leader has the same. It
 * follows every view, whether or not jobs wait: the view that frees room also holds it. Owned by {@link JobQueue}.
 *
 * <p>An allocation leaves a <em>gap</em> if it has failed with an attempt left, or is a member that its gang has lost
 * or stopped for a restart. The job keeps the room of the gap until it is replaced, for at most {@link #HOLD_MAX_MS},
 * and only while an evaluation of the job is due within that time. So no rule of the reconciler is repeated here: a
 * gang that stays down has no such evaluation.
 *
 * <p>For example, a member of a gang fails at 9:00, and the plan that stops the others schedules an evaluation for
 * 9:01. The gang keeps the room of all members until it is placed, or until 9:10. With an evaluation for 9:30 it keeps
 * nothing.
 *
 * <p>A task with a handler keeps its room only while it rejoins the queue: after a loss, after a failure that is
 * retried without delay, or when its handler returns after a stop, until its evaluation has placed it or is blocked.
 * {@link StoppingTasks} adds the holds of tasks whose handlers have not returned.
 */
final class RoomHoldTracker {
    /** Outlasts the usual delays and the reboot of a node. A longer wait is left to reservations, which backfill. */
    static final long HOLD_MAX_MS = 600_000;

    /** A batch job of so many allocations that is no gang soon frees other room, and may inherit it without a plan. */
    private static final int ARRAY_MIN = 256;

    /** Bounds the cost of each change, and of each look at an account, when very many jobs fail at once. */
    private static final int JOBS_MAX = 1_024;

    private final Map<JobKey, JobGaps> jobs = new LinkedHashMap<>();
    private final StoppingTasks stopping = new StoppingTasks();
    private RoomHolds holds = RoomHolds.NONE;
    private boolean hasChanged;
    private long nextEndMs = Long.MAX_VALUE;

    /**
     * The room that one allocation has left.
     *
     * @param limits none while it is shutting down, as it still has them
     */
    private record Gap(
            String nodeId,
            NodeAmounts amounts,
            Usage usage,
            NamedAmounts limits,
            long endedMs,
            boolean isTimedOut,
            boolean isOverdue) {
        long untilMs() {
            return endedMs + HOLD_MAX_MS;
        }
    }

    private static final class JobGaps {
        private final Map<AllocationId, Gap> gaps = new TreeMap<>();
        private Map<String, RoomHolds.OfNode> ofNodes = Map.of(); // its order has no effect
        private List<RoomHolds.OfAccount> ofAccounts = List.of();
        private long firstEndMs;
        private boolean isOutdated;
    }

    /** Whether the job keeps room at all. */
    static boolean keepsRoom(@Nullable JobVersion version) {
        if (version == null || version.stopped()) {
            return false;
        }
        Job job = version.spec();
        return !job.type().isOnEveryNode()
                && !job.holdsTasks()
                && (job.type() != JobType.BATCH || job.isGang() || job.totalCount() < ARRAY_MIN);
    }

    /** Whether this end of an allocation of the job may leave a gap. */
    static boolean mayLeaveGap(ReportItem end, @Nullable JobVersion version) {
        if (version == null || !keepsRoom(version)) {
            return false;
        } else if (!version.spec().hasHandler() || end.ending() == Outcome.LOST) {
            return true;
        }
        Reschedule retries = version.spec().groups().getFirst().policies().reschedule();
        return retries.attempts() > 0 && retries.delayMs() == 0;
    }

    /** Whether batch work waits to replace what has failed or was lost, and so has had its turn. */
    static boolean resumes(Evaluation blocked, StateView view) {
        JobVersion job =
                blocked.type() != JobType.BATCH || view.isUnplaced(blocked.job()) ? null : view.job(blocked.job());
        if (job == null || !keepsRoom(job) || job.spec().hasHandler()) {
            return false;
        }
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            if (hasBrokenOff(row)
                    && isToBeReplaced(row.record(), job, Long.MAX_VALUE, view)
                    && !hasWaitedBefore(job, blocked, row.createIndex())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the job is a gang that lacks a member because an allocation of any version failed or was lost. */
    static boolean lacksMember(Evaluation blocked, StateView view) {
        JobVersion job = view.isUnplaced(blocked.job()) ? null : view.job(blocked.job());
        if (job == null || job.stopped() || !job.spec().isGang()) {
            return false;
        }
        Set<Allocation.Slot> lacking = new HashSet<>(); // its order has no effect
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            if (hasBrokenOff(row)) {
                lacking.add(row.record().slot());
            } else if (!lacking.isEmpty()) {
                lacking.remove(row.record().slot());
            }
        }
        return lacking.stream()
                .anyMatch(slot -> slot.ordinal()
                        < job.spec().group(slot.group()).map(TaskGroup::count).orElse(0));
    }

    /** An array that has not got all its allocations yet competes as before. Its next allocation takes the room. */
    private static boolean hasWaitedBefore(JobVersion job, Evaluation open, long placedIndex) {
        long sinceId = open.blockage().since().evalId();
        return !job.spec().isGang() && sinceId != 0 && Evaluation.indexOf(sinceId) < placedIndex;
    }

    /** Starts from the jobs that have an open evaluation; null = this server does not lead. */
    void reset(@Nullable StateView view) {
        jobs.clear();
        stopping.reset(view);
        holds = RoomHolds.NONE;
        hasChanged = false;
        nextEndMs = Long.MAX_VALUE;
        if (view == null) {
            return;
        }
        view.forEachOpenEvaluation(open -> {
            if (!view.isUnplaced(open.job()) && !jobs.containsKey(open.job()) && keepsRoom(view.job(open.job()))) {
                read(view.cursorOfJob(open.job()), view);
            }
        });
        view.forEachShuttingDown(rows -> read(rows, view));
    }

    /** Follows the view that comes directly after the last one. */
    void onView(StateView view, boolean haveRulesChanged) {
        stopping.onView(view);
        read(view.journal().allocationCursor(), view);
        if (jobs.isEmpty()) {
            return;
        }
        for (long evalId : view.journal().evaluations()) {
            Evaluation row = view.evaluation(evalId);
            outdate(row == null ? null : jobs.get(row.job()));
        }
        for (JobKey key : view.journal().hasJobs() ? view.journal().jobs() : List.<JobKey>of()) {
            outdate(jobs.get(key));
        }
        if (haveRulesChanged) {
            jobs.values().forEach(this::outdate);
        }
    }

    private void outdate(@Nullable JobGaps job) {
        if (job != null) {
            job.isOutdated = true;
            hasChanged = true;
        }
    }

    private void read(AllocationCursor row, StateView view) {
        while (row.next()) {
            stopping.update(row, view);
            if (hasBrokenOff(row)
                    || hasReturnedAfterStop(row, view)
                    || (!jobs.isEmpty() && jobs.containsKey(row.job()))) {
                update(row, view);
            }
        }
    }

    /**
     * Whether the allocation has failed, timed out or was lost, or was stopped for a lost member. False for all work
     * that runs or has succeeded. Allocates nothing.
     */
    private static boolean hasBrokenOff(AllocationCursor row) {
        if (!row.isTerminal()) {
            return false;
        }
        Allocation.Status status = row.status();
        return status.client() == ClientStatus.FAILED
                || status.cause() == StopCause.MEMBER_LOST
                || status.cause() == StopCause.TIME_LIMIT
                || status.endedAs(Outcome.LOST);
    }

    /** Whether the allocation is a stopped run of a task, and its handler has returned or is given up. */
    private static boolean hasReturnedAfterStop(AllocationCursor row, StateView view) {
        JobVersion job = row.isServerTerminal() && row.status().client().isTerminal() ? view.job(row.job()) : null;
        return job != null && job.spec().hasHandler();
    }

    private void update(AllocationCursor row, StateView view) {
        JobGaps job = jobs.get(row.job());
        Gap before = job == null ? null : job.gaps.get(row.id());
        Gap gap = hasBrokenOff(row) || hasReturnedAfterStop(row, view) ? gapOf(row, before, view) : null;
        if (Objects.equals(gap, before) || (job == null && jobs.size() == JOBS_MAX)) {
            return;
        }
        job = jobs.computeIfAbsent(row.job(), _ -> new JobGaps());
        job.gaps.compute(row.id(), (_, _) -> gap);
        outdate(job);
    }

    private static @Nullable Gap gapOf(AllocationCursor cursor, @Nullable Gap before, StateView view) {
        JobVersion job = view.job(cursor.job());
        if (job == null || !keepsRoom(job)) {
            return null;
        }
        Allocation row = cursor.record();
        TaskGroup group = job.spec().group(row.slot().group()).orElse(null);
        long endedMs = before != null
                ? before.endedMs
                : Math.min(Rescheduling.failedAtMs(row), row.history().modifyTimeMs());
        boolean isTask = job.spec().hasHandler();
        // A lost allocation by itself is replaced at once. An overdue task has the hold of a stopping task.
        boolean needsNoHold = isTask
                ? row.status().overdue()
                : row.status().endedAs(Outcome.LOST) && !job.spec().isGang();
        long byMs = isTask ? Rescheduling.failedAtMs(row) + 1 : endedMs + HOLD_MAX_MS;
        if (group == null
                || endedMs + HOLD_MAX_MS <= view.logTimeMs()
                || needsNoHold
                || !isToBeReplaced(row, job, byMs, view)) {
            return null;
        }
        List<Integer> ports = NodeAmounts.of(group).staticPorts();
        return new Gap(
                row.nodeId(),
                NodeAmounts.of(row, view).plus(new NodeAmounts(0, 0, 0, 0, 0, 0, ports, NamedAmounts.NONE)),
                Usage.of(row.resources(), row.held()),
                row.isShuttingDown() ? NamedAmounts.NONE : row.held().limits(),
                endedMs,
                row.status().endedAs(Outcome.TIMED_OUT),
                row.status().overdue());
    }

    /** Whether the current version lets a row that may leave a gap be replaced before {@code byMs}. */
    private static boolean isToBeReplaced(Allocation row, JobVersion job, long byMs, StateView view) {
        TaskGroup group = job.spec().group(row.slot().group()).orElse(null);
        if (group == null || row.history().next() != null || !row.origin().isOf(job)) {
            return false;
        } else if (row.status().cause() == StopCause.MEMBER_LOST) {
            return true;
        } else if (row.status().endedAs(Outcome.LOST)) {
            return !Losses.isGivenUp(job, row);
        } else if (job.spec().hasHandler() && row.isServerTerminal()) {
            return true;
        }
        return Rescheduling.nextAttemptMs(
                        group.policies().reschedule(), row, job.spec().type(), view::follows)
                < byMs;
    }

    /** The first log time at which a hold ends by itself; Long.MAX_VALUE = never. */
    long nextEndMs() {
        return Math.min(nextEndMs, stopping.nextChangeMs());
    }

    /** The holds in the last view at log time {@code nowMs}; the same object until they may have changed. */
    RoomHolds at(StateView view, long nowMs) {
        boolean isDifferent = stopping.isOutdated(nowMs);
        if (!isDifferent && !hasChanged && nowMs < nextEndMs) {
            return holds;
        }
        for (Map.Entry<JobKey, JobGaps> entry : jobs.entrySet()) {
            if (entry.getValue().isOutdated || entry.getValue().firstEndMs <= nowMs) {
                isDifferent |= settle(entry.getKey(), entry.getValue(), view, nowMs);
            }
        }
        jobs.values().removeIf(job -> job.gaps.isEmpty());
        nextEndMs =
                jobs.values().stream().mapToLong(job -> job.firstEndMs).min().orElse(Long.MAX_VALUE);
        hasChanged = false;
        holds = isDifferent ? joined(nowMs) : holds;
        return holds;
    }

    /** Recomputes the holds of the job, and returns whether they have changed. */
    private static boolean settle(JobKey key, JobGaps job, StateView view, long nowMs) {
        JobVersion version = view.job(key);
        boolean hasRejoined = version != null && version.spec().hasHandler() && view.blockedEvaluationOf(key) != null;
        boolean keepsRoom = keepsRoom(version) && !hasRejoined;
        job.gaps.entrySet().removeIf(gap -> {
            AllocationCursor row = view.cursorAt(gap.getKey());
            return version == null
                    || !keepsRoom
                    || row == null
                    || !row.origin().isOf(version)
                    || gap.getValue().untilMs() <= nowMs;
        });
        job.isOutdated = false;
        job.firstEndMs =
                job.gaps.values().stream().mapToLong(Gap::untilMs).min().orElse(Long.MAX_VALUE);
        Map<String, RoomHolds.OfNode> nodesBefore = job.ofNodes;
        List<RoomHolds.OfAccount> accountsBefore = job.ofAccounts;
        job.ofNodes = Map.of();
        job.ofAccounts = List.of();
        if (version != null && !job.gaps.isEmpty()) {
            hold(version, job, view);
        }
        return !job.ofNodes.equals(nodesBefore) || !job.ofAccounts.equals(accountsBefore);
    }

    private static void hold(JobVersion version, JobGaps job, StateView view) {
        Evaluation next = nextEvaluationOf(version.key(), view);
        // The evaluation of an overdue allocation comes with its end.
        long dueMs = job.gaps.values().stream().anyMatch(Gap::isOverdue)
                ? 0
                : next == null ? Long.MAX_VALUE : next.waitUntilMs();
        List<Gap> kept = new ArrayList<>();
        job.gaps.forEach((id, gap) -> {
            long placedIndex = Objects.requireNonNull(view.cursorAt(id)).createIndex();
            if (dueMs < gap.untilMs() && (next == null || !hasWaitedBefore(version, next, placedIndex))) {
                kept.add(gap);
            }
        });
        // Work that times out and starts again for ever must not keep a namespace from its share.
        QueuePosition position = kept.stream().anyMatch(Gap::isTimedOut)
                        && !QueueSettings.WEIGHTS.keys(view).isEmpty()
                ? QueuePosition.lastOf(version.spec().priority())
                : next == null ? QueuePosition.of(version) : QueuePosition.of(next, version);
        long endMs = endMsOf(version.spec(), next, kept);
        job.ofNodes = new HashMap<>();
        Usage usage = Usage.NONE;
        NamedAmounts limits = NamedAmounts.NONE;
        for (Gap gap : kept) {
            RoomHolds.OfNode before = job.ofNodes.get(gap.nodeId);
            NodeAmounts sum = before == null ? gap.amounts : gap.amounts.plus(before.amounts());
            job.ofNodes.put(gap.nodeId, new RoomHolds.OfNode(version.key(), position, sum, endMs));
            usage = usage.plus(gap.usage);
            limits = limits.plus(gap.limits);
        }
        job.ofAccounts = new ArrayList<>(0);
        String quota = view.quotaOf(version.key().namespace());
        if (quota != null && !kept.isEmpty()) {
            job.ofAccounts.add(new RoomHolds.OfAccount(version.key(), position, quota, usage, endMs));
        }
        if (!limits.isEmpty()) {
            job.ofAccounts.add(new RoomHolds.OfAccount(
                    version.key(), position, QuotaClaim.LIMITS, Usage.NONE.with(limits), endMs));
        }
    }

    /**
     * When the retry will have run; see {@link Ending#endMs}. Nothing may count on a job that lacks further room, since
     * a reservation that did could keep that very room from it.
     */
    private static long endMsOf(Job job, @Nullable Evaluation next, List<Gap> kept) {
        if (!job.type().runsToCompletion() || (next != null && next.status() == Evaluation.Status.BLOCKED)) {
            return Ending.NEVER;
        }
        long endedMs = kept.stream().mapToLong(Gap::endedMs).max().orElse(0);
        return Ending.after(Math.max(endedMs, next == null ? 0 : next.waitUntilMs()), QuotaClaim.runMsOf(job));
    }

    /** The blocked evaluation, else the one that is due first; null if there is none, or the job's gate is closed. */
    private static @Nullable Evaluation nextEvaluationOf(JobKey job, StateView view) {
        Evaluation next = null;
        for (Evaluation open : view.openEvaluationsOf(job)) {
            if (open.status() == Evaluation.Status.BLOCKED) {
                return open.blockage().awaitsGate() ? null : open;
            }
            next = next == null || open.waitUntilMs() < next.waitUntilMs() ? open : next;
        }
        return next;
    }

    private RoomHolds joined(long nowMs) {
        Map<String, List<RoomHolds.OfNode>> byNodeId = new HashMap<>(); // its order has no effect
        List<RoomHolds.OfAccount> ofAccounts = new ArrayList<>();
        for (JobGaps job : jobs.values()) {
            job.ofNodes.forEach((nodeId, hold) ->
                    byNodeId.computeIfAbsent(nodeId, _ -> new ArrayList<>(1)).add(hold));
            ofAccounts.addAll(job.ofAccounts);
        }
        stopping.addHolds(byNodeId, nowMs);
        return byNodeId.isEmpty() ? RoomHolds.NONE : new RoomHolds(byNodeId, ofAccounts);
    }
}
