package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.DataDirectory;
import dev.steppe.cli.options.DirectoryOption;
import dev.steppe.console.OutputOptions;
import dev.steppe.demo.RolloutScript;
import dev.steppe.demo.ScriptReader;
import dev.steppe.demo.ScriptRun;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code steppe demo --script}: prints what the steps of a script come to, until one differs from what is expected. */
final class ScriptedDemo {
    /** Options that a script does not decide. */
    private static final List<String> ALLOWED = List.of("--script", "--speed", "--seed", "--dir", "--json");

    private final CommandSpec command;
    private final OutputOptions output;
    private final DirectoryOption directory;

    ScriptedDemo(CommandSpec command, OutputOptions output, DirectoryOption directory) {
        this.command = command;
        this.output = output;
        this.directory = directory;
    }

    /** Runs the script; the exit code is 0 if everything was as expected, else 1. */
    int run(Path file, double speed, long seed) throws OperatingFault, IOException {
        for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
            if (!ALLOWED.contains(option.longestName())) {
                throw new ParameterException(
                        command.commandLine(),
                        option.longestName() + " does not go with --script: the script describes regions and job");
            }
        }
        RolloutScript script = ScriptReader.read(file);
        List<String> transcript = new ArrayList<>();
        try (DataDirectory data = directory.open()) {
            ServerWorld world =
                    ServerWorld.real().with(DataDirectory.haltSwitch()).seeded(seed);
            Optional<String> difference = new ScriptRun(script, speed, data.path(), world, line -> {
                        transcript.add(line);
                        if (!output.isJson()) {
                            output.print(() -> "", out -> out.println(line));
                        }
                    })
                    .run();
            if (output.isJson()) {
                output.print(() -> document(seed, transcript, difference), out -> {});
            }
            difference.ifPresent(output::warn);
            return difference.isEmpty() ? 0 : 1;
        }
    }

    private static String document(long seed, List<String> transcript, Optional<String> difference) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/demo-script/v1");
        root.put("seed", seed);
        root.put("expected", difference.isEmpty());
        root.put("difference", difference.orElse(null));
        transcript.forEach(root.putArray("transcript")::add);
        return root.toPrettyString();
    }
}
