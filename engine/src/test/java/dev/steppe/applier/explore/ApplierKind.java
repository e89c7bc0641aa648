package dev.steppe.applier.explore;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.applier.ApplierOutput;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanApplier;
import dev.steppe.command.Command;
import dev.steppe.planner.EvaluationRun.Step;
import java.util.ArrayList;
import java.util.List;

/** The applier, which gets the newest view with each outcome. */
final class ApplierKind implements Automaton.Kind<ApplierKind.Applier, ApplierKind.Input, ApplierKind.Output> {
    private final Messages messages;

    /** An input of the applier; objects are referred to by number, {@code log} is the newest state of the log. */
    sealed interface Input {
        /** A new term begins. */
        record Lead(long term) implements Input {}

        /** A plan arrives, submitted by a planner in {@code step}. */
        record Offer(long ticket, int step) implements Input {}

        /** Propose the offered plans. */
        record Write() implements Input {}

        /** One of its entries was applied. */
        record Judged(int log, int command, int outcome) implements Input {}
    }

    /** One response to one plan. */
    record Response(long ticket, PlanAnswer response) {}

    /** Its output: proposed entries, and answers. */
    record Output(List<Integer> commands, List<Response> responses) {}

    ApplierKind(Messages messages) {
        this.messages = messages;
    }

    /** An applier, and its output since the last call. */
    final class Applier implements ApplierOutput {
        private final PlanApplier machine = new PlanApplier(ApplierConfig.DEFAULT, this);
        private final List<Integer> commands = new ArrayList<>();
        private final List<Response> responses = new ArrayList<>();

        @Override
        public void propose(Command.CommitPlans entry) {
            commands.add(messages.commands.of(entry));
        }

        @Override
        public void close(String nodeId, int refusalCount) {
            throw new AssertionError("nodes are not closed here, and " + nodeId + " was");
        }

        @Override
        public void answer(long ticket, PlanAnswer response) {
            responses.add(new Response(ticket, response));
        }
    }

    @Override
    public Applier create() {
        return new Applier();
    }

    @Override
    public Output apply(Applier applier, Input input) {
        applier.commands.clear();
        applier.responses.clear();
        if (input instanceof Input.Lead lead) {
            applier.machine.changeTerm(lead.term());
        } else if (input instanceof Input.Offer offer) {
            applier.machine.offer(offer.ticket(), ((Step.Submit) messages.steps.at(offer.step())).plan());
        } else if (input instanceof Input.Judged judged) {
            applier.machine.judged(
                    (Command.CommitPlans) messages.commands.at(judged.command()),
                    messages.outcomes.at(judged.outcome()),
                    messages.views.get(judged.log()));
        } else {
            applier.machine.flush();
        }
        return new Output(List.copyOf(applier.commands), List.copyOf(applier.responses));
    }

    @Override
    public List<Object> stateFields(Applier applier) {
        return StateFields.of(applier.machine);
    }
}
