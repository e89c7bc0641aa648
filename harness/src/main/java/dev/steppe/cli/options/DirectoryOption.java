package dev.steppe.cli.options;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --dir}: where the servers of a command write their data. */
public final class DirectoryOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "A new or empty directory for the data; default: a temporary one.")
    private @Nullable Path directory;

    public DirectoryOption() {}

    /** The directory; a temporary one is on disk. */
    public DataDirectory open() throws IOException {
        return DataDirectory.at(directory, command.commandLine());
    }

    /** A new directory below it, for files that are removed at the end. */
    public DataDirectory openBelow() throws IOException {
        return DataDirectory.temporary(directory);
    }

    /** The directory, which must be in memory. */
    public DataDirectory openUnforced() throws IOException, OperatingFault {
        return DataDirectory.unforced(directory, command.commandLine());
    }
}
