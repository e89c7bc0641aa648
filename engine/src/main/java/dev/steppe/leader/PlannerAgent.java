package dev.steppe.leader;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.Claims;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.leader.broker.PlanningOrder;
import dev.steppe.metrics.Stage;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.Shortfall;
import dev.steppe.rank.Shard;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import dev.steppe.verify.Verifier;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * One planner on an agent of its own. In a duty cycle it plans its leases in their {@link PlanningOrder} on one
 * {@link AppendedView}, each on top of the plans before, until none is left or its budget is spent. It then submits the
 * plans together, so that they share an entry, and concludes each evaluation when its plan is committed. It never
 * blocks.
 *
 * <p>If an embedder's code throws twice, the evaluation concludes with the exception as its placement failure.
 */
final class PlannerAgent implements WakeableAgent {
    static final int LEASES_MAX = PlanningOrder.LEASES_MAX;

    /** A duty cycle starts no further plan after this time, as other agents may share the thread. */
    private static final long BUDGET_NS = 5_000_000;

    /** Plans with this many rows are worth an entry: apply can work on them while the duty cycle goes on. */
    private static final int UNSENT_ROWS_MAX = 256;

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
    private final PlanningOrder<Work> order = new PlanningOrder<>(this::start);
    /** Leases whose plan the applier has not got yet. */
    private final ArrayDeque<Work> unsent = new ArrayDeque<>();
    /** Leases that wait for the response to their plan. */
    private final ArrayDeque<Work> submitted = new ArrayDeque<>();
    /** Leases whose end the leader agent has not got yet. */
    private final ArrayDeque<Work> ended = new ArrayDeque<>();
    /** The timers of ended leases, so that a new lease allocates none. */
    private final ArrayDeque<StageTimer> spareTimers = new ArrayDeque<>();

    /** The queue's view and claims; empty while no job waits. Written by the leader agent. */
    private final Published<Optional<ClaimedView>> queueView = new Published<>(Optional.empty());

    /** The shard that the planner searches first. Written by the leader agent. */
    private final Published<Shard> shard;

    /** See {@link #isHeldUp()}. Accesses are opaque, since the leader agent only samples the flag. */
    private final AtomicBoolean isHeldUp = new AtomicBoolean();

    private final PlannerTurnover turnover = new PlannerTurnover();
    private final JobExaminer examiner = new JobExaminer();
    private JobExaminer.@Nullable Slice slice;
    private Planner planner;
    /** The newest view that the planner has planned on. */
    private long plannedIndex;
    /** The lineage of the views that the planner has seen. */
    private AppendedView.Lineage lineage;

    private long term;
    /** Whether this duty cycle has spent its budget. */
    private boolean isOutOfTime;

    /** The newest view whose freed capacity the queue has handed out, and the claims in it. */
    record ClaimedView(AppendedView view, Claims claims) {}

    /** One lease in this planner; without a step, the outcome of its plan is unknown. */
    private static final class Work extends PlanningOrder.Work {
        private final LeaseClaim leaseClaim;
        private final StageTimer timer;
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
            super(leaseClaim.lease(), planner);
            this.leaseClaim = leaseClaim;
            this.timer = timer;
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
        shard = new Published<>(planner.config().shard());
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
        return order.isEmpty() && unsent.isEmpty() && ended.isEmpty() && slice == null;
    }

    @Override
    public String roleName() {
        return "planner-" + number;
    }

    /** The current planner. Call it before the agent runs, or on its thread. */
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

    /** Sets where the planner searches first from now on. On the leader agent. */
    void assign(Shard newShard) {
        shard.publish(newShard);
    }

    /**
     * Whether the planner has planned all that it can, and waits for the log. A further planner would wait too. Any
     * thread.
     */
    boolean isHeldUp() {
        return isHeldUp.getOpaque();
    }

    /**
     * The mailbox for the progress of this planner's leases, which the leader agent drains. No other planner writes to
     * it.
     */
    Mailbox<LeaderMessage.Internal> toLeader() {
        return toLeader;
    }

    /** Queues a plan for the applier; false if the queue is full. */
    boolean submit(Plan plan, long planTerm, StageTimer timer) {
        return toApplier.offer(new ApplierMessage.PlanSubmitted(plan, planTerm, this, timer));
    }

    void onLease(PlannerMessage.LeaseGranted granted) {
        if (granted.term() != term) {
            forgetAll();
            term = granted.term();
            renewFor(appended.get());
        }
        StageTimer timer = spareTimers.isEmpty() ? new StageTimer(clock) : spareTimers.pop();
        order.add(new Work(granted.leaseClaim(), planner, timer));
    }

    /**
     * Replaces the planner if the view has another lineage, and returns whether it did. The caches of a planner compare
     * indexes of rows, which mean something else after a restore or a rollback.
     */
    private boolean renewFor(AppendedView view) {
        if (view.lineage().equals(lineage)) {
            return false;
        }
        forgetAll();
        lineage = view.lineage();
        replacePlanner(planner.renewed());
        return true;
    }

    private void replacePlanner(Planner next) {
        planner = next;
        plannedIndex = 0;
        turnover.onRenewal();
    }

    private void forgetAll() {
        order.clear();
        for (ArrayDeque<Work> leases : List.of(unsent, submitted, ended)) {
            leases.forEach(work -> work.run.abandoned());
            leases.clear();
        }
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
            AppendedView current = appended.get();
            if (!renewFor(current)) {
                replacePlanner(planner.successor(current.uncommitted()));
            }
        }
        int workCount = inbox.drain(delivery, 2 * LEASES_MAX);
        if (slice != null) {
            workCount += sweep(slice, order.isEmpty());
        }
        workCount += finish();
        AppendedView current = appended.get();
        renewFor(current); // Also when idle: the caches of a former leader would retain a second state.
        isOutOfTime = false;
        if (!order.isEmpty()) {
            ClaimedView ofQueue = queueView.get().orElse(null);
            workCount += ofQueue == null ? drain(current, Claims.NONE) : drain(ofQueue.view(), ofQueue.claims());
        }
        workCount += send() + finish();
        // A lease that steps aside waits only for this planner's plans, so another planner could go on.
        isHeldUp.setOpaque(!isOutOfTime && order.asideCount() == 0 && !submitted.isEmpty());
        return workCount;
    }

    void onSweep(PlannerMessage.SweepRequested request) {
        slice = request.slice();
    }

    /** Examines a slice of the sweep. A planner with other work returns the slice unexamined. */
    private int sweep(JobExaminer.Slice requested, boolean isIdle) {
        JobExaminer.Report report = examiner.examine(requested, planner, () -> isIdle && inbox.waitingCount() == 0);
        if (!toLeader.offer(new LeaderMessage.SweepReported(report))) {
            return 0;
        }
        slice = null;
        return 1;
    }

    /** Plans leases until none can go on or the budget is spent; returns the work that no later call counts. */
    private int drain(AppendedView chosen, Claims claims) {
        StateView view = chosen.uncommitted();
        if (view.index() < plannedIndex || !chosen.lineage().equals(lineage)) {
            return 0; // The queue has not caught up yet.
        }
        plannedIndex = view.index();
        if (!order.begin(planner, view)) {
            return 0;
        }
        planner.assign(shard.get());
        long startNs = clock.nanoTime();
        long startVisitCount = planner.weightedVisitCount();
        int sentCount = 0;
        int unsentRowCount = 0;
        for (int count = 0; count < LEASES_MAX; count++) {
            // No lease starts while planning is paused: waiting leases may then expire.
            Work work = order.next(
                    planner, view, !appended.get().uncommitted().config().pausesPlanning());
            if (work == null) {
                break;
            }
            isHeldUp.setOpaque(false);
            work.claims = claims;
            work.step = plan(work, view);
            if (work.step instanceof Step.Submit submit) {
                unsent.addLast(work);
                unsentRowCount +=
                        submit.plan().places().size() + submit.plan().stops().size();
            } else if (work.step instanceof Step.Await) {
                order.stepAside(work);
            } else {
                ended.addLast(work);
            }
            if (unsentRowCount >= UNSENT_ROWS_MAX) {
                sentCount += send();
                unsentRowCount = 0;
            }
            long elapsedNs = clock.nanoTime() - startNs;
            if (elapsedNs >= BUDGET_NS
                    || (elapsedNs == 0
                            && planner.weightedVisitCount() - startVisitCount >= PlanningOrder.CYCLE_VISITS_MAX)) {
                isOutOfTime = true;
                break;
            }
        }
        return sentCount + order.asideCount();
    }

    /** Claims the lease and starts its timer. Returns false if the lease was reclaimed for another planner. */
    private boolean start(Work work) {
        if (!work.leaseClaim.claim()) {
            spareTimers.push(work.timer);
            return false;
        }
        work.timer.start(work.lease.readyNs());
        work.timer.end(Stage.QUEUE);
        watch.reached(ServerWatch.Station.LEASED, work.lease.evaluation().job());
        return true;
    }

    /**
     * Makes the next step. An exception that is not a broken invariant, such as one of an embedder's own scorer, ends
     * the evaluation with a conclusion that describes it, or null if it cannot be described.
     */
    private @Nullable Step plan(Work work, StateView view) {
        try {
            work.timer.end(Stage.SNAPSHOT);
            watch.reached(ServerWatch.Station.SIGHTED, work.run.evaluation().job());
            Step step = work.claims.isEmpty()
                    ? work.run.plan(view)
                    : work.run.plan(view, work.claims, work.lease.position());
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

    /** Submits the unsent plans. If the applier's queue is full, the next duty cycle tries again. */
    private int send() {
        int sentCount = 0;
        for (; !unsent.isEmpty(); sentCount++) {
            Work work = unsent.getFirst();
            Plan plan = ((Step.Submit) Objects.requireNonNull(work.step)).plan();
            if (!submit(plan, term, work.timer)) {
                break;
            }
            submitted.addLast(unsent.removeFirst());
            if (work.isContinued) {
                toLeader.offer(new LeaderMessage.LeaseContinued(this, term));
            }
            work.isContinued = true;
            work.hasPlaced |= !plan.places().isEmpty();
        }
        return sentCount;
    }

    void onResponse(PlannerMessage.PlanResponse response) {
        Work work = response.term() == term ? findSubmitted(response.plan()) : null;
        if (work == null) {
            return; // Its lease is of an earlier term.
        }
        PlanAnswer reply = response.response();
        switch (reply) {
            case PlanAnswer.Committed committed -> {
                work.isConcluded = response.plan().concludesAt() != 0;
                work.step = work.run.answered(PlanOutcome.FULL, committed.index());
            }
            case PlanAnswer.Partial partial -> work.step = work.run.answered(PlanOutcome.PARTIAL, partial.index());
            case PlanAnswer.Refused refused ->
                work.step = work.run.answered(PlanOutcome.REFUSED, refused.refreshIndex());
            case null, default -> {
                work.run.abandoned();
                work.step = null; // Returns the lease, unless the term has ended.
            }
        }
        submitted.remove(work);
        if (work.step instanceof Step.Await) {
            order.goOn(work);
        } else {
            ended.addLast(work);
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

    /** Reports the ended leases, as far as the leader agent's queue has room. */
    private int finish() {
        int finishedCount = 0;
        for (; !ended.isEmpty() && toLeader.offer(end(ended.getFirst())); finishedCount++) {
            spareTimers.push(ended.removeFirst().timer);
        }
        return finishedCount;
    }

    private LeaderMessage.Internal end(Work work) {
        if (work.isConcluded) {
            return new LeaderMessage.LeaseConcluded(this, work.lease, term);
        }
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
