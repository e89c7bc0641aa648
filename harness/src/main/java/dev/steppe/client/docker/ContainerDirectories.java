package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** The directories of a task that its container mounts. */
final class ContainerDirectories {
    private static final int PRIVATE = 0700;
    private static final int OPEN = 0777;
    private static final int ID_MAX_DIGITS = 9;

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
        String[] ids = launch.user().split(":", -1);
        boolean isRoot = Owner.of(own.task()).uid() == 0;
        Owner owner = isRoot ? new Owner(id(ids[0]), ids.length > 1 ? id(ids[1]) : Owner.UNSET) : Owner.NONE;
        Files.setAttribute(own.task(), "unix:mode", PRIVATE);
        for (Path directory : List.of(own.local(), own.secrets())) {
            if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                Files.setAttribute(directory, "unix:mode", OPEN);
                owner.applyTo(directory);
            }
        }
        owner.applyTo(own.task());
    }

    private static int id(String text) {
        boolean isNumber = !text.isEmpty()
                && text.length() <= ID_MAX_DIGITS
                && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Integer.parseInt(text) : Owner.UNSET;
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
