package dev.steppe.forecast;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.leader.broker.BrokerConfig;
import dev.steppe.leader.broker.BrokerOutput;
import dev.steppe.leader.broker.EvalBroker;
import dev.steppe.leader.broker.Lease;
import dev.steppe.leader.broker.PlanningOrder;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.queue.QueueView;
import dev.steppe.queue.Schedule;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The broker and one planner of a leader on a {@link PlayedState}. It decides nothing: it passes on what the agents of
 * a server pass on, in the same order. In each {@link #cycle} the queue grants, the planner plans its leases on one
 * view, and their plans share an entry. Owned by a {@link StartForecast}.
 */
final class PlayedLeader {
    /**
     * A lone server without threads shows a plan to its queue in the next duty cycle, and the planner hears of the
     * commit so many cycles after the plan. Other leases pass a refused plan meanwhile, and may take its room.
     */
    static final int RESPONSE_CYCLES = 4;

    // What these cost in steps, besides the nodes and allocations that are read for them.
    private static final int CYCLE_STEPS = 100;
    private static final int ATTEMPT_STEPS = 200;
    private static final int ROW_STEPS = 50;
    /** Publishing and following the claims touches a reference for every node. */
    private static final int NODES_PER_STEP = 64;

    private final PlayedState state;
    private final Planner planner;
    private final Listener listener;
    private final EvalBroker broker;
    private final PlanningOrder<Work> order = new PlanningOrder<>(_ -> true);
    /** The leases whose plans have an outcome that the planner has not heard of yet, the oldest first. */
    private final ArrayDeque<Judged> judged = new ArrayDeque<>();
    /** The commands of the broker. */
    private final List<Conclusion> conclusions = new ArrayList<>();

    private @Nullable QueueView shown;
    private long nowMs;
    private long firstEventMs = Long.MAX_VALUE;
    private long cycleCount;
    private int leaseCount;
    private long lastSequence;
    private long stepCount;

    /** Is notified of the placements and the planning faults of jobs. */
    interface Listener {
        /** An allocation of the job was placed at this log time. */
        void onPlacement(JobKey job, long timeMs);

        /** Nothing is left to plan on the view, so no plan will evict an allocation before the next event. */
        void onIdle(StateView idle);

        /** Planning the job has thrown an exception. That evaluation plays no more. */
        void onFault(JobKey job);
    }

    private static final class Work extends PlanningOrder.Work {
        private Claims claims = Claims.NONE;
        private boolean hasPlaced;

        Work(Lease lease, Planner planner) {
            super(lease, planner);
        }
    }

    private record Planned(Work work, Plan plan) {}

    /** The plan was in the entry at {@code index}, and the planner hears of it in {@code dueCycle}. */
    private record Judged(Planned planned, PlanOutcome outcome, long index, long dueCycle) {}

    /** Goes on from {@code leaders}, or like a new leader if that is null. The planner must have seen no view. */
    PlayedLeader(PlayedState state, @Nullable QueueView leaders, Planner planner, Listener listener, long nowMs) {
        this.state = state;
        this.planner = planner;
        this.listener = listener;
        this.nowMs = nowMs;
        broker = new EvalBroker(BrokerConfig.DEFAULT, new Requests(), () -> 0, planner.checks());
        broker.lead(state.view(), nowMs);
        broker.resume(leaders == null ? Schedule.NONE : leaders.schedule());
    }

    private final class Requests implements BrokerOutput {
        @Override
        public void conclude(Evaluation evaluation, Evaluation.Status status) {
            conclusions.add(new Conclusion(evaluation.id(), status, evaluation.snapshotIndex(), evaluation.failures()));
        }

        @Override
        public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
            // Only an evaluation whose leases have expired gets a follow-up, and no time passes during a lease.
        }
    }

    StateView view() {
        return state.view();
    }

    Claims claims() {
        return shown == null ? Claims.NONE : shown.claims();
    }

    /** The log time at which this leader has first placed or ended anything, or met a deadline; else Long.MAX_VALUE. */
    long firstEventMs() {
        return firstEventMs;
    }

    /** The work so far. A step costs about as much as a look at a node. */
    long stepCount() {
        return stepCount + state.readCount() + planner.visitedNodeCount() + planner.copiedNodeCount();
    }

    /**
     * Makes one duty cycle. If that finds no work, it reports the starts and ends that are due, or else moves the time
     * to the next end or deadline. Returns false if there is none.
     */
    boolean advance() {
        if (cycle()) {
            return true;
        }
        listener.onIdle(view());
        long deadlineMs = Math.min(broker.nextDeadlineMs(), broker.nextQueueDeadlineMs());
        if (shown != null && state.nextEndMs() != PlayedState.NEVER) {
            // After the last end, work without a time limit is the reason of each wait, and may end at any time.
            deadlineMs = Math.min(deadlineMs, shown.schedule().renewalMs());
        }
        firstEventMs = Math.min(firstEventMs, Math.min(state.nextEndMs(), deadlineMs));
        if (state.reportStarts(nowMs) || state.nextEndMs() <= nowMs) {
            state.endUntil(nowMs);
            commit();
            return true;
        }
        long nextMs = Math.min(state.nextEndMs(), Math.max(deadlineMs, nowMs + 1));
        nowMs = nextMs == PlayedState.NEVER ? nowMs : nextMs;
        return nextMs != PlayedState.NEVER;
    }

    /** Returns whether it has found work. */
    private boolean cycle() {
        long queueStepCount = broker.queueStepCount();
        broker.advance(nowMs);
        shown = broker.dispatch(nowMs);
        stepCount += Math.max(0, broker.queueStepCount() - queueStepCount)
                + CYCLE_STEPS
                + view().nodeCount() / NODES_PER_STEP;
        for (; leaseCount < PlanningOrder.LEASES_MAX && broker.readyCount() > 0; leaseCount++) {
            order.add(new Work(Objects.requireNonNull(broker.lease(nowMs)), planner));
        }
        boolean hasWork = leaseCount > 0 || !conclusions.isEmpty() || broker.hasBacklog();
        if (!judged.isEmpty() && order.isEmpty() && conclusions.isEmpty() && !broker.hasBacklog()) {
            cycleCount = Math.max(cycleCount, judged.getFirst().dueCycle - 1); // The cycles until then have no work.
        }
        if (!conclusions.isEmpty()) {
            state.apply(new Command.ConcludeEvaluations(state.term(), conclusions), nowMs);
            conclusions.clear();
        }
        cycleCount++;
        while (!judged.isEmpty() && judged.getFirst().dueCycle <= cycleCount) {
            onOutcome(judged.removeFirst());
        }
        submit(planLeases());
        commit();
        return hasWork;
    }

    private List<Planned> planLeases() {
        List<Planned> planned = new ArrayList<>();
        long lastVisitCount = planner.weightedVisitCount() + PlanningOrder.CYCLE_VISITS_MAX;
        Work work = order.begin(planner, view()) ? order.next(planner, view(), true) : null;
        while (work != null) {
            work.claims = claims();
            stepCount += ATTEMPT_STEPS;
            switch (plan(work)) {
                case Step.Submit submit -> planned.add(new Planned(work, submit.plan()));
                case Step.Await _ -> order.stepAside(work);
                case Step.Conclude end -> respond(work, end);
            }
            work = planner.weightedVisitCount() < lastVisitCount ? order.next(planner, view(), true) : null;
        }
        return planned;
    }

    private Step plan(Work work) {
        try {
            return work.run.plan(view(), work.claims, work.lease.position());
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError ofPlugin) {
            work.run.abandoned();
            listener.onFault(work.lease.evaluation().job());
            return new Step.Conclude(Evaluation.Status.CANCELED, view().index(), List.of(), Waiting.NONE);
        }
    }

    private void respond(Work work, Step.Conclude end) {
        Conclusion conclusion = new Conclusion(
                work.lease.evaluation().id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting());
        leaseCount--;
        if (broker.response(
                conclusion, work.lease.token(), end.shortfall(), work.hasPlaced ? null : work.claims, nowMs)) {
            conclusions.add(conclusion);
        }
    }

    private void submit(List<Planned> planned) {
        if (planned.isEmpty()) {
            return;
        }
        List<Numbered> plans = new ArrayList<>();
        planned.forEach(next -> plans.add(new Numbered(++lastSequence, next.plan)));
        CommandOutcome.PlansJudged entry =
                (CommandOutcome.PlansJudged) state.apply(new Command.CommitPlans(state.term(), plans), nowMs);
        for (int i = 0; i < planned.size(); i++) {
            CommandOutcome.PlanOutcome verdict = entry.plans().get(i);
            if (verdict.placedCount() > 0) {
                firstEventMs = Math.min(firstEventMs, nowMs);
                listener.onPlacement(planned.get(i).plan.job(), nowMs);
            }
            PlanOutcome outcome = verdict.isFull()
                    ? PlanOutcome.FULL
                    : verdict.isPartial() ? PlanOutcome.PARTIAL : PlanOutcome.REFUSED;
            judged.add(new Judged(planned.get(i), outcome, entry.index(), cycleCount + RESPONSE_CYCLES));
        }
    }

    private void onOutcome(Judged response) {
        Work work = response.planned.work;
        Plan plan = response.planned.plan;
        work.hasPlaced |= !plan.places().isEmpty();
        if (!(work.run.answered(response.outcome, response.index) instanceof Step.Conclude end)) {
            order.goOn(work);
        } else if (response.outcome == PlanOutcome.FULL && plan.concludesAt() != 0) {
            leaseCount--; // The entry of the plan has concluded the evaluation.
        } else {
            respond(work, end);
        }
    }

    private void commit() {
        if (state.commit(nowMs)) {
            stepCount += (long) ROW_STEPS * view().journal().rowCount();
            broker.onView(view(), nowMs);
        }
    }
}
