package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A measurement that takes a JVM of its own, and the figures that it yields. */
interface Fork {
    /** The file in a fork's directory to which it writes its document. */
    String DOCUMENT = "report.json";

    /** The directory in a fork's directory for its data. */
    String DATA = "data";

    String STEPPE_MAIN = "dev.steppe.cli.SteppeMain";

    /** The figures in a document of this fork. */
    List<Metric> metricsOf(JsonNode document);

    /** The command with which a user runs the same; empty if there is none. */
    Optional<String> command();

    /** The main class and its arguments, for a run in {@code directory}. */
    List<String> program(Path directory);

    default String classPath() {
        return System.getProperty("java.class.path");
    }

    /** A run of {@link ForkMain}. */
    record Own(List<String> arguments, List<Metric> metrics) implements Fork {
        @Override
        public List<Metric> metricsOf(JsonNode document) {
            return metrics;
        }

        @Override
        public Optional<String> command() {
            return Optional.empty();
        }

        @Override
        public List<String> program(Path directory) {
            List<String> words = new ArrayList<>(List.of(ForkMain.class.getName(), directory.toString()));
            words.addAll(arguments);
            return words;
        }
    }

    /** A run of {@code steppe load}. */
    record Load(List<String> arguments, List<Metric> metrics) implements Fork {
        @Override
        public List<Metric> metricsOf(JsonNode document) {
            return metrics;
        }

        @Override
        public Optional<String> command() {
            return Optional.of("steppe load " + String.join(" ", arguments));
        }

        @Override
        public List<String> program(Path directory) {
            List<String> words = new ArrayList<>(List.of(STEPPE_MAIN, "load"));
            words.addAll(arguments);
            words.addAll(List.of("--dir", directory.resolve(DATA).toString(), "--report", directory.toString()));
            return words;
        }
    }

    /** A run of the JMH benchmarks in a jar. Their results name their own metrics. */
    record Jmh(Path jar, List<String> arguments) implements Fork {
        @Override
        public List<Metric> metricsOf(JsonNode document) {
            return PublishedBenchmarks.metrics(document, arguments);
        }

        @Override
        public Optional<String> command() {
            return Optional.of("java -jar " + jar.getFileName() + " " + String.join(" ", arguments));
        }

        @Override
        public String classPath() {
            return jar.toString();
        }

        @Override
        public List<String> program(Path directory) {
            // The suite reports other load on the machine itself, and JMH's lock file may belong to another user.
            List<String> words = new ArrayList<>(List.of("-Djmh.ignoreLock=true", "org.openjdk.jmh.Main"));
            words.addAll(arguments);
            words.addAll(List.of(
                    "-foe",
                    "true",
                    "-rf",
                    "json",
                    "-rff",
                    directory.resolve(DOCUMENT).toString()));
            return words;
        }
    }
}
