package dev.steppe.client.files;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * The user and group of a file, by number. Either may be {@link #UNSET}.
 *
 * @param uid of the user
 * @param gid of the group
 */
public record Owner(int uid, int gid) {
    /** Leaves the user or the group as it is. */
    public static final int UNSET = -1;

    /** Changes nothing. */
    public static final Owner NONE = new Owner(UNSET, UNSET);

    /** The owner of a file, or of a symbolic link itself. */
    public static Owner of(Path file) throws IOException {
        return new Owner((int) Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS), (int)
                Files.getAttribute(file, "unix:gid", LinkOption.NOFOLLOW_LINKS));
    }

    Owner or(Owner fallback) {
        return new Owner(uid == UNSET ? fallback.uid : uid, gid == UNSET ? fallback.gid : gid);
    }

    /** Changes the owner of a file whose path no task can alter. */
    public void applyTo(Path file) throws IOException {
        Owner current = of(file);
        Owner wanted = or(current);
        if (wanted.equals(current)) {
            return;
        }
        try {
            Files.setAttribute(file, "unix:gid", wanted.gid, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(file, "unix:uid", wanted.uid, LinkOption.NOFOLLOW_LINKS);
        } catch (FileSystemException e) {
            throw new IOException(
                    "a file cannot get the uid " + wanted.uid + " and the gid " + wanted.gid + " (" + e.getReason()
                            + "); only a client that runs as root can change owners",
                    e);
        }
    }
}
