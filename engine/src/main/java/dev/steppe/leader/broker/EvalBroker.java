package dev.steppe.leader.broker;

import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Heir;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.leader.broker.TrackedEvaluation.Phase;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.planner.GatedJob;
import dev.steppe.planner.Shortfall;
import dev.steppe.queue.FreedRoom;
import dev.steppe.queue.JobQueue;
import dev.steppe.queue.QueueView;
import dev.steppe.queue.Schedule;
import dev.steppe.queue.UnreadWaiters;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The open evaluations of a region, and the order in which planners get them. Owned by the leader agent.
 *
 * <p>Three things always hold. At most one evaluation of a job is leased at a time: the next one follows only after a
 * response in the log, or after the lease has expired. If several evaluations of a job wait, the one with the highest
 * priority, and among equals the newest, comes next and the others are cancelled, because each evaluation covers the
 * whole job. A blocked evaluation is leased only when the {@link JobQueue} wakes it.
 *
 * <p>The only acknowledgement is the evaluation's row: a terminal or newly blocked row ends the lease. A conclusion
 * that never reached the log therefore never counts. The exception is a woken evaluation that finds no node again,
 * whose row records that already.
 *
 * <p>See {@code engine/docs/jobs/queue.md}.
 *
 * <p>Evaluations are leased in the order of {@link ReadyEvaluations}. An evaluation that was scheduled for a time, such
 * as the end of a reschedule delay, is not cancelled for another one.
 *
 * <p>A lease is extended while its planner submits plans. An unfinished evaluation is delivered again, and after the
 * last delivery it fails and gets a follow-up, staggered to avoid a rush; {@link BrokerConfig} has the times. A
 * delivery does not count if the log declines its plan, as during a leadership transfer.
 */
public final class EvalBroker {
    private static final long ASIDE_MS = 1_000;

    /** How many jobs of an earlier leader's queue are read in a duty cycle, which takes about a millisecond. */
    private static final int READ_MAX = 128;

    /**
     * The limit on reads in a duty cycle while nothing is leased until all jobs are read. The queue then only notes the
     * jobs, and indexes them later.
     */
    private static final int OUTDATED_READ_MAX = 8 * READ_MAX;

    private final BrokerConfig config;
    private final BrokerOutput output;
    private final NanoClock clock;
    private final Long2ObjectHashMap<TrackedEvaluation> byId = new Long2ObjectHashMap<>();
    private final Map<JobKey, JobEvaluations> jobs = new HashMap<>(); // look-up only, never iterated
    private final ReadyEvaluations ready = new ReadyEvaluations();
    private final TreeSet<TrackedEvaluation> timers = new TreeSet<>(TrackedEvaluation.TIMER_ORDER);
    /**
     * The shortfalls of the evaluations that the current view concludes, kept for the blocked evaluations that follow
     * in that view.
     */
    private final Map<JobKey, Shortfall> shortfalls = new TreeMap<>();

    /** By priority, how many jobs have an evaluation that is ready, leased or awaits another delivery. */
    private final TreeMap<Integer, Integer> holderCounts = new TreeMap<>();

    private final JobQueue queue;
    private final UnreadWaiters unread;
    private @Nullable StateView newest; // null while this server follows
    private long newestMs;
    private long resetIndex;
    private long lastToken;

    /** An empty broker, which does nothing until it is told to {@link #lead}. */
    public EvalBroker(BrokerConfig config, BrokerOutput output) {
        this(config, output, () -> 0, PluginChecks.installed());
    }

    /**
     * An empty broker with the planners' checks, and a clock for {@link Lease#readyNs}, on which no decision depends.
     */
    public EvalBroker(BrokerConfig config, BrokerOutput output, NanoClock clock, PluginChecks checks) {
        queue = new JobQueue(this::wake, checks);
        unread = new UnreadWaiters(checks, this::readWaiter);
        this.clock = clock;
        this.config = config;
        this.output = output;
    }

    /** Forgets everything and starts from the open evaluations of {@code view}, except the {@link UnreadWaiters}. */
    public void lead(StateView view, long nowMs) {
        follow();
        resetIndex = view.index();
        queue.reset(view);
        newest = view;
        newestMs = nowMs;
        List<Evaluation> urgent = unread.start(view);
        urgent.forEach(row -> observe(row, nowMs));
        urgent.forEach(row -> cancelEndedWait(row, view, nowMs));
    }

    /** Continues from the schedule of another broker; call it after {@link #lead}. Reads the whole queue at once. */
    public void resume(Schedule earlier) {
        queue.resume(earlier);
        unread.read(Integer.MAX_VALUE);
    }

    /** Starts to track a blocked evaluation. Returns false if it has been read or concluded since the election. */
    private boolean readWaiter(long evalId) {
        Evaluation row =
                byId.containsKey(evalId) ? null : Objects.requireNonNull(newest).evaluation(evalId);
        if (row == null || row.status() != Status.BLOCKED) {
            return false;
        }
        observe(row, newestMs);
        return true;
    }

    /**
     * Reads the job's blocked evaluation first. A new evaluation of a job is planned from the job's place in the queue,
     * and may end its wait.
     */
    private void readWaiterOf(JobKey job, StateView view) {
        Evaluation blocked = jobs.containsKey(job) ? null : view.blockedEvaluationOf(job);
        if (blocked != null && blocked.createIndex() <= resetIndex) {
            readWaiter(blocked.id());
        }
    }

    /**
     * Cancels a wait for a gate that has opened. The last leader may have ended after the opened gate had created its
     * evaluation, and before it cancelled the wait. Nothing else wakes such a wait, and its job would never count as
     * ended.
     */
    private void cancelEndedWait(Evaluation row, StateView view, long nowMs) {
        TrackedEvaluation tracked = byId.get(row.id());
        if (tracked != null
                && tracked.phase == Phase.BLOCKED
                && tracked.job.holder == null
                && GatedJob.isWaitOver(row, view)) {
            cancelBlocked(tracked.job, row, nowMs);
        }
    }

    /** Forgets everything. */
    public void follow() {
        byId.clear();
        jobs.clear();
        ready.clear();
        holderCounts.clear();
        timers.clear();
        queue.reset(null);
        unread.clear();
        newest = null;
    }

    /** Follows the view that comes directly after the last one. */
    public void onView(StateView view, long nowMs) {
        newest = view;
        newestMs = nowMs;
        boolean haveRulesChanged = queue.onView(view);
        for (long evalId : view.journal().evaluations()) {
            Evaluation row = view.evaluation(evalId);
            if (row != null) {
                if (!unread.isEmpty()) {
                    readWaiterOf(row.job(), view);
                }
                observe(row, nowMs);
                if (row.status() == Status.PENDING && (queue.size() > 0 || !unread.isEmpty())) {
                    enterReleased(row.job(), view, nowMs);
                }
            }
        }
        shortfalls.clear();
        if (haveRulesChanged) {
            unread.onRulesChanged();
        }
    }

    /**
     * Adds a job whose gate has opened to the queue, with the evaluation that has waited for the gate. The end that
     * opened the gate has also freed capacity, and the job must join before that capacity is handed out. Its new
     * evaluation is then planned with its grants.
     */
    private void enterReleased(JobKey key, StateView view, long nowMs) {
        JobEvaluations job = jobs.get(key);
        TrackedEvaluation blocked = job == null ? null : job.blocked;
        if (blocked != null && !queue.contains(key) && GatedJob.isWaitOver(blocked.row(), view)) {
            JobVersion version = view.job(key);
            if (version != null && !version.stopped()) {
                queue.add(blocked.row(), null, null, nowMs);
            }
        }
    }

    /**
     * An evaluation was created or changed; the rows of one evaluation must come in the order of the log. A terminal
     * row, or one that became BLOCKED, ends the lease and lets the next evaluation of the job follow.
     */
    void observe(Evaluation row, long nowMs) {
        TrackedEvaluation known = byId.get(row.id());
        if (known == null) {
            if (!row.status().isTerminal()) {
                admit(new TrackedEvaluation(row, jobs.computeIfAbsent(row.job(), _ -> new JobEvaluations())), nowMs);
            }
            return;
        }
        JobEvaluations job = known.job;
        job.waitIndex = Math.max(job.waitIndex, row.modifyIndex());
        if (row.status() == Status.CANCELED && known.phase == Phase.LEASED && !known.hasResponse) {
            // A report or an operator has cancelled it. Its planner does not know, and keeps the job until it stops.
            known.replaceRow(row);
            unblock(job, known);
        } else if (row.status().isTerminal()) {
            conclude(known, row, job, nowMs);
        } else if (known.isAnsweredBy(row)) {
            remove(known, job);
            known.replaceRow(row);
            blockAgain(known, job, nowMs);
        } else {
            replaceRow(known, row);
        }
    }

    /**
     * Wakes the blocked evaluations that get free capacity. Call it before {@link #lease}.
     *
     * @return what planners must work on from now on; null = on the newest view, as no job waits
     */
    public @Nullable QueueView dispatch(long nowMs) {
        newestMs = nowMs;
        unread.read(unread.isOutdated() ? OUTDATED_READ_MAX : queue.hasBacklog() ? 0 : READ_MAX);
        return unread.isOutdated() ? queue.published() : queue.dispatch(nowMs);
    }

    /** Whether the claims that planners have are outdated, until further calls of {@link #dispatch} renew them. */
    private boolean awaitsClaims() {
        return queue.isUnfinished() || unread.isOutdated();
    }

    /** Whether {@link #dispatch} has left work that it would do at once if it were called again. */
    public boolean hasBacklog() {
        return queue.hasBacklog() || !unread.isEmpty();
    }

    /** See {@link JobQueue#nextDeadlineMs}. */
    public long nextQueueDeadlineMs() {
        return queue.nextDeadlineMs();
    }

    /** See {@link JobQueue#stepCount}. */
    public long queueStepCount() {
        return queue.stepCount();
    }

    /** Whether any job waits for capacity. */
    public boolean hasWaiters() {
        return queue.size() > 0;
    }

    /**
     * See {@link JobQueue#heirsOf}.
     *
     * @param proposedPriority the highest priority of the jobs that entries beyond the view may give something to place
     */
    public List<Heir> heirsOf(FreedRoom room, int proposedPriority) {
        int planningPriority = holderCounts.isEmpty() ? Integer.MIN_VALUE : holderCounts.lastKey();
        return queue.heirsOf(room, Math.max(planningPriority, proposedPriority), this::isPlanning);
    }

    /** See {@link JobQueue#onHandOver}. */
    public void onHandOver(List<Heir> heirs, long nowMs) {
        heirs.forEach(heir -> queue.onHandOver(heir, nowMs));
    }

    /** See {@link JobQueue#takeWrites}. */
    public @Nullable Command takeWrites(long nowMs) {
        return queue.takeWrites(nowMs);
    }

    /**
     * A planner has answered. Returns whether its conclusion must be written to the log: not if {@code token} no longer
     * holds the lease, nor if a blocked evaluation just stays blocked.
     *
     * @param failedUnder the claims of the planner's last attempt; null if it submitted placements
     */
    public boolean response(
            Conclusion conclusion, long token, Shortfall shortfall, @Nullable Claims failedUnder, long nowMs) {
        TrackedEvaluation leased = leased(conclusion.evalId(), token);
        if (leased == null || endIfCancelled(leased, nowMs)) {
            return false;
        }
        leased.hasResponse = true;
        leased.failedUnder = failedUnder;
        leased.shortfall = shortfall;
        if (failedUnder != null && leased.isRepeatedBy(conclusion)) {
            blockAgain(leased, leased.job, nowMs);
            return false;
        }
        arm(leased, nowMs + config.leaseMs());
        return true;
    }

    /**
     * Sets ready evaluations aside for a second, in order, as long as they match {@code mustWait}. No delivery is
     * counted against them. Call it before {@link #lease}.
     */
    public void setAside(Predicate<Evaluation> mustWait, long nowMs) {
        for (TrackedEvaluation waiter = ready.peek();
                waiter != null && mustWait.test(waiter.row());
                waiter = ready.peek()) {
            ready.remove(waiter);
            waiter.phase = Phase.REDELIVERY;
            arm(waiter, nowMs + ASIDE_MS);
        }
    }

    /** Leases the next evaluation from {@code nowMs} on; null if none is ready, or the queue is unfinished. */
    public @Nullable Lease lease(long nowMs) {
        TrackedEvaluation next = awaitsClaims() ? null : ready.poll();
        if (next == null) {
            return null;
        }
        JobEvaluations job = next.job;
        next.phase = Phase.LEASED;
        next.hasResponse = false;
        next.deliveryCount++;
        next.token = ++lastToken;
        arm(next, nowMs + config.leaseMs());
        // The last leader may have cancelled newer evaluations in favour of this one: the view must contain the changes
        // that caused them.
        long waitIndex = Math.max(job.waitIndex, resetIndex);
        return new Lease(next.row(), next.token, waitIndex, next.timerMs, queue.positionOf(next.row()), next.readyNs);
    }

    /** Restarts the time of a lease; false if {@code token} no longer holds it. */
    public boolean extend(long evalId, long token, long nowMs) {
        TrackedEvaluation leased = leased(evalId, token);
        if (leased == null) {
            return false;
        }
        arm(leased, nowMs + config.leaseMs());
        return true;
    }

    /**
     * Returns an evaluation without a response: it is leased again later. False if {@code token} no longer holds the
     * lease.
     */
    public boolean nack(long evalId, long token, long nowMs) {
        TrackedEvaluation leased = leased(evalId, token);
        if (leased == null) {
            return false;
        }
        scheduleRedelivery(leased, nowMs);
        return true;
    }

    /**
     * Like {@link #nack}, for a plan that the log has not accepted: the delivery does not count against the evaluation.
     */
    public void postpone(long evalId, long token, long nowMs) {
        TrackedEvaluation leased = leased(evalId, token);
        if (leased != null) {
            leased.deliveryCount--;
            scheduleRedelivery(leased, nowMs);
        }
    }

    /** Acts on every deadline at or before {@code nowMs}: expired leases, ended delays, unanswered requests. */
    public void advance(long nowMs) {
        while (!timers.isEmpty() && timers.first().timerMs <= nowMs) {
            TrackedEvaluation due = timers.first();
            disarm(due);
            switch (due.phase) {
                case LEASED -> scheduleRedelivery(due, nowMs);
                case REDELIVERY -> offer(due);
                case CONCLUDED -> request(due, due.requested, nowMs);
                case BLOCKED -> wake(due.row().id());
                default -> enqueue(due, due.job);
            }
        }
    }

    /** Log time at which {@link #advance} has work to do; {@link Long#MAX_VALUE} if there is none. */
    public long nextDeadlineMs() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.first().timerMs;
    }

    /** Number of evaluations that may be leased now. */
    public int readyCount() {
        return awaitsClaims() ? 0 : ready.size();
    }

    /** Whether an evaluation of the job is ready, leased or awaits another delivery. */
    public boolean isPlanning(JobKey key) {
        JobEvaluations job = jobs.get(key);
        return job != null && job.holder != null;
    }

    /** Number of jobs in the queue, woken or not. */
    int blockedCount() {
        return queue.size();
    }

    /** Number of open evaluations that have been read, in any phase. */
    public int trackedCount() {
        return byId.size();
    }

    private void admit(TrackedEvaluation fresh, long nowMs) {
        JobEvaluations job = fresh.job;
        job.trackedCount++;
        job.waitIndex = Math.max(job.waitIndex, fresh.row().modifyIndex());
        byId.put(fresh.row().id(), fresh);
        if (fresh.row().status() == Status.BLOCKED) {
            block(fresh, job, nowMs);
        } else if (fresh.row().waitUntilMs() > nowMs) {
            fresh.phase = Phase.DELAYED;
            arm(fresh, fresh.row().waitUntilMs());
        } else {
            enqueue(fresh, job);
        }
    }

    private void enqueue(TrackedEvaluation tracked, JobEvaluations job) {
        if (job.holder == null) {
            job.holder = tracked;
            job.holderPriority = tracked.row().priority();
            holderCounts.merge(job.holderPriority, 1, Integer::sum);
            offer(tracked);
        } else {
            tracked.phase = Phase.WAITING;
            job.addWaiting(tracked);
        }
    }

    private void offer(TrackedEvaluation tracked) {
        tracked.phase = Phase.READY;
        tracked.readyNs = clock.nanoTime();
        ready.add(tracked);
        queue.onArrival(tracked.row());
    }

    /**
     * Schedules the next delivery. After the last one, requests that the evaluation fails; it holds its job until its
     * row shows that.
     */
    private void scheduleRedelivery(TrackedEvaluation tracked, long nowMs) {
        if (endIfCancelled(tracked, nowMs)) {
            return;
        }
        disarm(tracked);
        if (tracked.deliveryCount >= config.deliveriesMax()) {
            unblock(tracked.job, tracked);
            request(tracked, Status.FAILED, nowMs);
            output.followUp(
                    tracked.row().job(),
                    Trigger.FAILED_FOLLOW_UP,
                    nowMs + config.followUpWaitMs(tracked.row().id()));
            return;
        }
        tracked.phase = Phase.REDELIVERY;
        arm(tracked, nowMs + config.redeliveryAfterMs(tracked.deliveryCount));
    }

    /** Returns whether the evaluation was cancelled during the lease that ends now. */
    private boolean endIfCancelled(TrackedEvaluation leased, long nowMs) {
        boolean isCancelled = leased.row().status() == Status.CANCELED;
        if (isCancelled) {
            conclude(leased, leased.row(), leased.job, nowMs);
        }
        return isCancelled;
    }

    private void blockAgain(TrackedEvaluation tracked, JobEvaluations job, long nowMs) {
        remove(tracked, job);
        tracked.deliveryCount = 0;
        block(tracked, job, nowMs);
        enqueueNext(job, nowMs);
    }

    private void block(TrackedEvaluation tracked, JobEvaluations job, long nowMs) {
        if (job.blocked != tracked) {
            cancelBlocked(job, tracked.row(), nowMs);
        }
        if (job.blocked != null && job.blocked != tracked) {
            // The remaining blocked evaluation saw a newer view.
            request(tracked, Status.CANCELED, nowMs);
            return;
        }
        tracked.phase = Phase.BLOCKED;
        job.blocked = tracked;
        job.isWakePending = false;
        Shortfall shortfall =
                tracked.shortfall == null ? shortfalls.get(tracked.row().job()) : tracked.shortfall;
        boolean isGated = GatedJob.isWaitOf(tracked.row());
        if (isGated) {
            queue.remove(tracked.row().job());
        } else {
            queue.add(tracked.row(), shortfall, tracked.failedUnder, nowMs);
        }
        tracked.failedUnder = null;
        tracked.shortfall = null;
        if (!isGated && tracked.row().trigger() == Trigger.MAX_PLAN_ATTEMPTS) {
            // Its plans were rejected by races: it is retried without new capacity.
            arm(tracked, nowMs + config.retryMs());
        }
    }

    /** Lets a blocked evaluation be leased, behind the pending evaluations of its job. */
    void wake(long evalId) {
        TrackedEvaluation tracked = Objects.requireNonNull(byId.get(evalId));
        JobEvaluations job = tracked.job;
        disarm(tracked);
        job.waitIndex = Math.max(job.waitIndex, queue.woken(tracked.row().job()));
        job.isWakePending = job.holder != null;
        if (job.holder == null) {
            enqueue(tracked, job);
        }
        unread.onWoken(evalId);
    }

    private void conclude(TrackedEvaluation known, Evaluation row, JobEvaluations job, long nowMs) {
        remove(known, job);
        unblock(job, known);
        byId.remove(row.id());
        job.trackedCount--;
        // An evaluation with placement failures leaves them to the blocked evaluation that it created. A system job's
        // evaluation creates none if no node is feasible, and the job must not keep waiting with an earlier blocked
        // evaluation.
        boolean endsEarlierWait = row.type().isOnEveryNode()
                && job.blocked != null
                && job.blocked.row().createIndex() < row.modifyIndex();
        if (row.status() == Status.COMPLETE && (row.failures().isEmpty() || endsEarlierWait)) {
            cancelBlocked(job, row, nowMs);
        }
        if (row.status() == Status.COMPLETE && !row.failures().isEmpty() && known.shortfall != null) {
            shortfalls.put(row.job(), known.shortfall);
        }
        enqueueNext(job, nowMs);
        if (job.trackedCount == 0) {
            jobs.remove(row.job());
        }
    }

    /** Cancels the blocked evaluation of the job if {@code response} covers it too. */
    private void cancelBlocked(JobEvaluations job, Evaluation response, long nowMs) {
        TrackedEvaluation tracked = job.blocked;
        if (tracked != null && tracked.row().snapshotIndex() <= response.snapshotIndex()) {
            remove(tracked, job);
            unblock(job, tracked);
            request(tracked, Status.CANCELED, nowMs);
            enqueueNext(job, nowMs);
        }
    }

    private void unblock(JobEvaluations job, TrackedEvaluation tracked) {
        if (job.blocked == tracked) {
            job.blocked = null;
            job.isWakePending = false;
            queue.remove(tracked.row().job());
            unread.onLeft(tracked.row().id());
        }
    }

    /**
     * Requests a conclusion, and again after a lease's time unless the row shows it by then: a proposal can be lost.
     */
    private void request(TrackedEvaluation tracked, Status status, long nowMs) {
        tracked.phase = Phase.CONCLUDED;
        tracked.requested = status;
        arm(tracked, nowMs + config.leaseMs());
        output.conclude(tracked.row(), status);
    }

    private void enqueueNext(JobEvaluations job, long nowMs) {
        if (job.holder != null) {
            return;
        }
        TrackedEvaluation next = job.pollWaiting();
        if (next == null) {
            if (job.isWakePending) {
                wake(Objects.requireNonNull(job.blocked).row().id());
            }
            return;
        }
        for (TrackedEvaluation superseded : job.removeSuperseded()) {
            request(superseded, Status.CANCELED, nowMs);
        }
        enqueue(next, job);
    }

    /** Takes an evaluation out of the order of planning; its job is free afterwards if it held it. */
    private void remove(TrackedEvaluation tracked, JobEvaluations job) {
        disarm(tracked);
        if (tracked.phase == Phase.READY) {
            ready.remove(tracked);
        }
        job.removeWaiting(tracked);
        if (job.holder == tracked) {
            job.holder = null;
            holderCounts.computeIfPresent(job.holderPriority, (priority, count) -> count == 1 ? null : count - 1);
        }
    }

    /**
     * Replaces the row of an evaluation that is still unanswered: its position in the sorted sets depends on the row.
     */
    private void replaceRow(TrackedEvaluation known, Evaluation row) {
        boolean isReady = ready.remove(known);
        JobEvaluations job = known.job;
        boolean isWaiting = job.removeWaiting(known);
        known.replaceRow(row);
        if (isReady) {
            ready.add(known);
        }
        if (isWaiting) {
            job.addWaiting(known);
        }
    }

    private void arm(TrackedEvaluation tracked, long atMs) {
        if (!tracked.isArmed || tracked.timerMs != atMs) {
            disarm(tracked);
            tracked.timerMs = atMs;
            tracked.isArmed = true;
            timers.add(tracked);
        }
    }

    private void disarm(TrackedEvaluation tracked) {
        if (tracked.isArmed) {
            tracked.isArmed = false;
            timers.remove(tracked);
        }
    }

    private @Nullable TrackedEvaluation leased(long evalId, long token) {
        TrackedEvaluation tracked = byId.get(evalId);
        return tracked != null && tracked.phase == Phase.LEASED && tracked.token == token ? tracked : null;
    }
}
