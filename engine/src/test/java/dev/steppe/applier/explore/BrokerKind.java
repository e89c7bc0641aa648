package dev.steppe.applier.explore;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Command.CreateEvaluations.Asked;
import dev.steppe.leader.broker.BrokerConfig;
import dev.steppe.leader.broker.BrokerOutput;
import dev.steppe.leader.broker.EvalBroker;
import dev.steppe.leader.broker.Lease;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/** The broker with its clock, which advances only when a deadline is next. */
final class BrokerKind implements Automaton.Kind<BrokerKind.Brokering, BrokerKind.Input, BrokerKind.Output> {
    private final Messages messages;

    /** An input of the broker; objects are referred to by number. */
    sealed interface Input {
        /** Leadership begins, on the view of this state of the log. */
        record Lead(long term, int log) implements Input {}

        /** The view of the next state of the log. */
        record Hear(int log) implements Input {}

        /** An idle planner requests a lease. */
        record Take() implements Input {}

        /** A planner has a conclusion. */
        record Conclude(int lease) implements Input {}

        /** The lease expires, and its evaluation may be leased again; all {@code others} were leased much later. */
        record RunOut(int lease, List<Integer> others) implements Input {}

        /** Time passes until the next deadline. */
        record Pass() implements Input {}
    }

    /**
     * Its output.
     *
     * @param lease the new lease; 0 = none
     * @param isValid whether the concluded lease, or all extended ones, are still valid; or whether a deadline was
     *     reached
     * @param commands the commands that it requests
     */
    record Output(long nowMs, int lease, boolean isValid, List<Integer> commands) {}

    BrokerKind(Messages messages) {
        this.messages = messages;
    }

    /** A broker, its term and time, and its output since the last call. */
    final class Brokering implements BrokerOutput {
        private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);
        private final List<Conclusion> conclusions = new ArrayList<>();
        private final List<Asked> followUps = new ArrayList<>();
        private long term;
        private long nowMs;

        @Override
        public void conclude(Evaluation evaluation, Evaluation.Status status) {
            conclusions.add(new Conclusion(evaluation.id(), status, evaluation.snapshotIndex(), evaluation.failures()));
        }

        @Override
        public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
            followUps.add(new Asked(job, trigger, waitUntilMs, 0));
        }

        private int take() {
            Lease lease = broker.lease(nowMs);
            return lease == null ? 0 : messages.leases.of(lease);
        }

        /** Whether the leases of the planners are still valid. */
        private boolean hear(Input input) {
            if (input instanceof Input.Lead lead) {
                StateView view = messages.views.get(lead.log());
                term = lead.term();
                broker.lead(view, nowMs);
            } else if (input instanceof Input.Hear newer) {
                broker.onView(messages.views.get(newer.log()), nowMs);
            } else if (input instanceof Input.Conclude end) {
                return extend(end.lease());
            } else if (input instanceof Input.RunOut end) {
                return runOut(end);
            } else if (input instanceof Input.Pass) {
                return pass();
            }
            return true;
        }

        private boolean pass() {
            long dueMs = broker.nextDeadlineMs();
            if (dueMs == Long.MAX_VALUE) {
                return false;
            }
            nowMs = Math.max(nowMs, dueMs);
            broker.advance(nowMs);
            return true;
        }

        private boolean extend(int number) {
            Lease lease = messages.leases.at(number);
            return broker.extend(lease.evaluation().id(), lease.token(), nowMs);
        }

        private boolean runOut(Input.RunOut end) {
            boolean isValid = true;
            nowMs += BrokerConfig.DEFAULT.leaseMs() - 1;
            for (int other : end.others()) {
                isValid &= extend(other);
            }
            nowMs++;
            broker.advance(nowMs);
            nowMs += BrokerConfig.DEFAULT.firstRedeliveryMs();
            broker.advance(nowMs);
            return isValid;
        }

        private List<Integer> requests() {
            List<Integer> commands = new ArrayList<>();
            if (!followUps.isEmpty()) {
                commands.add(messages.commands.of(new Command.CreateEvaluations(followUps)));
            }
            if (!conclusions.isEmpty()) {
                commands.add(messages.commands.of(new Command.ConcludeEvaluations(term, conclusions)));
            }
            followUps.clear();
            conclusions.clear();
            return commands;
        }
    }

    @Override
    public Brokering create() {
        return new Brokering();
    }

    @Override
    public Output apply(Brokering machine, Input input) {
        int lease = input instanceof Input.Take ? machine.take() : 0;
        boolean isValid = machine.hear(input);
        machine.broker.dispatch(machine.nowMs);
        return new Output(machine.nowMs, lease, isValid, machine.requests());
    }

    @Override
    public List<Object> stateFields(Brokering machine) {
        List<Object> stateFields = StateFields.of(machine.broker);
        stateFields.add(machine.term);
        stateFields.add(machine.nowMs);
        return stateFields;
    }
}
