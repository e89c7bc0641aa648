package dev.steppe.bench.place;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/** Writes the commands of operators and clients to a region; a refusal ends the benchmark. Owned by one thread. */
public record CommandWriter(SteppedRegion region) implements AutoCloseable {
    private static final int NODES_AT_ONCE = 250;

    /** Opens a region with the nodes and settings of {@code fleet}. */
    public static CommandWriter open(SteppedRegion.Builder builder, Fleet fleet) {
        try {
            CommandWriter writer = new CommandWriter(builder.open());
            writer.write(fleet.commands(NODES_AT_ONCE));
            return writer;
        } catch (OperatingFault fault) {
            throw new IllegalStateException(fault.getMessage(), fault);
        }
    }

    /** A command for each allocation, in which its client reports this status. */
    public static List<Command> reports(List<Allocation> allocations, ClientStatus client, Allocation.Health health) {
        List<Command> commands = new ArrayList<>();
        for (Allocation allocation : allocations) {
            var report = new ReportItem(allocation.id(), client, health);
            commands.add(Command.Report.of(allocation.nodeId(), List.of(report)));
        }
        return commands;
    }

    public StateView view() {
        return region.view();
    }

    /** Returns when the commands are applied. */
    public List<CommandOutcome> write(List<? extends Command> commands) {
        List<CommandOutcome> outcomes = region.write(commands);
        for (CommandOutcome outcome : outcomes) {
            if (outcome instanceof CommandOutcome.Refused refused) {
                throw new IllegalStateException("a command was refused: " + refused.sentence());
            }
        }
        return outcomes;
    }

    @Override
    public void close() {
        region.close();
    }
}
