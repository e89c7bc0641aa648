package dev.steppe.replay;

import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.state.StateView;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * An evaluation in progress. A planner thread plans; the replaying thread does everything else. They alternate:
 * {@link #begin} publishes earlier writes to the planner, and {@link #await} publishes the planner's result.
 */
final class EvaluationInProgress {
    private final int planner;
    private final EvaluationRun run;
    private Step step = new Step.Await(0);
    private long tookNs;
    private @Nullable Throwable fault;
    private volatile boolean isPlanned = true;
    private volatile @Nullable Thread waiter;

    /** @param planner index of the planner that {@code run} belongs to */
    EvaluationInProgress(int planner, EvaluationRun run) {
        this.planner = planner;
        this.run = run;
    }

    void begin() {
        isPlanned = false;
    }

    void plan(StateView view) {
        long startNs = System.nanoTime();
        try {
            step = run.plan(view);
        } catch (RuntimeException | Error thrown) {
            fault = thrown; // Rethrown by {@link #await}, since nobody observes exceptions of this thread.
        }
        tookNs = System.nanoTime() - startNs;
        isPlanned = true;
        LockSupport.unpark(waiter);
    }

    /** The planner's next step; rethrows its exception. */
    Step await() {
        while (!isPlanned) {
            waiter = Thread.currentThread();
            if (!isPlanned) {
                LockSupport.park(this);
            }
        }
        waiter = null;
        if (fault != null) {
            throw new IllegalStateException("no plan for " + run.evaluation().job() + ": " + fault, fault);
        }
        return step;
    }

    /** Passes on the outcome of the plan. */
    void answered(EvaluationRun.PlanOutcome outcome, long index) {
        step = run.answered(outcome, index);
    }

    int planner() {
        return planner;
    }

    Step step() {
        return step;
    }

    Evaluation evaluation() {
        return run.evaluation();
    }

    /** Duration of the last planning step in nanoseconds. */
    long tookNs() {
        return tookNs;
    }
}
