package dev.steppe.cli.options;

import dev.steppe.console.ReadableFile;
import dev.steppe.jobfile.JobVariables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** {@code --var} and {@code --var-file}: values for the variables of a job file in HCL. */
public final class VariableOptions {
    @Option(
            names = {"--var", "-var"},
            paramLabel = "NAME=VALUE",
            description = "Sets a variable of a job file in HCL. Wins over files and NOMAD_VAR_NAME.")
    private Map<String, String> assignments = new LinkedHashMap<>();

    @Option(
            names = {"--var-file", "-var-file"},
            paramLabel = "FILE",
            converter = ReadableFile.class,
            description = "Sets variables of a job file in HCL from a file.")
    private List<Path> files = new ArrayList<>();

    public VariableOptions() {}

    /** The given values and the environment of this process. */
    public JobVariables variables() {
        return JobVariables.of(files, assignments);
    }

    /** Whether a value was given on the command line. */
    public boolean areGiven() {
        return !assignments.isEmpty() || !files.isEmpty();
    }
}
