package dev.steppe.applier.explore;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.leader.broker.Lease;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/** The messages between components, by number: each is compared once, when it first occurs. */
final class Messages {
    /** Entries of the log. */
    final Numbers<Command> commands = new Numbers<>();

    final Numbers<CommandOutcome> outcomes = new Numbers<>();
    final Numbers<Lease> leases = new Numbers<>();

    /** The next steps of planners. */
    final Numbers<Step> steps = new Numbers<>();

    /** The changes in views. */
    final Numbers<News> news = new Numbers<>();

    /** The view of each state of the log. */
    final List<StateView> views = new ArrayList<>(List.of(new StateStore().view()));

    /**
     * The changes in a view.
     *
     * @param changed evaluations that were written
     */
    record News(List<Evaluation> changed) {
        /** Takes an ordered copy. */
        News {
            changed = List.copyOf(changed);
        }
    }
}
