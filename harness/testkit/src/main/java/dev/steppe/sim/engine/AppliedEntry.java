package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.state.StateView;

/** A committed entry, with the views right before and after it. */
record AppliedEntry(long term, Command command, CommandOutcome outcome, StateView before, StateView after) {
    long index() {
        return after.index();
    }
}
