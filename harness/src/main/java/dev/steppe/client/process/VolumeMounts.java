package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.MountCalls;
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
            Path written = destination(launch, mount);
            Path destination = tree.find(written).map(MountTree.Place::path).orElse(written);
            mounts.put(destination, mount);
            aliases.forEach((first, second) -> {
                if (destination.startsWith(second)) {
                    mounts.put(first.resolve(second.relativize(destination)), mount);
                } else if (tree.isIn(destination, first)) {
                    mounts.put(second.resolve(first.relativize(destination)), mount);
                }
            });
        }
        for (Map.Entry<Path, TaskLaunch.Mount> entry : mounts.entrySet()) {
            TaskLaunch.Mount mount = entry.getValue();
            Content content = mount.isReadOnly() ? Content.OF_MACHINE : Content.OF_TASK;
            MountTree.Place place = tree.bind(mount.source(), entry.getKey(), content);
            if (mount.isReadOnly()) {
                MountCalls.makeReadOnly(place.file());
            }
        }
    }
}
