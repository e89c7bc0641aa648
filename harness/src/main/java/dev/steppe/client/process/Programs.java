package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the program that a task names. */
final class Programs {
    /** Where programs are if a task has no {@code PATH}. */
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private Programs() {}

    /**
     * The command with the path of its program: a path as it is, a name from the task's {@code local} directory, the
     * task's directory, or {@code PATH}. If there is none, a file of the task with that name is made executable, since
     * templates and downloads are not.
     */
    static List<String> resolved(List<String> command, TaskLaunch launch) throws DriverFault, IOException {
        String name = command.get(0);
        TaskLaunch.Directories directories = launch.directories();
        String path = directories.local() + ":" + directories.task() + ":"
                + launch.env().getOrDefault("PATH", PATH);
        List<Path> ownFiles = name.contains("/")
                ? List.of(directories.task().resolve(name))
                : List.of(directories.local().resolve(name), directories.task().resolve(name));
        Path program = (name.contains("/")
                        ? ownFiles.stream().filter(Programs::isProgram).findFirst()
                        : find(name, path))
                .orElse(null);
        if (program == null) {
            program = madeExecutable(ownFiles, directories.task());
        }
        if (program == null) {
            throw DriverFault.lasting("the command \"" + name + "\" is not on this node, or may not be executed;"
                    + " looked in " + (name.contains("/") ? directories.task() : path));
        }
        List<String> resolved = new ArrayList<>(command);
        resolved.set(0, program.toString());
        return resolved;
    }

    /** The first regular file of {@code candidates}; null if there is none, or it is not the task's own. */
    private static @Nullable Path madeExecutable(List<Path> candidates, Path task) throws IOException {
        Path file = candidates.stream().filter(Files::isRegularFile).findFirst().orElse(null);
        if (file == null) {
            return null;
        }
        try (TaskFiles files = new TaskFiles(task)) {
            files.makeExecutable(files.resolve(file.toString()));
        } catch (EscapingPathException outside) {
            return null;
        }
        return isProgram(file) ? file : null;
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
