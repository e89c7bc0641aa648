package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the program that a task names. */
final class Programs {
    /** Where programs are if a task has no {@code PATH}. */
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private Programs() {}

    /** The files that a task sees. */
    interface VisibleFiles {
        /** Where the client finds what the task has at an absolute path; may be empty if there is nothing. */
        Optional<Path> find(Path path) throws IOException;
    }

    /**
     * The command with the path of its program: a path as it is, a name from the task's {@code local} directory, the
     * task's directory, or {@code PATH}. If there is none, a file of the task with that name is made executable, since
     * templates and downloads are not.
     */
    static List<String> resolved(List<String> command, TaskLaunch launch, VisibleFiles files)
            throws DriverFault, IOException {
        String name = command.get(0);
        TaskLaunch.Directories directories = launch.directories();
        Path task = directories.task();
        String path = name.contains("/")
                ? task.toString()
                : directories.local() + ":" + task + ":" + launch.env().getOrDefault("PATH", PATH);
        List<Path> ownFiles = name.contains("/")
                ? List.of(task.resolve(name))
                : List.of(directories.local().resolve(name), task.resolve(name));
        List<Path> candidates = new ArrayList<>(ownFiles);
        if (!name.contains("/")) {
            for (String directory : launch.env().getOrDefault("PATH", PATH).split(":", -1)) {
                candidates.add(task.resolve(directory).resolve(name));
            }
        }
        Path program = first(candidates, files, Programs::isProgram);
        if (program == null) {
            makeExecutable(first(ownFiles, files, Files::isRegularFile), task);
            program = first(ownFiles, files, Programs::isProgram);
        }
        if (program == null) {
            throw DriverFault.lasting(
                    "the command \"" + name + "\" is not on this node, or may not be executed; looked in " + path);
        }
        List<String> resolved = new ArrayList<>(command);
        resolved.set(0, program.toString());
        return resolved;
    }

    private static @Nullable Path first(List<Path> candidates, VisibleFiles files, Predicate<Path> isSought)
            throws IOException {
        for (Path candidate : candidates) {
            if (files.find(candidate).filter(isSought).isPresent()) {
                return candidate;
            }
        }
        return null;
    }

    /** Leaves a file as it is that is not the task's own. */
    private static void makeExecutable(@Nullable Path file, Path task) throws IOException {
        if (file == null) {
            return;
        }
        try (TaskFiles files = new TaskFiles(task)) {
            files.makeExecutable(files.resolve(file.toString()));
        } catch (EscapingPathException | NoSuchFileException outside) {
            return;
        }
    }

    static Optional<Path> find(String name, String path) {
        for (String directory : path.split(":", -1)) {
            Path program = Path.of(directory).resolve(name);
            if (!directory.isEmpty() && isProgram(program)) {
                return Optional.of(program);
            }
        }
        return Optional.empty();
    }

    private static boolean isProgram(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }
}
