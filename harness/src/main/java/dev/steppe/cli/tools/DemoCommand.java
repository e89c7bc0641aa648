package dev.steppe.cli.tools;

import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.DataDirectory;
import dev.steppe.cli.options.DirectoryOption;
import dev.steppe.cli.options.VariableOptions;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.console.ReadableFile;
import dev.steppe.demo.DemoOptions;
import dev.steppe.demo.DemoReport;
import dev.steppe.demo.DemoRun;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.OnFailure;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code steppe demo}: a cluster for each region in this process, and a rollout across the regions. */
@Command(
        name = "demo",
        description = "Starts a cluster for each region in this process and rolls out a job across them.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class DemoCommand implements Callable<Integer> {
    private static final List<String> EXAMPLE_REGIONS = List.of("tokyo", "bangalore", "amsterdam", "sao-paulo");
    private static final double WATCHED_SPEED = 2;
    private static final String BUILT_IN_JOB = "/examples/multiregion.json";

    @Spec
    private CommandSpec spec;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private DirectoryOption directory = new DirectoryOption();

    @Mixin
    private ServerOption servers = new ServerOption();

    @Mixin
    private SeedOption seed = new SeedOption(null);

    @Option(
            names = "--regions",
            paramLabel = "NAME",
            split = ",",
            description = "Regions in rollout order; must match the job's list.")
    private @Nullable List<String> regions;

    @Option(
            names = "--job",
            paramLabel = "FILE",
            converter = ReadableFile.class,
            description = "A job file in HCL or JSON; default: the example job over four regions. Version 1 differs"
                    + " from it in one environment variable.")
    private @Nullable Path jobFile;

    @Mixin
    private VariableOptions variables = new VariableOptions();

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of each region.")
    @Range(to = 10_000)
    private int nodes = 20;

    @Option(names = "--max-parallel", paramLabel = "N", description = "Overrides the job's max_parallel.")
    @Range(from = 0)
    private @Nullable Integer maxParallel;

    @Option(names = "--on-failure", paramLabel = "WORD", description = "Overrides the job's on_failure.")
    private @Nullable OnFailure onFailure;

    @Option(
            names = "--fail",
            paramLabel = "REGION",
            description = "The region whose clients report version 1 as unhealthy.")
    private @Nullable String failing;

    @Option(
            names = "--speed",
            paramLabel = "N",
            description = "Divides the job's durations; 1 is real time. With --ui, the default is 2.")
    @Range(to = 10_000)
    private double speed = 20;

    @Option(
            names = "--script",
            paramLabel = "FILE",
            converter = ReadableFile.class,
            description = "Carries out a script and compares what the regions come to with what it expects.")
    private @Nullable Path script;

    @Option(names = "--ui", description = "Shows the rollout on the web page, and runs until Ctrl-C.")
    private boolean hasPage;

    @Option(names = "--http", paramLabel = "PORT", description = "With --ui: the port of the page; 0 is any free one.")
    @Range(from = 0, to = 65_535)
    private int httpPort = 4_646;

    @Override
    public Integer call() throws OperatingFault, IOException {
        if (script != null) {
            return new ScriptedDemo(spec, output, directory).run(script, speed, seed.choose());
        }
        Job job = job();
        if (hasPage) {
            return show(job);
        } else if (isGiven("--http")) {
            throw usage("--http is the port of the web page: add --ui, or leave it out");
        }
        try (DataDirectory data = directory.open()) {
            DemoOptions options = options(job, data.path());
            List<String> story = Collections.synchronizedList(new ArrayList<>());
            DemoReport report = new DemoRun(
                            options,
                            job,
                            ServerWorld.real().with(DataDirectory.haltSwitch()).seeded(options.seed()),
                            line -> {
                                story.add(line);
                                output.progress(line);
                            })
                    .run();
            output.print(
                    () -> new DemoDocument(report).text(),
                    out -> new DemoScreen(out).print(report, List.copyOf(story)));
        }
        return 0;
    }

    private int show(Job job) throws OperatingFault, IOException {
        if (output.isJson()) {
            throw usage("--ui prints no report: leave out --json, or --ui");
        }
        speed = isGiven("--speed") ? speed : WATCHED_SPEED;
        try (DataDirectory data = directory.open()) {
            DemoOptions options = options(job, data.path());
            ServerWorld world =
                    ServerWorld.real().with(DataDirectory.haltSwitch()).seeded(options.seed());
            new DemoRun(options, job, world, output::progress).show(httpPort, new DemoAudience(job, output));
        }
        return 0;
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private Job job() throws OperatingFault, IOException {
        if (jobFile == null && variables.areGiven()) {
            throw usage("--var and --var-file need a job file: name it with --job");
        }
        Job job = jobFile == null ? builtInJob() : JobFile.read(jobFile, variables.variables());
        String where = jobFile == null ? "the built-in job" : jobFile.toString();
        DemoRun.hindrance(job).ifPresent(message -> {
            throw usage("--job " + where + ": " + message);
        });
        return job;
    }

    private static Job builtInJob() throws OperatingFault, IOException {
        try (InputStream in = DemoCommand.class.getResourceAsStream(BUILT_IN_JOB)) {
            if (in == null) {
                throw new OperatingFault("the built-in job is not in the jar: build it again");
            }
            return JobFile.read("the built-in job", in.readAllBytes());
        }
    }

    private DemoOptions options(Job job, Path path) {
        List<String> wanted =
                job.multiregion() == null ? null : job.multiregion().regionNames();
        List<String> named = regions == null ? (wanted == null ? EXAMPLE_REGIONS : wanted) : List.copyOf(regions);
        if (wanted != null && !wanted.equals(named)) {
            throw usage("--regions " + String.join(",", named) + " is not the list of the job, "
                    + String.join(",", wanted) + ": leave it out, or change one of them");
        }
        List<String> used = wanted == null ? named.subList(0, 1) : named;
        try {
            return new DemoOptions(
                    used,
                    servers.count(),
                    nodes,
                    Optional.ofNullable(maxParallel),
                    Optional.ofNullable(onFailure),
                    Optional.ofNullable(failing),
                    speed,
                    path,
                    seed.choose());
        } catch (IllegalArgumentException refusal) {
            throw usage(String.valueOf(refusal.getMessage()));
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
