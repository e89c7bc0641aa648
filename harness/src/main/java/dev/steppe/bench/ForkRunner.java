package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.TemporaryDirectories;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs forks on the runtime and the class path of this JVM, one at a time. A fork ends with this JVM. */
final class ForkRunner {
    /** The exit code of a load test that missed its objective, which is a result. */
    private static final int MISSED_EXIT_CODE = 3;

    private static final int UNPLACED_EXIT_CODE = 2;

    private final Path directory;
    private final int timeoutSeconds;

    /** Forks write to a subdirectory of {@code directory}, which is removed after each. */
    ForkRunner(Path directory, int timeoutSeconds) {
        this.timeoutSeconds = timeoutSeconds;
        this.directory = directory.toAbsolutePath().resolve("fork");
    }

    /** The document of the fork; a fault says why there is none. */
    JsonNode run(Fork fork) throws OperatingFault, IOException, InterruptedException {
        Files.createDirectory(directory);
        try {
            Path output = directory.resolve("output");
            int exitCode = execute(fork, output);
            if (fork instanceof Fork.Load && exitCode == UNPLACED_EXIT_CODE) {
                throw new OperatingFault("some allocations found no node");
            }
            Path document = directory.resolve(Fork.DOCUMENT);
            boolean isWritten = Files.exists(document) && Files.size(document) > 0;
            if (!isWritten || (exitCode != 0 && exitCode != MISSED_EXIT_CODE)) {
                throw new OperatingFault("its JVM ended with code " + exitCode + lastLine(output));
            }
            return new JsonMapper().readTree(document.toFile());
        } finally {
            TemporaryDirectories.delete(directory);
        }
    }

    /** A JVM with the flags of a fork; {@code program} is a main class and its arguments. */
    static ProcessBuilder java(String classPath, List<String> program) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ForkFlags.of(ManagementFactory.getRuntimeMXBean().getInputArguments()));
        command.addAll(List.of("-cp", classPath));
        command.addAll(program);
        ProcessBuilder builder = new ProcessBuilder(command);
        // Their options are among those of this JVM.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        return builder;
    }

    private int execute(Fork fork, Path output) throws OperatingFault, IOException, InterruptedException {
        Process process = java(fork.classPath(), fork.program(directory))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        Thread killer = new Thread(() -> kill(process), "steppe-bench-killer");
        try {
            Runtime.getRuntime().addShutdownHook(killer);
            if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
                throw new OperatingFault("its JVM had not ended after " + timeoutSeconds + " s: raise --timeout");
            }
            return process.exitValue();
        } finally {
            kill(process);
            process.waitFor();
            forget(killer);
        }
    }

    /** With the processes that it has started, such as JMH's forks. */
    private static void kill(Process process) {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** If this JVM is ending, the fork has not failed, and nothing may be reported or started any more. */
    private static void forget(Thread killer) throws InterruptedException {
        try {
            Runtime.getRuntime().removeShutdownHook(killer);
        } catch (IllegalStateException ending) {
            Thread.currentThread().join();
        }
    }

    /** The last line that is no frame of a stack trace, after a colon; empty if there is none. */
    static String lastLine(Path output) throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                .reduce((earlier, later) -> later)
                .map(line -> ": " + line.strip())
                .orElse("");
    }
}
