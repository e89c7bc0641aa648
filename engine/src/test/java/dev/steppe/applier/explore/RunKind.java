package dev.steppe.applier.explore;

import dev.steppe.leader.broker.Lease;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A planner with one lease, whose output is its next step, by number; without a lease it has no state. */
final class RunKind implements Automaton.Kind<RunKind.Planning, RunKind.Input, Integer> {
    private final Messages messages;

    /** An input of the planner; leases and states of the log by number. */
    sealed interface Input {
        /** It gets this lease. */
        record Take(int lease) implements Input {}

        /** Plan on this view. */
        record Plan(int log) implements Input {}

        /** The response to its plan. */
        record Answered(PlanOutcome outcome, long index) implements Input {}
    }

    RunKind(Messages messages) {
        this.messages = messages;
    }

    /** A planner and its current run. */
    final class Planning {
        private final Planner planner = new Planner(PlannerConfig.DEFAULT);
        private @Nullable EvaluationRun run;

        private Step apply(Input input) {
            if (input instanceof Input.Take take) {
                Lease lease = messages.leases.at(take.lease());
                run = new EvaluationRun(planner, lease.evaluation(), lease.waitIndex());
                return new Step.Await(lease.waitIndex());
            }
            if (run == null) {
                throw new IllegalStateException("without a lease there is nothing to plan");
            }
            return input instanceof Input.Plan plan
                    ? run.plan(messages.views.get(plan.log()))
                    : run.answered(((Input.Answered) input).outcome(), ((Input.Answered) input).index());
        }
    }

    @Override
    public Planning create() {
        return new Planning();
    }

    @Override
    public Integer apply(Planning planning, Input input) {
        return messages.steps.of(planning.apply(input));
    }

    @Override
    public List<Object> stateFields(Planning planning) {
        return planning.run == null ? List.of() : StateFields.of(planning.run);
    }
}
