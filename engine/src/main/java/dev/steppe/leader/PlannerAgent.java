package dev.steppe.leader;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.base.InvariantBroken;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.leader.broker.Lease;
import dev.steppe.metrics.Stage;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Claims;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.Shortfall;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import dev.steppe.verify.Verifier;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * One planner on an agent of its own. It plans its leases one after the other on an {@link AppendedView} that is new
 * enough, submits each plan to the applier, and concludes the evaluation when the plan is committed. Meanwhile it plans
 * the next lease, on top of its plans in flight. It never blocks: each duty cycle makes at most one step.
 *
 * <p>If an embedder's code throws twice, the evaluation concludes with the exception as its placement failure.
 */
final class PlannerAgent implements WakeableAgent {
    /** Leases that a planner holds at a time; one commit takes as long as many small plans. */
    static final int LEASES_MAX = 256;

    /** Planning pauses at this many allocations in flight, as each of them is added to every view before planning. */
    private static final int ROWS_IN_FLIGHT_MAX = 1_024;

    private final int number;
    private final Verifier verifier;
    private final Published<AppendedView> appended;
    private final Mailbox<ApplierMessage.PlanSubmitted> toApplier;
    private final Mailbox<LeaderMessage.Internal> toLeader;
    private final ServerWatch watch;
    private final NanoClock clock;
    private final WakeupSignal signal = new WakeupSignal();
    private final Mailbox<PlannerMessage> inbox = new Mailbox<>(4 * LEASES_MAX, signal);
    private final Consumer<PlannerMessage> delivery = this::deliver;
    /** Leases not started yet: by priority, then in the order of their delivery. */
    private final PriorityQueue<Work> waiting = new PriorityQueue<>(PlannerAgent::compare);
    /** Started leases that have a next step; the first one makes it. */
    private final ArrayDeque<Work> queue = new ArrayDeque<>();
    /** Leases that wait for the response to their plan. */
    private final ArrayDeque<Work> submitted = new ArrayDeque<>();
    /** The timers of ended leases, so that a new lease allocates none. */
    private final ArrayDeque<StageTimer> spareTimers = new ArrayDeque<>();

    /** Written by the leader agent; empty while no job waits. */
    private final Published<Optional<ClaimedView>> queueView = new Published<>(Optional.empty());

    private final PlannerTurnover turnover = new PlannerTurnover();
    private final JobExaminer examiner = new JobExaminer();
    private JobExaminer.@Nullable Slice slice;
    private Planner planner;
    /** The newest view that the planner has planned on. */
    private long plannedIndex;
    /** Of the views that the planner has seen. */
    private AppendedView.Lineage lineage;

    private long term;

    /** The newest view whose freed capacity the queue has handed out, and the claims in it. */
    record ClaimedView(AppendedView view, Claims claims) {}

    /** One lease in this planner; without a step, the outcome of its plan is unknown. */
    private static final class Work {
        private final LeaseClaim leaseClaim;
        private final Lease lease;
        private final EvaluationRun run;
        private final StageTimer timer;

        // Of the lease, which the order of waiting leases need not read then.
        private final int priority;
        private final long token;

        private @Nullable Step step;
        private boolean isContinued;
        private boolean hasFailed;
        /** The claims of the last attempt. */
        private Claims claims = Claims.NONE;
        /** Whether a plan with placements was submitted. */
        private boolean hasPlaced;
        /** Whether the entry with the plan has concluded the evaluation. */
        private boolean isConcluded;

        private Work(LeaseClaim leaseClaim, Planner planner, StageTimer timer) {
            this.leaseClaim = leaseClaim;
            this.timer = timer;
            this.lease = leaseClaim.lease();
            this.priority = lease.evaluation().priority();
            this.token = lease.token();
            this.run = EvaluationRun.pipelined(planner, lease.evaluation(), lease.waitIndex());
            this.step = new Step.Await(lease.waitIndex());
        }
    }

    /**
     * Planner {@code number} (0 and up) of its server; {@code leaderSignal} wakes the leader agent for the progress of
     * leases, and the watch of {@code environment} receives that of plans. Create it before {@code applier} runs.
     */
    PlannerAgent(
            int number,
            Planner planner,
            Verifier verifier,
            Published<AppendedView> appended,
            ApplierAgent applier,
            WakeupSignal leaderSignal,
            AgentWiring.Environment environment) {
        this.number = number;
        this.planner = planner;
        this.verifier = verifier;
        this.appended = appended;
        lineage = appended.get().lineage();
        toApplier = applier.newPlanQueue();
        toLeader = new Mailbox<>(2 * LEASES_MAX, leaderSignal);
        watch = environment.watch();
        clock = environment.meter().clock();
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return signal;
    }

    @Override
    public boolean isDormant() {
        return queue.isEmpty() && waiting.isEmpty() && slice == null;
    }

    @Override
    public String roleName() {
        return "planner-" + number;
    }

    /** Before the agent runs, or on its thread. */
    Planner planner() {
        return planner;
    }

    /** Queues a message; false if the mailbox is full. Any thread. */
    boolean post(PlannerMessage message) {
        return inbox.offer(message);
    }

    /** Sets what the planner works on from now on. On the leader agent. */
    void show(Optional<ClaimedView> newView) {
        queueView.publish(newView);
    }

    /** The progress of its leases, which the leader agent drains. No other planner writes there. */
    Mailbox<LeaderMessage.Internal> toLeader() {
        return toLeader;
    }

    /** Queues a plan for the applier; false if the queue is full. */
    boolean submit(Plan plan, long planTerm, StageTimer timer) {
        return toApplier.offer(new ApplierMessage.PlanSubmitted(plan, planTerm, this, timer));
    }

    private static int compare(Work left, Work right) {
        return left.priority != right.priority
                ? Integer.compare(right.priority, left.priority)
                : Long.compare(left.token, right.token);
    }

    void onLease(PlannerMessage.LeaseGranted granted) {
        if (granted.term() != term) {
            forgetAll();
            term = granted.term();
            renewFor(appended.get());
        }
        StageTimer timer = spareTimers.isEmpty() ? new StageTimer(clock) : spareTimers.pop();
        waiting.add(new Work(granted.leaseClaim(), planner, timer));
    }

    /** The caches of a planner compare indexes of rows, which mean something else after a restore or a rollback. */
    private boolean renewFor(AppendedView view) {
        if (view.lineage().equals(lineage)) {
            return false;
        }
        forgetAll();
        lineage = view.lineage();
        renew();
        return true;
    }

    private void renew() {
        planner = planner.renewed();
        plannedIndex = 0;
        turnover.onRenewal();
    }

    private void forgetAll() {
        queue.forEach(work -> work.run.abandoned());
        submitted.forEach(work -> work.run.abandoned());
        waiting.clear();
        queue.clear();
        submitted.clear();
    }

    private void deliver(PlannerMessage message) {
        message.deliver(this);
    }

    @Override
    public int doWork() {
        StateView newest = appended.get().uncommitted();
        turnover.onSize(newest.sizeBytes());
        examiner.onIndex(newest.index());
        boolean isIdle = isDormant() && submitted.isEmpty();
        if (isIdle && plannedIndex > 0 && turnover.isRenewalDue(newest.index() - plannedIndex)) {
            renew();
        }
        int workCount = inbox.drain(delivery, 2 * LEASES_MAX);
        Work work = queue.isEmpty() ? begin() : queue.getFirst();
        if (slice != null) {
            workCount += sweep(slice, work == null);
        }
        if (work == null) {
            renewFor(appended.get()); // Otherwise the caches of a former leader would retain a second state.
            return workCount;
        }
        if (work.step instanceof Step.Await) {
            work.step = plan(work);
        }
        if (work.step instanceof Step.Await) {
            return workCount;
        }
        if (work.step instanceof Step.Submit submit) {
            return workCount + send(work, submit);
        }
        return workCount + finish(work);
    }

    void onSweep(PlannerMessage.SweepRequested request) {
        slice = request.slice();
    }

    /** A planner with other work returns the slice unexamined. */
    private int sweep(JobExaminer.Slice requested, boolean isIdle) {
        JobExaminer.Report report = examiner.examine(requested, planner, () -> isIdle && inbox.waitingCount() == 0);
        if (!toLeader.offer(new LeaderMessage.SweepReported(report))) {
            return 0;
        }
        slice = null;
        return 1;
    }

    /** Starts the next lease. Starts none while planning is paused: waiting leases may then expire. */
    private @Nullable Work begin() {
        Work next = appended.get().uncommitted().config().pausesPlanning() ? null : waiting.poll();
        while (next != null && !next.leaseClaim.claim()) {
            spareTimers.push(next.timer); // Another planner has claimed it.
            next = waiting.poll();
        }
        if (next != null) {
            next.timer.start(next.lease.readyNs());
            next.timer.end(Stage.QUEUE);
            watch.reached(ServerWatch.Station.LEASED, next.lease.evaluation().job());
            queue.add(next);
        }
        return next;
    }

    /**
     * Makes the next step. An exception that is not a broken invariant, such as one of an embedder's own scorer, ends
     * the evaluation with a conclusion that describes it, or null if it cannot be described.
     */
    private @Nullable Step plan(Work work) {
        AppendedView newest = appended.get();
        if (renewFor(newest)) {
            return work.step; // The lease has ended with its term.
        }
        ClaimedView ofQueue = queueView.get().orElse(null);
        AppendedView chosen = ofQueue == null ? newest : ofQueue.view();
        StateView view = chosen.uncommitted();
        if (view.index() < plannedIndex || !chosen.lineage().equals(lineage)) {
            return work.step; // The queue has not caught up yet.
        }
        plannedIndex = view.index();
        work.claims = ofQueue == null ? Claims.NONE : ofQueue.claims();
        try {
            if (!work.run.isNewEnough(view) || planner.rowsInFlight(view) >= ROWS_IN_FLIGHT_MAX) {
                return work.step;
            }
            work.timer.end(Stage.SNAPSHOT);
            watch.reached(ServerWatch.Station.SIGHTED, work.run.evaluation().job());
            Step step = ofQueue == null ? work.run.plan(view) : work.run.plan(view, work.claims, work.lease.position());
            if (step instanceof Step.Submit submit && !view.follows(ApplyRule.REFUSES_UNVERIFIABLE_PLANS)) {
                // Only an exception counts: in the log, such a plan would stop the servers of earlier releases.
                verifier.verify(submit.plan(), view, view.logTimeMs());
            }
            if (!(step instanceof Step.Await)) {
                work.timer.end(Stage.PLAN);
                watch.reached(ServerWatch.Station.PLANNED, work.run.evaluation().job());
            }
            return step;
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            PlannerFault.emit(work.lease.evaluation().id(), e);
            work.run.abandoned();
            work.hasFailed = true;
            return work.run.failed(view, e);
        }
    }

    /** Submits a plan. If the applier's queue is full, the next duty cycle tries again. */
    private int send(Work work, Step.Submit submit) {
        if (!submit(submit.plan(), term, work.timer)) {
            return 0;
        }
        queue.removeFirst();
        submitted.addLast(work);
        if (work.isContinued) {
            toLeader.offer(new LeaderMessage.LeaseContinued(this, term));
        }
        work.isContinued = true;
        work.hasPlaced |= !submit.plan().places().isEmpty();
        return 1;
    }

    void onResponse(PlannerMessage.PlanResponse response) {
        Work work = response.term() == term ? findSubmitted(response.plan()) : null;
        if (work == null) {
            return; // Its lease is of an earlier term.
        }
        PlanAnswer reply = response.response();
        if (reply instanceof PlanAnswer.Committed committed) {
            work.isConcluded = response.plan().concludesAt() != 0;
            work.step = work.run.answered(PlanOutcome.FULL, committed.index());
        } else if (reply instanceof PlanAnswer.Partial partial) {
            work.step = work.run.answered(PlanOutcome.PARTIAL, partial.index());
        } else if (reply instanceof PlanAnswer.Refused refused) {
            work.step = work.run.answered(PlanOutcome.REFUSED, refused.refreshIndex());
        } else {
            work.run.abandoned();
            work.step = null; // Returns the lease, unless the term has ended.
        }
        submitted.remove(work);
        resume(work);
    }

    /**
     * Puts the lease first, but behind a plan that waits for the applier: this lease may need a view that contains that
     * plan.
     */
    private void resume(Work work) {
        Work first = queue.peekFirst();
        if (first != null && first.step instanceof Step.Submit) {
            queue.removeFirst();
            queue.addFirst(work);
            queue.addFirst(first);
        } else {
            queue.addFirst(work);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Two leases of one evaluation may have equal plans.
    private @Nullable Work findSubmitted(Plan plan) {
        for (Work work : submitted) {
            if (work.step instanceof Step.Submit submit && submit.plan() == plan) {
                return work;
            }
        }
        return null;
    }

    private int finish(Work work) {
        if (!toLeader.offer(work.isConcluded ? new LeaderMessage.LeaseConcluded(this, work.lease, term) : end(work))) {
            return 0;
        }
        queue.removeFirst();
        spareTimers.push(work.timer);
        return 1;
    }

    private LeaderMessage.Internal end(Work work) {
        Conclusion conclusion = work.step instanceof Step.Conclude end
                ? new Conclusion(
                        work.lease.evaluation().id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting())
                : null;
        Shortfall shortfall = work.step instanceof Step.Conclude end ? end.shortfall() : Shortfall.NONE;
        Claims failedUnder = work.hasPlaced ? null : work.claims;
        return work.hasFailed
                ? new LeaderMessage.LeaseFailed(this, work.lease, term, conclusion, failedUnder)
                : new LeaderMessage.LeaseFinished(this, work.lease, term, conclusion, shortfall, failedUnder);
    }
}
