package dev.steppe.client.process;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Records the commands that run beside tasks, such as checks and {@code alloc exec}, with a file for each. Nobody waits
 * for those of a client that was killed, so the next one ends them. Any thread.
 */
final class OpenCommands {
    private static final System.Logger LOG = System.getLogger(OpenCommands.class.getName());

    private final Path directory;

    /** @param driverDirectory of the driver whose tasks the commands run beside */
    OpenCommands(Path driverDirectory) {
        directory = driverDirectory.resolve("commands");
    }

    /** Records a command until its process has ended. A full disk does not keep it from running. */
    void add(Process command) {
        Path file = directory.resolve(Long.toString(command.pid()));
        try {
            String identity = ProcessIdentity.of(command.pid()).line();
            Files.createDirectories(directory);
            Files.writeString(file, identity);
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(Level.DEBUG, "a command has ended already, or cannot be recorded", e);
        }
        CompletableFuture<Void> _ = command.onExit().thenRun(() -> delete(file));
    }

    /** Kills the commands of earlier clients, with the processes that they have started. */
    void killAbandoned() {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            files.forEach(OpenCommands::kill);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "commands of an earlier client may still run", e);
        }
    }

    private static void kill(Path file) {
        try {
            ProcessIdentity command = ProcessIdentity.parse(Files.readString(file));
            Optional<ProcessHandle> process = ProcessHandle.of(command.pid());
            if (process.isPresent() && command.isAlive()) {
                ProcessTree.kill(process.get(), ProcessTree.markOf(process.get()));
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(Level.DEBUG, file + " names no process", e);
        }
        delete(file);
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, file + " stays until the next start of the client", e);
        }
    }
}
