package dev.steppe.cli.tools;

import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.jobspec.Jackson;
import dev.steppe.sim.MutantLoader;
import dev.steppe.sim.Simulation;
import dev.steppe.sim.engine.EngineSimulation;
import dev.steppe.sim.region.RegionSimulation;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code steppe sim}: runs deterministic simulations with faults, one for each seed. */
@Command(
        name = "sim",
        description = "Runs deterministic simulations of the production code with faults, and checks every event.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class SimCommand implements Callable<Integer> {
    /** What can be simulated. */
    enum World {
        /** The servers of one region, with their disks and networks. */
        RAFT(Simulation.class, 8),
        /** Rollouts over several regions. */
        REGION(RegionSimulation.class, 60),
        /** The scheduling of one region, on three servers. */
        ENGINE(EngineSimulation.class, 40);

        private final Class<?> simulation;
        private final double seconds;

        World(Class<?> simulation, double seconds) {
            this.simulation = simulation;
            this.seconds = seconds;
        }

        private Map<String, Object> run(
                long firstSeed, long seeds, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
            return switch (this) {
                case RAFT -> Simulation.run(firstSeed, seeds, safetyNs, lines, narrator);
                case REGION -> RegionSimulation.run(firstSeed, seeds, safetyNs, lines, narrator);
                case ENGINE -> EngineSimulation.run(firstSeed, seeds, safetyNs, lines, narrator);
            };
        }
    }

    /** The nodes and jobs of the world {@link World#ENGINE}. */
    enum Workload {
        MIXED,
        BASIC
    }

    private static final long SEEDS_FOR_MUTANT = 1_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private SeedOption seed = new SeedOption(null);

    @Option(names = "--world", required = true, paramLabel = "WORD", description = "What to simulate.")
    private World world = World.RAFT;

    @Option(
            names = "--workload",
            paramLabel = "WORD",
            description = "The nodes and jobs of the world engine. mixed, the default, is the mixed workload on 6"
                    + " to 17 small nodes. basic, the default with --mutant, has services, batch and system jobs"
                    + " in one namespace and pool, on up to 300 nodes.")
    private @Nullable Workload workload;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "Number of seeds to run, from --seed on; 1 by default. Region and engine look for a mutant"
                    + " until the first failure, in up to 1000 seeds.")
    @Range
    private @Nullable Long seeds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Simulated seconds of faults in each seed: 8 for raft, 60 for region, 40 for engine.")
    @Range(from = 0, isAbove = true, to = 3_600)
    private @Nullable Double seconds;

    @Option(
            names = "--mutant",
            paramLabel = "ID",
            description = "Simulate with this known bug from steppe-mutants.jar, which must lie beside steppe.jar."
                    + " mvn package -DskipTests builds both; the profile program does not.")
    private @Nullable String mutant;

    @Option(names = "--trace", paramLabel = "FILE", description = "A file that receives a line for each event.")
    private @Nullable Path traceFile;

    @Override
    public Integer call() throws IOException {
        if (workload != null && world != World.ENGINE) {
            throw new ParameterException(
                    spec.commandLine(), "only --world engine has a --workload; omit it for " + name());
        }
        long firstSeed = seed.choose();
        Map<?, ?> tree;
        if (traceFile == null) {
            tree = play(firstSeed, null);
        } else {
            OutputStream file = Console.outputs(spec).toFile(traceFile);
            try (PrintWriter lines = new PrintWriter(new OutputStreamWriter(file, StandardCharsets.UTF_8))) {
                tree = play(firstSeed, lines);
            }
        }
        List<?> failed = (List<?>) part(tree, "failedSeeds");
        output.print(() -> document(tree), out -> print(out, tree));
        for (Object outcome : failed) {
            Map<?, ?> failure = (Map<?, ?>) outcome;
            if (failure.get("steps") instanceof List<?> steps) {
                output.inform("a short run that violates " + failure.get("invariant") + ":");
                steps.forEach(step -> output.inform("  " + step));
            }
            output.inform("replay: " + replayLine(failure));
        }
        return failed.isEmpty() ? 0 : Console.ERROR_EXIT_CODE;
    }

    private Map<?, ?> play(long firstSeed, @Nullable PrintWriter lines) throws IOException {
        long safetyNs = (long) (seconds() * TimeUnit.SECONDS.toNanos(1));
        if (mutant == null) {
            return isMixed()
                    ? EngineSimulation.Mixed.run(firstSeed, seedCount(), safetyNs, lines, output::inform)
                    : world.run(firstSeed, seedCount(), safetyNs, lines, output::inform);
        }
        try (MutantLoader loader = MutantLoader.open(mutantsJar(), mutant)) {
            Class<?> simulation = isMixed() ? EngineSimulation.Mixed.class : world.simulation;
            return loader.run(simulation, firstSeed, seedCount(), safetyNs, lines, output::inform);
        } catch (MutantLoader.NoSuchMutant refusal) {
            throw new ParameterException(spec.commandLine(), String.valueOf(refusal.getMessage()), refusal);
        }
    }

    /** A known violation of the mixed workload must not pass for the mistake of a mutant. */
    private boolean isMixed() {
        return world == World.ENGINE && (workload == null ? mutant == null : workload == Workload.MIXED);
    }

    private String workloadName() {
        return isMixed() ? "mixed" : "basic";
    }

    private long seedCount() {
        if (seeds != null) {
            return seeds;
        }
        return mutant != null && world != World.RAFT ? -SEEDS_FOR_MUTANT : 1;
    }

    private double seconds() {
        return seconds == null ? world.seconds : seconds;
    }

    /** Beside the running jar; for classes in a directory, beside that directory. */
    private static Path mutantsJar() throws IOException {
        try {
            Path program = Path.of(SimCommand.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return program.resolveSibling("steppe-mutants.jar");
        } catch (URISyntaxException odd) {
            throw new IOException("the program cannot tell where it lies", odd);
        }
    }

    private String document(Map<?, ?> tree) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("schema", "steppe/sim/v1");
        document.put("world", name());
        if (world == World.ENGINE) {
            document.put("workload", workloadName());
        }
        tree.forEach((key, value) -> document.put(String.valueOf(key), value));
        return Jackson.MAPPER.valueToTree(document).toPrettyString();
    }

    private String name() {
        return world.name().toLowerCase(Locale.ROOT);
    }

    private void print(PrintWriter out, Map<?, ?> tree) {
        out.println("world " + name() + ", " + tree.get("seeds") + " seeds from " + tree.get("firstSeed") + ": "
                + ((List<?>) part(tree, "failedSeeds")).size() + " failed");
        out.println(tree.get("events") + " events, " + tree.get("simulatedHours") + " simulated hours in "
                + tree.get("elapsedMs") + " ms, trace " + tree.get("traceHash"));
        ((Map<?, ?>) part(tree, "coverage")).forEach((mark, count) -> out.println("  " + mark + " " + count));
    }

    private static Object part(Map<?, ?> tree, String name) {
        return Objects.requireNonNull(tree.get(name), "the simulation tells all of its parts");
    }

    private String replayLine(Map<?, ?> failed) {
        return "java -jar steppe.jar sim --world " + name() + " --seed " + failed.get("seed") + " --seconds "
                + seconds() + (world == World.ENGINE ? " --workload " + workloadName() : "")
                + (mutant == null ? "" : " --mutant " + mutant);
    }
}
