package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import dev.steppe.base.OperatingFault;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The comparisons with other systems that a jar selects for the report, each entry as a part.
 *
 * <p>The arguments of each {@link Selection} in the jar's {@code peers.json} begin with {@code steppe} or with a main
 * class of the jar. The program gets {@code --report DIR}, and writes its document there. Each of the entry's
 * {@code figures} has a {@code name}, a {@code label}, the {@code pointer} to its value in that document, and may have
 * a {@code divisor}. The first is the main figure.
 */
final class PeerComparisons {
    private static final String SELECTION = "peers.json";
    private static final String CLASS_PATH = "peers.classpath";
    private static final String STEPPE = "steppe";

    /** Begins an argument that names a file among the public data. */
    private static final String DATA = "DATA/";

    /** An argument that stands for a directory on the measured disk. */
    private static final String DISK = "DIR";

    private PeerComparisons() {}

    private record Program(Path jar, String libraries, Path data, List<String> arguments, List<Metric> metrics)
            implements Fork {
        private boolean isSteppe() {
            return arguments.get(0).equals(STEPPE);
        }

        @Override
        public List<Metric> metricsOf(JsonNode document) {
            return metrics;
        }

        @Override
        public Optional<String> command() {
            String java = "java $FLAGS -cp " + jar.getFileName() + ":$(cat " + CLASS_PATH + ") ";
            return Optional.of((isSteppe() ? "" : java) + String.join(" ", arguments));
        }

        @Override
        public String classPath() {
            return isSteppe() ? Fork.super.classPath() : jar + File.pathSeparator + libraries;
        }

        @Override
        public List<String> program(Path directory) {
            List<String> words = new ArrayList<>(List.of(isSteppe() ? STEPPE_MAIN : arguments.get(0)));
            for (String argument : arguments.subList(1, arguments.size())) {
                words.add(argument.equals(DISK) ? directory.toString() : resolved(argument, data));
            }
            words.addAll(List.of("--report", directory.toString()));
            return words;
        }
    }

    /** The parts of {@code jar}, on the public data in the directory {@code data}; starts nothing. */
    static List<PartPlan> of(Path jar, Path data) throws OperatingFault, IOException {
        List<Selection> entries = Selection.read(jar, SELECTION);
        Path libraries = jar.resolveSibling(CLASS_PATH);
        if (!Files.isRegularFile(libraries)) {
            throw new OperatingFault(
                    libraries + " is missing: name the benchmarks.jar in the folder where it was built");
        }
        String classPath = Files.readString(libraries).strip();
        List<PartPlan> plans = new ArrayList<>();
        for (Selection entry : entries) {
            for (String argument : entry.arguments()) {
                if (argument.startsWith(DATA) && !Files.exists(Path.of(resolved(argument, data)))) {
                    throw new OperatingFault(resolved(argument, data) + " is missing: benchmarks/README.md says which"
                            + " public data --peers needs");
                }
            }
            plans.add(entry.plan(new Program(jar, classPath, data, entry.arguments(), metrics(entry))));
        }
        return plans;
    }

    private static String resolved(String argument, Path data) {
        return argument.startsWith(DATA)
                ? data.resolve(argument.substring(DATA.length())).toString()
                : argument;
    }

    private static List<Metric> metrics(Selection entry) {
        List<Metric> metrics = new ArrayList<>();
        for (JsonNode figure : entry.node().path("figures")) {
            String pointer = figure.path("pointer").asText();
            double divisor = figure.path("divisor").asDouble(1);
            metrics.add(new Metric(
                    figure.path("name").asText(),
                    figure.path("label").asText(),
                    metrics.isEmpty() ? Metric.Role.MAIN : Metric.Role.DETAIL,
                    document -> divided(document.at(pointer), divisor)));
        }
        return metrics;
    }

    private static JsonNode divided(JsonNode value, double divisor) {
        return value.isNumber() ? DoubleNode.valueOf(value.asDouble() / divisor) : value;
    }
}
