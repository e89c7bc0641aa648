package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Claims;
import dev.steppe.queue.QueueView;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of a leader within its own region: leases evaluations to planners and concludes them, watches deployments
 * and nodes, and drains nodes. Owned by the leader agent; does nothing while this server does not lead.
 */
final class LeaderTasks {
    /** Conclusions, or new evaluations, in one entry. */
    private static final int ROWS_MAX = 256;
    /** An entry takes no further conclusion once it has this many placement failures. */
    private static final int FAILURES_MAX = 512;

    private final Proposals proposals;
    private final EvalBroker broker;
    private final DeploymentWatcher deployments;
    private final NodeDrainer drainer = new NodeDrainer();
    private final @Nullable HeartbeatMonitor heartbeats;
    private final PeriodicJobs periodic;
    private final GarbageCollector garbageCollector;
    private final List<PlannerAgent> planners;
    private final Consumer<Command> proposer = this::propose;
    private final Consumer<Command> launcher = this::launch;
    private final PlannerLeases leases = new PlannerLeases();
    private final List<Conclusion> conclusions = new ArrayList<>();
    private final List<Command.CreateEvaluations.Asked> followUps = new ArrayList<>();
    /** Open evaluations on which a planner threw an exception. Only for lookup, never iterated. */
    private final Set<Long> failedOnce = new HashSet<>();

    private @Nullable StateView view;
    private volatile @Nullable QueueView shown;
    private long term;
    private long nowMs;

    /** {@code heartbeats}: null if nodes never time out. */
    LeaderTasks(
            Proposals proposals,
            DeploymentWatcher deployments,
            @Nullable HeartbeatMonitor heartbeats,
            PeriodicJobs periodic,
            GarbageCollector garbageCollector,
            List<PlannerAgent> planners) {
        this.proposals = proposals;
        this.deployments = deployments;
        this.heartbeats = heartbeats;
        this.periodic = periodic;
        this.garbageCollector = garbageCollector;
        this.planners = planners;
        this.broker = new EvalBroker(BrokerConfig.DEFAULT, new Requests());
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

    void lead(long newTerm, StateView newView, long newNowMs) {
        term = newTerm;
        nowMs = newNowMs;
        leases.reset(planners, nowMs);
        conclusions.clear();
        followUps.clear();
        if (heartbeats != null) {
            heartbeats.start(newView, nowMs);
        }
        garbageCollector.start(newView, nowMs);
        rebuild(newView);
    }

    /** Starts from all rows of the view: after an election, or if journals were missed. */
    void rebuild(StateView newView) {
        view = newView;
        failedOnce.clear();
        broker.lead(newView, nowMs);
        if (heartbeats != null) {
            heartbeats.published(newView, nowMs);
        }
        deployments.start(newView, nowMs, proposer);
        drainer.start(newView, nowMs, proposer);
        periodic.start(newView);
        garbageCollector.published(newView);
    }

    void follow() {
        proposals.dropOwn();
        deployments.stop();
        drainer.stop();
        periodic.stop();
        garbageCollector.stop();
        if (heartbeats != null) {
            heartbeats.stop();
        }
        broker.follow();
        show(null);
        conclusions.clear();
        followUps.clear();
    }

    void onView(StateView newView) {
        broker.onView(newView, nowMs);
        if (!failedOnce.isEmpty()) {
            for (long evalId : newView.journal().evaluations()) {
                Evaluation evaluation = newView.evaluation(evalId);
                if (evaluation == null || evaluation.status() != Evaluation.Status.PENDING) {
                    failedOnce.remove(evalId);
                }
            }
        }
        view = newView;
        deployments.published(newView, nowMs, proposer);
        drainer.published(newView, nowMs, proposer);
        periodic.published(newView);
        garbageCollector.published(newView);
        if (heartbeats != null) {
            heartbeats.published(newView, nowMs);
        }
    }

    /** The claims of waiting jobs; null if none waits, or this server does not lead. Any thread. */
    @Nullable
    QueueView queueView() {
        return shown;
    }

    /** Periodic jobs that cannot start a child, each with the reason in a sentence. Any thread. */
    SortedMap<JobKey, String> skippedJobs() {
        return periodic.skipped();
    }

    /** See {@link GarbageCollector#forcedIndex}. */
    long forcedCollectionIndex() {
        return garbageCollector.forcedIndex();
    }

    /** Collects every row that nothing depends on, regardless of its age. */
    void collect() {
        garbageCollector.force(nowMs);
    }

    void onHeartbeats(List<String> nodeIds) {
        if (heartbeats != null) {
            heartbeats.onHeartbeats(nodeIds, nowMs, proposer);
        }
    }

    /** Records heartbeats; returns within which time the next ones must follow, or 0 if nodes never time out. */
    long onRenewal(List<String> nodeIds) {
        return heartbeats == null ? 0 : heartbeats.onRenewal(nodeIds, nowMs, proposer);
    }

    /** A report on the allocations of a node is about to be proposed. */
    void beforeReport(Command.ReportAllocations report) {
        if (heartbeats != null) {
            heartbeats.beforeReport(report, nowMs, proposer);
        }
    }

    /** A report on the allocations of the node was proposed. */
    void afterReport(String nodeId) {
        if (heartbeats != null) {
            heartbeats.afterReport(nodeId, nowMs, proposer);
        }
    }

    /**
     * Nodes go down that were silent until {@code handledUntilMs}. All requests that were posted until then have been
     * handled: a heartbeat that still waits is not missed.
     */
    void expireNodes(long handledUntilMs) {
        if (heartbeats != null) {
            heartbeats.onTime(handledUntilMs, proposer);
        }
    }

    /** Runs one duty cycle at log time {@code newNowMs}; returns the amount of work. */
    int doWork(long newNowMs) {
        nowMs = newNowMs;
        if (nowMs >= broker.nextDeadlineMs()) {
            broker.advance(nowMs);
        }
        if (nowMs >= deployments.nextDeadlineMs()) {
            deployments.onTime(nowMs, proposer);
        }
        if (nowMs >= drainer.nextDeadlineMs()) {
            drainer.onTime(nowMs, proposer);
        }
        if (heartbeats != null) {
            heartbeats.onCycle(nowMs);
        }
        periodic.doWork(launcher);
        if (nowMs >= garbageCollector.nextDeadlineMs()) {
            garbageCollector.onTime(nowMs, proposer);
        }
        show(broker.dispatch(nowMs));
        return grantLeases() + flush();
    }

    /** Planners must know of a claim before they get a lease that it concerns. */
    @SuppressWarnings("ReferenceEquality") // The queue returns the same object while nothing changes.
    private void show(@Nullable QueueView newView) {
        if (newView != shown) {
            shown = newView;
            Optional<QueueView> value = Optional.ofNullable(newView);
            planners.forEach(planner -> planner.show(value));
        }
    }

    private int grantLeases() {
        int leasedCount = 0;
        boolean isPaused = view != null && view.config().pausesPlanning();
        PlannerAgent planner = isPaused ? null : leases.next();
        while (planner != null) {
            Lease lease = broker.lease(nowMs);
            if (lease == null) {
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
            leasedCount++;
            planner = leases.next();
        }
        return leasedCount;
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

    /** Leases that wait for a working planner do not expire. */
    private void extendAll(PlannerAgent planner) {
        for (Lease one : leases.leasesToExtend(planner, nowMs)) {
            broker.extend(one.evaluation().id(), one.token(), nowMs);
        }
    }

    /** The view with the plan concludes the evaluation; until it comes, the lease is kept from expiring. */
    void onConcluded(LeaderMessage.LeaseConcluded end) {
        if (end.term() == term) {
            leases.remove(end.planner(), end.lease());
            extendAll(end.planner());
            broker.extend(end.lease().evaluation().id(), end.lease().token(), nowMs);
        }
    }

    void onFinished(LeaderMessage.LeaseFinished end) {
        finish(end.planner(), end.lease(), end.term(), end.conclusion(), end.failedUnder());
    }

    private void finish(
            PlannerAgent planner,
            Lease lease,
            long leaseTerm,
            @Nullable Conclusion conclusion,
            @Nullable Claims failedUnder) {
        if (leaseTerm != term) {
            return; // That leadership has ended; all leases were reset when this one began.
        }
        leases.remove(planner, lease);
        extendAll(planner);
        long evalId = lease.evaluation().id();
        if (conclusion == null) {
            broker.nack(evalId, lease.token(), nowMs);
        } else if (broker.answer(conclusion, lease.token(), failedUnder, nowMs)) {
            conclusions.add(conclusion);
        }
    }

    /** The first failure may have been a coincidence, so another planner tries; a second one is concluded as failed. */
    void onFailed(LeaderMessage.LeaseFailed failure) {
        boolean isFirst = failure.term() == term
                && failedOnce.add(failure.lease().evaluation().id());
        finish(
                failure.planner(),
                failure.lease(),
                failure.term(),
                isFirst ? null : failure.conclusion(),
                failure.failedUnder());
    }

    private int flush() {
        int count = 0;
        // Follow-ups first: an evaluation must not be concluded as failed without its follow-up in the log.
        for (int from = 0; from < followUps.size(); from += ROWS_MAX) {
            int to = Math.min(followUps.size(), from + ROWS_MAX);
            propose(new Command.CreateEvaluations(followUps.subList(from, to)));
            count++;
        }
        followUps.clear();
        for (int from = 0; from < conclusions.size(); count++) {
            int to = endOfEntry(from);
            propose(new Command.ConcludeEvaluations(term, conclusions.subList(from, to)));
            from = to;
        }
        conclusions.clear();
        return count;
    }

    /**
     * Returns where the entry ends that begins with conclusion {@code from}: the conclusions of one duty cycle may be
     * more than an entry can hold.
     */
    private int endOfEntry(int from) {
        int failureCount = 0;
        int to = from;
        while (to < conclusions.size() && to - from < ROWS_MAX && failureCount < FAILURES_MAX) {
            failureCount += conclusions.get(to).failures().size();
            to++;
        }
        return to;
    }

    private void launch(Command command) {
        if (view != null && command instanceof Command.LaunchPeriodic launch) {
            PeriodicJobs.logIfRefused(view, launch.parent());
        }
        propose(command);
    }

    private void propose(Command command) {
        proposals.propose(command, Proposals.UNANSWERED);
    }
}
