package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.MountCalls;
import dev.steppe.client.files.MountCalls.Descriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/**
 * Confines the sources of volumes that lie in the allocation's directory, but outside of the task's. Another task may
 * replace such a source by a link at any moment, and the engine follows links. The client therefore opens the source
 * itself and mounts it in a private directory, from which the engine takes it. Any thread, but one at a time for each
 * container.
 *
 * @param directory has the mounts of each container from its creation until its start
 */
record SharedSources(Path directory) {
    /** Replaces the shared sources of a container by mounts that no task can change. */
    void pin(String container, ContainerSpec spec) throws IOException, DriverFault {
        release(container);
        List<Path> sources = spec.sharedSources();
        for (int i = 0; i < sources.size(); i++) {
            Path point = Files.createDirectories(directory.resolve(container)).resolve(Integer.toString(i));
            Path source = sources.get(i);
            Path root = rootOf(spec.launch(), source);
            try (Descriptor opened = open(root, withoutLinks(spec.launch(), source))) {
                MountCalls.bind(
                        opened.path(),
                        Files.isDirectory(opened.path()) ? Files.createDirectory(point) : Files.createFile(point));
            }
            spec.replaceSource(source, point);
        }
    }

    /** For an engine that does not see the client's mounts. A source is then safe only if no other task has run. */
    static void check(ContainerSpec spec) throws IOException, DriverFault {
        TaskLaunch.Directories own = spec.launch().directories();
        for (Path source : spec.sharedSources()) {
            withoutLinks(spec.launch(), source);
            if (!entries(own.task().resolve("..").normalize()).stream()
                    .allMatch(entry -> entry.equals(own.task()) || entry.equals(own.shared()))) {
                throw DriverFault.lasting("the volume \"" + own.task().relativize(source)
                        + "\" is shared with other tasks, which needs a client and an engine that are root and see the"
                        + " same mounts; use it under /alloc, or let the node's operator set allow_host_volumes");
            }
        }
    }

    /** The shared directory, or that of another task. No task can replace it. */
    private static Path rootOf(TaskLaunch launch, Path source) {
        Path task = launch.directories().task();
        return task.resolveSibling(source.getName(task.getNameCount() - 1));
    }

    /** The source relative to its root, as it is now. What is missing stays as it is written. */
    private static Path withoutLinks(TaskLaunch launch, Path source) throws IOException, DriverFault {
        Path root = rootOf(launch, source);
        if (!Files.isDirectory(root)) {
            throw DriverFault.passing(
                    "the volume \"" + launch.directories().task().relativize(source)
                            + "\" is in the directory of no task that has started; name one in ../alloc");
        }
        ConfinedDirectory confined = ConfinedDirectory.of(root, path -> true);
        Path relative = root.relativize(source);
        Path present = relative;
        while (present != null) {
            try (ConfinedDirectory.Location location = confined.locate(present)) {
                return location.path().resolve(present.relativize(relative));
            } catch (EscapingPathException e) {
                throw DriverFault.lasting(
                        "the volume \"" + launch.directories().task().relativize(source)
                                + "\" leads out of ../" + root.getFileName()
                                + " by a link or a mount; name a file or directory in it");
            } catch (NoSuchFileException missing) {
                present = present.getParent();
            }
        }
        return relative;
    }

    /** Follows no link. Creates a missing directory, as engines do. */
    private static Descriptor open(Path root, Path relative) throws IOException {
        Descriptor current = MountCalls.pin(root);
        for (Path name : relative) {
            try (Descriptor parent = current) {
                Path file = parent.path().resolve(name);
                Descriptor present = MountCalls.pinIfPresent(file);
                current = present == null ? MountCalls.pin(Files.createDirectory(file)) : present;
            }
            if (Files.readAttributes(current.path(), BasicFileAttributes.class).isSymbolicLink()) {
                current.close();
                throw new IOException(root.resolve(relative) + " was replaced by a link");
            }
        }
        return current;
    }

    /** A container that has started keeps its own mounts. */
    void release(String container) throws IOException {
        Path points = directory.resolve(container);
        for (Path point : entries(points)) {
            MountCalls.load();
            MountCalls.detach(point);
            Files.delete(point);
        }
        Files.deleteIfExists(points);
    }

    /** Releases what an earlier client has left. */
    void releaseAll() throws IOException {
        for (Path points : entries(directory)) {
            release(String.valueOf(points.getFileName()));
        }
    }

    private static List<Path> entries(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.toList();
        }
    }
}
