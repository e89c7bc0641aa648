package dev.steppe.cli.agent;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.LogInspection.Verdict;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.node.EmptyHashFile;
import dev.steppe.raft.node.SkipFile;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotPosition;
import dev.steppe.raft.snapshot.SnapshotStore;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code steppe log}: inspects the data directory of a stopped server without changing it. Reads every byte that a
 * start would read. The subcommands are {@link BackupCommand}, {@link RecoverCommand} and {@link SkipCommand}.
 */
@Command(
        name = "log",
        description = "Inspects, copies or repairs the data directory of a server.",
        mixinStandardHelpOptions = true,
        footer = {
            "%nThe data directory of an agent's server is `data_dir/server`. Except for `backup`, these"
                    + " commands need a stopped server.",
            "%n`inspect` and `verify` change nothing. Their `verdict` is `clean`, `torn-tail` (an interrupted"
                    + " write, which a start truncates) or `damaged` (forced entries are lost or changed). Damage in"
                    + " the log or in `skips` prevents a start.",
            "%nIn their JSON, `place` (`file`, `offset`, `index`) and `reason` locate the torn tail or the"
                    + " damage. `firstIndex` and `lastIndex` bound the log, and `watermark` is the last entry that was"
                    + " certainly forced. `term`, `vote`, `quarantine` and `formatVersion` are the server's stored"
                    + " values. `segments` lists the log's files with their entries, and `damagedCopies` the redundant"
                    + " files that a start rewrites.",
            "%nThe JSON of `recover` has `clusterId`, `oldClusterId`, `memberId`, `snapshotIndex`,"
                    + " `lastIndex`, `lastTerm`, and `tornTail`, which is true if bytes after the last entry were left"
                    + " behind."
        },
        subcommands = {BackupCommand.class, RecoverCommand.class, SkipCommand.class},
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class LogCommand extends ParentCommand {
    @Command(
            name = "inspect",
            description = "Shows the contents of a data directory by segment.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    int inspect(
            @Parameters(paramLabel = "DIR", description = "The data directory.") Path directory,
            @Mixin OutputOptions output)
            throws OperatingFault {
        return look(directory, output, true);
    }

    @Command(
            name = "verify",
            description = "Checks whether a server could start with a data directory.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    int verify(
            @Parameters(paramLabel = "DIR", description = "The data directory.") Path directory,
            @Mixin OutputOptions output)
            throws OperatingFault {
        return look(directory, output, false);
    }

    private static int look(Path path, OutputOptions output, boolean showsSegments) throws OperatingFault {
        LogInspection inspection;
        try (ReadOnlyDirectory directory = ReadOnlyDirectory.open(path)) {
            inspection = withSmallFiles(LogInspection.of(directory, newestSnapshot(directory, output)), directory);
        }
        output.print(() -> LogDocument.text(inspection), out -> print(out, inspection, showsSegments));
        return inspection.verdict() == Verdict.DAMAGED ? Console.ERROR_EXIT_CODE : 0;
    }

    /** Adds the files that a start reads besides log and snapshot; throws the fault of a start for damaged skips. */
    private static LogInspection withSmallFiles(LogInspection inspection, StorageDirectory directory)
            throws OperatingFault {
        LogIdentity identity = LogInspection.identityOf(directory);
        if (identity == null || inspection.verdict() == Verdict.DAMAGED) {
            return inspection;
        }
        SkipFile.read(directory, identity.clusterId());
        return EmptyHashFile.damage(directory, identity.clusterId())
                .map(inspection::with)
                .orElse(inspection);
    }

    /** The newest valid snapshot, which a start would use; invalid ones are reported. */
    private static LogPosition newestSnapshot(StorageDirectory directory, OutputOptions output) throws OperatingFault {
        LogIdentity identity = LogInspection.identityOf(directory);
        if (identity == null) {
            return LogPosition.ORIGIN;
        }
        SnapshotStore store = SnapshotStore.open(directory, identity.clusterId());
        boolean isMoreUnknown = true;
        while (isMoreUnknown) {
            isMoreUnknown = store.verifyNext();
        }
        store.refusals().forEach(output::warn);
        SnapshotHeader newest = store.newest();
        if (newest == null) {
            return LogPosition.ORIGIN;
        }
        SnapshotPosition position = newest.position();
        return new LogPosition(position.index(), position.term(), position.chainCrc(), position.logTimeMs());
    }

    private static void print(PrintWriter out, LogInspection inspection, boolean showsSegments) {
        out.println(message(inspection));
        inspection.damagedCopies().forEach(copy -> out.println(copy.message()));
        LogInspection.HardState hardState = inspection.hardState();
        if (hardState != null) {
            String vote = hardState.votedFor() < 0 ? "no vote" : "vote for " + hardState.votedFor();
            out.println("term " + hardState.term() + ", " + vote + ", quarantine "
                    + hardState.quarantine().toLowerCase(Locale.ROOT));
        }
        if (showsSegments) {
            for (LogInspection.Segment segment : inspection.segments()) {
                String entries = segment.firstIndex() == 0
                        ? "no entries"
                        : "entries " + segment.firstIndex() + " to " + segment.lastIndex();
                out.println(segment.fileName() + ": " + entries + ", " + segment.lengthBytes() + " bytes");
            }
        }
    }

    private static String message(LogInspection inspection) {
        String held = inspection.lastIndex() < inspection.firstIndex() || inspection.firstIndex() == 0
                ? "no entries"
                : "entries " + inspection.firstIndex() + " to " + inspection.lastIndex();
        String forced = ", forced up to " + inspection.watermark().index() + " (term "
                + inspection.watermark().term() + ")";
        return switch (inspection.verdict()) {
            case CLEAN -> "clean: " + held + forced;
            case TORN_TAIL -> "torn tail at " + inspection.filePosition() + ", a start would cut it: " + held + forced;
            case DAMAGED ->
                "damaged at " + inspection.filePosition() + " (" + inspection.reason() + "), before it " + held
                        + forced;
        };
    }
}
