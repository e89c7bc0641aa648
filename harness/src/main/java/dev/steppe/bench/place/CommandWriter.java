package dev.steppe.bench.place;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.replay.RegionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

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

    /** Registers a job; returns its evaluation. */
    public Evaluation submit(Job job) {
        CommandOutcome outcome =
                write(List.of(new Command.SubmitJob(job, Command.ANY_INDEX, 0))).get(0);
        if (!(outcome instanceof CommandOutcome.JobRegistered registered)) {
            throw new IllegalStateException("a job was refused: " + outcome);
        }
        return Objects.requireNonNull(log.view().evaluation(registered.evalId()));
    }
}
