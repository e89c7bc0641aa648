package dev.steppe.cli.agent;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.recovery.EntrySkip;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code steppe log skip}: makes a stopped member skip a command on which its state machine fails at every start. */
@Command(
        name = "skip",
        description = {
            "Makes a stopped member skip a command that the state machine cannot apply.",
            "A member that stops at such a command reports its index and term. Run this for every member, then start",
            "them: they compare their states, and a member that differs from the majority stops."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class SkipCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--index", required = true, description = "Index of the entry.")
    private long index;

    @Option(
            names = "--term",
            required = true,
            description = "Term of the entry, to make sure that it is the right one.")
    private long term;

    @Parameters(paramLabel = "DIR", description = "The data directory of a stopped member.")
    private Path path = Path.of("");

    @Override
    public Integer call() throws OperatingFault {
        SkippedEntry entry = entry();
        try (StorageDirectory directory = hold()) {
            String refusal = EntrySkip.skip(directory, entry);
            if (refusal != null) {
                throw new OperatingFault(refusal);
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println("The member of " + path + " skips entry " + index + " of term " + term
                + ". Do the same on every other member before you start them.");
        out.flush();
        return 0;
    }

    private SkippedEntry entry() {
        try {
            return new SkippedEntry(index, term);
        } catch (IllegalArgumentException refusal) {
            throw new ParameterException(spec.commandLine(), String.valueOf(refusal.getMessage()), refusal);
        }
    }

    private StorageDirectory hold() throws OperatingFault {
        if (!Files.isDirectory(path)) {
            throw new OperatingFault(path + " is no directory: name the data directory of a member");
        }
        if (FileDirectory.hold(path) instanceof DirectoryVerdict.Held held) {
            return held.directory();
        }
        throw new OperatingFault("a server runs on " + path + ": stop it first");
    }
}
