package dev.steppe.gate;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.ReadableFile;
import dev.steppe.console.TemporaryDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code steppe gate}: compares the benchmarks of two builds. */
@Command(
        name = "gate",
        description = "Compares the JMH benchmarks of two builds on this machine: exit code 3 if one became worse.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class GateCommand implements Callable<Integer> {
    private static final int REGRESSION_EXIT_CODE = 3;
    private static final int UNCLEAR_EXIT_CODE = 4;
    private static final int NAMED_MAX = 5;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--base",
            paramLabel = "JAR",
            converter = ReadableFile.class,
            description = "The benchmarks of the build before the change.")
    private @Nullable Path baseFile;

    @Option(
            names = "--head",
            paramLabel = "JAR",
            converter = ReadableFile.class,
            description = "The benchmarks of the build with the change.")
    private @Nullable Path headFile;

    @Option(
            names = "--include",
            paramLabel = "REGEX",
            description =
                    "The benchmarks to run, as for JMH. Default: those that the jar names for a gate, or else all.")
    private @Nullable String include;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            converter = ReadableFile.class,
            description = "Thresholds and effort, in JSON.")
    private @Nullable Path configFile;

    @Option(names = "--out", paramLabel = "DIR", description = "A directory for the results in several formats.")
    private @Nullable Path outDirectory;

    @Option(
            names = "--dry-run",
            description = "Compare one build with itself, print how much the results vary, and propose thresholds.")
    private boolean isDryRun;

    @Option(
            names = "--java",
            paramLabel = "FILE",
            converter = ReadableFile.class,
            description = "The java program that runs the benchmarks; default: the one that runs this command.")
    private Path java = Path.of(System.getProperty("java.home"), "bin", "java");

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() throws OperatingFault, IOException, InterruptedException {
        BenchmarksJar head = BenchmarksJar.open(jar(headFile, baseFile, "--head"));
        BenchmarksJar base = isDryRun ? head : BenchmarksJar.open(jar(baseFile, null, "--base"));
        GateConfig config = configFile == null ? GateConfig.DEFAULT : GateConfigFile.read(configFile);
        if (include != null) {
            config = config.including(include);
        } else if (config.include().isEmpty()) {
            config = config.including(head.include());
        }
        Path temporary = Files.createTempDirectory("steppe-");
        TemporaryDirectories.add(temporary);
        try {
            Path directory = outDirectory == null ? temporary : Files.createDirectories(outDirectory);
            GateFiles files = new GateFiles(directory);
            GateReport report = run(new JmhForks(java, base, head, config, temporary), config, files);
            String document = isDryRun ? GateDocument.ofDryRun(report) : GateDocument.text(report);
            files.write(report, document);
            output.print(() -> document, out -> new GateScreen(out).print(report, isDryRun));
            return exitCode(report);
        } finally {
            TemporaryDirectories.delete(temporary);
        }
    }

    /** One of the jars; in a dry run, {@code other} will do. */
    private Path jar(@Nullable Path file, @Nullable Path other, String option) {
        Path chosen = file == null && isDryRun ? other : file;
        if (chosen == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "the option " + option + " is missing: name the jar of " + (isDryRun ? "a build" : "each build"));
        }
        return chosen;
    }

    private GateReport run(JmhForks forks, GateConfig config, GateFiles files)
            throws OperatingFault, IOException, InterruptedException {
        SortedSet<String> ofBase = list(forks, ForkSide.BASE);
        SortedSet<String> ofHead = list(forks, ForkSide.HEAD);
        if (ofBase.isEmpty() && ofHead.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "no benchmark matches " + config.include() + ": name others with --include");
        }
        SortedSet<String> common = new TreeSet<>(ofBase);
        common.retainAll(ofHead);
        List<String> notes = new ArrayList<>();
        noteLone("base", ofBase, common, notes);
        noteLone("head", ofHead, common, notes);
        try {
            return new GateRun(config, forks, files, output::progress)
                    .run(common)
                    .because(notes);
        } catch (OperatingFault fault) {
            files.keepLog(forks.log());
            throw fault;
        }
    }

    private SortedSet<String> list(JmhForks forks, ForkSide side)
            throws OperatingFault, IOException, InterruptedException {
        try {
            return forks.list(side);
        } catch (IllegalArgumentException refusal) {
            throw new ParameterException(spec.commandLine(), "--include: " + refusal.getMessage(), refusal);
        }
    }

    private static void noteLone(String side, Collection<String> names, Collection<String> common, List<String> notes) {
        List<String> lone = new ArrayList<>(names);
        lone.removeAll(common);
        if (!lone.isEmpty()) {
            notes.add("only the " + side + " build has "
                    + String.join(", ", lone.subList(0, Math.min(NAMED_MAX, lone.size())))
                    + (lone.size() > NAMED_MAX ? " and " + (lone.size() - NAMED_MAX) + " more benchmarks" : "")
                    + ", which cannot be compared");
        }
    }

    private int exitCode(GateReport report) {
        if (isDryRun) {
            return report.isComplete() ? 0 : UNCLEAR_EXIT_CODE;
        }
        return switch (report.verdict()) {
            case PASS -> 0;
            case REGRESSION -> REGRESSION_EXIT_CODE;
            case UNCLEAR -> UNCLEAR_EXIT_CODE;
        };
    }
}
