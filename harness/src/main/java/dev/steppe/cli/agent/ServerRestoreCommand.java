package dev.steppe.cli.agent;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.process.RegionRestore;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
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

/** {@code steppe server restore}: brings back a lost region on one of its servers. */
@Command(
        name = "restore",
        description = {
            "Makes this stopped server the only server of its region, from a backup or from its own data.",
            "For a region that lost its majority for good. What only other servers had is lost."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class ServerRestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private AgentSettings settings = new AgentSettings();

    @Option(
            names = "--variables-key",
            paramLabel = "FILE",
            description = "A copy of the region's variables.key, if this server no longer has it.")
    private @Nullable Path keys;

    @Option(
            names = "--any-region",
            description = "Accept the data of a region of another name, or with a cluster id that you chose.")
    private boolean isAnyRegion;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "BACKUP",
            arity = "0..1",
            description = "A backup, or the data of a stopped server; default: the data of this server.")
    private @Nullable Path source;

    @Override
    public Integer call() throws OperatingFault, IOException {
        if (!settings.isGiven()) {
            throw new ParameterException(spec.commandLine(), "--config is missing: name the server's configuration");
        }
        AgentConfig config = settings.read(Map.of()).config();
        RegionRestore.Request request = new RegionRestore.Request(
                Objects.requireNonNullElse(source, config.directory()),
                keys,
                isAnyRegion,
                System.getProperty("user.name"));
        RegionRestore.Result result = new RegionRestore(config, ServerWorld.real()).run(request);
        output.print(() -> document(config, result), out -> print(out, config, result));
        if (!Files.exists(result.keys())) {
            output.warn("warning: " + result.keys() + " is missing; if the region has variables, copy its keys there");
        }
        return 0;
    }

    private static void print(PrintWriter out, AgentConfig config, RegionRestore.Result result) {
        out.println("Region " + config.region() + " is restored up to entry " + result.lastIndex()
                + ", with this server alone.");
        if (result.former() != null) {
            out.println("The server's earlier data is kept in " + result.former() + ".");
        }
        out.println("Start the agent. Further servers join with empty directories and server.joins = true.");
    }

    private static String document(AgentConfig config, RegionRestore.Result result) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/server-restore/v1");
        root.put("region", config.region());
        root.put("clusterId", "0x" + Long.toHexString(result.clusterId()));
        root.put("lastIndex", result.lastIndex());
        root.put("formerDirectory", Objects.toString(result.former(), null));
        return root.toPrettyString();
    }
}
