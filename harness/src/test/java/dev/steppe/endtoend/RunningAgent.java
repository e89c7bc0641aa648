package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.cli.SteppeMain;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An agent in a process of its own, configured by a file. */
final class RunningAgent implements AutoCloseable {
    private static final String HEAP = "-Xmx192m";

    private final Process process;
    private final BufferedReader output;
    private final Path errors;
    private String address = "";

    private RunningAgent(Process process, Path errors) {
        this.process = process;
        this.errors = errors;
        output = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Starts {@code steppe agent -config file}; returns at once. */
    static RunningAgent start(Path file) throws IOException {
        return start(file, List.of());
    }

    /** The same with {@code plugins} on its class path. */
    static RunningAgent start(Path file, List<Path> plugins) throws IOException {
        StringBuilder classPath = new StringBuilder(System.getProperty("java.class.path"));
        plugins.forEach(plugin -> classPath.append(File.pathSeparator).append(plugin));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(one -> one.startsWith("--add") || one.startsWith("-XX:+Ignore"))
                .forEach(command::add);
        command.addAll(List.of(HEAP, "-Xshare:auto", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", classPath.toString(), SteppeMain.class.getName()));
        return start(command, file);
    }

    /** The same with the program {@code steppe} of a package. */
    static RunningAgent start(Path program, Path file) throws IOException {
        return start(List.of(program.toString()), file);
    }

    private static RunningAgent start(List<String> program, Path file) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("agent", "-config", file.toString()));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("STEPPE_JAVA_OPTIONS", HEAP);
        Path errors = Files.createFile(file.resolveSibling(file.getFileName() + "." + System.nanoTime() + ".err"));
        return new RunningAgent(builder.redirectError(errors.toFile()).start(), errors);
    }

    /** Waits until it takes requests. */
    RunningAgent ready() throws IOException {
        String line = output.readLine();
        if (line == null) {
            int exitCode = process.onExit().join().exitValue();
            fail("the agent ended with " + exitCode + " before it was ready:\n" + Files.readString(errors));
        }
        assertTrue(line.startsWith("steppe agent ready region="), line);
        address = line.substring(line.lastIndexOf('=') + 1);
        return this;
    }

    /** Once it is {@link #ready}. */
    ApiClient api() {
        return new ApiClient(address);
    }

    String address() {
        return address;
    }

    /** The memory that the process has now. */
    long residentBytes() throws IOException {
        String pages = Files.readString(Path.of("/proc", Long.toString(process.pid()), "statm"))
                .split(" ", -1)[1];
        return Long.parseLong(pages) * 4_096;
    }

    /** As by {@code kill -9}. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Makes it read its configuration again. */
    void hangUp() throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("kill", "-HUP", Long.toString(process.pid()))
                        .start()
                        .waitFor());
    }

    /** As a service manager does it. */
    void stop() throws InterruptedException {
        process.destroy();
        assertEquals(0, process.waitFor());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join(); // It must not write while its directory is deleted.
    }
}
