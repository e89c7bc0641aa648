package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The directories of a task that its container mounts. */
final class ContainerDirectories {
    private static final int PRIVATE = 0700;
    private static final int OPEN = 0777;
    /** Belongs to the client's user. */
    private static final Path SELF = Path.of("/proc/self/task");

    private ContainerDirectories() {}

    /**
     * Opens {@code local} and {@code secrets} to every user of the container, since only the image knows who runs it.
     * The task's directory keeps out the other users of the machine. A user that is given by number owns all three.
     */
    static void open(TaskLaunch launch) throws IOException {
        TaskLaunch.Directories own = launch.directories();
        if (((int) Files.getAttribute(own.task(), "unix:mode") & OPEN) == PRIVATE) {
            return; // From then on the content is not the client's alone.
        }
        boolean isRoot = Owner.of(own.task()).uid() == 0;
        Owner owner = isRoot ? ContainerUser.numbers(launch.user()) : Owner.NONE;
        Files.setAttribute(own.task(), "unix:mode", PRIVATE);
        for (Path directory : List.of(own.local(), own.secrets())) {
            if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                Files.setAttribute(directory, "unix:mode", OPEN);
                owner.applyTo(directory);
            }
        }
        owner.applyTo(own.task());
    }

    /**
     * Gives the task's directory to {@code owner}, with the files in it that have the directory's owner. Follows no
     * link and enters no mount. No container of the task may run meanwhile. Does nothing unless the client is root.
     */
    static void handOver(TaskLaunch launch, Owner owner) throws IOException {
        Path task = launch.directories().task();
        Owner before = Owner.of(task);
        if (before.equals(owner) || Owner.of(SELF).uid() != 0) {
            return;
        }
        ConfinedDirectory confined = ConfinedDirectory.of(task, path -> true);
        Files.walkFileTree(task, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                    throws IOException {
                boolean isOwn = directory.equals(task)
                        || directory.equals(launch.directories().secrets())
                        || !leadsOut(confined, task.relativize(directory));
                return isOwn ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                return change(file);
            }

            /* The task's directory comes last, so that the next start finishes a change that was cut off. */
            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                    throws IOException {
                if (failure != null) {
                    throw failure;
                }
                return change(directory);
            }

            private FileVisitResult change(Path file) throws IOException {
                Owner current = Owner.of(file);
                TaskLaunch.FixedOwner fixed = launch.fixedOwners().getOrDefault(file, TaskLaunch.FixedOwner.NONE);
                new Owner(
                                current.uid() == before.uid() && !fixed.hasUser() ? owner.uid() : Owner.UNSET,
                                current.gid() == before.gid() && !fixed.hasGroup() ? owner.gid() : Owner.UNSET)
                        .applyTo(file);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /**
     * Refuses sources in the task's directory that lead out of it: the engine follows links, and an archive or an
     * earlier run may have left one. No container of the task runs that could change them after this check.
     */
    static void checkSources(Path task, List<Path> sources) throws IOException, DriverFault {
        ConfinedDirectory confined = ConfinedDirectory.of(task, path -> true);
        for (Path source : sources) {
            if (source.startsWith(task) && leadsOut(confined, task.relativize(source))) {
                throw DriverFault.lasting("the volume \"" + task.relativize(source)
                        + "\" leads out of the task's directory by a link or a mount; name a file or directory in it");
            }
        }
    }

    private static boolean leadsOut(ConfinedDirectory confined, Path source) throws IOException {
        try {
            confined.locate(source).close();
            return false;
        } catch (EscapingPathException e) {
            return true;
        } catch (NoSuchFileException missing) {
            return false; // The engine creates the rest of the path, or refuses it.
        }
    }
}
