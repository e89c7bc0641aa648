package dev.steppe.applier;

import dev.steppe.leader.Lease;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A planner with several leases that takes one step on demand, on a view that may be old. */
final class RandomPlanner {
    private static final int LEASES_MAX = 4;

    private final Planner planner;
    private final ArrayDeque<Work> queue = new ArrayDeque<>();
    private final List<Work> submitted = new ArrayList<>();
    private @Nullable StateView view;

    /** One lease, and its next step. */
    private static final class Work {
        private final Lease lease;
        private final EvaluationRun run;
        private Step step;

        Work(Lease lease, Planner planner) {
            this.lease = lease;
            run = EvaluationRun.pipelined(planner, lease.evaluation(), lease.waitIndex());
            step = new Step.Await(lease.waitIndex());
        }
    }

    RandomPlanner(Planner planner) {
        this.planner = planner;
    }

    boolean isIdle() {
        return queue.isEmpty() && submitted.isEmpty();
    }

    void look(LoadRegion region) {
        view = region.view();
    }

    /** Its leases belong to other planners now. */
    void drop() {
        queue.forEach(work -> work.run.abandoned());
        submitted.forEach(work -> work.run.abandoned());
        queue.clear();
        submitted.clear();
    }

    void step(LoadRegion region) {
        Lease taken = queue.size() + submitted.size() < LEASES_MAX ? region.lease() : null;
        Work now = queue.peekFirst();
        if (taken != null) {
            queue.addLast(new Work(taken, planner));
        } else if (now != null) {
            step(region, now);
        }
    }

    private void step(LoadRegion region, Work now) {
        if (now.step instanceof Step.Await && view != null) {
            now.step = now.run.plan(view);
        } else if (now.step instanceof Step.Conclude end) {
            conclude(region, now.lease, end);
            queue.remove(now);
        } else if (now.step instanceof Step.Submit submit && region.hasCapacity()) {
            queue.remove(now);
            submitted.add(now);
            region.listen();
            region.offer(submit.plan(), response -> answered(region, now, response));
        }
    }

    /** The conclusion of an expired lease does not count. */
    private static void conclude(LoadRegion region, Lease mine, Step.Conclude end) {
        if (region.broker().extend(mine.evaluation().id(), mine.token(), region.nowMs())) {
            region.conclude(mine.evaluation(), end);
        }
    }

    private void answered(LoadRegion region, Work requested, PlanAnswer response) {
        if (!submitted.remove(requested)) {
            return;
        }
        Step next = LoadRegion.step(requested.run, response);
        if (next == null) {
            requested.run.abandoned();
            region.broker().nack(requested.lease.evaluation().id(), requested.lease.token(), region.nowMs());
        } else {
            requested.step = next;
            goOnWith(requested);
        }
    }

    /** Behind a plan that waits for the applier, as in the planner agent. */
    private void goOnWith(Work answered) {
        Work first = queue.peekFirst();
        if (first != null && first.step instanceof Step.Submit) {
            queue.removeFirst();
            queue.addFirst(answered);
            queue.addFirst(first);
        } else {
            queue.addFirst(answered);
        }
    }
}
