package dev.steppe.client.qemu;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The files that a guest may have as disks or firmware: those of its task, and those below the operator's
 * {@code image_paths}.
 *
 * @param hasOwnRoot whether the emulator sees the shared directory as {@code /alloc}
 * @param isOnDisk whether a file must exist, and its links are followed; false before the task's files are there
 */
record GuestFiles(TaskLaunch.Directories directories, List<Path> imagePaths, boolean hasOwnRoot, boolean isOnDisk) {
    /** The path for the emulator. It begins with a dot or a slash, so that QEMU takes it for no protocol. */
    String resolve(String name) throws DriverFault {
        if (name.contains(",") || name.contains("\0")) {
            throw DriverFault.lasting("the file \"" + name + "\" has a comma in its name; rename it");
        }
        try {
            try {
                return ofTask(name);
            } catch (EscapingPathException e) {
                return ofMachine(name);
            }
        } catch (IOException e) {
            throw DriverFault.passing("the guest's file " + name + " cannot be read: " + e);
        }
    }

    private String ofTask(String name) throws IOException {
        Path task = directories.task();
        Path inAllocation = TaskFiles.resolve(task, name);
        if (isOnDisk) {
            try (TaskFiles files = new TaskFiles(task)) {
                files.read(inAllocation).close();
            }
        }
        Path path = task.resolveSibling(inAllocation);
        if (path.startsWith(task) && !task.relativize(path).startsWith("alloc")) {
            return "./" + task.relativize(path);
        }
        Path shared = path.startsWith(task) ? task.relativize(path) : inAllocation;
        return hasOwnRoot ? "/" + shared : task.resolveSibling(shared).toString();
    }

    private String ofMachine(String name) throws IOException, DriverFault {
        Path path = Path.of(name).normalize();
        for (Path allowed : imagePaths) {
            if (path.startsWith(allowed) && (!isOnDisk || path.toRealPath().startsWith(allowed.toRealPath()))) {
                return path.toString();
            }
        }
        throw DriverFault.lasting("the file \"" + name + "\" is outside of the task's directories; fetch it as an"
                + " artifact, or let the node's operator add its directory to image_paths");
    }
}
