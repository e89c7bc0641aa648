package dev.steppe.client.network;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the programs that change one allocation's network, one at a time.
 *
 * <p>A program outlives a client that is killed. It reads and writes files, not pipes, so it finishes its work, and it
 * holds a lock meanwhile, so the next client undoes that work only afterwards.
 *
 * @param directory of the allocation's network
 */
record NetworkPrograms(Path directory) {
    static final List<Path> SYSTEM_PATH = Stream.of(
                    "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin")
            .map(Path::of)
            .toList();

    private static final long RUN_MAX_S = 60;

    /** What a program wrote. */
    record Outcome(boolean isSuccess, String output, String errors) {}

    /** The program in the first directory that has it. */
    static Optional<Path> find(String name, List<Path> directories) {
        if (name.contains("/") || name.indexOf('\0') >= 0) {
            return Optional.empty();
        }
        return directories.stream()
                .map(directory -> directory.resolve(name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** Directories in the form of {@code PATH}. */
    static String joined(List<Path> directories) {
        return directories.stream().map(Path::toString).collect(Collectors.joining(":"));
    }

    /** An interrupt leaves the program running. */
    Outcome run(List<String> command, Map<String, String> env, String input) throws IOException {
        Path flock = find("flock", SYSTEM_PATH)
                .orElseThrow(() -> new IOException("the program flock is missing; install util-linux"));
        List<String> line = new ArrayList<>(
                List.of(flock.toString(), "-o", directory.resolve("lock").toString()));
        line.addAll(command);
        Path output = fresh("output", "");
        Path errors = fresh("errors", "");
        ProcessBuilder builder = new ProcessBuilder(line)
                .redirectInput(fresh("input", input).toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", joined(SYSTEM_PATH));
        builder.environment().putAll(env);
        Process process = builder.start();
        try {
            if (!process.waitFor(RUN_MAX_S, TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new IOException(command.get(0) + " did not end within " + RUN_MAX_S + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the client ends");
        }
        return new Outcome(process.exitValue() == 0, text(output), text(errors));
    }

    /** A program of an earlier client may still have the old file open. */
    private Path fresh(String name, String text) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
        return Files.writeString(directory.resolve(name), text);
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
    }
}
