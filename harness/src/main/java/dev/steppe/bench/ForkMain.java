package dev.steppe.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.bench.task.TaskLoad;
import dev.steppe.doctor.Machine;
import dev.steppe.doctor.MachineFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The program of the forks that are no load tests. Only the suite starts it. */
final class ForkMain {
    private ForkMain() {}

    /**
     * Takes {@code DIRECTORY log WINDOWS WINDOW_MS}, {@code DIRECTORY decisions ROUNDS NODES…}, {@code DIRECTORY tasks
     * BURST SLEEPING SLEEP_MS}, or {@code DIRECTORY region} and the words of {@link RegionMeasurement}.
     */
    public static void main(String[] arguments) {
        int exitCode = 1;
        try {
            run(arguments);
            exitCode = 0;
        } catch (OperatingFault | IOException | InterruptedException | RuntimeException | OutOfMemoryError fault) {
            System.err.println(fault); // The suite reports the last line.
        } finally {
            System.exit(exitCode); // Threads of a group that failed would keep the JVM alive.
        }
    }

    private static void run(String[] arguments) throws OperatingFault, IOException, InterruptedException {
        Path directory = Path.of(arguments[0]);
        List<String> words = Stream.of(arguments).skip(2).toList();
        ObjectNode document = arguments[1].equals(Part.REGION.text())
                ? RegionMeasurement.measure(directory.resolve(Fork.DATA), words)
                : measure(
                        directory,
                        arguments[1],
                        words.stream().map(Integer::valueOf).toList());
        Machine.environment(MachineFiles.REAL, directory).forEach(document.putObject("environment")::put);
        Files.writeString(directory.resolve(Fork.DOCUMENT), document.toString());
    }

    private static ObjectNode measure(Path directory, String part, List<Integer> sizes)
            throws OperatingFault, IOException, InterruptedException {
        if (part.equals(Part.TASKS.text())) {
            return TaskMeasurement.measure(
                    directory.resolve(Fork.DATA), new TaskLoad.Sizes(sizes.get(0), sizes.get(1), sizes.get(2)));
        }
        return part.equals(Part.LOG.text())
                ? LogMeasurement.measure(directory.resolve(Fork.DATA), sizes.get(0), sizes.get(1))
                : DecisionMeasurement.measure(sizes.get(0), sizes.subList(1, sizes.size()));
    }
}
