package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.time.Epoch;
import dev.steppe.state.StateStore;

/** Begins epochs. The timeline is not a row, so the store keeps it beside the transaction. */
final class EpochCommands {
    private final StateStore store;

    EpochCommands(StateStore store) {
        this.store = store;
    }

    CommandOutcome begin(EntryTx entry, Command.BeginEpoch command) {
        Refusal tooNew =
                CommandTable.of(command).checkLevel(command, entry.state().level());
        if (tooNew != null) {
            return entry.refused(tooNew);
        }
        store.begin(new Epoch(entry.index(), entry.nowMs(), command.originMs(), command.salt()));
        return entry.done();
    }
}
