package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.worker.SessionCommands;

/** Gives the commands of a worker's session the handlers that they build on. */
record NestedSessionCommands(EntryTx entry) implements SessionCommands.NestedCommands {
    @Override
    public CommandOutcome report(Command.Report reports) {
        return ReportCommands.report(entry, reports);
    }

    @Override
    public CommandOutcome setStatus(Command.SetNodeStatus status) {
        return NodeCommands.setStatus(entry, status);
    }
}
