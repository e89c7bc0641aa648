package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;

/** Gives a task's own directories to its user. */
final class FileOwner {
    private FileOwner() {}

    /** @param user empty = the client's, who has them already */
    static void give(TaskLaunch.Directories directories, String user) throws IOException, DriverFault {
        if (user.isEmpty()) {
            return;
        }
        UserPrincipal owner = principal(directories.task(), user);
        if (Files.getOwner(directories.task()).equals(owner)) {
            return;
        }
        // The task's directory comes last: once the user has it, the user can replace the others.
        for (Path directory :
                List.of(directories.local(), directories.secrets(), directories.tmp(), directories.task())) {
            if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                Files.getFileAttributeView(directory, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setOwner(owner);
            }
        }
    }

    private static UserPrincipal principal(Path anywhere, String user) throws IOException, DriverFault {
        try {
            return anywhere.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user);
        } catch (UserPrincipalNotFoundException e) {
            throw DriverFault.lasting("this node has no user \"" + user + "\"");
        }
    }
}
