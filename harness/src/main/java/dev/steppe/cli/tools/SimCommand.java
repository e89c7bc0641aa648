package dev.steppe.cli.tools;

import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.jobspec.Jackson;
import dev.steppe.sim.MutantLoader;
import dev.steppe.sim.SceneFormat;
import dev.steppe.sim.Simulation;
import dev.steppe.sim.engine.EngineSimulation;
import dev.steppe.sim.engine.PipelineSimulation;
import dev.steppe.sim.region.RegionSimulation;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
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
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code steppe sim}: runs deterministic simulations with faults, one for each seed, or replays a scene. */
@Command(
        name = "sim",
        description = "Runs deterministic simulations of the production code with faults, and checks every event.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class SimCommand implements Callable<Integer> {
    /** What can be simulated. */
    enum World {
        /** The servers of one region, with their disks and networks. */
        RAFT(Simulation.class, 8, "[MX]"),
        /** Rollouts over several regions. */
        REGION(RegionSimulation.class, 60, "[RSAT]M|C"),
        /** The scheduling of one region, on three servers. */
        ENGINE(EngineSimulation.class, 40, "[EQ]M"),
        /** Workers that run pipelines, with three servers. */
        PIPELINE(PipelineSimulation.class, 20, "WM");

        private final Class<?> simulation;
        private final double seconds;
        /** A regular expression for the IDs of the mutants that this world is meant to find. */
        private final String mutantIds;

        World(Class<?> simulation, double seconds, String mutantPrefixes) {
            this.simulation = simulation;
            this.seconds = seconds;
            mutantIds = "(" + mutantPrefixes + ")\\d+[a-z]?";
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** The engine runs on Raft, the regions run it on a simplified log, and only pipelines have workers. */
        private boolean runsCodeOf(World other) {
            return switch (this) {
                case RAFT -> other == RAFT;
                case REGION -> other == REGION || other == ENGINE;
                case ENGINE -> other != PIPELINE;
                case PIPELINE -> other != REGION;
            };
        }

        private Map<String, Object> run(
                long firstSeed, long seeds, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
            return switch (this) {
                case RAFT -> Simulation.run(firstSeed, seeds, safetyNs, lines, narrator);
                case REGION -> RegionSimulation.run(firstSeed, seeds, safetyNs, lines, narrator);
                case ENGINE -> EngineSimulation.run(firstSeed, seeds, safetyNs, lines, narrator);
                case PIPELINE -> PipelineSimulation.run(firstSeed, seeds, safetyNs, lines, narrator);
            };
        }

        private Map<String, Object> replay(String scene, @Nullable PrintWriter lines, Consumer<String> narrator)
                throws ParseException {
            return switch (this) {
                case RAFT -> Simulation.replay(scene, lines, narrator);
                case REGION -> RegionSimulation.replay(scene, lines, narrator);
                case ENGINE -> EngineSimulation.replay(scene, lines, narrator);
                case PIPELINE -> PipelineSimulation.replay(scene, lines, narrator);
            };
        }

        /** The world of regions also has scenes of replication. */
        private static World of(String scene) throws ParseException {
            return switch (SceneFormat.worldOf(scene, List.of("raft", "engine", "region", "replication", "pipeline"))) {
                case "raft" -> RAFT;
                case "engine" -> ENGINE;
                case "pipeline" -> PIPELINE;
                default -> REGION;
            };
        }
    }

    /** The nodes and jobs of the world {@link World#ENGINE}. */
    enum Workload {
        MIXED,
        BASIC
    }

    private static final long SEEDS_FOR_MUTANT = 1_000;
    private static final List<String> OPTIONS_OF_SEEDS =
            List.of("--world", "--workload", "--seed", "--seeds", "--seconds", "--write-scene");

    @Spec
    private CommandSpec spec;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private SeedOption seed = new SeedOption(null);

    @Option(names = "--world", paramLabel = "WORD", description = "What to simulate. Required without --scene.")
    private @Nullable World worldOfSeeds;

    /** That of the seeds or of the scene. */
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
            description = "Number of seeds to run, from --seed on; 1 by default. All but raft look for a mutant"
                    + " until the first failure, in up to 1000 seeds.")
    @Range
    private @Nullable Long seeds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Simulated seconds of faults in each seed: 8 for raft, 60 for region, 40 for engine,"
                    + " 20 for pipeline.")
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

    @Option(names = "--scene", paramLabel = "FILE", description = "Replay this scene instead of seeds.")
    private @Nullable Path sceneFile;

    @Option(
            names = "--write-scene",
            paramLabel = "FILE",
            description = "A file that receives the scene to which the first failed seed shrinks.")
    private @Nullable Path shrunkFile;

    @Override
    public Integer call() throws IOException {
        checkOptions();
        Map<?, ?> tree;
        if (traceFile == null) {
            tree = play(null);
        } else {
            OutputStream file = Console.outputs(spec).toFile(traceFile);
            try (PrintWriter lines = new PrintWriter(new OutputStreamWriter(file, StandardCharsets.UTF_8))) {
                tree = play(lines);
            }
        }
        List<?> failed = (List<?>) part(tree, "failedSeeds");
        output.print(() -> document(tree), out -> print(out, tree));
        failed.forEach(failure -> explain((Map<?, ?>) failure));
        Map<?, ?> first = failed.isEmpty() ? Map.of() : (Map<?, ?>) failed.get(0);
        if (shrunkFile != null && first.get("scene") instanceof String scene) {
            Files.writeString(shrunkFile, scene);
            output.inform("replay the scene: java -jar steppe.jar sim --scene " + shrunkFile + mutantOption());
        }
        return failed.isEmpty() ? 0 : Console.ERROR_EXIT_CODE;
    }

    private void checkOptions() {
        ParseResult given = spec.commandLine().getParseResult();
        for (String option : OPTIONS_OF_SEEDS) {
            if (sceneFile != null && given.hasMatchedOption(option)) {
                throw new ParameterException(spec.commandLine(), "a scene determines its whole run; omit " + option);
            }
        }
        if (worldOfSeeds != null) {
            world = worldOfSeeds;
        } else if (sceneFile == null) {
            throw new ParameterException(spec.commandLine(), "name a --world to simulate, or a --scene to replay");
        }
        if (workload != null && world != World.ENGINE) {
            throw new ParameterException(
                    spec.commandLine(), "only --world engine has a --workload; omit it for " + name());
        }
        if (shrunkFile != null) {
            checkWritable(shrunkFile);
        }
        if (sceneFile == null) {
            checkWorldOfMutant();
        }
    }

    /** Changes no file, because a run without a failure writes no scene. */
    private void checkWritable(Path file) {
        Path folder = file.toAbsolutePath().getParent();
        String problem;
        if (folder == null || Files.isDirectory(file)) {
            problem = file + " is a directory; name a file";
        } else if (!Files.isDirectory(folder)) {
            problem = "there is no directory " + folder + "; create it, or name another file";
        } else if (!Files.isWritable(Files.exists(file) ? file : folder)) {
            problem = "cannot write " + file + "; name a writable file";
        } else {
            return;
        }
        throw new ParameterException(spec.commandLine(), "--write-scene: " + problem);
    }

    /** A run that passes must not suggest that the checks overlook a mutant of another world. */
    private void checkWorldOfMutant() {
        for (World home : World.values()) {
            if (home != world && mutant != null && mutant.matches(home.mutantIds)) {
                String origin = mutant + " is a mutant of the world " + home.word() + ", and the world " + name();
                String remedy = sceneFile == null ? "use --world " + home.word() : "use a scene of that world";
                if (!world.runsCodeOf(home)) {
                    throw new ParameterException(spec.commandLine(), origin + " does not run its code; " + remedy);
                }
                output.inform(origin + " may not find it; " + remedy);
            }
        }
    }

    private void explain(Map<?, ?> failure) {
        if (failure.get("steps") instanceof List<?> steps) {
            String run = sceneFile == null ? "a short run" : "the run";
            output.inform(run + " that violates " + failure.get("invariant") + ":");
            steps.forEach(step -> output.inform("  " + step));
        }
        if (failure.get("scene") instanceof String scene) {
            output.inform("a short scene, for --scene:");
            scene.lines().forEach(line -> output.inform("  " + line));
        }
        if (sceneFile == null) {
            output.inform("replay: " + replayLine(failure));
        }
    }

    private Map<?, ?> play(@Nullable PrintWriter lines) throws IOException {
        try {
            return sceneFile == null ? playSeeds(seed.choose(), lines) : replay(read(sceneFile), lines);
        } catch (MutantLoader.NoSuchMutant refusal) {
            throw new ParameterException(spec.commandLine(), String.valueOf(refusal.getMessage()), refusal);
        } catch (ParseException mistake) {
            String place = sceneFile + ", line " + mistake.getErrorOffset();
            throw new ParameterException(spec.commandLine(), place + ": " + mistake.getMessage(), mistake);
        }
    }

    private String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException fault) {
            throw new ParameterException(
                    spec.commandLine(), "--scene: cannot read " + file + ": name a readable file in UTF-8", fault);
        }
    }

    private Map<?, ?> replay(String scene, @Nullable PrintWriter lines)
            throws IOException, MutantLoader.NoSuchMutant, ParseException {
        world = World.of(scene);
        checkWorldOfMutant();
        if (mutant == null) {
            return world.replay(scene, lines, output::inform);
        }
        try (MutantLoader loader = MutantLoader.open(mutantsJar(), mutant)) {
            return loader.replay(world.simulation, scene, lines, output::inform);
        }
    }

    private Map<?, ?> playSeeds(long firstSeed, @Nullable PrintWriter lines)
            throws IOException, MutantLoader.NoSuchMutant {
        long safetyNs = (long) (seconds() * TimeUnit.SECONDS.toNanos(1));
        if (mutant == null) {
            return isMixed()
                    ? EngineSimulation.Mixed.run(firstSeed, seedCount(), safetyNs, lines, output::inform)
                    : world.run(firstSeed, seedCount(), safetyNs, lines, output::inform);
        }
        try (MutantLoader loader = MutantLoader.open(mutantsJar(), mutant)) {
            Class<?> simulation = isMixed() ? EngineSimulation.Mixed.class : world.simulation;
            return loader.run(simulation, firstSeed, seedCount(), safetyNs, lines, output::inform);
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
        if (sceneFile != null) {
            document.put("sceneFile", sceneFile.toString());
        } else if (world == World.ENGINE) {
            document.put("workload", workloadName());
        }
        tree.forEach((key, value) -> document.put(String.valueOf(key), value));
        return Jackson.MAPPER.valueToTree(document).toPrettyString();
    }

    private String name() {
        return world.word();
    }

    private void print(PrintWriter out, Map<?, ?> tree) {
        String played =
                sceneFile == null ? tree.get("seeds") + " seeds from " + tree.get("firstSeed") : "scene " + sceneFile;
        int failedCount = ((List<?>) part(tree, "failedSeeds")).size();
        out.println("world " + name() + ", " + played + ": " + failedCount + " failed");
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
                + mutantOption();
    }

    private String mutantOption() {
        return mutant == null ? "" : " --mutant " + mutant;
    }
}
