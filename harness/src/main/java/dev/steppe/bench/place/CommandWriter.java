package dev.steppe.bench.place;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.replay.RegionLog;
import java.util.ArrayList;
import java.util.List;

/** Writes the commands of operators and clients to a log, whose faults end the benchmark. Owned by one thread. */
public record CommandWriter(RegionLog log) {
    /** Applies the commands. */
    public List<CommandOutcome> write(List<Command> commands) {
        try {
            return log.write(commands);
        } catch (OperatingFault fault) {
            throw new IllegalStateException(fault.getMessage(), fault);
        }
    }

    /** Their clients report this status for these allocations. */
    public void report(List<Allocation> allocations, ClientStatus client, Allocation.Health health) {
        List<Command> commands = new ArrayList<>();
        for (Allocation allocation : allocations) {
            var report = new Command.ReportAllocations.Report(allocation.id(), client, health);
            commands.add(new Command.ReportAllocations(allocation.nodeId(), List.of(report)));
        }
        write(commands);
    }
}
