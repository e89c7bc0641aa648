package dev.steppe.replay;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.leader.BrokerConfig;
import dev.steppe.leader.BrokerOutput;
import dev.steppe.leader.EvalBroker;
import dev.steppe.leader.Lease;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Claims;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.QueueView;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The production state machine, broker, queue and planner of one region, without a log. Scheduling takes no time: log
 * time is what the caller says. Owned by one thread.
 */
final class QueueingRegion implements BrokerOutput {
    private static final long TERM = 1;

    private final EngineFsm fsm = new EngineFsm(newer -> view = newer);
    private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private final EntryPosition position = new EntryPosition();
    private final ArrayDeque<Conclusion> conclusions = new ArrayDeque<>();
    private final Consumer<Allocation> placed;
    private StateView view = new StateStore().view();
    private long nowMs;
    private long planCount;

    /** {@code placed} receives each new allocation. */
    QueueingRegion(Consumer<Allocation> placed) {
        this.placed = placed;
        broker.lead(view, nowMs);
        apply(new Command.BeginEpoch(0, 1));
    }

    void advanceTo(long newNowMs) {
        nowMs = newNowMs;
    }

    /** Applies a command that the state must accept. */
    void apply(Command command) {
        long index = view.index() + 1;
        CommandOutcome outcome = fsm.apply(position.at(index, TERM, nowMs), command);
        boolean isRefused = outcome instanceof CommandOutcome.Refused
                || (outcome instanceof CommandOutcome.PlansJudged judged
                        && !judged.plans().get(0).isFull());
        if (isRefused) {
            throw Invariant.broken("a command of the replay was refused", outcome.toString());
        }
        fsm.applied(index, nowMs);
        broker.onView(view, nowMs);
        for (Allocation row : view.journal().allocationRows()) {
            if (row.createIndex() == index) {
                placed.accept(row);
            }
        }
    }

    /** Plans until every job runs or waits in the queue. */
    void settle() {
        while (true) {
            while (!conclusions.isEmpty()) {
                apply(new Command.ConcludeEvaluations(TERM, List.of(conclusions.poll())));
            }
            QueueView queue = broker.dispatch(nowMs);
            Lease lease = broker.lease(nowMs);
            if (lease == null) {
                return;
            }
            plan(lease, queue == null ? Claims.NONE : queue.claims());
        }
    }

    private void plan(Lease lease, Claims claims) {
        EvaluationRun run = new EvaluationRun(planner, lease.evaluation(), lease.waitIndex());
        Claims failedUnder = claims;
        Step step = run.plan(view, claims, lease.position());
        while (!(step instanceof Step.Conclude end)) {
            if (step instanceof Step.Submit submit) {
                failedUnder = null;
                apply(new Command.CommitPlans(
                        TERM, List.of(new Command.CommitPlans.Numbered(++planCount, submit.plan()))));
                step = run.answered(EvaluationRun.PlanOutcome.FULL, view.index());
            } else {
                step = run.plan(view, claims, lease.position());
            }
        }
        Conclusion conclusion = new Conclusion(
                lease.evaluation().id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting());
        if (broker.response(conclusion, lease.token(), failedUnder, nowMs)) {
            conclusions.add(conclusion);
        }
    }

    @Override
    public void conclude(Evaluation evaluation, Evaluation.Status status) {
        conclusions.add(new Conclusion(evaluation.id(), status, evaluation.snapshotIndex(), evaluation.failures()));
    }

    @Override
    public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
        throw Invariant.broken("an evaluation of the replay was given up", job.toString());
    }
}
