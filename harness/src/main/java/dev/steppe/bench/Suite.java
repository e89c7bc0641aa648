package dev.steppe.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.doctor.Build;
import dev.steppe.doctor.Check;
import dev.steppe.doctor.Machine;
import dev.steppe.doctor.MachineFiles;
import dev.steppe.doctor.ProcessorTimes;
import dev.steppe.runtime.SystemClocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the parts, and writes their document; see {@code engine/docs/measure/bench.md}. The parts take turns, so that a
 * disturbance spoils one run of several parts instead of all runs of one. A part that fails does not stop the others.
 *
 * <p>{@code engine/docs/reference/reports.md#bench} lists the fields of the document.
 */
public final class Suite {
    /**
     * The suite warns if other processes use more than this share of all processors. The kernel's own threads take a
     * few percent while the disk is busy.
     */
    private static final double BUSY_PCT = 10;

    private final Options options;
    private final List<PartResult> results;
    private final Path directory;
    private final Consumer<String> progress;
    private JsonNode answers = MissingNode.getInstance();

    /**
     * What to run.
     *
     * @param parts at least one
     * @param runCount of each part
     * @param label names the build further, such as by its commit; may be empty
     * @param jmhJar a jar whose published JMH benchmarks follow the parts, or null
     * @param timeoutSeconds for each JVM
     * @param nomad the program that the part {@code region} compares with, or null
     * @param peerData the public data on which the jar's comparisons with other systems run last, or null
     */
    public record Options(
            Set<Part> parts,
            boolean isQuick,
            int runCount,
            long seed,
            String label,
            @Nullable Path jmhJar,
            int timeoutSeconds,
            @Nullable Path nomad,
            @Nullable Path peerData) {
        /** The command that runs the same. */
        String command() {
            String only = EnumSet.copyOf(parts).stream().map(Part::text).collect(Collectors.joining(","));
            return "steppe bench" + (isQuick ? " --quick" : "")
                    + (parts.size() == Part.values().length ? "" : " --only " + only) + " --runs " + runCount
                    + " --seed " + seed + (jmhJar == null ? "" : " --jmh " + jmhJar.getFileName())
                    + (nomad == null ? "" : " --nomad " + nomad.getFileName())
                    + (peerData == null ? "" : " --peers DATA");
        }
    }

    /** Finds the answers with which the document opens. */
    public interface Answering {
        /** The options that repeat this, each after a space. */
        String options();

        /** See {@link dev.steppe.bench.accept.Acceptance#run}. */
        JsonNode answers(Path directory, Consumer<String> progress)
                throws OperatingFault, IOException, InterruptedException;
    }

    /** Writes below {@code directory}, which the caller removes; {@code progress} takes lines for people. */
    public Suite(Options options, Path directory, Consumer<String> progress) throws OperatingFault, IOException {
        this(options, plans(options), directory, progress);
    }

    Suite(Options options, List<PartPlan> plans, Path directory, Consumer<String> progress) {
        this.options = options;
        this.results = plans.stream().map(PartResult::new).toList();
        this.directory = directory;
        this.progress = progress;
    }

    private static List<PartPlan> plans(Options options) throws OperatingFault, IOException {
        List<PartPlan> plans = new ArrayList<>();
        EnumSet.copyOf(options.parts()).stream()
                .filter(Part::isForked)
                .forEach(part -> plans.add(PartPlan.of(part, options.isQuick(), options.seed(), options.nomad())));
        if (options.jmhJar() != null) {
            plans.addAll(PublishedBenchmarks.of(options.jmhJar()));
            if (options.peerData() != null) {
                plans.addAll(PeerComparisons.of(options.jmhJar(), options.peerData()));
            }
        }
        return plans;
    }

    /** Runs everything, once for each suite; returns the document, also if parts have failed. */
    public ObjectNode run(Answering answering) throws OperatingFault, IOException, InterruptedException {
        Instant startedAt = Instant.ofEpochMilli(SystemClocks.epoch().time());
        long startNs = SystemClocks.nano().nanoTime();
        Path ofHosts = Files.createDirectory(directory.resolve("hosts"));
        answers = answering.answers(ofHosts, progress);
        TemporaryDirectories.delete(ofHosts);
        List<PartResult> steps = new ArrayList<>(results);
        for (int run = 1; run < options.runCount(); run++) {
            steps.addAll(
                    results.stream().filter(result -> !result.plan().isOnce()).toList());
        }
        for (int step = 0; step < steps.size(); step++) {
            PartResult result = steps.get(step);
            if (result.error() == null) {
                run(
                        result,
                        "[" + (step + 1) + "/" + steps.size() + "] "
                                + result.plan().name());
            }
        }
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/bench/v1");
        answers.properties().forEach(answer -> root.set(answer.getKey(), answer.getValue()));
        root.put("suite", options.isQuick() ? "quick" : "full");
        root.put("runs", options.runCount());
        root.put("seed", options.seed());
        root.put("command", options.command() + answering.options());
        root.put("startedAt", startedAt.truncatedTo(ChronoUnit.SECONDS).toString());
        root.put("elapsedMs", TimeUnit.NANOSECONDS.toMillis(SystemClocks.nano().nanoTime() - startNs));
        warnings().forEach(root.putArray("warnings")::add);
        environment(root.putObject("environment"));
        answers.at("/hosts/0/checks").forEach(root.putArray("checks")::add);
        ArrayNode parts = root.putArray("parts");
        results.forEach(result -> result.write(parts.addObject()));
        return root;
    }

    /** Why parts have failed. */
    public List<String> errors() {
        return Stream.concat(
                        answers.valueStream().map(answer -> answer.path("error").textValue()),
                        results.stream().map(PartResult::error))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private void run(PartResult result, String step) throws IOException, InterruptedException {
        progress.accept(step + " ...");
        long startNs = SystemClocks.nano().nanoTime();
        ProcessorTimes before = ProcessorTimes.of(MachineFiles.REAL);
        try {
            List<JsonNode> documents = new ArrayList<>();
            for (Fork fork : result.plan().forks()) {
                documents.add(new ForkRunner(directory, options.timeoutSeconds()).run(fork));
            }
            result.add(documents);
            long seconds = TimeUnit.NANOSECONDS.toSeconds(SystemClocks.nano().nanoTime() - startNs);
            progress.accept(step + ": " + result.lastFigure() + " (" + seconds + " s)");
        } catch (OperatingFault | JsonProcessingException fault) {
            result.fail(String.valueOf(fault.getMessage()));
            progress.accept(step + ": failed");
        }
        result.observe(ProcessorTimes.of(MachineFiles.REAL).othersPctSince(before));
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>(errors());
        double othersPct = DoubleStream.concat(
                        results.stream().flatMapToDouble(result -> result.othersPct().stream()),
                        answers.valueStream()
                                .mapToDouble(answer -> answer.path("othersPct").asDouble()))
                .max()
                .orElse(0);
        if (othersPct > BUSY_PCT) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "Other processes used up to %.0f %% of the processors: repeat this on an idle machine.",
                    othersPct));
        }
        if (results.stream().anyMatch(PartResult::isWithoutValue)) {
            warnings.add("There is no knee: even the lowest rate missed the objective.");
        }
        answers.at("/fitness/culprits")
                .forEach(culprit -> warnings.add(culprit.path("message").asText()));
        for (JsonNode host : answers.path("hosts")) {
            host.path("checks")
                    .valueStream()
                    .filter(check -> check.path("verdict").asText().equals(Check.Verdict.UNFIT.text()))
                    .forEach(check -> warnings.add(
                            "The doctor finds " + check.path("name").asText() + " unfit on "
                                    + host.path("name").asText() + ": "
                                    + check.path("value").asText() + "."));
        }
        return warnings;
    }

    /** As a fork saw it, since this JVM may have other flags; without forks, that of the first host. */
    private void environment(ObjectNode node) {
        Stream.concat(
                        results.stream().flatMap(result -> result.environment().stream()),
                        Stream.of(answers.at("/hosts/0/environment")).filter(JsonNode::isObject))
                .findFirst()
                .ifPresentOrElse(
                        facts -> facts.properties().forEach(fact -> node.set(fact.getKey(), fact.getValue())),
                        () -> Machine.environment(MachineFiles.REAL, directory).forEach(node::put));
        node.put("build", Build.describe() + (options.label().isEmpty() ? "" : ", " + options.label()));
    }
}
