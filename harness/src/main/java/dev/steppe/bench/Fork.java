package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A measurement that takes a JVM of its own, and the figures that it yields.
 *
 * @param isLoad whether {@code arguments} are those of {@code steppe load}; otherwise of JMH or {@link ForkMain}
 * @param jmhJar the jar whose JMH benchmarks run, or null; their results name their own metrics
 */
record Fork(
        boolean isLoad,
        List<String> arguments,
        List<Metric> metrics,
        @Nullable Path jmhJar) {
    /** The file in a fork's directory to which it writes its document. */
    static final String DOCUMENT = "report.json";

    /** The directory in a fork's directory for its data. */
    static final String DATA = "data";

    static final String STEPPE_MAIN = "dev.steppe.cli.SteppeMain";

    Fork(boolean isLoad, List<String> arguments, List<Metric> metrics) {
        this(isLoad, arguments, metrics, null);
    }

    /** The figures in a document of this fork. */
    List<Metric> metricsOf(JsonNode document) {
        return jmhJar == null ? metrics : PublishedBenchmarks.metrics(document, arguments);
    }

    /** The command with which a user runs the same; empty if there is none. */
    Optional<String> command() {
        String program = jmhJar == null ? "steppe load " : "java -jar " + jmhJar.getFileName() + " ";
        return isLoad || jmhJar != null ? Optional.of(program + String.join(" ", arguments)) : Optional.empty();
    }

    String classPath() {
        return jmhJar == null ? System.getProperty("java.class.path") : jmhJar.toString();
    }

    /** The main class and its arguments, for a run in {@code directory}. */
    List<String> program(Path directory) {
        if (jmhJar != null) {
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
        if (!isLoad) {
            List<String> words = new ArrayList<>(List.of(ForkMain.class.getName(), directory.toString()));
            words.addAll(arguments);
            return words;
        }
        List<String> words = new ArrayList<>(List.of(STEPPE_MAIN, "load"));
        words.addAll(arguments);
        words.addAll(List.of("--dir", directory.resolve(DATA).toString(), "--report", directory.toString()));
        return words;
    }
}
