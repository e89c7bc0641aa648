package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.process.MountTree.Content;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Mounts the volumes of a task where only the task sees them. */
final class VolumeMounts {
    private VolumeMounts() {}

    /** Refuses what could never be mounted. Directories of the task may not be there yet. */
    static void check(TaskLaunch launch, Isolation isolation) throws DriverFault {
        if (launch.mounts().isEmpty()) {
            return;
        }
        if (!TaskUser.isRoot()) {
            throw DriverFault.lasting("the task mounts volumes, but only a client that runs as root can do that;"
                    + " without it, use the driver docker");
        }
        if (Programs.find("nsenter", Programs.PATH).isEmpty()) {
            throw DriverFault.lasting(
                    "the task mounts volumes, but this node lacks the program nsenter; install util-linux");
        }
        Path own = launch.directories().task();
        for (TaskLaunch.Mount mount : launch.mounts()) {
            Path destination = destination(launch, mount);
            if (own.startsWith(destination)) {
                throw DriverFault.lasting(
                        "a volume at " + mount.destination() + " would hide the task's own directory; choose another");
            }
            if (!isolation.hasOwnRoot() && !destination.startsWith(own) && !Files.exists(destination)) {
                throw DriverFault.lasting("the task mounts a volume at " + mount.destination()
                        + ", which is not on this node: make it there, or name a path in the task's directory, such as"
                        + " local/data");
            }
        }
    }

    private static Path destination(TaskLaunch launch, TaskLaunch.Mount mount) {
        return launch.directories().task().resolve(mount.destination()).normalize();
    }

    /** @param aliases pairs of paths at which the task sees one directory; a volume in it is mounted at both */
    static void mount(MountTree tree, TaskLaunch launch, Map<Path, Path> aliases) throws IOException {
        Map<Path, TaskLaunch.Mount> mounts = new TreeMap<>(); // parents first
        for (TaskLaunch.Mount mount : launch.mounts()) {
            Path destination = withoutLinks(tree, destination(launch, mount));
            mounts.put(destination, mount);
            for (Map.Entry<Path, Path> alias : aliases.entrySet()) {
                Path first = alias.getKey();
                Path second = withoutLinks(tree, alias.getValue());
                if (destination.startsWith(second)) {
                    mounts.put(first.resolve(second.relativize(destination)), mount);
                } else if (tree.isIn(destination, first)) {
                    mounts.put(second.resolve(first.relativize(destination)), mount);
                }
            }
        }
        for (Map.Entry<Path, TaskLaunch.Mount> entry : mounts.entrySet()) {
            TaskLaunch.Mount mount = entry.getValue();
            if (mount.isReadOnly()) {
                tree.bindReadOnly(mount.source(), entry.getKey());
            } else {
                tree.bind(mount.source(), entry.getKey(), Content.OF_TASK);
            }
        }
    }

    private static Path withoutLinks(MountTree tree, Path path) throws IOException {
        return tree.find(path).map(MountTree.Place::path).orElse(path);
    }
}
