package dev.steppe.leader;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeClaim;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Heir;
import dev.steppe.command.NodeReport;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.leader.broker.BrokerConfig;
import dev.steppe.leader.broker.BrokerOutput;
import dev.steppe.leader.broker.EvalBroker;
import dev.steppe.leader.broker.Lease;
import dev.steppe.leader.retention.Growth;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Shortfall;
import dev.steppe.queue.FreedRoom;
import dev.steppe.queue.PastUseCleaner;
import dev.steppe.queue.QueueView;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Shard;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leases evaluations to planners and concludes them. It follows the {@link AppendedView}s, so an evaluation is planned
 * while the entry that created it is still being replicated. Owned by the leader agent; does nothing while this server
 * does not lead.
 */
final class EvaluationDispatcher {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final int DRAIN_MAX = 512;
    /** The most conclusions, or new evaluations, in one entry. */
    private static final int ROWS_MAX = 256;

    private static final long WARNING_PERIOD_MS = 600_000;

    private final Proposals proposals;
    private final ViewSink<AppendedView> views;
    private final List<PlannerAgent> planners;
    private final EvalBroker broker;
    private final PluginChecks checks;
    private final int backlogMs;
    private final ServerMeter meter;
    private final ServerWatch watch;
    private final JobSweep sweep = new JobSweep();
    private final PastUseCleaner pastUseCleaner = new PastUseCleaner();
    private final Consumer<AppendedView> viewHandler = this::onView;
    private final PlannerLeases leases = new PlannerLeases();
    private final List<Conclusion> conclusions = new ArrayList<>();
    private final List<Command.CreateEvaluations.Asked> followUps = new ArrayList<>();
    /** Open evaluations on which a planner threw an exception. Only for lookup, never iterated. */
    private final Set<Long> failedOnce = new HashSet<>();
    /** The states of the queue that the planners received for views that are not committed yet, oldest first. */
    private final ArrayDeque<Shown> uncommittedQueues = new ArrayDeque<>();

    // The depths after the last duty cycle, for other threads.
    private final AtomicInteger readyCount = new AtomicInteger();
    private final AtomicInteger leaseCount = new AtomicInteger();

    /** The newest view that the dispatcher has seen; null while this server follows. */
    private @Nullable AppendedView view;

    /** A slice of the sweep that is examined, and not judged yet. */
    private JobExaminer.@Nullable Report swept;

    private PlannerScaling scaling = new PlannerScaling(0, 0);
    private @Nullable QueueView plannersQueue;
    private volatile @Nullable QueueView committedQueue;
    private @Nullable StateBudget budget;
    /** Whether a view has shown a placement of this term, whose id the allocation ids of heirs continue. */
    private boolean hasPlaced;

    private long nextWarningMs;
    private long term;
    private long nowMs;

    /** The state of the queue on a view; null if no job waits. */
    private record Shown(AppendedView view, @Nullable QueueView queue) {}

    EvaluationDispatcher(
            Proposals proposals,
            ViewSink<AppendedView> views,
            List<PlannerAgent> planners,
            AgentWiring.Environment environment) {
        meter = environment.meter();
        watch = environment.watch();
        this.proposals = proposals;
        this.views = views;
        this.planners = planners;
        checks = planners.isEmpty()
                ? PluginChecks.installed()
                : planners.get(0).planner().checks();
        backlogMs = planners.isEmpty() ? 0 : planners.get(0).planner().config().backlogMs();
        broker = new EvalBroker(BrokerConfig.DEFAULT, new Requests(), meter.clock(), checks);
        meter.addBacklog("evaluations", readyCount::getOpaque);
        meter.addBacklog("leases", leaseCount::getOpaque);
    }

    /** Sets the budget of the state. Call it before the agent runs. */
    void limitBy(StateBudget newBudget) {
        budget = newBudget;
    }

    /** The plugin checks of the planners. */
    PluginChecks checks() {
        return checks;
    }

    List<Scorer> scorers() {
        return planners.isEmpty() ? List.of() : planners.get(0).planner().scorers();
    }

    /** Collects the broker's requests, which are proposed once in each duty cycle. */
    private final class Requests implements BrokerOutput {
        @Override
        public void conclude(Evaluation evaluation, Evaluation.Status status) {
            conclusions.add(new Conclusion(evaluation.id(), status, evaluation.snapshotIndex(), evaluation.failures()));
        }

        @Override
        public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
            followUps.add(new Command.CreateEvaluations.Asked(job, trigger, waitUntilMs, 0));
        }
    }

    void lead(long newTerm, long newNowMs) {
        term = newTerm;
        hasPlaced = false;
        nowMs = newNowMs;
        leases.reset(planners, nowMs);
        sweep.reset(nowMs);
        swept = null;
        conclusions.clear();
        followUps.clear();
        AppendedView newest = views.published().get();
        scaling = new PlannerScaling(planners.size(), backlogMs);
        if (!scaling.isFixed()) {
            divideFleet(newest.uncommitted());
        }
        rebuild(newest);
    }

    /** Gives each active planner a shard; a planner that works alone searches the whole fleet. */
    private void divideFleet(StateView state) {
        List<Shard> shards = Shard.divide(state.nodes(), scaling.activeCount());
        for (int i = 0; i < shards.size(); i++) {
            planners.get(i).assign(shards.get(i));
        }
        leases.activate(shards.size());
    }

    /** Adapts the number of active planners; returns whether it has grown. */
    private boolean scale(StateView state, boolean isPaused) {
        if (scaling.isFixed()) {
            return false;
        }
        int countBefore = scaling.activeCount();
        // Only evaluations that the last cycle left waiting count as a backlog, not new arrivals.
        boolean waits = !isPaused && (readyCount.getPlain() > 0 || leases.hasUnstarted());
        scaling.update(waits, leases.heldUpCount(), !leases.isFirstBusy(), state.nodeCount(), nowMs);
        if (scaling.activeCount() != countBefore) {
            divideFleet(state);
        }
        return scaling.activeCount() > countBefore;
    }

    void follow() {
        view = null;
        views.drain(viewHandler, Integer.MAX_VALUE);
        broker.follow();
        sweep.reset(nowMs);
        swept = null;
        readyCount.setOpaque(0);
        leaseCount.setOpaque(0);
        plannersQueue = null;
        planners.forEach(planner -> planner.show(Optional.empty()));
        uncommittedQueues.clear();
        committedQueue = null;
        conclusions.clear();
        followUps.clear();
    }

    /** Starts from all rows of the view: after an election, or if journals were missed. */
    private void rebuild(AppendedView newView) {
        view = newView;
        failedOnce.clear();
        broker.lead(newView.uncommitted(), nowMs);
        pastUseCleaner.reset();
    }

    private void onView(AppendedView newView) {
        if (view == null || !newView.isNewerThan(view)) {
            return;
        }
        if (!newView.follows(view)) {
            rebuild(newView);
            return;
        }
        view = newView;
        StateView state = newView.uncommitted();
        broker.onView(state, nowMs);
        pastUseCleaner.onView(state);
        hasPlaced = hasPlaced || hasPlacement(state);
        if (!failedOnce.isEmpty()) {
            for (long evalId : state.journal().evaluations()) {
                Evaluation evaluation = state.evaluation(evalId);
                if (evaluation == null || evaluation.status() != Evaluation.Status.PENDING) {
                    failedOnce.remove(evalId);
                }
            }
        }
    }

    private boolean hasPlacement(StateView state) {
        for (AllocationCursor row = state.journal().allocationCursor(); row.next(); ) {
            if (row.id().term() == term) {
                return true;
            }
        }
        return false;
    }

    /** The claims of waiting jobs on a committed view; null if none waits, or this server does not lead. Any thread. */
    @Nullable
    QueueView queueView() {
        return committedQueue;
    }

    /** What waiting jobs have reserved of the node, in the newest view. */
    List<NodeClaim.Reservation> reservationsOn(String nodeId) {
        QueueView queue = plannersQueue;
        NodeRow node = queue == null ? null : queue.view().node(nodeId);
        NodeClaim claim = queue == null || node == null ? null : queue.claims().on(node.ordinal());
        return claim == null ? List.of() : claim.reservations();
    }

    /** Log time at which the next delayed evaluation is due; {@code Long.MAX_VALUE} = none. */
    long nextDeadlineMs() {
        return broker.nextDeadlineMs();
    }

    /** Runs one duty cycle at log time {@code newNowMs}; returns the amount of work. */
    int doWork(long newNowMs) {
        nowMs = newNowMs;
        int viewCount = views.drain(viewHandler, DRAIN_MAX);
        AppendedView current = view;
        if (current == null) {
            return viewCount;
        }
        if (nowMs >= broker.nextDeadlineMs()) {
            broker.advance(nowMs);
        }
        boolean isNews = show(current, broker.dispatch(nowMs)) && viewCount == 0;
        int claimedCount = isNews || broker.hasBacklog() ? 1 : 0;
        while (!uncommittedQueues.isEmpty()
                && uncommittedQueues.getFirst().view().isCommitted()) {
            committedQueue = uncommittedQueues.removeFirst().queue();
        }
        int grantedCount = grantLeases(current);
        readyCount.setOpaque(broker.readyCount());
        leaseCount.setOpaque(leases.count());
        int workCount = viewCount + claimedCount + grantedCount + flush();
        // An evaluation may be on its way in any view that is not drained, and in any proposal that is not applied.
        boolean isIdle = workCount == 0 && broker.readyCount() == 0 && !proposals.hasRepetitions();
        return isIdle && !planners.isEmpty() ? sweep(current) : workCount;
    }

    /**
     * Who gets the room that the ends of {@code report} will free, if it is proposed now
     * ({@code engine/docs/internals/hand-over.md}). Call {@link #onHandOver} with the outcome of that entry.
     *
     * @see FreedRoom
     */
    List<Heir> heirsOf(NodeReport report, int startsMax, int jobCountMin) {
        if (startsMax <= 0 || !broker.hasWaiters()) {
            return List.of();
        }
        AppendedView current = catchUp();
        StateView state = current == null ? null : current.uncommitted();
        if (state == null
                || !state.follows(ApplyRule.LEADERS_DECIDE)
                || state.config().pausesPlanning()
                || isOverfull(state)
                || broker.hasBacklog()
                || !hasPlaced) {
            return List.of();
        }
        FreedRoom room = FreedRoom.of(report, startsMax, jobCountMin, state);
        return room == null
                ? List.of()
                : broker.heirsOf(room, proposals.workInFlight().highestPriority(state));
    }

    /** Reports that the entry with these heirs was applied or lost. */
    void onHandOver(List<Heir> heirs) {
        if (catchUp() != null) {
            broker.onHandOver(heirs, nowMs);
            sweep.onHandOver();
        }
    }

    /** Lets the queue see all entries that were applied so far. Returns the newest view. */
    private @Nullable AppendedView catchUp() {
        int viewCount = views.drain(viewHandler, Integer.MAX_VALUE);
        AppendedView current = view;
        if (current != null && viewCount > 0) {
            show(current, broker.dispatch(nowMs));
        }
        return current;
    }

    private boolean isOverfull(StateView state) {
        return budget != null && state.sizeBytes() > budget.markOf(Growth.Limit.LAST, state);
    }

    /** Judges the last slice of the sweep, or has the next one examined. */
    private int sweep(AppendedView current) {
        JobExaminer.Report report = swept;
        if (report != null) {
            if (!report.findings().isEmpty() && !report.slice().view().isCommitted()) {
                return 0; // The deployment watcher has not seen that view.
            }
            swept = null;
            meter.onSwept(report.rowCount());
            repair(sweep.judge(report, broker::isPlanning, nowMs));
            return 1;
        }
        // Always the same planner, as the scorers of an embedder belong to one thread.
        PlannerAgent planner = planners.get(planners.size() - 1);
        Claims claims = plannersQueue == null ? Claims.NONE : plannersQueue.claims();
        JobExaminer.Slice slice = leases.isIdle(planner) ? sweep.next(current, claims, nowMs) : null;
        if (slice != null && !planner.post(new PlannerMessage.SweepRequested(slice))) {
            sweep.reset(nowMs);
        }
        return slice == null ? 0 : 1;
    }

    void onSwept(JobExaminer.Report report) {
        if (sweep.awaits(report)) {
            swept = report;
        }
    }

    private void repair(List<JobExaminer.Finding> findings) {
        for (JobExaminer.Finding finding : findings) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "job " + finding.job() + " had no evaluation to " + finding.change() + "; the sweep creates one");
            meter.onRepair();
            watch.repaired(finding.job(), finding.change());
            followUps.add(new Command.CreateEvaluations.Asked(finding.job(), Evaluation.Trigger.SWEEP, 0, 0));
        }
    }

    /**
     * Publishes the queue's claims to the planners, which must know of a claim before they get a lease that it
     * concerns. Returns whether the queue has changed.
     */
    @SuppressWarnings("ReferenceEquality") // The queue returns the same object while nothing changes.
    private boolean show(AppendedView current, @Nullable QueueView queue) {
        if (queue == plannersQueue) {
            return false;
        }
        plannersQueue = queue;
        Optional<PlannerAgent.ClaimedView> claimed =
                queue == null ? Optional.empty() : Optional.of(new PlannerAgent.ClaimedView(current, queue.claims()));
        planners.forEach(planner -> planner.show(claimed));
        uncommittedQueues.add(new Shown(current, queue));
        return true;
    }

    /** The number of evaluations that were ready or leased after the last duty cycle. */
    int unplannedCount() {
        return readyCount.getPlain() + leaseCount.getPlain();
    }

    private int grantLeases(AppendedView current) {
        int leasedCount = 0;
        boolean isPaused = current.uncommitted().config().pausesPlanning();
        boolean hasGrown = scale(current.uncommitted(), isPaused);
        PlannerAgent planner = isPaused ? null : leases.next();
        StateView state = current.uncommitted();
        boolean isOverfull = isOverfull(state);
        while (planner != null) {
            if (isOverfull) {
                broker.setAside(evaluation -> addsHistory(evaluation, state), nowMs);
            }
            Lease lease = broker.lease(nowMs);
            if (lease == null && (hasGrown || leases.isIdle(planner))) {
                lease = leases.reclaimFor(planner);
                if (lease != null && !broker.extend(lease.evaluation().id(), lease.token(), nowMs)) {
                    continue; // It has expired, and will be leased again.
                }
            }
            if (lease == null) {
                break;
            }
            LeaseClaim leaseClaim = new LeaseClaim(lease);
            if (!planner.post(new PlannerMessage.LeaseGranted(leaseClaim, term))) {
                broker.nack(lease.evaluation().id(), lease.token(), nowMs);
                break;
            }
            leases.add(planner, leaseClaim);
            sweep.onLease(lease.evaluation().job());
            leasedCount++;
            planner = leases.next();
        }
        return leasedCount;
    }

    /**
     * Whether the evaluation's job runs to completion and is not stopped. Such a job keeps every attempt until it ends,
     * so it can outgrow what admission has counted. The ended allocations of other jobs are collected.
     */
    private boolean addsHistory(Evaluation evaluation, StateView state) {
        JobVersion job = state.job(evaluation.job());
        boolean addsHistory = job != null && !job.stopped() && job.spec().type().runsToCompletion();
        if (addsHistory && nowMs >= nextWarningMs) {
            nextWarningMs = nowMs + WARNING_PERIOD_MS;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "job " + evaluation.job() + " and other batch jobs are not planned, since the state takes "
                            + (state.sizeBytes() >> 20)
                            + " MiB, far above its budget: purge jobs, or give the servers a larger heap (-Xmx)");
        }
        return addsHistory;
    }

    /** Passes up to {@code limitCount} messages of each planner to {@code handler}; returns how many. */
    int drainPlanners(Consumer<LeaderMessage> handler, int limitCount) {
        int drainedCount = 0;
        for (int i = 0; i < planners.size(); i++) {
            drainedCount += planners.get(i).toLeader().drain(handler, limitCount);
        }
        return drainedCount;
    }

    void onContinued(LeaderMessage.LeaseContinued continued) {
        if (continued.term() == term) {
            extendAll(continued.planner());
        }
    }

    /** Extends the leases of a planner that is working, so that they do not expire while they wait for it. */
    private void extendAll(PlannerAgent planner) {
        for (Lease lease : leases.leasesToExtend(planner, nowMs)) {
            broker.extend(lease.evaluation().id(), lease.token(), nowMs);
        }
    }

    /** The view with the plan concludes the evaluation; until it comes, the lease is kept from expiring. */
    void onConcluded(LeaderMessage.LeaseConcluded end) {
        if (takeBack(end.planner(), end.lease(), end.term())) {
            broker.extend(end.lease().evaluation().id(), end.lease().token(), nowMs);
        }
    }

    void onFinished(LeaderMessage.LeaseFinished end) {
        if (!takeBack(end.planner(), end.lease(), end.term())) {
            return;
        }
        Conclusion conclusion = end.conclusion();
        if (conclusion == null) {
            broker.postpone(end.lease().evaluation().id(), end.lease().token(), nowMs);
        } else {
            conclude(end.lease(), conclusion, end.shortfall(), end.failedUnder());
        }
    }

    /** The first failure may have been a coincidence, so the evaluation is leased again; a second one is final. */
    void onFailed(LeaderMessage.LeaseFailed failure) {
        Lease lease = failure.lease();
        if (!takeBack(failure.planner(), lease, failure.term())) {
            return;
        }
        Conclusion conclusion = failure.conclusion();
        if (conclusion == null || failedOnce.add(lease.evaluation().id())) {
            broker.nack(lease.evaluation().id(), lease.token(), nowMs);
        } else {
            conclude(lease, conclusion, Shortfall.NONE, failure.failedUnder());
        }
    }

    /**
     * Takes a lease back from its planner. Returns false if the lease belongs to an earlier term: all leases were reset
     * when this term began.
     */
    private boolean takeBack(PlannerAgent planner, Lease lease, long leaseTerm) {
        if (leaseTerm != term) {
            return false;
        }
        leases.remove(planner, lease);
        extendAll(planner);
        return true;
    }

    private void conclude(Lease lease, Conclusion conclusion, Shortfall shortfall, @Nullable Claims failedUnder) {
        if (broker.response(conclusion, lease.token(), shortfall, failedUnder, nowMs)) {
            conclusions.add(conclusion);
        }
    }

    private int flush() {
        int count = 0;
        Command pastUse = broker.takeWrites(nowMs);
        if (pastUse == null && view != null) {
            pastUse = pastUseCleaner.takeWrites(view.uncommitted());
        }
        if (pastUse != null) {
            proposals.proposeRepeatedly(pastUse);
            count++;
        }
        // Follow-ups first: an evaluation must not be concluded as failed without its follow-up in the log.
        for (int from = 0; from < followUps.size(); from += ROWS_MAX) {
            int to = Math.min(followUps.size(), from + ROWS_MAX);
            proposals.proposeInParts(followUps.subList(from, to), Command.CreateEvaluations::new);
            count++;
        }
        followUps.clear();
        for (int from = 0; from < conclusions.size(); from += ROWS_MAX) {
            int to = Math.min(conclusions.size(), from + ROWS_MAX);
            long ownTerm = term;
            proposals.proposeInParts(
                    conclusions.subList(from, to), rows -> new Command.ConcludeEvaluations(ownTerm, rows));
            count++;
        }
        conclusions.clear();
        return count;
    }
}
