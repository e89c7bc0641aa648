package dev.steppe.cli.agent;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.recovery.ForceNewCluster;
import dev.steppe.raft.recovery.ForceNewClusterVerdict;
import dev.steppe.raft.recovery.NewGroup;
import dev.steppe.raft.recovery.RecoveredClusterId;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import dev.steppe.runtime.SeededEntropy;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code steppe log recover}: creates a new group from the directory of one stopped member, or a copy of it, after the
 * majority of the old group was lost for good. The directory is only read; the new group gets its own.
 */
@Command(
        name = "recover",
        description = {
            "Creates a new group with a new id and a single member from the data of one stopped member.",
            "For a group that lost its majority for good, or to restore a backup. Data that only others had is lost.",
            "Stop all servers of the old group first. They can join the new one with an empty directory only."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
final class RecoverCommand implements Callable<Integer> {
    private static final Pattern ADDRESS = Pattern.compile("(\\[[^\\[\\]]+]|[^:\\[\\]]+)(?::([0-9]{1,5}))?");

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--unsafe-new-cluster",
            required = true,
            description = "Confirms that you accept the loss of acknowledged commands.")
    private boolean isUnderstood;

    @Option(names = "--to", required = true, paramLabel = "NEW", description = "A new or empty directory.")
    private Path target = Path.of("");

    @Option(
            names = "--address",
            required = true,
            paramLabel = "HOST[:PORT]",
            description = "The address at which others will reach the member.")
    private String address = "";

    @Option(
            names = "--cluster",
            description = "The new cluster id, decimal or 0x…; default: one that agents accept, which is printed.")
    private @Nullable String cluster;

    @Option(names = "--by", description = "The operator's name, for the record; default: the user of this process.")
    private @Nullable String by;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "DIR", description = "The data directory of a stopped member, or a copy of it.")
    private Path source = Path.of("");

    @Override
    public Integer call() throws OperatingFault {
        if (!isUnderstood) {
            throw new ParameterException(spec.commandLine(), "not without --unsafe-new-cluster");
        }
        NewGroup wanted = wanted();
        ForceNewClusterVerdict verdict;
        try (ReadOnlyDirectory old = ReadOnlyDirectory.open(source);
                StorageDirectory fresh = hold()) {
            verdict = ForceNewCluster.rescue(old, fresh, wanted, SeededEntropy.fromSystem());
        }
        if (verdict instanceof ForceNewClusterVerdict.Rescued rescued) {
            output.print(() -> document(wanted, rescued), out -> out.println(messages(wanted, rescued)));
            return 0;
        }
        throw new OperatingFault(((ForceNewClusterVerdict.Refused) verdict).sentence());
    }

    private StorageDirectory hold() throws OperatingFault {
        if (FileDirectory.hold(target) instanceof DirectoryVerdict.Held held) {
            return held.directory();
        }
        throw new OperatingFault("a server runs on " + target + ": name an empty directory");
    }

    private NewGroup wanted() throws OperatingFault {
        Membership.Server member = member();
        long nowMs = Clock.systemUTC().millis();
        long clusterId = cluster == null ? RecoveredClusterId.after(oldClusterId(), nowMs) : idOf(cluster);
        try {
            String name = by == null ? System.getProperty("user.name") : by;
            return new NewGroup(clusterId, member.host(), member.port(), name, nowMs);
        } catch (IllegalArgumentException refusal) {
            throw new ParameterException(spec.commandLine(), "cannot be: " + refusal.getMessage(), refusal);
        }
    }

    /** 0 if the identity cannot be read; the recovery then refuses the directory. */
    private long oldClusterId() throws OperatingFault {
        try (ReadOnlyDirectory old = ReadOnlyDirectory.open(source)) {
            LogIdentity identity = LogInspection.identityOf(old);
            return identity == null ? 0 : identity.clusterId();
        }
    }

    /** The new group's only member. An invalid address is rejected here, before the new directory is created. */
    private Membership.Server member() {
        Matcher parts = ADDRESS.matcher(address);
        boolean isAddress = parts.matches();
        String port = isAddress && parts.group(2) != null ? parts.group(2) : "0";
        try {
            return new Membership.Server(
                    1, 0, isAddress ? Objects.requireNonNullElse(parts.group(1), "") : "", Integer.parseInt(port));
        } catch (IllegalArgumentException refusal) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--address is '" + address + "'; write HOST or HOST:PORT, with a port up to 65535 and an IPv6"
                            + " address in brackets",
                    refusal);
        }
    }

    private long idOf(String text) {
        try {
            return text.startsWith("0x") ? Long.parseUnsignedLong(text.substring(2), 16) : Long.parseLong(text);
        } catch (NumberFormatException refusal) {
            throw new ParameterException(spec.commandLine(), "no cluster id: " + text, refusal);
        }
    }

    private String messages(NewGroup wanted, ForceNewClusterVerdict.Rescued rescued) {
        String tail = rescued.isTailLeft() ? "Bytes behind it that nothing explains were left behind.\n" : "";
        return "Cluster 0x" + Long.toHexString(wanted.clusterId()) + " begins in " + target + " with member "
                + rescued.memberId() + " alone and all entries up to " + rescued.lastIndex() + " (term "
                + rescued.lastTerm() + ") of cluster 0x" + Long.toHexString(rescued.oldClusterId()) + ".\n" + tail
                + "Start it with the new id, which an agent finds by itself; let others join with empty directories.";
    }

    private static String document(NewGroup wanted, ForceNewClusterVerdict.Rescued rescued) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/log-recover/v1");
        root.put("clusterId", "0x" + Long.toHexString(wanted.clusterId()));
        root.put("oldClusterId", "0x" + Long.toHexString(rescued.oldClusterId()));
        root.put("memberId", rescued.memberId());
        root.put("snapshotIndex", rescued.snapshotIndex());
        root.put("lastIndex", rescued.lastIndex());
        root.put("lastTerm", rescued.lastTerm());
        root.put("tornTail", rescued.isTailLeft());
        return root.toPrettyString();
    }
}
