package dev.steppe.cli.agent;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.raft.recovery.BackupVerdict;
import dev.steppe.raft.recovery.LogBackup;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe log backup}: copies the data directory of a running or stopped server without changing it. */
@Command(
        name = "backup",
        description = {
            "Copies the data directory of a server, which may be running, and verifies the copy.",
            "Restore the backup as this member's directory, or create a new group from it (log recover)."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class BackupCommand implements Callable<Integer> {
    @Option(names = "--to", required = true, paramLabel = "BACKUP", description = "A new or empty directory.")
    private Path target = Path.of("");

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "DIR", description = "The data directory of a running or stopped member.")
    private Path source = Path.of("");

    @Override
    public Integer call() throws OperatingFault {
        BackupVerdict verdict = LogBackup.take(source, target);
        if (verdict instanceof BackupVerdict.BackedUp backup) {
            output.print(() -> document(backup), out -> out.println(messages(backup)));
            return 0;
        }
        throw new OperatingFault(((BackupVerdict.Refused) verdict).sentence());
    }

    private String messages(BackupVerdict.BackedUp backup) {
        return target + " holds all entries up to " + backup.lastIndex() + " (term " + backup.lastTerm()
                + ") of member " + backup.memberId() + " of cluster 0x" + Long.toHexString(backup.clusterId())
                + ", read back and compared.";
    }

    private static String document(BackupVerdict.BackedUp backup) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/log-backup/v1");
        root.put("clusterId", "0x" + Long.toHexString(backup.clusterId()));
        root.put("memberId", backup.memberId());
        root.put("snapshotIndex", backup.snapshotIndex());
        root.put("lastIndex", backup.lastIndex());
        root.put("lastTerm", backup.lastTerm());
        return root.toPrettyString();
    }
}
