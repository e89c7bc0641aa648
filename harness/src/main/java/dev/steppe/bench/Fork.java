package dev.steppe.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A measurement that takes a JVM of its own, and the figures that it yields.
 *
 * @param isLoad whether {@code arguments} are those of {@code steppe load}; otherwise of {@link ForkMain}
 */
record Fork(boolean isLoad, List<String> arguments, List<Metric> metrics) {
    /** The file in a fork's directory to which it writes its document. */
    static final String DOCUMENT = "report.json";

    /** The directory in a fork's directory for its data. */
    static final String DATA = "data";

    /** The main class and its arguments, for a run in {@code directory}. */
    List<String> program(Path directory) {
        if (!isLoad) {
            List<String> words = new ArrayList<>(List.of(ForkMain.class.getName(), directory.toString()));
            words.addAll(arguments);
            return words;
        }
        List<String> words = new ArrayList<>(List.of("dev.steppe.cli.SteppeMain", "load"));
        words.addAll(arguments);
        words.addAll(List.of("--dir", directory.resolve(DATA).toString(), "--report", directory.toString()));
        return words;
    }
}
