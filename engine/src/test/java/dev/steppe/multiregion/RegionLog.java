package dev.steppe.multiregion;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.leader.Decisions;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/** A region's log and state machine as an atomic register: an applied entry is committed. */
final class RegionLog {
    private final List<StateView> published = new ArrayList<>();
    private EngineFsm fsm = new EngineFsm(published::add);
    private final EntryPosition at = new EntryPosition();
    private long index;

    RegionLog() {
        fsm.applied(0, 0);
    }

    /** Begins anew, as an empty region at this apply level. */
    void holdAt(int level) {
        fsm = EngineFsm.withoutShortcuts(StateStore.ofEmptyLog(), published::add);
        apply(new Command.RaiseLevel(level), 1, 0);
    }

    StateView view() {
        return published.get(published.size() - 1);
    }

    CommandOutcome apply(Command command, long term, long logTimeMs) {
        index++;
        CommandOutcome outcome =
                fsm.apply(at.at(index, term, logTimeMs), Decisions.of(command, view(), index - 1, logTimeMs));
        fsm.applied(index, logTimeMs);
        published.subList(0, published.size() - 1).clear();
        return outcome;
    }
}
