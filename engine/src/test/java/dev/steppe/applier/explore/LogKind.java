package dev.steppe.applier.explore;

import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/** Applies one entry at a time, with one view each. {@link PlacementRules} checks every new entry. */
final class LogKind implements Automaton.Kind<LogKind.Applying, LogKind.Entry, LogKind.Applied> {
    private final Messages messages;

    /** One log entry. */
    record Entry(long term, long logTimeMs, int command) {}

    /** The effect of an entry; outcome and news by number. */
    record Applied(StateView view, int outcome, int news) {}

    LogKind(Messages messages) {
        this.messages = messages;
    }

    /** A state machine and its newest view. */
    final class Applying {
        private final EngineFsm fsm = new EngineFsm(newer -> view = newer);
        private final EntryPosition at = new EntryPosition();
        private StateView view = new StateStore().view();

        private CommandOutcome apply(Entry entry) {
            long index = view.index() + 1;
            CommandOutcome outcome =
                    fsm.apply(at.at(index, entry.term(), entry.logTimeMs()), messages.commands.at(entry.command()));
            fsm.applied(index, entry.logTimeMs());
            return outcome;
        }
    }

    @Override
    public Applying create() {
        return new Applying();
    }

    @Override
    public Applied apply(Applying machine, Entry entry) {
        StateView before = machine.view;
        CommandOutcome outcome = machine.apply(entry);
        StateView after = machine.view;
        PlacementRules.checkEntry(before, after, entry.term(), messages.commands.at(entry.command()));
        List<Evaluation> changed = new ArrayList<>();
        for (long id : after.journal().evaluations()) {
            Evaluation row = after.evaluation(id);
            if (row != null) {
                changed.add(row);
            }
        }
        Messages.News news = new Messages.News(changed);
        return new Applied(after, messages.outcomes.of(outcome), messages.news.of(news));
    }

    @Override
    public void repeat(Applying machine, Entry entry) {
        machine.apply(entry);
    }

    @Override
    public List<Object> stateFields(Applying machine) {
        return List.of(machine.view.index(), machine.view.logTimeMs(), machine.view.stateHash());
    }
}
